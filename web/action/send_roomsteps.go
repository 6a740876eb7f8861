package action

import (
	"context"
	"fmt"
	"time"
)

// streamLag is how long a stream's count stands still like that of a full queue. Some users cannot ask for the type.
const streamLag = 6 * time.Second

// headrooms has what a run has learned of each target, so that a second queue does not try the same limit again.
type headrooms map[targetName]*headroom

// stepper is the part of a gauge that counts a queue for its headroom.
type stepper struct {
	*headroom
	// observed is the gauge's count of confirms at the latest observation.
	observed int64
	// glimpse is a count of the current step that may lack some of its messages.
	glimpse tally
}

// mayDropUnseen reports whether the queue can be counted, and can drop its oldest messages at a limit that we cannot
// compare that count with.
func mayDropUnseen(t Target) bool {
	return (!t.LimitKnown || unmeasured(t)) && t.Depth.Counted && !t.Stream && !refusesAtLimit(t)
}

// beginSteps takes the first count.
func (g *gauge) beginSteps(now Depth) {
	if !mayDropUnseen(g.t.facts) || !now.Counted {
		return
	}

	_, vhost := g.c.broker.Location()
	name := targetName{vhost, g.t.queue}
	if g.c.learned[name] == nil {
		g.c.learned[name] = &headroom{}
	}
	g.steps = &stepper{headroom: g.c.learned[name]}
	g.steps.begin(g.tally(now))
}

func (g *gauge) tally(latest Depth) tally { return tally{ready: latest.Ready, at: g.countedAt} }

// observe takes the latest count, for which nothing was in flight.
func (g *gauge) observe(now Depth) {
	if s := g.steps; s != nil && now.Counted {
		s.observe(g.confirmed-s.observed, s.glimpse, g.tally(now))
		s.observed = g.confirmed
		s.glimpse = tally{}
	}
}

// countStep ends a step of so many messages in flight, and leaves an early count. await waits for their outcomes, and
// reports whether sending goes on. meanwhile may settle messages.
//
// On a slow link, the count does not wait for the confirms but follows the messages closely. That saves a round trip,
// and gives workers less time to hide the step. If it may have overtaken some of them, it is repeated.
func (g *gauge) countStep(ctx context.Context, inFlight int, await func() bool, meanwhile func()) {
	const slowLink, headStart = 4 * time.Millisecond, 4 // a part of the round trip

	s := g.steps
	var glimpse Depth
	if g.roundTrip >= slowLink && g.confirmed > 0 && s.last.ready > 0 && inFlight <= maxInFlight/2 && sleep(ctx, g.roundTrip/headStart) {
		glimpse = g.countDuring(ctx, meanwhile)
	}
	if !await() {
		return
	}

	if glimpse.Counted && s.accountsFor(g.confirmed-s.observed, glimpse.Ready) {
		g.early = glimpse
		return
	}
	s.glimpse = g.tally(glimpse)
	g.early = g.countDuring(ctx, meanwhile)
}

// awaitHeadroom counts the queue until a message may go, and returns that count. It sets g.stalled if none may.
func (g *gauge) awaitHeadroom(ctx context.Context, now Depth) Depth {
	const firstPause, longestPause = 2 * time.Millisecond, 10 * time.Millisecond

	mayLag := !g.t.facts.ExactDepth
	s := g.steps
	deadline := time.Now().Add(streamLag)
	for pause := firstPause; s.allowance() == 0; pause = min(pause*3/2, longestPause) {
		overdue := time.Now().After(deadline)
		if (s.full && !mayLag) || (overdue && (s.full || !now.Counted)) {
			g.stalled = true
			break
		}
		if !sleep(ctx, pause) {
			break
		}

		before, peak := now.Ready, s.peak
		now = g.count(ctx)
		if mayLag && now.Ready > peak && now.Ready >= g.base.Ready+g.confirmed {
			g.steps = nil
			break
		}
		mayLag = mayLag && now.Ready >= before
		g.observe(now)
	}
	return now
}

// endedFull reports whether the last steps have met a limit. Few messages leave none for a probe, but without a
// consumer, a count that does not move at all is evidence enough.
func (g *gauge) endedFull(ctx context.Context, now Depth) bool {
	s := g.steps
	if s == nil {
		return false
	}

	worked := g.consumed || now.Consumers > 0 || s.workers.seen()
	standing := now.Counted && now.Ready == s.peak && s.stagnant()
	if g.t.facts.ExactDepth || g.expires() || worked || !standing { // with an exact count, drops has judged that
		return s.full
	}

	for deadline := time.Now().Add(streamLag); time.Now().Before(deadline) && sleep(ctx, lookEvery); {
		later := g.count(ctx)
		g.observe(later)
		if later != now {
			return false
		}
	}
	return true
}

// stoppedGrowing describes a queue whose count has not followed the latest steps.
func (g *gauge) stoppedGrowing() string {
	return fmt.Sprintf("Queue %q did not grow beyond %d ready messages, as at a length limit that could not be seen. "+
		"Unless workers took the missing ones, it has dropped its oldest messages, which are not in the journal.", g.t.queue, g.steps.peak)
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
