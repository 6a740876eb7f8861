package broker

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
)

// get receives messages with basic.get until so many are held or the queue is empty.
func (h *holder) get(ctx context.Context, held int) error {
	for want := h.into.held(); want < held && h.into.held() == want && ctx.Err() == nil; {
		n := min(held-want, pipelinedGets)
		h.s.announceHold(want + n - h.refetched)
		if err := h.getAtOnce(n); err != nil {
			return err
		}

		want += n
		if h.into.held() < want {
			h.s.sink.ready.counted(0)
		}
	}
	h.s.announceHold(h.into.held() - h.refetched)
	return context.Cause(ctx)
}

func (h *holder) getAtOnce(n int) error {
	return h.ch.call(func() error { return getAtOnce(h.ch.ch, h.s.queue, n) })
}

// Alone implements unacked.Fetcher.
func (h *holder) Alone() (bool, error) {
	q, err := h.ch.count(false)
	uncounted := errors.Is(err, errNotCounted)
	h.mayBeOvertaken = uncounted || q.Messages > 0
	if uncounted {
		return true, nil
	}
	return q.Consumers == 0, err
}

// Refetch implements unacked.Fetcher.
func (h *holder) Refetch(n int) (got int, arrivals bool, err error) {
	before := h.into.held()
	to := h.into.to
	blind := &blindWriter{Writer: to}
	h.into.reopen(blind)

	if h.mayBeOvertaken { // then only one arrival is marked
		h.mayBeOvertaken = false
		err = h.getAtOnce(1)
		n--
	}
	if err == nil && !blind.arrivals.Load() {
		err = h.getAtOnce(n)
	}
	h.into.reopen(to)
	h.into.close()

	got = h.into.held() - before
	h.refetched += got
	return got, blind.arrivals.Load(), err
}

// blindWriter keeps deliveries from the action.
type blindWriter struct {
	action.Writer
	arrivals atomic.Bool
}

func (w *blindWriter) Begin(d *wire.Delivery, _ time.Time) {
	if !d.Redelivered {
		w.arrivals.Store(true)
	}
}

func (*blindWriter) Body([]byte)    {}
func (*blindWriter) Commit() uint64 { return 0 }
func (*blindWriter) Abort()         {}
