package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// Report is what an action has done.
type Report struct {
	// ID names it in the journal. It is empty if nothing was begun.
	ID string
	// Done counts the messages that were acted on, Failed those that stay where they were for a reason.
	Done, Failed int
	// Partial says that there may be more to do, because not all was read or the action was stopped.
	Partial bool
	// Stopped says that it has ended early, on request or as a precaution.
	Stopped bool
	// ReadyOnly says that nothing could tell whether another client holds more messages of the queue.
	ReadyOnly bool
	// Queues is the report as data, for each part.
	Queues []actionplan.Outcome
	// Lines are sentences for the user. They may quote publishers.
	Lines []string
	// Entries has the journal's id for each part, or "".
	Entries []string
	// Rest is nil unless the action has stopped after a trial that cannot tell.
	Rest *actionplan.Rest

	sent    *sentRecord
	routine []string // see Job.Routine
}

func (r *run) report() (report Report) {
	report.sent = r.sent
	for _, q := range r.queues {
		o := q.outcome
		report.Queues = append(report.Queues, o)
		report.Entries = append(report.Entries, o.JournalID)
		report.Done += o.Done
		report.Failed += o.Refused.Total + o.Failed.Total
		report.Partial = report.Partial || q.partial()
		report.ReadyOnly = report.ReadyOnly || (q.plan != nil && q.plan.readyOnly)
		if o.JournalID != "" {
			report.ID = cmp.Or(r.planID, o.JournalID)
		}
	}

	for _, q := range r.queues {
		lines := q.reportLines(report.ID != "")
		report.Lines = append(report.Lines, lines...)
		report.routine = append(report.routine, r.routineOf(q, lines)...)
	}
	if report.ID == "" {
		report.Lines = append(report.Lines, r.unchanged()...)
	} else if r.planID != "" {
		report.Lines = append(report.Lines, fmt.Sprintf("In all: %s %s.", plural.Of(report.Done, "message"), r.Verb.past()))
		report.routine = append(report.routine, report.Lines[len(report.Lines)-1])
	}
	return report
}

// routineOf returns those lines of a queue's report that have its count, the trial, or a recount in which nothing is missing.
func (r *run) routineOf(q *queueRun, lines []string) []string {
	routine := []string{q.outcome.DoneLine(string(r.Verb))}
	if r.trial != nil {
		routine = append(routine, r.trial.lines...)
	}
	if !q.unaccounted {
		routine = append(routine, q.outcome.Recounts...)
	}

	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		return !slices.Contains(routine, line) && !slices.Contains(routine, strings.TrimPrefix(line, q.outcome.Label+": "))
	})
}

// reportLines repeats what the plan has left behind only after acting, when the plan is out of sight.
func (q *queueRun) reportLines(acted bool) (lines []string) {
	o := &q.outcome
	if acted && q.planID != "" {
		lines = o.Refused.Lines("could not go")
	}
	if acted && (q.planID != "" || q.onPage) { // a command has just printed the plan of its one queue
		lines = append(lines, o.Skipped.Lines("skipped")...)
	}
	lines = append(lines, o.Lines(string(q.Verb))...)

	if q.planID != "" {
		for i, line := range lines {
			lines[i] = o.Label + ": " + line
		}
	}
	if acted && q.plan != nil && q.plan.LeftOut != "" {
		lines = append(lines, q.plan.Lines(string(q.Verb))...)
	}
	return lines
}

// unchanged is the last line of a run that has not begun to act, if it has found all messages in their queues.
func (r *run) unchanged() []string {
	some := func(is func(*queueRun) bool) bool { return slices.ContainsFunc(r.queues, is) }
	planned := some(func(q *queueRun) bool { return q.plan != nil || len(q.outcome.Recounts) > 0 })
	if !planned || some(func(q *queueRun) bool { return q.unaccounted }) {
		return nil
	}

	text := "Nothing was changed"
	if some(func(q *queueRun) bool { return q.deliveryCounted }) {
		text += " but the delivery counts, which reading has raised by one"
	}
	if r.DryRun {
		text += ": this was a dry run"
	}
	return []string{text + "."}
}

// endedBy turns an early end on purpose into a line of the report, and returns any other error.
func (r *Report) endedBy(ctx context.Context, err error, rest *actionplan.Rest) error {
	if ctx.Err() != nil && errors.Is(err, context.Cause(ctx)) { // a signal has a cause of its own
		err = context.Canceled
	}
	if !stopped(err) {
		return err
	}

	if !errors.Is(err, ErrStopped) {
		err = errors.New("stopped on request")
	}
	r.Partial = true
	r.Stopped = true
	r.Rest = rest
	r.Lines = append(r.Lines, fmt.Sprintf("The action was %v. %s", err, howToGoOn(rest)))
	return nil
}

func howToGoOn(rest *actionplan.Rest) string {
	switch {
	case rest == nil:
		return "Run it again to go on."
	case rest.Count == 0:
		return "No other message was planned."
	}

	advice := fmt.Sprintf("To send the other %d anyway, redrive again without a trial", rest.Count)
	if rest.Limit > 0 {
		advice += fmt.Sprintf(", and with a limit of %d", rest.Limit)
	}
	return advice + "."
}
