package main

import (
	"context"
	"log/slog"
	"net"
	"net/url"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web/sources"
	"github.com/headerglass/headerglass/web/watch"
)

// watchFlags say what is counted as it arrives, and who is told.
type watchFlags struct {
	Views        string   `placeholder:"FILE"        type:"existingfile" help:"TOML file with saved views for all users. Each view is a [[view]] table, which can have the keys name, filter, columns, sort, time (an age such as 1h) and source."`
	Watch        []string `placeholder:"NAME=FILTER" sep:"none" help:"Count the arriving messages that match FILTER. With a rate, as in 'poison=malformed() above 5/m', also call the webhook in --notify. Repeatable. See headerglass help watches."`
	Notify       secret   `placeholder:"URL"                    help:"Webhook URL, or @FILE. It is called when a --watch exceeds its rate, a dead-letter queue grows, or a new cause of failure or kind of message appears. See headerglass help watches."`
	NotifyFormat string   `default:"standard" enum:"standard,slack,mattermost,teams,discord" help:"Webhook format: standard (the default), slack, mattermost, teams or discord."`
	NotifySecret secret   `placeholder:"SECRET"                 help:"Secret, or @FILE, for signing webhook calls as Standard Webhooks specifies (HMAC-SHA256)."`
}

// watcher counts what arrives from the sources.
func (f *watchFlags) watcher(shown []sources.Source, d *fieldtable.Dialect, log *slog.Logger) (*watch.Watcher, error) {
	cfg := watch.Config{Sources: shown, Dialect: d, Logger: log}
	for _, text := range f.Watch {
		one, err := watch.Parse(text)
		if err != nil {
			return nil, usageError{"--watch: " + err.Error()}
		}
		cfg.Watches = append(cfg.Watches, one)
	}
	if f.Notify.value != "" {
		hook, err := watch.NewHook(f.Notify.value, f.NotifySecret.value)
		if err == nil {
			hook.Reread = func() (address, key string) {
				address, _ = f.Notify.current() // it keeps its first value if the file cannot be read
				key, _ = f.NotifySecret.current()
				return address, key
			}
			err = hook.SetFormat(f.NotifyFormat)
		}
		if err != nil {
			return nil, usageError{"--notify: " + err.Error()}
		}
		cfg.Hook = hook
	} else if f.NotifySecret.value != "" {
		return nil, usageError{"--notify-secret requires --notify"}
	}
	w, err := watch.New(cfg)
	if err != nil {
		return nil, usageError{"--watch: " + err.Error()}
	}
	return w, nil
}

// count runs a watcher until the function that it returns is called.
func count(ctx context.Context, w *watch.Watcher, set *sources.Set) (end func()) {
	ctx, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { w.Run(ctx, set) })
	return func() {
		stop()
		running.Wait()
	}
}

// pageURL returns the URL at which users reach a page that listens at this one, or "" if that is unknown.
func (f *explorerFlags) pageURL(listening string) string {
	u, err := url.Parse(listening)
	switch {
	case err != nil:
		return ""
	case len(f.TrustedProxy) > 0: // its scheme and port are not known
		return ""
	case len(f.AllowHost) == 1 && !isLoopback(u.Hostname()):
		u.Host = f.AllowHost[0] // it has its port, unless that is the default
		return u.String()
	case len(f.AllowHost) > 0, net.ParseIP(u.Hostname()).IsUnspecified():
		return ""
	}
	return listening
}
