package action

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/unacked"
	"github.com/headerglass/headerglass/web/sources"
)

// selector is the Writer of an action. It decides on each delivery as it arrives, writes those that
// it selects to the journal, and keeps only an item of each.
type selector struct {
	ctx     context.Context // of the reading: the methods of a Writer have none
	x       *execution
	earlier *interrupted
	fail    context.CancelCauseFunc
	sender  sender

	// mu guards what follows: after the plan is made, a quorum queue may still deliver what it had sent.
	mu        sync.Mutex
	finished  bool
	inbox     sources.Batch
	scratch   query.Scratch
	plan      *Plan
	read      int
	selected  int // toward the limit
	staying   int // see Staying
	undecided int
	expiring  bool // a message has an expiration of its own
	chosen    []chosenItem
	copies    *copyCheck
	only      map[fingerprint]int // of Request.only, those that were not met yet
}

type chosenItem struct {
	*item
	key fingerprint
}

func newSelector(ctx context.Context, x *execution, earlier *interrupted, fail context.CancelCauseFunc) *selector {
	s := &selector{ctx: ctx, x: x, earlier: earlier, fail: fail, plan: newPlan(x.Verb), selected: earlier.doneWithinLimit}
	s.only, s.inbox.Origin = maps.Clone(x.only), archive.Origin{Source: sources.Name(x.Queue), Queue: x.Queue}
	s.copies = x.copies.check(&x.record)
	s.sender.name, s.sender.impersonates = x.Broker.User(ctx)
	if x.Chosen != nil {
		x.Chosen.reset()
	}
	return s
}

// Staying tells the broker how many deliveries so far will still be unacked when a later one is acknowledged:
// all but those for the first target. It spreads the deliveries over channels by that.
func (s *selector) Staying() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.x.DryRun {
		return 0
	}
	return s.staying
}

func (s *selector) Begin(d *wire.Delivery, received time.Time) { s.inbox.Begin(d, received) }
func (s *selector) Body(chunk []byte)                          { s.inbox.Body(chunk) }
func (s *selector) Abort()                                     { s.inbox.Abort() }

func (s *selector) Commit() uint64 {
	m, err := s.inbox.Message(s.inbox.Commit())
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil && !s.finished {
		err = s.decide(m)
	}
	if err != nil {
		s.finished = true
		s.fail(err)
	}
	return m.Seq()
}

func (s *selector) decide(m archive.Message) error {
	s.read++
	s.expiring = s.expiring || expires(m.Header().Payload())
	if s.x.Limit > 0 && s.selected >= s.x.Limit {
		return nil
	}
	s.staying++
	key, ok := s.matches(m)
	if !ok {
		return nil
	}
	it := &item{original: original{Print: fingerprintOf(m)}, tag: m.DeliveryTag(), name: s.x.censor.nameOf(m)}
	if why := s.whySkipped(m, it.Print); why != "" {
		s.plan.skipped.add(it.name, why)
		return nil
	}
	if s.only != nil {
		s.only[it.Print]--
		if s.only[it.Print] < 0 {
			return nil
		}
	}
	s.selected++
	out, reason := s.x.prepare(s.ctx, m, s.x.To, s.sender)
	if reason != "" {
		s.plan.refused.add(it.name, reason)
		return nil
	}
	if s.x.entry != nil {
		if err := s.x.entry.addOriginal(m, out.queue, &it.original); err != nil {
			return err
		}
	}
	if s.x.Chosen != nil {
		s.chosen, it.stored = append(s.chosen, chosenItem{it, key}), s.x.Chosen.latest(key)
	}
	it.repeat = s.earlier.mayHavePublished(it.Print)
	s.plan.add(it, &out)
	if s.x.Verb == Delete {
		it.headerBytes += routeBytes(string(m.RoutingKey()), s.x.Queue, false)
	}
	if s.x.Trial > 0 {
		it.blind = s.x.blindness(s.ctx, &out)
	}
	if out.queue == s.plan.targets[0].queue {
		s.staying--
	}
	return nil
}

func (s *selector) whySkipped(m archive.Message, sum fingerprint) (why string) {
	if s.x.Leave != nil {
		why = s.x.Leave(m)
	}
	if why != "" || s.copies == nil {
		return why
	}

	if f := query.FailureOf(m, s.x.Dialect); f != nil {
		return s.copies.skip(sum, f.Time)
	}
	return ""
}

func (s *selector) matches(m archive.Message) (key fingerprint, ok bool) {
	switch {
	case s.x.Chosen != nil:
		return s.x.Chosen.take(m, fingerprintOf(m))
	case s.x.Filter == nil:
		return key, true
	}
	verdict := s.x.Filter.MatchQueued(m, s.x.Dialect, &s.scratch)
	if verdict == query.Damaged {
		s.undecided++
	}
	return key, verdict == query.Yes
}

// finish completes the plan once everything is read.
func (s *selector) finish(ctx context.Context, read source.Status) (*Plan, error) {
	s.mu.Lock()
	s.finished = true
	s.mu.Unlock()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	p, x := s.plan, s.x
	s.refuseAmbiguous()
	p.checkFrames(read.FrameMax)
	if x.Verb != Delete {
		if err := x.checkTargets(ctx, p); err != nil {
			return nil, err
		}
	}
	s.copies.commit()
	s.addNotes(read)
	p.describe(fmt.Sprintf("Queue %q in vhost %q at %s: %s read.", x.record.Queue, x.record.VHost, x.record.Broker, plural.Of(s.read, "message")))
	if x.Trial > 0 && p.Count > 0 {
		p.trial = x.planTrial(p, read)
	}
	return p, nil
}

// refuseAmbiguous takes out chosen messages that the explorer's copy cannot tell from others.
func (s *selector) refuseAmbiguous() {
	ambiguous := map[*item]string{}
	for _, c := range s.chosen {
		if s.x.Chosen.ambiguous(c.key) {
			ambiguous[c.item] = "it differs from a message that was not chosen only in what the explorer has truncated or redacted, " +
				"or in a header that the broker may have stamped"
		}
	}
	for _, t := range s.plan.targets {
		s.plan.refuse(t, func(it *item) string { return ambiguous[it] })
	}
}

func (s *selector) addNotes(read source.Status) {
	p, x := s.plan, s.x
	missing := 0
	if x.Chosen != nil {
		missing = x.Chosen.missing()
	}
	enough := (x.Limit > 0 && s.selected >= x.Limit) || (x.Chosen != nil && missing == 0)
	if note := x.partialRead(read); note != "" && !enough {
		p.notes, p.partial = append(p.notes, note), true
	}
	p.quorum, p.readyOnly = read.QueueType == "quorum", read.ReadyOnly() && !enough
	if read.Consumers > 0 && s.read > 0 && !x.DryRun {
		p.notes = append(p.notes, "The queue's consumers get new arrivals, but none of the messages that were read until this action ends. "+
			"A TTL of those runs on meanwhile.")
	}
	if missing > 0 {
		p.notes = append(p.notes, fmt.Sprintf("Not found in the queue: %d of the chosen messages.", missing))
	}
	if s.undecided > 0 {
		p.notes = append(p.notes, fmt.Sprintf("The filter cannot decide %s, with damaged headers, a body that is not JSON or has an unknown encoding, "+
			"or no time of failure or publishing for $time. They stay.", plural.Of(s.undecided, "message")))
	}
	if s.selected+p.skipped.total == 0 && x.NoMatchHint != "" {
		p.notes = append(p.notes, "Nothing matches: "+x.NoMatchHint+".")
	}
	if read.QueueType == "quorum" && s.staying >= unacked.QuorumBlock {
		p.notes = append(p.notes, "The messages that stay keep their order, unless the action is killed or loses its connection: "+
			"a quorum queue then takes them back in blocks, in any order.")
	}
	p.notes = slices.Concat(p.notes, x.Edits.unmatched(p), p.conversions(read.Broker()), s.earlier.notes(p))
}

// partialRead says what of a queue was not read, or returns "".
func (x *execution) partialRead(s source.Status) string {
	switch c := sources.CoverageOfReading(s); {
	case x.contended:
		return fmt.Sprintf("Another action holds this queue, so only %d of its messages were read.", c.Searched)
	case c.Why == "":
		return ""
	case c.Shared:
		return fmt.Sprintf("The queue has other consumers, or another action holds it, so only %d of its messages were read.", c.Searched)
	case c.Why == sources.ShortDelayed:
		return fmt.Sprintf("The queue hides messages that wait for a retry, so it may have more than the %d that were read.", c.Searched)
	case c.Why == sources.ShortHeld:
		return fmt.Sprintf("Another client holds %s unacked, so only %d of the queue's %d messages were read.",
			plural.Of(s.HeldElsewhere, "message"), c.Searched, c.Total)
	case !c.TotalKnown || s.Ready == 0:
		return fmt.Sprintf("Only %d of the queue's messages were read, and it may have more.", c.Searched)
	default:
		return fmt.Sprintf("Only %d of the queue's %d messages were read.", c.Searched, c.Total)
	}
}
