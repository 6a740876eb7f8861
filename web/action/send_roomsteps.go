package action

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

const (
	// streamLag is how long a stream's count stands still like that of a full queue. Some users cannot ask for the type.
	streamLag = 6 * time.Second
	// longestWait is how long workers get to make room for one more message.
	longestWait = 30 * time.Second

	fullSpeed = "For full speed, use the management API, or run the command with --accept " + string(source.RiskLoss)
)

// headrooms has what a run has learned of each target, so that a second queue does not try the same limit again.
type headrooms map[targetName]*headroom

// stepper is the part of a gauge that counts a queue for its headroom.
type stepper struct {
	*headroom
	// observed is the gauge's count of confirms at the latest observation.
	observed int64

	// watches is set while a drop would show in the held queue, and nothing has arrived there. waiting is that queue's
	// count at the start, without what we have requeued.
	watches bool
	waiting int64
}

// goesInSteps reports whether the queue can be counted, and can drop its oldest messages at a limit that we cannot
// compare that count with.
func (l *lookup) goesInSteps(t Target) bool {
	unseen := !t.LimitKnown || unmeasured(t)
	return unseen && t.Depth.Counted && !t.Stream && !refusesAtLimit(t) && !l.accepts(source.RiskLoss)
}

// paceNotes tell a plan's reader why sending may be slow.
func (l *lookup) paceNotes(t *target) []string {
	var h headroom
	h.observe(0, t.facts.Depth)
	if !l.goesInSteps(t.facts) || !h.worked || int64(len(t.items)) <= h.certain() {
		return nil
	}

	format := "Queue %q has a worker, which would hide a drop at a length limit, so messages go at the worker's pace. %s."
	if t.deadLettersHere {
		format = "If a dead letter arrives meanwhile, which could be a drop at a length limit of queue %q, the rest go at its worker's pace. %s."
	}
	return []string{fmt.Sprintf(format, t.queue, fullSpeed)}
}

// cameStraightFrom reports whether the broker has dead-lettered the message from that queue into the one being read.
func (t *trail) cameStraightFrom(queue string) bool {
	return t != nil && !t.diedHere && len(t.deaths) > 0 && t.deaths[0].queue == queue
}

// confirmDeadLettering withdraws what the messages suggest if the target's arguments contradict it, as after a move.
func (l *lookup) confirmDeadLettering(ctx context.Context, t *target, here string) {
	if t.deadLettersHere && l.goesInSteps(t.facts) {
		ledTo := l.deadLettersTo(ctx, t.queue, routing.Message{Key: t.queue})
		t.deadLettersHere = len(ledTo) == 0 || slices.Contains(ledTo, here)
	}
}

// beginSteps takes the first count.
func (g *gauge) beginSteps(ctx context.Context, now Depth) {
	if !g.c.goesInSteps(g.t.facts) || !now.Counted {
		return
	}

	_, vhost := g.c.broker.Location()
	name := targetName{vhost, g.t.queue}
	if g.c.learned[name] == nil {
		g.c.learned[name] = &headroom{}
		g.c.learned[name].observe(0, g.t.facts.Depth)
	}
	g.steps = &stepper{headroom: g.c.learned[name]}
	g.steps.observe(0, now)

	if h := g.c.holding; g.t.deadLettersHere && h != nil && !h.contended && h.read.Consumers == 0 {
		g.steps.waiting, g.steps.watches = g.waitingHere(ctx)
	}
}

// waitingHere counts the ready messages of the held queue, without those that we have requeued.
func (g *gauge) waitingHere(ctx context.Context) (_ int64, counted bool) {
	here := g.c.depth(ctx, g.c.Queue)
	return here.Ready - g.c.holding.requeuedEarly(), here.Counted
}

// observe takes the latest count, for which nothing was in flight.
func (g *gauge) observe(now Depth) {
	if s := g.steps; s != nil && now.Counted {
		s.observe(g.confirmed-s.observed, now)
		s.observed = g.confirmed
	}
}

// countStep ends a step of so many messages in flight, and leaves an early count. await waits for their outcomes, and
// reports whether sending goes on. meanwhile may settle messages.
//
// On a slow link, the count does not wait for the confirms but follows the messages closely, which saves a round trip.
// If it may have overtaken some of them, it is repeated.
func (g *gauge) countStep(ctx context.Context, inFlight int, await func() bool, meanwhile func()) {
	const slowLink, headStart = 4 * time.Millisecond, 4 // a part of the round trip

	s := g.steps
	var glimpse Depth
	if g.roundTrip >= slowLink && g.confirmed > 0 && s.ready > 0 && inFlight <= maxInFlight/2 && sleep(ctx, g.roundTrip/headStart) {
		glimpse = g.countDuring(ctx, meanwhile)
	}
	if !await() {
		return
	}

	g.early = glimpse
	if glimpse.Ready < s.ready+g.confirmed-s.observed {
		g.early = g.countDuring(ctx, meanwhile)
	}
}

// stepSize returns how many of the wanted messages may go now.
func (g *gauge) stepSize(ctx context.Context, wanted int64) int64 {
	s := g.steps
	if s.watches && s.worked && wanted > s.certain() {
		waiting, counted := g.waitingHere(ctx)
		s.watches = counted && waiting <= s.waiting
		if counted && !s.watches {
			remark := fmt.Sprintf("A message arrived in queue %q, so the rest went at the pace of the worker of queue %q.", g.c.Queue, g.t.queue)
			g.c.outcome.Remarks = appendNew(g.c.outcome.Remarks, remark)
		}
	}
	return min(wanted, s.allowance(s.watches))
}

// awaitStep counts the queue until some of the wanted messages may go, and returns how many and the latest count. If
// none may, it sets g.dropping or g.outwaited, unless ctx has ended.
func (g *gauge) awaitStep(ctx context.Context, now Depth, wanted int64) (int64, Depth) {
	size := g.stepSize(ctx, wanted)
	now = g.countUntil(ctx, now, func() bool {
		size = max(size, min(wanted, g.steps.allowance(false)))
		return size > 0
	})

	if g.steps == nil {
		return wanted, now
	}
	return size, now
}

// countUntil returns the latest count. It ends the steps if the queue turns out to be a stream.
func (g *gauge) countUntil(ctx context.Context, now Depth, done func() bool) Depth {
	const firstPause, longestPause = 2 * time.Millisecond, 50 * time.Millisecond

	s := g.steps
	if done() {
		return now
	}

	began := time.Now()
	for pause := firstPause; ; pause = min(pause*3/2, longestPause) {
		switch waited := time.Since(began); {
		case s.lags() && !g.t.facts.ExactDepth:
			g.steps = nil
			return now
		case done():
			return now
		case s.mayHaveDropped() && waited > g.timeToShow():
			g.dropping = true
			return now
		case waited > longestWait:
			g.outwaited = fmt.Errorf("%w: the workers of queue %q have made no room for %s, and more messages could exceed a length limit "+
				"that cannot be seen. %s", ErrStopped, g.t.queue, longestWait, fullSpeed)
			return now
		case waited > lookEvery:
			g.whileWaiting()
		}

		if !sleep(ctx, pause) {
			return now
		}
		now = g.count(ctx)
		g.observe(now)
	}
}

// timeToShow is how long missing messages may still turn out to be a stream's, or a polling worker's.
func (g *gauge) timeToShow() time.Duration {
	if !g.t.facts.ExactDepth {
		return streamLag
	}
	return pollerPause
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
