package broker

import (
	"context"
	"errors"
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
	if errors.Is(err, errNotCounted) {
		return true, nil
	}
	return q.Consumers == 0, err
}

// Refetch implements unacked.Fetcher.
func (h *holder) Refetch(n int) (got int, err error) {
	before := h.into.held()
	to := h.into.to
	h.into.reopen(blindWriter{to})
	err = h.getAtOnce(n)
	h.into.reopen(to)
	h.into.close()

	got = h.into.held() - before
	h.refetched += got
	return got, err
}

// blindWriter keeps deliveries from the action.
type blindWriter struct{ action.Writer }

func (blindWriter) Begin(*wire.Delivery, time.Time) {}
func (blindWriter) Body([]byte)                     {}
func (blindWriter) Commit() uint64                  { return 0 }
func (blindWriter) Abort()                          {}
