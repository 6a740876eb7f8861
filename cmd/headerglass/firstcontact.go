package main

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// Values of --management that are not URLs.
const (
	managementAuto = "auto"
	managementOff  = "off"
)

// brokerConfig returns a configuration that can only connect.
func (f *connectionFlags) brokerConfig() (cfg broker.Config) {
	f.connect(&cfg, secret{})
	return cfg
}

// resolveManagement replaces auto and off with a URL, or with "" for none. It fails only if the broker itself
// cannot be connected to, which naming the API would not cure.
func resolveManagement(ctx context.Context, value string, connection *connectionFlags, log *slog.Logger) (string, error) {
	if value == managementOff {
		return "", nil
	}
	if value != managementAuto {
		return value, nil
	}

	found, err := broker.FindManagement(ctx, connection.brokerConfig())
	if e, ok := errors.AsType[*broker.Error](err); ok && e.Kind != broker.KindConfig && ctx.Err() == nil {
		return "", err
	}
	if hasKind(err, broker.KindConfig) {
		return "", nil // whatever uses the configuration reports it
	}
	if err != nil {
		log.Warn(withoutManagement, "reason", err.Error())
		return "", nil
	}

	log.Info("found the management API", "url", found)
	return found, nil
}

const withoutManagement = "continuing without the management API; name it with --management URL"

// cannotFindDeadLetters keeps the exit code that scripts know from --dead-letters without the management API.
func cannotFindDeadLetters(unconnected error) error { return usageError{unconnected.Error()} }

func hasKind(err error, kinds ...source.ErrorKind) bool {
	e, ok := errors.AsType[*broker.Error](err)
	return ok && slices.Contains(kinds, e.Kind)
}

// mayBeStarting reports whether a failed connection is what a broker causes that is not up yet. A container has no
// host name until it runs, and its published port accepts connections only to close them.
func mayBeStarting(err error) bool {
	return hasKind(err, broker.KindUnreachable, broker.KindDNS, broker.KindLost, broker.KindProtocol)
}

// reportConnection says why the first connection has failed. The explorer still starts, since a broker that is
// being set up may get its users and virtual hosts later.
func (c *serveCmd) reportConnection(stderr io.Writer, err error) {
	if c.LogFormat == "json" || c.terminal != nil {
		c.logger(stderr).Error(err.Error())
		return
	}
	printNotes(stderr, []string{err.Error()})
}

// reportUnconnected is reportConnection for the search of the management API at the start.
func (c *serveCmd) reportUnconnected(stderr io.Writer, err error) {
	if errors.Is(err, errManagementPort) {
		return // it ends the command
	}

	c.reportConnection(stderr, err)
	if !hasKind(err, broker.KindLogin, broker.KindVHost) {
		c.logger(stderr).Warn("continuing without the management API until the broker can be reached")
	}
}

// checkLogin tries the login for an explorer that would not connect until somebody opens a queue. It works in the
// background, so that an unreachable broker does not delay the page.
func (c *serveCmd) checkLogin(ctx context.Context, stderr io.Writer, x exploration) (stop func()) {
	cfg := *x.listed
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})

	go func() {
		defer close(done)
		err := broker.CheckLogin(ctx, cfg)
		usesOtherVHosts := x.everyVHost && cfg.ManagementURL != "" && hasKind(err, broker.KindVHost)
		if err != nil && ctx.Err() == nil && !usesOtherVHosts {
			c.reportConnection(stderr, err)
		}
	}()

	return func() {
		cancel()
		<-done
	}
}
