package action

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/sources"
)

// maxInFlight is how many messages may be published, or marked as deleted, while their queue has not applied
// their acknowledgements. It is therefore the most that one interruption can leave in two places.
const maxInFlight = 100

// execution is one run of a request.
type execution struct {
	Request
	report         *Report
	inspector      Inspector // nil if the broker is none
	lookups        lookups
	record         Record
	journal        journal
	entry          *entry // nil in a dry run of anything but Restore
	held           Held   // nil for Restore
	contended      bool   // another action with this journal holds the queue
	inbox, scratch sources.Batch
	pace           *rate.Limiter // nil: no limit

	failures refusals
	// unconfirmed are the messages that were sent without an answer, and unremoved those that are done but for
	// the proof that they have left the queue. acked counts the acknowledgements that were sent, proven or not.
	unconfirmed, unremoved []string
	repeated               []string // published although an interrupted run may have done so
	acked                  int
	heldLater              int // arrivals that a trial has read
	// deadLettered counts the messages that a target has or may have refused into its dead-letter exchange.
	deadLettered int
	remarks      []string // about targets
}

// summarize says in the report what was done.
func (x *execution) summarize() {
	r := x.report
	if r.ID == "" {
		return
	}
	r.Failed += x.failures.total
	r.Lines = append(x.failures.lines("failed, and nothing was removed"), fmt.Sprintf("%s %s.", plural.Of(r.Done, "message"), x.Verb.past()))
	name := func(names []string, text string) {
		if len(names) > 0 {
			r.Lines = append(r.Lines, text+listed(names))
		}
	}
	name(x.repeated, "The interrupted run may have published these too: ")
	name(x.unconfirmed, "These were sent but not confirmed, so running it again may publish them twice: ")
	switch x.Verb {
	case Delete:
		name(x.unremoved, "The queue has not confirmed that these are deleted: ")
	case Restore:
		name(x.unremoved, "These were published, but the journal does not say so, so running it again publishes them twice: ")
	default:
		name(x.unremoved, "These were published, but may still be in the queue, so running it again may publish them twice: ")
	}
	r.Lines = append(r.Lines, x.remarks...)
}

// result returns the report for the journal.
func (x *execution) result(err error) Result {
	r := x.report
	result := Result{Verb: x.Verb, User: x.User, Ended: time.Now(), Done: r.Done, Failed: r.Failed, Lines: slices.Clone(r.Lines)}
	if err != nil {
		result.Error = err.Error()
	}
	return result
}

func (x *execution) sendAll(ctx context.Context, p *Plan) error {
	if x.Rate > 0 { // a tenth of a second's worth may catch up
		x.pace = rate.NewLimiter(rate.Limit(x.Rate), int(min(x.Rate/10, maxInFlight-1))+1)
	}
	if p.trial != nil {
		if err := p.trial.run(ctx, p); err != nil {
			return err
		}
	}
	for _, t := range p.targets {
		var err error
		if x.Verb == Delete {
			err = x.remove(ctx, t.items)
		} else if len(t.items) > 0 {
			err = x.sendTo(ctx, t)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// remove acknowledges messages without publishing them.
func (x *execution) remove(ctx context.Context, items []*item) error {
	size := maxInFlight
	if x.pace != nil {
		size = x.pace.Burst()
	}
	for batch := range slices.Chunk(items, size) {
		if x.pace != nil {
			_ = x.pace.WaitN(ctx, len(batch)) // it fails only when ctx ends
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		for _, it := range batch {
			it.state = done
		}
		if err := x.settle(batch); err != nil {
			return err
		}
	}
	return nil
}

// settle syncs the new states of messages to the journal, and only then acknowledges those that are done. They
// count as done when the queue has applied that.
func (x *execution) settle(items []*item) error {
	if len(items) == 0 {
		return nil
	}
	finished := slices.DeleteFunc(slices.Clone(items), func(it *item) bool { return it.state != done && it.state != restored })
	err := x.entry.logStates(items)
	if err == nil && x.held != nil && len(finished) > 0 {
		tags := make([]uint64, len(finished))
		for i, it := range finished {
			tags[i] = it.tag
		}
		x.acked += len(tags)
		if err = x.held.Ack(tags); err == nil {
			err = x.held.Sync()
		}
	}
	if err != nil {
		for _, it := range finished {
			x.unremoved = append(x.unremoved, it.name)
		}
		return err
	}
	x.report.Done += len(finished)
	for i := 0; i < len(finished) && x.Chosen != nil; i++ {
		x.Chosen.left = append(x.Chosen.left, finished[i].stored)
	}
	if x.Progress != nil {
		x.Progress(x.report.Done + x.failures.total)
	}
	return nil
}
