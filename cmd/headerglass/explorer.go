package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/sources"
)

// shutdownTime bounds how long open requests may take to end after a signal.
const shutdownTime = 5 * time.Second

// AfterApply refuses to show messages to a network by accident.
func (f *explorerFlags) AfterApply() error {
	// A log line that nobody reads any more must not end what holds messages.
	signal.Ignore(syscall.SIGPIPE)
	host, port, err := net.SplitHostPort(f.Listen)
	if err != nil {
		return usageError{fmt.Sprintf("--listen %q is no address; write for example 127.0.0.1:8080", f.Listen)}
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return usageError{
			fmt.Sprintf("--listen %q: a port is a number from 0 to 65535; write for example 127.0.0.1:8080", f.Listen),
		}
	}
	login := f.AuthFile != "" || f.TokenFile != ""
	switch {
	case login && f.AllowAnonymous:
		return usageError{
			"--allow-anonymous and a login exclude each other: leave out --auth-file and --token-file, or let it ask",
		}
	case !isLoopback(host) && !login && !f.AllowAnonymous:
		return usageError{
			fmt.Sprintf(
				"--listen %s would show every message to whoever reaches that address; ask for a login with --auth-file or --token-file, listen on 127.0.0.1, or say --allow-anonymous",
				f.Listen,
			),
		}
	case (f.TLSCert == "") != (f.TLSKey == ""):
		return usageError{"--tls-cert and --tls-key go together"}
	}
	if f.MaxLive < 1 || f.MaxLivePerAddr < 1 || f.MaxQueries < 1 {
		return usageError{"--max-live, --max-live-per-address and --max-queries must be at least 1"}
	}
	if f.ExportLimit < 1 {
		return usageError{"--export-limit must be at least 1; --no-exports refuses every export"}
	}
	if f.QueryBudget <= 0 {
		return usageError{"--query-budget must be above 0"}
	}
	if f.Memory < 1<<20 {
		return usageError{"--memory must be at least 1MiB"}
	}
	return nil
}

// isLoopback reports whether only this machine reaches a listener on host. A name other than
// localhost counts as reachable.
func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

func (f *explorerFlags) logger(w io.Writer) *slog.Logger {
	opts := &slog.HandlerOptions{Level: f.LogLevel}
	if f.LogFormat == "json" {
		return slog.New(slog.NewJSONHandler(w, opts))
	}
	return slog.New(slog.NewTextHandler(w, opts))
}

// access is who may see the explorer, nil for everyone, and how connections are encrypted, nil for
// not at all.
func (f *explorerFlags) access(log *slog.Logger) (guard *access.Guard, tlsConfig *tls.Config, err error) {
	if f.TLSCert != "" {
		if tlsConfig, err = access.TLSConfig(f.TLSCert, f.TLSKey, log, nil); err != nil {
			return nil, nil, fmt.Errorf("--tls-cert and --tls-key: %w", err)
		}
	}
	if f.AuthFile != "" || f.TokenFile != "" {
		if guard, err = access.New(access.Config{
			UserFile:  f.AuthFile,
			TokenFile: f.TokenFile,
			Logger:    log,
		}); err != nil {
			return nil, nil, fmt.Errorf("--auth-file and --token-file: %w", err)
		}
	}
	if host, _, _ := net.SplitHostPort(f.Listen); tlsConfig == nil && !isLoopback(host) {
		log.Warn("messages, and passwords if any, cross the network unencrypted; --tls-cert and --tls-key encrypt them")
	}
	return guard, tlsConfig, nil
}

// budget is how many bytes work in progress may take beside the messages: pages, exports, live
// feeds.
func (f *explorerFlags) budget() int64 { return max(int64(f.Memory)/4, 32<<20) }

// autoDialect is the value of --dialect that leaves it to the broker's product.
const autoDialect = "auto"

// dialect is the one that --dialect names; nil: as the broker's product has it.
func (f *explorerFlags) dialect() (*fieldtable.Dialect, error) {
	if f.Dialect == autoDialect {
		return nil, nil
	}
	d, err := fieldtable.DialectByName(f.Dialect)
	if err != nil {
		return nil, usageError{err.Error()}
	}
	return d, nil
}

// explore serves what is read and runs the consumers until ctx is done. One that fails is a state
// of that source; where there is only one its end is that of the command.
func (f *explorerFlags) explore(ctx context.Context, std stdio, readings []reading, q *queues) error {
	named, searches := apart(readings)
	if q == nil && len(searches) > 0 {
		q = new(queues)
	}
	o := &opener{flags: f, log: f.logger(std.err)}
	if q != nil {
		q.opener, q.searches, o.listed = o, searches, q.listed
	}
	var err error
	if o.memory, err = f.memory(); err != nil {
		return err
	}
	if err := o.memory.fits(len(named)); err != nil {
		return err
	}
	var feeds []feed
	alone := len(named) == 1 && !q.grows()
	for _, one := range named {
		opened, err := o.open(one, alone)
		if err != nil {
			return err
		}
		defer opened.close()
		opened.only = one.cfg.ExitOnError || alone
		feeds = append(feeds, opened)
	}
	return f.show(ctx, std, o.log, feeds, q)
}

// feed is where the messages of an archive come from.
type feed struct {
	archive *archive.Archive
	// run writes them until ctx is done; an earlier end is an error
	run    func(ctx context.Context) error
	status func() source.Status
	// passage is how a message passed; nil: it is no relay
	passage func(seq uint64) *source.Passage
	// lookOn has more of a queue looked at; nil: nothing can
	lookOn func() error
	// bodies has what a body has behind the part in memory; nil: that is all
	bodies sources.Bodies
	// unlisted: its queue is not among those that the page lists.
	unlisted bool
	// only: its failure ends the explorer.
	only bool
	// close lets go of what it has on disk and in memory; nil: the end of the process does.
	close func()
}

// shown is the feed as pages have it.
func (one feed) shown() sources.Source {
	return sources.Source{
		Name: one.archive.Origin().Source, Archive: one.archive, Status: one.status, Passage: one.passage,
		Bodies: one.bodies, LookOn: one.lookOn, Unlisted: one.unlisted,
	}
}

// show serves the archives and runs the feeds until ctx is done, or the server or what must not
// fail fails. The address is printed once the explorer answers.
func (f *explorerFlags) show(ctx context.Context, std stdio, log *slog.Logger, feeds []feed, q *queues) error {
	d, err := f.dialect()
	if err != nil {
		return err
	}
	keepers, err := f.keepers(feeds, d, log)
	if err != nil {
		return err
	}
	var shown []sources.Source
	for _, one := range feeds {
		shown = append(shown, one.shown())
	}
	watches, err := f.watcher(shown, d, log)
	if err != nil {
		return err
	}
	guard, tlsConfig, err := f.access(log)
	if err != nil {
		return usageError{err.Error()}
	}
	cfg := web.Config{
		Watches:        watches,
		Guard:          guard,
		Sources:        shown,
		Dialect:        d,
		Logger:         log,
		Version:        buildVersion(debug.ReadBuildInfo()),
		AllowedHosts:   f.AllowHost,
		BasePath:       f.BasePath,
		MaxLive:        f.MaxLive,
		MaxLivePerAddr: f.MaxLivePerAddr,
		MaxQueries:     f.MaxQueries,
		QueryBudget:    f.QueryBudget,
		TraceURL:       f.TraceUrl,
		Budget:         f.budget(),
		Proxies:        f.TrustedProxy,
		ExportLimit:    f.ExportLimit,
		NoExports:      f.NoExports,
		Remedies: web.Remedies{
			Host:   "name it with --allow-host to allow it",
			Memory: "a larger --memory keeps more",
			Paste:  "the command headerglass decode takes more",
			Body:   "A larger --body-limit keeps whole bodies of the messages to come.",
			Queues: "name the broker's management API with --management",
			Pick:   "start the explorer with --pick to allow it",
		},
	}
	if q != nil {
		q.attach(&cfg)
	}
	if cfg.Views, err = readViews(f.Views, shown, cfg.Growing); err != nil {
		return err
	}
	site, err := web.New(cfg)
	if wrong, ok := errors.AsType[*web.ConfigError](err); ok {
		flag := map[string]string{"TraceURL": "--trace-url", "BasePath": "--base-path"}[wrong.Field]
		return usageError{fmt.Sprintf("%s %q: %s", flag, wrong.Value, wrong.Msg)}
	}
	if err != nil {
		return usageError{err.Error()}
	}
	defer site.Close()
	listener, err := net.Listen("tcp", f.Listen)
	if err != nil {
		return fmt.Errorf("the explorer cannot listen: %w; --listen chooses another address", err)
	}
	server := web.HTTPServer(site)
	server.TLSConfig = tlsConfig
	scheme, serve := "http", server.Serve
	if tlsConfig != nil {
		scheme, serve = "https", func(l net.Listener) error { return server.ServeTLS(l, "", "") }
	}

	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if q != nil {
		defer q.begin(ctx, site.Sources())()
	}
	ended := keep(keepers)
	defer ended()
	defer count(ctx, watches, site.Sources())()
	consumed := make(chan error, len(feeds))
	for _, one := range feeds {
		go func() {
			err := one.run(ctx)
			switch {
			case err == nil || one.only:
			case ctx.Err() == nil:
				log.Error("a source has ended", "source", one.archive.Origin().Source, "error", err)
				err = nil
			}
			if err != nil {
				stop(err)
			}
			consumed <- err
		}()
	}
	served := make(chan error, 1)
	go func() {
		err := serve(listener)
		if !errors.Is(err, http.ErrServerClosed) {
			stop(err)
		}
		served <- err
	}()
	fmt.Fprintf(std.out, "headerglass: %s://%s%s/\n", scheme, listener.Addr(), strings.TrimRight(f.BasePath, "/"))

	<-ctx.Done()
	log.Info("stopping")
	shutdown, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTime)
	defer cancel()
	if server.Shutdown(shutdown) != nil {
		_ = server.Close()
	}
	serveErr := <-served
	var runErr error
	for range feeds {
		runErr = errors.Join(runErr, <-consumed)
	}
	ended() // which writes what has come until now
	if errors.Is(serveErr, http.ErrServerClosed) {
		serveErr = nil
	}
	return errors.Join(serveErr, runErr)
}
