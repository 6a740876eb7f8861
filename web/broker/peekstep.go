package broker

import (
	"context"
	"math"
	"sync/atomic"

	"github.com/headerglass/headerglass/web/internal/unacked"
)

// peekSteps is how far one peek cycle has opened its window.
type peekSteps struct {
	stepper *stepper
	taken   int
	// competing says that a step was served while the one before it was subscribed.
	competing bool
	// The observer reads or writes these too.
	halted atomic.Bool // no step follows, although the window has room
	shared atomic.Bool // the queue has another consumer
}

// beginSteps starts a peek cycle, whose first step is one message.
func (s *session) beginSteps() {
	s.steps.stepper = newStepper(s, s.knownDepth())
	s.steps.taken = 1
	s.steps.halted.Store(false)
	s.steps.shared.Store(s.facts.consumers > 0)
}

func (s *session) knownDepth() int {
	return int(min(s.c.Status().Depth, math.MaxInt32)) // #nosec G115 -- limited here
}

// peekLimit returns how many messages peek may hold. A snapshot leaves later arrivals to the queue's consumers.
func (s *session) peekLimit() int {
	window := s.c.flow.window()
	if s.c.cfg.Snapshot && s.steps.shared.Load() && s.attempt.waiting != unknownDepth {
		return min(window, max(s.attempt.waiting, 1))
	}
	return window
}

// windowFull reports whether all that peek may hold has arrived and is stored.
func (s *session) windowFull() bool {
	return s.steps.halted.Load() || s.sink.unsettled() >= unsigned(s.peekLimit())
}

// stepOn asks for further messages once those of the last step are stored. What is held stays with the
// subscription that it came with.
func (s *session) stepOn(ctx context.Context) *Error {
	held := s.width
	room := s.peekLimit() - held
	if room <= 0 || s.steps.halted.Load() || s.sink.unsettled() < unsigned(held) {
		return nil
	}

	remaining := s.knownDepth() - held
	if remaining <= 0 || (remaining > room && !s.scannable()) {
		remaining = room
	}
	stepsLeft := anySteps
	if s.facts.queue.Type == "quorum" {
		stepsLeft = unacked.OrderedSubscriptions - s.steps.taken
	}

	n, halt := s.steps.stepper.next(ctx, held, remaining, stepsLeft)
	if n == 0 {
		s.c.cfg.Logger.Warn(halt, "queue", s.queue)
		s.steps.halted.Store(true)
		s.c.scan.haltWith(halt)
		return nil
	}

	if stepper := s.steps.stepper; s.pipelines() && !s.steps.shared.Load() && stepper.harmlessAtOnce() {
		n = max(n, min(stepper.depth-held+1, MaxWindow)) // a full step would be followed by another
	}

	n = min(n, room)
	s.steps.taken++
	return s.within(ctx, s.stepTimeout(), func() *Error {
		e := s.consume(n)
		s.width = held + n
		s.c.status.width(s.width)
		s.sink.rouse() // the step may have arrived already
		return e
	})
}
