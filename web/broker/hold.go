package broker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

// heldQueue implements action.Held. It is not safe for concurrent use.
type heldQueue struct {
	status source.Status
	s      *session
	// ackedThrough is the highest tag up to which every delivery is acknowledged.
	ackedThrough uint64
}

// Hold implements action.Broker.
func (r *Router) Hold(ctx context.Context, queue string, w action.Writer, use func(context.Context, action.Held) error) error {
	cfg := r.cfg
	cfg.Queue, cfg.Writer = queue, w
	cfg.Mode, cfg.Snapshot, cfg.ExitOnError, cfg.Asks = source.Peek, true, true, false
	cfg.Archive, cfg.History = archive.New(archive.Config{}), nil
	c, err := New(cfg)
	if err != nil {
		return err
	}
	used := false
	c.whileHeld = func(ctx context.Context, h *heldQueue) {
		used, err = true, use(ctx, h)
	}
	defer c.status.stopped(nil)
	var e *Error
	for tried := 1; ; tried++ {
		if _, e = c.session(ctx); used || e == nil || !e.elsewhere() || tried == len(c.endpoint.nodes) {
			break
		}
		c.endpoint.turn(e)
	}
	switch {
	case used:
		return err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case e != nil:
		return e
	}
	return fmt.Errorf("%s could not be read to its end, because another consumer appeared or the hold time ran out", c.target())
}

// refuseBrowsing is the error of Hold at a broker where peek takes no messages.
func (s *session) refuseBrowsing() *Error {
	return &Error{Kind: KindQueueType, Msg: "messages of this broker can be browsed, but not redriven, moved or deleted"}
}

// lend runs Consumer.whileHeld, and ends its context if the connection does or due fires.
func (s *session) lend(ctx context.Context, due <-chan time.Time) *Error {
	s.unsubscribe(true)
	lent, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	held, done := &heldQueue{status: s.c.Status(), s: s}, make(chan struct{})
	go func() {
		defer close(done)
		s.c.whileHeld(lent, held)
	}()
	var e *Error
	select {
	case <-done:
		return nil
	case <-due:
		stop(fmt.Errorf("%w: the messages were held for %s, which is the limit", action.ErrStopped, s.c.hold()))
	case e = <-s.gone:
	case err := <-s.chClosed:
		e = s.closed(err)
	case err := <-s.connClosed:
		e = s.closed(err)
	}
	if e != nil {
		stop(e)
	}
	<-done
	return e
}

func (h *heldQueue) Status() source.Status { return h.status }

func (h *heldQueue) Ack(tags []uint64) error {
	slices.Sort(tags)
	before := h.ackedThrough
	for ; len(tags) > 0 && tags[0] == h.ackedThrough+1; tags = tags[1:] {
		h.ackedThrough++
	}
	var err error
	if h.ackedThrough > before {
		err = h.s.ch.Ack(h.ackedThrough, true)
	}
	for i := 0; i < len(tags) && err == nil; i++ {
		err = h.s.ch.Ack(tags[i], false)
	}
	if err != nil {
		return h.s.explain(phaseRun, err)
	}
	return nil
}

func (h *heldQueue) Sync() error {
	if e := h.s.within(context.Background(), h.s.c.endpoint.dialTimeout, func() *Error {
		if err := h.s.ch.Qos(1, 0, false); err != nil {
			return h.s.explain(phaseRun, err)
		}
		return nil
	}); e != nil {
		return e
	}
	return nil
}
