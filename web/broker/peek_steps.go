package broker

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/web/internal/unacked"
)

// peekSteps is how far one peek cycle has opened its window.
type peekSteps struct {
	stepper *stepper
	taken   int
	// competing says that a step was served while the one before it was subscribed.
	competing bool
	// byGet says that the steps are taken with basic.get, and emptied that the latest has found nothing.
	byGet, emptied bool
	// The observer reads this too.
	halted atomic.Bool // no step follows, although the window has room
}

// beginSteps starts a peek cycle, whose first step is one message.
func (s *session) beginSteps() {
	s.steps.stepper = newStepper(s, s.knownDepth())
	s.steps.taken = 1
	s.steps.byGet = s.readsByGet()
	s.steps.halted.Store(false)

	counted := s.attempt.waiting
	if s.tags > 0 { // that count is of an earlier cycle
		counted = unknownDepth
	}
	s.sink.ready.restart(counted)
}

func (s *session) knownDepth() int {
	if s.plan != nil && !s.plan.Uncounted {
		return s.plan.Messages
	}
	return asCount(s.c.status.snapshot().Depth)
}

// peekLimit returns how many messages to ask for. A pass leaves later arrivals to the queue's consumers.
func (s *session) peekLimit() int {
	if s.plan != nil {
		return min(s.c.flow.window(), s.plan.Messages)
	}
	return s.c.flow.window()
}

// windowFull reports whether all that peek may hold has arrived and is stored.
func (s *session) windowFull() bool {
	return s.steps.halted.Load() || s.sink.unsettled() >= unsigned(s.c.flow.window())
}

// stepOn asks for further messages once those of the last step are stored. What is held stays with the
// subscription that it came with.
func (s *session) stepOn(ctx context.Context) *Error {
	held := s.width
	room := s.peekLimit() - held
	if room <= 0 || s.steps.halted.Load() || s.sink.unsettled() < unsigned(held) {
		return nil
	}

	if len(s.sink.halt) > 0 { // the first message has just been judged
		return nil
	}
	if held == 0 && s.steps.byGet {
		return s.within(ctx, s.stepTimeout(), func() *Error { return s.take(ctx, 0, 1) })
	}

	remaining := s.knownDepth() - held
	if remaining <= 0 || (remaining > room && !s.scannable()) {
		remaining = room
	}
	stepsLeft := anySteps
	if s.facts.Queue.Type == "quorum" {
		stepsLeft = unacked.OrderedSubscriptions - s.steps.taken
	}

	if room = min(room, s.wantedStep(stepsLeft)); room == 0 {
		s.steps.halted.Store(true)
		s.sink.rouse() // the pass ends without waiting for its next count
		return nil
	}

	asking, cancel := s.whileHolding(ctx)
	defer cancel()
	n, halt := s.steps.stepper.next(asking, held, remaining, stepsLeft)
	if n == 0 {
		s.c.cfg.Logger.Warn(halt, "queue", s.queue)
		s.steps.halted.Store(true)
		s.c.scan.haltWith(halt)
		return nil
	}

	if stepper := s.steps.stepper; s.pipelines() && s.facts.Consumers <= 0 && stepper.harmlessAtOnce() {
		n = max(n, min(stepper.depth-held, MaxWindow))
	}

	n = min(n, room)
	s.steps.taken++
	return s.within(ctx, s.stepTimeout(), func() *Error { return s.take(ctx, held, n) })
}

// Before RabbitMQ 4.3, a quorum queue that loses a node requeues the messages of that node's consumers, except of
// cancelled ones (rabbit_fifo.erl, "noconnection"). Theirs stay unacked, even after the node is back. So a step of
// reading stays subscribed once its prefetch count is used up.
//
// A queue with a single active consumer would then not serve the next step. It does not have the fault either.

// competingWait is how long a step may get nothing before the step before it is taken to be in its way.
const competingWait = 250 * time.Millisecond

// keepsFullSteps reports whether steps should stay subscribed.
func (s *session) keepsFullSteps() bool {
	q := s.facts.Queue
	if s.brief() && !s.consumersCompete() { // it has no time to find that out
		return false
	}
	return q.Type == "quorum" && !q.FreeRequeue && !q.SingleActive
}

// consumersCompete reports whether the queue is known to serve several consumers at a time.
func (s *session) consumersCompete() bool {
	return s.steps.competing || (s.managed.Queue != nil && !s.facts.Queue.SingleActive)
}

// awaitCompeting is consumersCompete after a step has subscribed beside the one before. Without the management API,
// only a delivery shows it. received is the sink's count before the step.
func (s *session) awaitCompeting(received uint64) bool {
	for start := time.Now(); !s.consumersCompete() && time.Since(start) < competingWait; time.Sleep(time.Millisecond) {
		s.steps.competing = s.sink.received.Load() != received
	}
	return s.consumersCompete()
}
