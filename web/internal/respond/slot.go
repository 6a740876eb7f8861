package respond

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/headerglass/headerglass/web/budget"
)

// pausedBytes is what a paused request keeps of the budget, beside its upload. It bounds the number of such requests.
const pausedBytes = 512 << 10

var (
	// ErrNoSlot refuses a request that got no slot for rendering.
	ErrNoSlot = fmt.Errorf("no slot for rendering is free: %w", budget.ErrFull)
	// ErrBrokerSlow ends a paused request whose memory is needed.
	ErrBrokerSlow = fmt.Errorf("cancelled while waiting for the broker: %w", budget.ErrFull)
)

// slot is the right of a buffered request to render: a place in a limiter, and the memory for the work.
// It belongs to the request's goroutine. Only paused is read by others.
type slot struct {
	limiter *budget.Limiter
	leave   func() // may be called again
	cancel  context.CancelCauseFunc
	share   *budget.Share
	spare   int64 // the bytes of share that a pause frees
	reading bool  // share is charged for evicted messages
	paused  atomic.Bool
}

type slotKey struct{}

// Pause frees the request's slot for rendering, and most of its memory. A handler must call it before it waits for a
// broker, or for a lock that is held across a call to one. With two CPUs an address has a single slot, so one tab that
// kept it while the management API hangs would stop all others.
//
// The pause ends with [Resume], or else when the response begins. If the budget runs out before that, ctx is cancelled
// with ErrBrokerSlow. Pause does nothing if the request is paused already, or is not buffered.
func Pause(ctx context.Context) {
	if s, ok := ctx.Value(slotKey{}).(*slot); ok {
		s.pause()
	}
}

// PauseWithoutMessages is Pause for a handler that holds no view of the stored messages, and so is not charged for
// those that are evicted while it waits.
func PauseWithoutMessages(ctx context.Context) {
	if s, ok := ctx.Value(slotKey{}).(*slot); ok {
		s.pause()
		s.share.EndReading()
		s.reading = false
	}
}

// Resume waits for what Pause has freed. A handler calls it if it has work to do before its response begins.
// After an error, ctx is cancelled.
func Resume(ctx context.Context) error {
	if s, ok := ctx.Value(slotKey{}).(*slot); ok {
		return s.resume(ctx)
	}
	return nil
}

// enter waits for a place with one of the limiter's methods.
func (s *slot) enter(ctx context.Context, acquire func(context.Context) (func(), error)) error {
	leave, err := acquire(ctx)
	switch {
	case errors.Is(err, budget.ErrBusy):
		return ErrNoSlot
	case err != nil:
		return context.Cause(ctx)
	}
	s.leave = leave
	return nil
}

func (s *slot) beginReading() {
	if !s.reading {
		s.share.BeginReading()
		s.reading = true
	}
}

func (s *slot) pause() {
	if s.paused.Swap(true) {
		return
	}
	s.share.Shrink(s.spare)
	s.share.Stall()
	s.leave()
}

func (s *slot) resume(ctx context.Context) error {
	if !s.paused.Swap(false) {
		return context.Cause(ctx)
	}
	s.share.Resume()

	if err := s.enter(ctx, s.limiter.Again); err != nil {
		return err
	}
	if err := s.share.Grow(ctx, s.spare); err != nil {
		s.cancel(err)
		return err
	}
	s.beginReading()
	return nil
}

// evict cancels the request because the budget needs its memory.
func (s *slot) evict() {
	if s.paused.Load() {
		s.cancel(ErrBrokerSlow)
		return
	}
	s.cancel(budget.ErrFull)
}
