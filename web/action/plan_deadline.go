package action

import (
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// A Celery worker acknowledges a task whose deadline has passed without running it. No trial can tell that from a
// success, and no restore undoes it, because the worker remembers the task's id as revoked. So a redrive leaves such a
// task. It checks for the plan, and again before each message is published: a plan can wait for minutes, and so can
// the rest after a trial.

// readDeadline takes the deadline from the headers that are published, so it must follow the edits.
func (out *outgoing) readDeadline(m archive.Message) {
	table, _ := wire.ViewContentHeader(out.header).HeaderTable()
	headers := fieldtable.View(table, fieldtable.RabbitMQ())
	if out.deadline = (framework.Message{Headers: headers}).Deadline(); out.deadline == nil {
		out.deadline = framework.BodyDeadline(m, headers)
	}

	switch d := out.deadline; {
	case d == nil:
	case d.BodyField != "" && d.Unreadable:
		out.note(fmt.Sprintf("warning: the deadline in $body.%s cannot be read, so it is not checked; %s discards the message if it has passed",
			d.BodyField, d.Framework))
	case d.BodyField != "":
		out.note(fmt.Sprintf("note: the body has a deadline, so %s discards what no worker starts in time", d.Framework))
	case d.Unreadable:
		out.note(fmt.Sprintf("warning: the deadline in header %q cannot be read, so it is not checked; %s discards the message if it has passed, "+
			"and rejects it if it is not a time; --unset %[1]s removes it", d.Header, d.Framework))
	default:
		out.note(fmt.Sprintf("note: there is a deadline, so %s discards what no worker starts in time; --unset %s removes it", d.Framework, d.Header))
	}
}

// whyMissed leaves out the time, which may be redacted, and would give each message a reason of its own.
func whyMissed(d *framework.Deadline) string {
	if d.BodyField != "" {
		return whyMissedInBody(d)
	}

	send := fmt.Sprintf("--unset %s sends it without a deadline", d.Header)
	if d.Empty {
		return fmt.Sprintf("its deadline is empty, zero or false, which would crash the %s worker; %s", d.Framework, send)
	}

	// Before RabbitMQ 4.3, a task that stays in a quorum queue loses a delivery to each scheduled redrive, until the
	// whole queue is refused for its sake.
	return fmt.Sprintf("its deadline has passed, so %s would discard it without running it; %s, and delete -q 'task IS NOT NULL AND instant(%s) < NOW()' removes it",
		d.Framework, send, d.Header)
}

func whyMissedInBody(d *framework.Deadline) string {
	if d.Empty {
		return fmt.Sprintf("the deadline in its body is empty, zero or false, which would crash the %s worker; "+
			"move sets it aside, and delete removes it", d.Framework)
	}
	return fmt.Sprintf("the deadline in its body has passed, so %s would discard it without running it; a redrive cannot edit a body, "+
		"but with -q '%s AND instant($body.%s) < NOW()', move sets it aside, and delete removes it", d.Framework, query.CeleryTaskInBody, d.BodyField)
}

func (it *item) overdue() bool { return it.deadline.Missed(time.Now()) }

// leaveOverdue takes out the messages whose deadline has passed since the plan. It journals that at once, because the
// run after a crash takes the first messages without a state for those that were in flight.
func (t *transfer) leaveOverdue() error {
	var left []*item
	t.items = slices.DeleteFunc(t.items, func(it *item) bool {
		if !it.overdue() {
			return false
		}

		it.state = journal.Failed
		t.c.outcome.Failed.Add(it.name, whyMissed(it.deadline))
		t.c.outcome.Overdue.Add(it.deadline.Header, 1)
		left = append(left, it)
		return true
	})
	return t.c.settle(left)
}
