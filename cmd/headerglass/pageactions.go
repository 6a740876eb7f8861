package main

import (
	"net"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/action"
)

// pageActionFlags let the page change queues.
type pageActionFlags struct {
	AllowActions bool `help:"Allow redriving, moving, deleting and restoring messages on the page and in the API. These do not work on a queue read with --mode copy or --mode drain. On a shared page, this also lets operators switch tracing on."`
	AllowSend    bool `help:"Allow sending a changed copy of a message on the page, to any queue or exchange of its virtual host. It needs the same logins as --allow-actions, and neither implies the other."`
	journalFlag
}

// private reports whether everybody who can reach the page could also have started the command.
func (f *explorerFlags) private() bool {
	host, _, _ := net.SplitHostPort(f.Listen)
	return isLoopback(host) && !f.login() && len(f.TrustedProxy)+len(f.AllowHost) == 0
}

// needsOperator reports whether actions would be open to more people than could have started the command.
func (f *explorerFlags) needsOperator() bool { return len(f.Operator) == 0 && !f.private() }

// allow lets the page of x take actions and send copies, if the flags ask for that.
func (f *pageActionFlags) allow(x *exploration, page *explorerFlags, env environment) (err error) {
	x.pastActions, _ = f.journalDir(env) // only actions need one
	x.sends = f.AllowSend

	const needs = " needs a login and --operator NAME beyond loopback, and with a login, --trusted-proxy or --allow-host"
	switch {
	case f.AllowActions && page.needsOperator():
		return usageError{"--allow-actions" + needs}
	case f.AllowSend && page.needsOperator():
		return usageError{"--allow-send" + needs}
	case !f.AllowActions:
		return nil
	}
	x.journal, err = f.journalDir(env)
	return err
}

// openDesk connects the page to the sources' queues. end requeues what an action holds.
func (x exploration) openDesk(sup *supervisor.Supervisor, page *web.Config) (end func()) {
	if x.sends {
		page.Send = sup.Sender
	}
	if x.journal == "" {
		return func() {}
	}

	// The page is of use without actions, and they work as soon as the directory is mended.
	if err := action.CreateJournal(x.journal); err != nil {
		page.Logger.Error("actions will be refused: let this account write to the journal, or name another with --journal DIR",
			"journal", x.journal, "error", err)
	}

	page.Actions = sup.Desk(x.journal)
	page.Actions.TrialWait = x.trialWait
	return page.Actions.Close
}
