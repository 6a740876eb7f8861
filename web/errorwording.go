package web

import (
	"context"
	"errors"

	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/live"
	"github.com/headerglass/headerglass/web/sources"
)

// errorWording is the title of an error page, and the section of the manual that it links to.
type errorWording struct {
	cause        error
	title, topic string
}

// wordingOf covers the causes that share an HTTP status with a more common one. It is zero for all others.
func wordingOf(err error) errorWording {
	const actions = "actions#on-the-page"
	for _, w := range []errorWording{
		{action.ErrBusy, "Another action is in the way", actions},
		{action.ErrNoJob, "This plan has ended", actions},
		{errNoActions, "Actions are disabled", actions},
		{errNoSend, "Sending is disabled", "publish#send-a-copy"},
		{gate.ErrRole, "Only for operators", "single-sign-on#roles"},
		{access.ErrAudit, "The audit log cannot be written", "single-sign-on#the-audit-log"},
		{sources.ErrStillReading, "Looking for the message", ""},
		{sources.ErrUnread, "Not among the messages that were read", ""},
		{sources.ErrAmbiguous, "Which message?", ""},
		{errToken, "This page is out of date", ""},
		{errTracing, "Tracing", "reading-queues#tracing"},
		{errPick, "This queue cannot be read", "sources"},
		{errNoPick, "Opening queues is disabled", "sources"},
		{errNoQueues, "No management API", "sources"},
		{api.ErrNoRouting, "No management API", "route"},
		{errNoExports, "Exports are disabled", ""},
		{errBodyRedacted, "Redacted", "redaction"},
		{params.ErrCursorExpired, "This list has expired", ""},
		{live.ErrClosed, "Shutting down", ""},
		{context.DeadlineExceeded, "Timed out", ""},
	} {
		if errors.Is(err, w.cause) {
			return w
		}
	}
	return errorWording{}
}
