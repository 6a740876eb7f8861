package action

import (
	"context"
	"slices"

	"golang.org/x/time/rate"

	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/sources"
)

// maxInFlight is how many messages may be published, or marked as deleted, while their queue has not applied
// their acknowledgements. It is therefore the most that one interruption can leave in two places.
const maxInFlight = 100

// courier publishes or deletes the planned messages of one queue, and records what becomes of each.
type courier struct {
	*preparer
	entry   *journal.Entry // nil in a dry run of anything but Restore
	holding *holding       // nil while the queue is not held, and for Restore
	pace    *rate.Limiter  // nil: no limit
	inbox   sources.Batch
	sent    *sentRecord // of the whole run; nil unless it is a redrive
	learned headrooms   // of the whole run
	// progressed is called when the outcome has changed.
	progressed func()
	// anyDone reports whether a message of any queue of the run has gone all the way.
	anyDone func() bool

	// lastSending says that no message will be sent or read afterwards, as it would after a trial.
	lastSending bool
	schedule    schedule

	outcome actionplan.Outcome
	taken   map[string]Taken // see Record
	// deadLettered counts the messages that a target has or may have refused into its dead-letter exchange.
	deadLettered int
}

func newPace(perSecond float64) *rate.Limiter {
	if perSecond == 0 {
		return nil
	}
	const catchUp = 0.1 // seconds
	return rate.NewLimiter(rate.Limit(perSecond), int(min(perSecond*catchUp, maxInFlight-1))+1)
}

func (c *courier) sendAll(ctx context.Context, targets []*target) error {
	c.schedule = newSchedule(targets)
	if c.Verb != Delete {
		return c.sendInRounds(ctx, targets)
	}

	for _, t := range targets {
		if err := c.remove(ctx, t.items); err != nil {
			return err
		}
	}
	return nil
}

// remove acknowledges messages without publishing them.
func (c *courier) remove(ctx context.Context, items []*item) error {
	size := maxInFlight
	if c.pace != nil {
		size = c.pace.Burst()
	}
	for batch := range slices.Chunk(items, size) {
		if c.pace != nil {
			_ = c.pace.WaitN(ctx, len(batch)) // it fails only when ctx ends
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		for _, it := range batch {
			it.state = journal.Done
		}
		if err := c.settle(batch); err != nil {
			return err
		}
	}
	return nil
}

// settle syncs the new states of messages to the journal, and only then acknowledges those that are done. They
// count as done when the queue has applied that.
func (c *courier) settle(items []*item) error {
	if len(items) == 0 {
		return nil
	}
	finished := slices.DeleteFunc(slices.Clone(items), func(it *item) bool { return it.state != journal.Done && it.state != journal.Restored })
	events := make([]journal.Event, len(items))
	for i, it := range items {
		events[i] = journal.Event{N: it.N, State: it.state}
	}

	err := c.entry.LogStates(events)
	if err == nil && c.holding != nil && len(finished) > 0 {
		tags := make([]uint64, len(finished))
		for i, it := range finished {
			tags[i] = it.tag
		}
		if c.lastSending {
			c.holding.held.KeepFrom(c.schedule.firstPending())
		}
		err = c.holding.ack(tags)
	}
	if err != nil {
		for _, it := range finished {
			c.outcome.Unremoved = append(c.outcome.Unremoved, it.name)
		}
		return err
	}
	c.outcome.Done += len(finished)
	for _, it := range finished {
		c.countTaken(it)
		if c.Chosen != nil {
			c.Chosen.left = append(c.Chosen.left, it.stored)
		}
		if c.sent != nil {
			c.sent.add(it, c.Queue)
		}
	}
	c.progressed()
	return nil
}
