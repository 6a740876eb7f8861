package action

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// lookEvery is how long a target's count is believed.
const lookEvery = 100 * time.Millisecond

// pollerPause is how long a queue's count may stand still although a client takes messages from it.
const pollerPause = 1500 * time.Millisecond

// gauge watches a target while messages are sent to it.
//
// Others may publish to it too, so the room of the plan is not enough. After each look at a queue with a known
// limit, only half of its room is used before the next look, and the last messages go one at a time. A limit
// that could not be seen shows when the queue does not grow by what it has confirmed: see headroom.
type gauge struct {
	c *courier
	t *target
	// fromFile is set for a PutBack, whose target may be any queue.
	fromFile bool
	// ofOneMessage is set for a PutBack of a single message, whose confirm says enough unless the queue has lost it.
	ofOneMessage bool

	// sent is what has gone out since t.facts were learned, and allowed what may go before the next look.
	sent, allowed room
	lookedAt      time.Time

	// confirmed counts the confirms since the queue had the count in base.
	confirmed int64
	base      Depth
	consumed  bool // somebody was seen to take messages from it
	dropping  bool
	// early is a count that was taken after the latest confirm, and with nothing sent since. It may be the zero Depth.
	early Depth

	// roundTrip is the shortest time that a count has taken.
	roundTrip time.Duration
	// steps is nil unless the queue may drop messages unseen.
	steps *stepper
	// whileWaiting is called during a long wait for room, and outwaited is the error with which that has ended.
	whileWaiting func()
	outwaited    error
}

func newGauge(c *courier, t *target) *gauge { return &gauge{c: c, t: t, whileWaiting: func() {}} }

func (g *gauge) limited() bool { return roomOf(g.t.facts).limited() }

// singly reports whether the queue is counted after each message, so that sending stops at its first drop.
func (g *gauge) singly() bool { return unmeasured(g.t.facts) && !g.consumed }

// boundless reports whether the queue is known to have no length limit.
func (g *gauge) boundless() bool {
	return g.t.facts.LimitKnown && !g.t.facts.UsageUnknown && !g.limited()
}

// due reports whether the queue must be looked at before the message is sent.
func (g *gauge) due(it *item) bool {
	if g.lookedAt.IsZero() || g.singly() {
		return true
	}
	after := g.allowed
	after.take(it)
	return (g.limited() || !g.t.facts.LimitKnown || g.steps != nil) && (after.exceeded() || time.Since(g.lookedAt) > lookEvery)
}

func (g *gauge) sending(it *item) {
	g.early = Depth{}
	g.allowed.take(it)
	g.sent.messages, g.sent.bytes = g.sent.messages+1, g.sent.bytes+int64(it.size)
}

// count uses up the early count, or asks the queue.
func (g *gauge) count(ctx context.Context) Depth {
	early := g.early
	g.early = Depth{}
	if early.Counted {
		return early
	}

	defer g.timeCount()()
	return g.c.depth(ctx, g.t.queue)
}

// countDuring asks the queue in the same round trip as work. After an error, the result is not Counted.
func (g *gauge) countDuring(ctx context.Context, work func()) Depth {
	defer g.timeCount()()
	d, _ := g.c.broker.DepthDuring(ctx, g.t.queue, work)
	return d
}

func (g *gauge) timeCount() (done func()) {
	began := time.Now()
	return func() {
		if took := time.Since(began); g.roundTrip == 0 || took < g.roundTrip {
			g.roundTrip = took
		}
	}
}

// look returns why the message must not be sent, or "". Nor may it be sent once g.outwaited is set.
func (g *gauge) look(ctx context.Context, it *item) (halt string) {
	now := g.count(ctx)
	if g.lookedAt.IsZero() {
		g.base = now
		g.beginSteps(ctx, now)
	} else {
		g.observe(now)
	}
	defer func() { g.lookedAt = time.Now() }()

	// As with the window, a queue that drops from the start is found out after one message.
	step := max(g.confirmed, 1)
	if g.steps != nil {
		step, now = g.awaitStep(ctx, now, min(step, maxInFlight))
	}
	g.noteWorkers(now)
	if g.drops(ctx, now) {
		return fmt.Sprintf("it was not sent, since queue %q drops messages", g.t.queue)
	}
	if step == 0 {
		return ""
	}

	g.allowed = room{min(step, maxInFlight), math.MaxInt64}
	if g.limited() {
		halt = g.allowWithinLimit(ctx, now, it)
	}
	if g.steps != nil {
		g.allowed.messages = min(g.allowed.messages, step)
	}
	return halt
}

func (g *gauge) noteWorkers(now Depth) {
	g.consumed = g.consumed || now.Consumers > 0 || (g.steps != nil && g.steps.worked)
}

// allowWithinLimit is look for a queue whose limit is known.
func (g *gauge) allowWithinLimit(ctx context.Context, now Depth, it *item) (halt string) {
	free, known := g.free(now)
	if !known || !free.fits(it) {
		facts, err := g.c.broker.Target(ctx, g.t.queue)
		if err != nil {
			return fmt.Sprintf("the room in queue %q could not be checked: %v", g.t.queue, err)
		}
		if unmeasured(facts) && !unmeasured(g.t.facts) {
			if free.bytes < int64(it.size) { // our own messages have filled it
				return g.t.noRoom()
			}
			g.c.outcome.Remarks = append(g.c.outcome.Remarks, fmt.Sprintf("Queue %q %s.", g.t.queue, unmeasuredRisk))
		}

		g.t.facts = facts
		g.sent = room{}
		free = roomOf(facts)
	}
	if g.t.facts.Missing || !free.fits(it) {
		return g.t.noRoom()
	}
	g.allowed = room{max(free.messages/2, 1), max(free.bytes/2, int64(it.size))}
	return ""
}

func (r room) fits(it *item) bool {
	r.take(it)
	return !r.exceeded()
}

// free returns the room that follows from the queue's count. That does not tell the size of others' messages.
func (g *gauge) free(now Depth) (free room, known bool) {
	facts := g.t.facts
	grown := now.Ready - facts.Depth.Ready
	if free = roomOf(facts); free.messages != math.MaxInt64 {
		free.messages -= grown
	}
	if free.bytes == math.MaxInt64 {
		return free, now.Counted && facts.Depth.Counted
	}
	free.bytes -= g.sent.bytes
	return free, now.Counted && facts.Depth.Counted && grown <= g.sent.messages
}

func (g *gauge) expires() bool { return g.t.facts.MessageTTL || g.t.expiring }

// shortfall returns how many messages the queue lacks although nobody is known to consume from it.
func (g *gauge) shortfall(now Depth) int64 {
	if !now.Counted || !g.base.Counted || g.consumed || now.Consumers > 0 || !g.t.facts.ExactDepth {
		return 0
	}
	return g.base.Ready + g.confirmed - now.Ready
}

// drops reports whether the queue seems to be at a limit that could not be seen. A client that polls with
// basic.get, as Symfony does every second, counts as no consumer either, but it goes on taking messages.
func (g *gauge) drops(ctx context.Context, now Depth) bool {
	explained := g.t.facts.LimitKnown || g.expires() || now.Ready == 0
	if g.dropping || (explained && !g.singly()) || g.shortfall(now) <= 0 {
		return g.dropping
	}
	if !sleep(ctx, pollerPause) {
		return false
	}
	later := g.c.depth(ctx, g.t.queue)
	g.consumed = later.Consumers > 0 || later.Ready < now.Ready
	g.dropping = !g.consumed
	return g.dropping
}

var errTargetDrops = errors.New("messages are missing from the target")

// countAfterwards compares the target with what it has confirmed. A consumer makes that meaningless, as does
// a stream's lagging count. A difference is then worth a line only for a restore, where the target is the queue of the action.
func (g *gauge) countAfterwards(ctx context.Context) error {
	if g.confirmed == 0 {
		return nil
	}
	now := g.count(ctx)
	g.observe(now)
	if g.steps != nil && !g.dropping && now.Counted {
		now = g.countUntil(ctx, now, func() bool { return !g.steps.mayHaveDropped() })
	}
	g.noteWorkers(now)
	want := g.base.Ready + g.confirmed
	queue := g.t.queue
	remark := func(format string, args ...any) {
		g.c.outcome.Remarks = append(g.c.outcome.Remarks, fmt.Sprintf(format, args...))
	}
	switch short := g.shortfall(now); {
	case now.Gone:
		remark("Queue %q no longer exists. The %s that it has confirmed went with it, unless consumed.", queue, plural.Of(g.confirmed, "message"))
		return errTargetDrops
	case short > 0 && g.expires() && !g.dropping:
		remark("%s Messages expire in it.", difference(queue, now.Ready, want))
	case g.drops(ctx, now):
		remark("%s Nobody consumes from it, so it may have dropped them at a limit that could not be seen.", difference(queue, now.Ready, want))
		return errTargetDrops
	case short > 0:
		remark("%s It has no consumer, but a client may poll it with basic.get.", difference(queue, now.Ready, want))
	case g.c.Verb != Restore, g.ofOneMessage:
	case g.fromFile && (g.t.facts.Stream || g.consumed || now.Consumers > 0):
	case !now.Counted || !g.base.Counted:
		remark("Queue %q could not be counted afterwards.", queue)
	case now.Ready < want && (g.consumed || now.Consumers > 0):
		remark("%s It has consumers.", difference(queue, now.Ready, want))
	case now.Ready < want && g.fromFile && !g.t.facts.ExactDepth:
		remark("%s It may be a stream, whose count lags.", difference(queue, now.Ready, want))
	default:
		remark("%s", difference(queue, now.Ready, want))
	}
	return nil
}
