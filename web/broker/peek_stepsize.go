package broker

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

const (
	// harmlessBytes may be in flight however little memory the broker has left.
	harmlessBytes = 1 << 20
	// largeMessage is assumed of a message that may be large. It is RabbitMQ 4's default limit.
	largeMessage = 16 << 20
	// assumedHeadroom stands in for the broker's free memory where that is unknown.
	assumedHeadroom = 256 << 20
	// headroomShare leaves room for the broker's copies of a step, and for garbage of the step before.
	headroomShare = 4
	// anySteps says that the number of steps is not limited.
	anySteps = math.MaxInt

	memoryHalt = "Reading stopped to keep the broker below its memory alarm."
	orderHalt  = "Reading stopped because more of this quorum queue could be requeued in order only if it were read in larger steps"
)

// outlook is what is known when the size of the next step is chosen.
type outlook struct {
	held      int
	remaining int // messages that are still to be read
	stepsLeft int
	size      uint64 // expected of the next messages
	// unexplained is how many bytes more the rest of the queue may have than its messages so far suggest.
	unexplained uint64
	headroom    uint64 // below the broker's memory alarm
	// unbounded lets a step be as large as stepsLeft demands.
	unbounded bool
}

// step returns how many messages to ask for.
func (o outlook) step() int {
	budget := max(o.headroom/headroomShare, harmlessBytes)
	affordable := func(size uint64) int { return int(min(max(budget/max(size, 1), 1), MaxWindow)) } // #nosec G115 -- at most MaxWindow

	n := min(reading.NextStep(o.held, o.size), affordable(o.size))
	if o.unexplained > 2*budget { // large messages lie somewhere ahead, perhaps side by side
		n = min(n, 2*affordable(largeMessage))
	}

	// The end of a window cuts a step short, so each costs one more.
	windows := o.remaining/scanStepSize + 2
	needed := o.remaining/max(o.stepsLeft-windows, 1) + 1
	if !o.unbounded {
		needed = min(needed, affordable(o.size))
	}

	return max(n, min(needed, o.held*reading.Widening, MaxWindow))
}

// stepper sizes the steps in which a queue's messages are taken and held. Each step has arrived before the next is
// asked for. That bounds the broker's memory, which has a body while it is in flight but not while it is unacked.
type stepper struct {
	s     *session
	depth int    // the ready messages when reading began
	start uint64 // sink.received then

	// At the previous step.
	held     int
	received uint64
	size     uint64

	headroom      uint64
	headroomKnown bool
	askedAt       time.Time
}

func newStepper(s *session, depth int) *stepper {
	received := s.sink.received.Load()
	return &stepper{s: s, depth: depth, start: received, received: received, headroom: assumedHeadroom}
}

// next returns how many messages to ask for now that so many are held, or 0 and a sentence that says why.
func (p *stepper) next(ctx context.Context, held, remaining, stepsLeft int) (n int, halt string) {
	cfg := &p.s.c.cfg
	if stepsLeft <= 0 {
		return 0, remedied(orderHalt, strings.ReplaceAll(cfg.Remedies.Accept, "RISK", string(source.RiskBrokerMemory))) + "."
	}

	p.measure(held)
	if p.s.brief() { // it ends at one step's bytes, and has no time to ask the API
		return reading.NextStep(held, p.size), ""
	}

	unexplained, uncounted := p.ahead()
	if unsigned(p.depth-held)*p.size+unexplained+uncounted > harmlessBytes {
		p.askHeadroom(ctx)
	}
	if p.headroomKnown {
		unexplained += uncounted
	}

	// An alarm that is on already cannot be raised, and reading is the first step toward clearing it.
	accepted := slices.Contains(cfg.Accept, source.RiskBrokerMemory)
	if p.headroomKnown && p.headroom > 0 && p.size > max(p.headroom/2, harmlessBytes) && !accepted {
		return 0, memoryHalt
	}

	return outlook{
		held: held, remaining: remaining, stepsLeft: stepsLeft,
		size: p.size, unexplained: unexplained, headroom: p.headroom, unbounded: accepted,
	}.step(), ""
}

// harmlessAtOnce reports whether the statistics cover the whole queue, and show it to be small.
func (p *stepper) harmlessAtOnce() bool {
	q := p.s.managed.Queue
	return q != nil && q.Ready != nil && q.BodyBytes != nil && int(*q.Ready) == p.depth && *q.BodyBytes <= harmlessBytes
}

// measure updates the expected size. It rises at once, also where a run of large messages has only begun with the
// last one, and falls over several steps.
func (p *stepper) measure(held int) {
	if held <= p.held {
		return
	}

	received := p.s.sink.received.Load()
	mean := (received - p.received) / unsigned(held-p.held)
	p.size = max(mean, p.s.sink.lastSize.Load(), p.size/growth)
	p.held = held
	p.received = received
}

// ahead compares the queue's statistics with what was read. unexplained is the bytes that messages of the expected
// size do not account for. uncounted is what the messages may have that came after the statistics. It applies to
// the first window only, since a long scan would otherwise crawl on a mere suspicion.
func (p *stepper) ahead() (unexplained, uncounted uint64) {
	q := p.s.managed.Queue
	if q == nil || p.held >= p.depth {
		return 0, 0
	}

	counted := 0
	if q.Ready != nil && q.BodyBytes != nil {
		counted = int(*q.Ready + q.Unacknowledged)
		explained := p.received - p.start + 2*p.size*unsigned(counted-p.held)
		unexplained = max(unsigned(*q.BodyBytes), explained) - explained
	}
	if p.held < DefaultWindow {
		uncounted = unsigned(p.depth-counted) * largeMessage
	}

	return unexplained, uncounted
}

// recentNodes is the latest response about the memory of the broker's nodes.
type recentNodes struct {
	memory  []management.NodeMemory
	askedAt time.Time
}

// askHeadroom learns the least free memory of the broker's nodes, no more often than their statistics change.
func (p *stepper) askHeadroom(ctx context.Context) {
	if !p.askedAt.IsZero() && (!p.headroomKnown || time.Since(p.askedAt) < observeEvery) {
		return
	}

	nodes := &p.s.nodes
	if time.Since(nodes.askedAt) >= observeEvery {
		nodes.memory = p.s.c.api().NodeMemory(ctx)
		nodes.askedAt = time.Now()
	}

	for i, node := range nodes.memory {
		if free := uint64(max(node.Limit-node.Used, 0)); i == 0 || free < p.headroom {
			p.headroom = free
		}
		p.headroomKnown = true
	}
	p.askedAt = nodes.askedAt
}

// unsigned converts a count for arithmetic with sizes. A negative one becomes 0.
func unsigned[N int | int64](n N) uint64 { return uint64(max(n, 0)) } // #nosec G115 -- not negative
