package main

import (
	"cmp"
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
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// shutdownTime bounds how long open requests may take to end after a signal.
const shutdownTime = 5 * time.Second

// AfterApply refuses to show messages to a network by accident.
func (f *explorerFlags) AfterApply(kctx *kong.Context, env environment) error {
	f.bodyLimitSet = flagGiven(kctx, env, "body-limit")
	f.formatGiven = flagGiven(kctx, env, "log-format")
	// A log line that nobody reads any more must not end what holds messages.
	signal.Ignore(syscall.SIGPIPE)
	host, port, err := net.SplitHostPort(f.Listen)
	if err != nil {
		return usageError{fmt.Sprintf("--listen %q is not a valid address: use HOST:PORT, such as 127.0.0.1:8080", f.Listen)}
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return usageError{
			fmt.Sprintf("--listen %q: the port must be a number from 0 to 65535, as in 127.0.0.1:8080", f.Listen),
		}
	}
	if err := f.checkSignOn(); err != nil {
		return err
	}
	login := f.login()
	switch {
	case login && f.AllowAnonymous:
		return usageError{
			"--allow-anonymous cannot be combined with --auth-file or --token-file, nor with --oidc-issuer or --user-header",
		}
	case !isLoopback(host) && !login && !f.AllowAnonymous:
		return usageError{
			fmt.Sprintf(
				"--listen %s would show every message to anyone who can reach that address; require a login with --auth-file, --token-file or --oidc-issuer, listen on 127.0.0.1, or add --allow-anonymous",
				f.Listen,
			),
		}
	case (f.TLSCert == "") != (f.TLSKey == ""):
		return usageError{"--tls-cert and --tls-key must be given together"}
	}
	if f.MaxLive < 1 || f.MaxLivePerAddr < 1 || f.MaxQueries < 1 {
		return usageError{"--max-live, --max-live-per-address and --max-queries must be at least 1"}
	}
	if f.ExportLimit < 1 {
		return usageError{"--export-limit must be at least 1; use --no-exports to disable exports"}
	}
	if f.QueryBudget <= 0 {
		return usageError{"--query-budget must be greater than 0"}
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
	if f.formatGiven || f.LogLevel < slog.LevelInfo || !isTerminal(w) {
		return slog.New(slog.NewTextHandler(w, opts))
	}

	f.terminal = cmp.Or(f.terminal, &terminal{out: w, level: f.LogLevel})
	return slog.New(terminalLog{to: f.terminal})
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

// exploration is what a command wants shown.
type exploration struct {
	specs []supervisor.Spec
	// listed is the broker whose queues the page lists, or nil. With pick, the page may open them.
	listed *broker.Config
	pick   bool
	// holdGiven makes a queue that is opened on the page stop after --hold, even while a page shows it.
	holdGiven bool
	// primary is web.Config.Primary.
	primary bool
	// everyVHost extends both to the other virtual hosts. deadLetters is web.Config.OfDeadLetters.
	everyVHost, deadLetters bool
	// single says how the command can serve one source instead of several.
	single string
	// enabling says how the command can offer what its page lacks.
	enabling enablingAdvice
	// journal, if set, allows actions. With a login, only operators may take them.
	journal string
	// sends allows sending a copy, to the same users.
	sends bool
	// pastActions is the journal to read, also without actions.
	pastActions string
	// trialWait and firstMessages are those of action.Desk and web.Config.
	trialWait     time.Duration
	firstMessages string
	// opened, if set, is called when the sources are open.
	opened func([]sources.Source)
}

// open opens the sources, and tells the page about them.
func (x exploration) open(sup *supervisor.Supervisor, page *web.Config) error {
	if x.listed != nil {
		picking := supervisor.Picking{Allowed: x.pick || x.everyVHost, EveryVHost: x.everyVHost, WhileShown: !x.holdGiven}
		if err := sup.ListQueues(page, *x.listed, picking); err != nil {
			return err
		}
	}

	page.OfDeadLetters = x.deadLetters
	page.Growing = page.Growing || slices.ContainsFunc(x.specs, isSearch)
	page.Primary = x.primary
	if x.primary || (len(x.specs) == 1 && !page.Growing) {
		x.specs[0].Alone = true
	}
	if err := sup.StartAll(x.specs); err != nil {
		return err
	}
	page.Sources, page.Notes = sup.Sources(), sup.Notes
	page.Incomplete = sup.Incomplete
	page.Searching = sup.Searching
	if sup.MayTrace() {
		page.Tracing = sup
	}
	if x.opened != nil {
		x.opened(page.Sources)
	}
	return nil
}

func isSearch(s supervisor.Spec) bool { return s.Search != nil }

// explore serves the page and reads the sources until ctx is done, or the server or an essential
// source fails.
func (f *explorerFlags) explore(ctx context.Context, std stdio, x exploration) error {
	log := f.logger(std.err)
	defer f.terminal.release()
	sup, err := f.supervisor(std, log, x.pastActions)
	if err != nil {
		return err
	}
	defer sup.Close()
	cfg := f.pageConfig(log)
	cfg.Accounts = f.localAccounts(std.env)
	cfg.Remedies.Single, cfg.FirstMessages = x.single, x.firstMessages
	x.enabling.addTo(&cfg.Remedies)
	cfg.Remedies.Body = f.bodyRemedy(x.specs)
	if cfg.Dialect, err = f.dialect(); err != nil {
		return err
	}
	if err := x.open(sup, &cfg); err != nil {
		return err
	}
	defer x.openDesk(sup, &cfg)()
	if cfg.Watches, err = f.watcher(cfg.Sources, cfg.Dialect, log); err != nil {
		return err
	}
	tlsConfig, err := f.protect(ctx, &cfg, log)
	if err != nil {
		return usageError{err.Error()}
	}
	// Beside a named queue or the demo's sources, a view of an unknown source is a mistake.
	laterSources := cfg.Growing && !cfg.Primary && x.firstMessages == ""
	if cfg.Views, err = readViews(f.Views, cfg.Sources, laterSources); err != nil {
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
	return f.serve(ctx, std, log, site, tlsConfig, func(ctx context.Context, page string) error {
		cfg.Watches.SetPage(page)
		defer count(ctx, cfg.Watches, site.RootSources())()
		defer site.KeepTracing(ctx)()
		return sup.Run(ctx, site.Sources())
	})
}

// pageConfig returns the page's settings that come straight from flags.
func (f *explorerFlags) pageConfig(log *slog.Logger) web.Config {
	return web.Config{
		Logger:         log,
		Version:        buildVersion(debug.ReadBuildInfo()),
		AllowedHosts:   f.AllowHost,
		Private:        f.private(),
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
		Redacted:       f.Redact.value.String(),
		Remedies: web.Remedies{
			Account: accountRemedy,
			Host:    "allow it with --allow-host",
			Memory:  "raise --memory to keep more",
			Paste:   "open an export or a capture with headerglass replay, and one table with headerglass decode",
		},
	}
}

// serve listens, and runs the server and read until ctx is done or either ends. It prints the URL
// once the explorer answers. read is told the URL at which users reach the page, or "" if that is unknown.
func (f *explorerFlags) serve(
	ctx context.Context, std stdio, log *slog.Logger, site *web.Server, tlsConfig *tls.Config,
	read func(ctx context.Context, page string) error,
) error {
	listener, err := net.Listen("tcp", f.Listen)
	if err != nil {
		return fmt.Errorf("cannot listen: %w; choose another address with --listen", err)
	}
	server := web.HTTPServer(site)
	server.TLSConfig = tlsConfig
	scheme, serve := "http", server.Serve
	if tlsConfig != nil {
		scheme, serve = "https", func(l net.Listener) error { return server.ServeTLS(l, "", "") }
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	listening := fmt.Sprintf("%s://%s%s/", scheme, listener.Addr(), strings.TrimRight(f.BasePath, "/"))
	var readErr, serveErr error
	var running sync.WaitGroup
	running.Go(func() {
		defer stop()
		readErr = read(ctx, f.pageURL(listening))
	})
	running.Go(func() {
		defer stop()
		if err := serve(listener); !errors.Is(err, http.ErrServerClosed) {
			serveErr = err
		}
	})
	fmt.Fprintln(std.out, "headerglass:", listening)
	if f.terminal != nil {
		f.terminal.release()
		f.terminal.followSituations(ctx, site.Sources(), site.RightsOf(access.Operator))
	}

	<-ctx.Done()
	log.Info("stopping")
	shutdown, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTime)
	defer cancel()
	if server.Shutdown(shutdown) != nil {
		_ = server.Close()
	}
	running.Wait()
	return errors.Join(serveErr, readErr)
}
