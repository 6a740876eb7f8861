package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

// holder keeps the messages of a queue unacked for an action, and implements action.Held. It is not safe
// for concurrent use.
type holder struct {
	use  func(context.Context, action.Held) error
	into *heldWriter

	s         *session
	kind      unacked.Kind
	set       *unacked.Set
	ch        *heldChannel // the latest
	stepper   *stepper
	layout    *unacked.Layout
	steps     int // of reading
	refetched int // deliveries of messages that were held before
	// mayBeOvertaken says that messages were ready before a refetch. They come first if their priority is higher.
	mayBeOvertaken bool
	channels       []*heldChannel
	channelLimit   string // why there are no more
	// lose ends the context of reading and of use.
	lose     context.CancelCauseFunc
	watching sync.WaitGroup
	status   source.Status

	began bool  // it got past the preflight check
	err   error // of reading, or else of use
}

// consumerFor returns a consumer whose sessions hand over to h.
func (r *Router) consumerFor(h *holder, queue string) (*Consumer, error) {
	cfg := r.cfg
	cfg.Queue, cfg.Writer = queue, h.into
	cfg.Mode = source.Peek
	cfg.Snapshot = true
	cfg.ExitOnError = true
	cfg.Asks = false
	cfg.Shared = r.freeHoldingConnection()
	cfg.Archive, cfg.History = archive.New(archive.Config{}), nil
	c, err := New(cfg)
	if err != nil {
		return nil, err
	}
	c.holder = h
	return c, nil
}

// PrepareToHold begins to open the holding connection, so that its handshake overlaps that of the look-ups.
func (r *Router) PrepareToHold(ctx context.Context, queue string) {
	if r.conn != nil {
		return
	}

	r.dialingHolding.Wait()
	c, err := r.consumerFor(&holder{into: newHeldWriter(nil)}, queue)
	if err != nil || c.cfg.Shared == nil {
		return
	}
	r.dialingHolding.Go(func() {
		if opened, e := c.connect(ctx, nil); e == nil { // otherwise Hold tries again, and reports
			c.cfg.Shared.keep(&opened)
		}
	})
}

// Hold implements action.Broker.
func (r *Router) Hold(ctx context.Context, queue string, w action.Writer, use func(context.Context, action.Held) error) error {
	r.dialingHolding.Wait()
	var earlier *Consumer
	for {
		h := &holder{use: use, into: newHeldWriter(w)}
		c, err := r.consumerFor(h, queue)
		if err != nil {
			return err
		}
		if earlier != nil {
			c.delay = earlier.delay
			c.cfg.refusals = earlier.cfg.refusals
		}
		earlier = c

		err = channels.RetryAtLimit(ctx, func() error { return h.runOnAnyNode(ctx, c) })
		err = cmp.Or(err, h.err)
		c.status.stopped(nil)
		if again := restarts(err) || (LacksConsent(err) && c.prompt(ctx)); !again {
			return err
		}
	}
}

// runOnAnyNode returns only what kept the holding from beginning. A later error is h.err.
func (h *holder) runOnAnyNode(ctx context.Context, c *Consumer) error {
	for tried := 1; ; tried++ {
		_, e := c.session(ctx)
		switch {
		case h.began:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case !c.dialer.Failover(e.Kind, tried):
			return new(queueSuggester).explain(ctx, &c.cfg, e)
		}
	}
}

// run reads the queue, calls use, requeues, and closes the connection unless it is shared.
func (h *holder) run(ctx context.Context, s *session) *Error {
	defer h.watching.Wait()
	defer func() {
		if !s.passesOn {
			s.transport.shut()
		}
	}()
	if s.browses() {
		s.leave(false)
		return &Error{Kind: KindQueueType, Msg: "messages of this broker can be browsed, but not redriven, moved or deleted"}
	}
	h.s, h.began = s, true
	switch q := s.facts.Queue; {
	case q.FreeRequeue:
		h.kind = unacked.QuorumFreeNack
	case q.Type == "quorum":
		h.kind = unacked.Quorum
	}
	s.sink.batch.Store(0) // no delivery waits for others to be read with
	ctx, h.lose = context.WithCancelCause(ctx)
	defer h.lose(nil)
	limit := s.c.hold()
	defer time.AfterFunc(limit, func() {
		h.lose(fmt.Errorf("%w: the messages were held for %s, which is the limit", action.ErrStopped, limit))
	}).Stop()
	h.ch = h.watch(s.ch, s.cancelled)
	h.set = unacked.NewSet(h.kind, h.ch)

	h.into.to.Reading(s.c.Status())
	h.err = h.read(ctx)
	if LacksConsent(h.err) || restarts(h.err) { // the action has seen nothing, and the set does not know the first message
		s.leave(true)
		return nil
	}
	if h.err = cmp.Or(h.err, h.into.to.ReadingEnded()); h.err == nil {
		h.err = h.use(ctx, h)
	}

	// The next queue's channel is opened while this one closes. A refusal would close the connection, which only a
	// classic queue takes like any requeue.
	s.servesSeveral = s.servesSeveral || h.into.to.OnlyPlans()
	if s.servesSeveral && h.err == nil && h.kind == unacked.Classic {
		opened := openInBackground(s.conn)
		defer func() {
			defer s.deadline()()
			s.spare = opened()
		}()
	}
	h.err = cmp.Or(h.err, h.set.Requeue()) // if this fails, closing the connection requeues the messages

	s.passesOn = s.sinks != nil && h.err == nil && h.closeChannels()
	if !s.passesOn {
		_ = s.conn.CloseDeadline(time.Now().Add(s.c.cfg.CloseTimeout))
	}
	return nil
}

// closeChannels reports whether all were closed in good order.
func (h *holder) closeChannels() bool {
	errs := make([]error, len(h.channels))
	var closing sync.WaitGroup
	for i, ch := range h.channels {
		closing.Go(func() { errs[i] = ch.Close() })
	}
	closing.Wait()
	return cmp.Or(errs...) == nil
}

// watch ends the holding when the broker closes ch or cancels a consumer on it, since the messages are then
// back in the queue, and acknowledging them does nothing.
func (h *holder) watch(ch *amqp.Channel, cancelled <-chan string) *heldChannel {
	held := &heldChannel{h: h, ch: ch, ended: make(chan struct{})}
	h.channels = append(h.channels, held)
	closed := ch.NotifyClose(make(chan *amqp.Error, 1))
	h.watching.Go(func() {
		defer close(held.ended)
		for {
			select {
			case held.reason = <-closed:
				if held.reason != nil {
					h.lose(h.s.explainAsIs(held.reason))
				}
				return
			case _, open := <-cancelled:
				if !open {
					cancelled = nil
					continue
				}
				h.lose(&Error{Kind: KindCancelled, Msg: fmt.Sprintf("the broker cancelled the consumer of %s: the queue was deleted, "+
					"its node is gone, or its consumer timeout expired", h.s.c.target())})
			}
		}
	})
	return held
}

// extend opens the next channel, unless the connection has no more.
func (h *holder) extend() error {
	if !h.s.keepsFullSteps() {
		if err := h.set.CancelActive(); err != nil {
			return err
		}
	}

	// The ping waits for this channel's cancels. A count on the next channel could otherwise overtake them, and
	// take their consumers for another client's.
	pinged := make(chan error, 1)
	go func() { pinged <- h.ch.Ping() }()

	var ch *amqp.Channel
	err := h.ch.call(func() (err error) {
		ch, err = h.s.conn.Channel()
		return err
	})
	err = cmp.Or(err, <-pinged)
	switch {
	case errors.Is(err, amqp.ErrChannelMax):
		return nil
	case isReply(err, amqp.NotAllowed): // a limit of the user or the node, which closes the connection
		return h.channelRefused(err)
	case err != nil:
		return err
	}
	h.ch = h.watch(ch, ch.NotifyCancel(make(chan string, 1)))
	h.set.Extend(h.ch)
	h.into.nextChannel()
	return nil
}

func (h *holder) Status() source.Status { return h.status }

func (h *holder) Ack(tags []uint64) error { return h.set.Ack(tags) }

func (h *holder) KeepFrom(tag uint64) { h.set.KeepFrom(tag) }

func (h *holder) Requeued() int { return h.set.Requeued() }

func (h *holder) Sync() error {
	if err := h.set.Sync(); err != nil {
		return err
	}
	// The barrier's consumer has room for a message only if the queue has taken back what it held.
	if h.into.strays() > 0 {
		return &Error{Kind: KindTimeout, Msg: fmt.Sprintf(
			"%s has taken back messages that were held, as it does when its consumer timeout expires", h.s.c.target())}
	}
	return nil
}

// heldChannel implements unacked.Channel. Its errors are in words.
type heldChannel struct {
	h        *holder
	ch       *amqp.Channel
	prefetch int // of the next consumer
	acks     int // since the last block was requeued
	// reason is why the broker closed the channel. It is set when ended is closed.
	reason *amqp.Error
	ended  chan struct{}
}

// timeout is how long a queue may take to answer. A quorum queue is silent for seconds during an election.
func (h *holder) timeout() time.Duration { return 3 * h.s.c.dialer.Timeout() }

// call closes the connection if f takes too long.
func (c *heldChannel) call(f func() error) error {
	s := c.h.s
	e := s.within(context.Background(), c.h.timeout(), func() *Error {
		err := f()
		if err == nil {
			return nil
		}
		if errors.Is(err, amqp.ErrClosed) && c.ch.IsClosed() {
			<-c.ended
			if c.reason != nil {
				err = c.reason
			}
		}
		return s.explainAsIs(err)
	})
	if e != nil {
		return e
	}
	return nil
}

func (c *heldChannel) Ack(tag uint64, multiple bool) error {
	c.acks++
	return c.call(func() error { return c.ch.Ack(tag, multiple) })
}

func (c *heldChannel) RequeueAll() error {
	return c.call(func() error { return c.ch.Nack(0, true, true) })
}

func (c *heldChannel) Ping() error {
	c.prefetch = 1
	return c.call(func() error { return c.ch.Qos(1, 0, false) })
}

func (c *heldChannel) Subscribe(tag string) error {
	if c.prefetch != 1 {
		if err := c.Ping(); err != nil {
			return err
		}
	}
	return c.call(func() error { return c.consume(tag, false) })
}

// request subscribes for n messages, which begin to arrive after one round trip. A refusal closes the channel.
func (c *heldChannel) request(tag string, n int) error {
	c.prefetch = n
	return c.call(func() error {
		return c.h.s.transport.afterQos(c.ch, n, func() error { return c.consume(tag, true) })
	})
}

func (c *heldChannel) consume(tag string, noWait bool) error {
	deliveries, err := c.ch.Consume(c.h.s.queue, tag, false, false, false, noWait, c.h.s.peekArguments())
	if err == nil {
		go discard(deliveries)
	}
	return err
}

func (c *heldChannel) CancelNoWait(tag string) error {
	return c.call(func() error { return c.ch.Cancel(tag, true) })
}

func (c *heldChannel) Cancel(tag string) error {
	return c.call(func() error { return c.ch.Cancel(tag, false) })
}

func (c *heldChannel) Close() error { return c.call(c.ch.Close) }

func (c *heldChannel) Consumers() (int, error) {
	q, err := c.count(true)
	return q.Consumers, err
}

// AwaitAcks counts the queue n times, in one round trip. A count overtakes waiting acknowledgements, so a single one
// proves nothing. But the channel asks for one after the other, and the queue takes an acknowledgement in between.
func (c *heldChannel) AwaitAcks(n int) error {
	errs := make([]error, n)
	var counting sync.WaitGroup
	for i := range errs {
		counting.Go(func() { _, errs[i] = c.count(false) })
	}
	counting.Wait()

	if err := cmp.Or(errs...); !errors.Is(err, errNotCounted) {
		return err
	}
	return nil
}

var errNotCounted = errors.New("the queue cannot be counted")

// count declares the queue passively. A quorum queue whose leader is slow or missing answers with zeros,
// which is told from a true answer by the consumer that the caller knows it to have.
func (c *heldChannel) count(hasConsumer bool) (q amqp.Queue, err error) {
	h := c.h
	if h.s.attempt.waiting == unknownDepth { // the refusal would close the channel
		return q, errNotCounted
	}
	for start := time.Now(); time.Since(start) < h.timeout(); time.Sleep(observeAgain) {
		err = c.call(func() (err error) {
			q, err = c.ch.QueueDeclarePassive(h.s.queue, false, false, false, false, nil)
			return err
		})
		if err != nil || q.Consumers > 0 || !hasConsumer || h.kind == unacked.Classic {
			return q, err
		}
	}
	return q, &Error{Kind: KindLost, Msg: fmt.Sprintf("%s has not answered for %s", h.s.c.target(), h.timeout())}
}
