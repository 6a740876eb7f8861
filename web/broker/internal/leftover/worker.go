package leftover

import (
	"context"
	"errors"
	"slices"
	"time"
)

// worker is the goroutine of a Remover.
type worker struct {
	of     *Remover
	cancel context.CancelFunc
	done   chan struct{}

	// These are guarded by the Remover.
	interrupt   context.CancelFunc // ends the current round's deletes, and the pause after it
	retryBefore time.Time          // a queue that was last tried before this is due
}

// hurry has the next round begin now. It needs mu.
func (r *Remover) hurry() {
	if r.worker != nil {
		r.worker.interrupt()
		return
	}

	ctx, cancel := context.WithCancel(context.Background()) // the copy's context has ended
	r.worker = &worker{of: r, cancel: cancel, done: make(chan struct{}), interrupt: func() {}}
	go r.worker.run(ctx)
}

func (w *worker) run(ctx context.Context) {
	defer close(w.done)
	defer w.cancel()
	for ctx.Err() == nil {
		uninterrupted, interrupt := context.WithCancel(ctx)
		due, wait := w.plan(interrupt)
		if len(due) > 0 {
			w.round(ctx, uninterrupted, due)
		} else {
			select {
			case <-uninterrupted.Done():
			case <-time.After(wait):
			}
		}
		interrupt()
	}
}

// plan returns the queues to try now, or else how long to wait. It stops the worker if none are left. Those that have
// waited longest come first, so that one whose requests fail cannot keep the others bound.
func (w *worker) plan(interrupt context.CancelFunc) (due []*removal, wait time.Duration) {
	r := w.of
	r.mu.Lock()
	defer r.mu.Unlock()
	w.interrupt = interrupt
	if len(r.queues) == 0 && r.worker == w {
		r.worker = nil
		w.cancel()
	}

	wait = lastDeletePause
	for _, q := range r.queues {
		left := time.Until(q.due)
		wait = min(wait, left)
		if left <= 0 || q.triedAt.Before(w.retryBefore) {
			due = append(due, q)
		}
	}
	slices.SortStableFunc(due, func(a, b *removal) int { return a.triedAt.Compare(b.triedAt) })
	return due, wait
}

// round unbinds all queues before it deletes one. A delete takes seconds while the queue's node hangs, and closes the
// connection if that node is stopped. For the same reason a new queue interrupts the deletes.
func (w *worker) round(ctx, uninterrupted context.Context, due []*removal) {
	began := time.Now()
	conn, err := due[0].Dial(ctx)
	if err != nil {
		for _, q := range due {
			w.of.record(q, began, err)
		}
		return
	}
	defer conn.Close()

	var deletable []*removal
	for _, q := range due {
		switch err := w.unbind(ctx, conn, q); {
		case err == nil, errors.Is(err, ErrRefused): // a delete needs other permissions
			deletable = append(deletable, q)
		case errors.Is(err, ErrLocked):
			w.of.record(q, began, err)
		default:
			w.of.record(q, began, err) // the others stay due
			return
		}
	}

	for _, q := range deletable {
		err := conn.Delete(uninterrupted, q.Name, q.Guarded)
		if err != nil && uninterrupted.Err() != nil { // it stays due
			return
		}
		w.of.record(q, began, err)
		if err != nil && !isRefusal(err) {
			return
		}
	}
}

// unbind removes as many bindings as it may.
func (w *worker) unbind(ctx context.Context, conn Conn, q *removal) (refusal error) {
	w.of.mu.Lock()
	bindings := slices.Clone(q.Bindings)
	w.of.mu.Unlock()

	for _, b := range bindings {
		switch err := conn.Unbind(ctx, q.Name, b); {
		case errors.Is(err, ErrRefused):
			refusal = err
		case err != nil:
			return err
		default:
			w.of.forgetBinding(q, b.ID)
		}
	}
	return refusal
}
