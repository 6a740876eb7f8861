package main

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/broker"
)

// urlForm says that the command line was "headerglass URL [QUEUE]", which has more helpful defaults than
// the flags that it stands for.
type urlForm bool

// expandURL turns that form into flags.
func expandURL(args []string) ([]string, urlForm) {
	isURL := func(arg string) bool { return strings.HasPrefix(arg, "amqp://") || strings.HasPrefix(arg, "amqps://") }
	at := slices.IndexFunc(args, isURL)
	if at < 0 || (at > 0 && args[0] != "serve" && !strings.HasPrefix(args[0], "-")) {
		return args, false
	}
	if before := args[max(at-1, 0)]; strings.HasPrefix(before, "-") && !strings.Contains(before, "=") {
		return args, false // it may be that flag's value
	}
	flags, rest := []string{"--amqp", args[at]}, args[at+1:]
	if len(rest) > 0 && !strings.HasPrefix(rest[0], "-") {
		flags, rest = append(flags, "--queue", rest[0]), rest[1:]
	}
	return slices.Concat(args[:at], flags, rest), true
}

// Values of --management that are not URLs.
const (
	managementAuto = "auto"
	managementOff  = "off"
)

// resolveManagement replaces auto and off with a URL, or with "" for none.
func resolveManagement(ctx context.Context, value string, connection *connectionFlags, log *slog.Logger) string {
	switch value {
	case managementOff:
		return ""
	case managementAuto:
		var cfg broker.Config
		connection.connect(&cfg, secret{})
		found, err := broker.FindManagement(ctx, cfg)
		if err != nil {
			log.Warn("continuing without the management API; name it with --management URL", "reason", err.Error())
			return ""
		}
		log.Info("found the management API", "url", found)
		return found
	}
	return value
}

// applyURLForm sets the defaults of that form, and reports whether it has turned --pick on.
func (c *serveCmd) applyURLForm() (pickImplied bool) {
	c.Management.value = cmp.Or(c.Management.value, managementAuto)
	c.asks = c.private()
	pickImplied = !c.Pick && c.private() && c.Config == ""
	c.Pick = c.Pick || pickImplied
	return pickImplied
}
