package broker

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/holders"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

const (
	consumerTag  = "headerglass"
	observeEvery = 5 * time.Second
	observeAgain = 50 * time.Millisecond // when the subscription has changed meanwhile
)

// session is one connection with one channel to read on.
type session struct {
	c    *Consumer
	sink *sink
	connection
	channel
	queue   string // read from: the configured one, or the copy's
	managed management.Facts
	facts   preflight.Facts
	cluster clusterFacts
	copier  *copier // nil in other modes than Copy
	// bindReplies counts the copier's finished binds and unbinds. Timeouts take it for progress.
	bindReplies atomic.Uint64

	// subscribing guards the subscription, which two goroutines change in the modes that
	// acknowledge.
	subscribing roundTripLock
	leaving     atomic.Bool // there shall be none any more
	consumeSent atomic.Bool // from then on, the broker may have counted a delivery
	reading     string      // the consumer tag of the subscription; empty: there is none
	width       int         // messages that the subscription may have in flight
	tags        int         // consumer tags used
	readingFrom uint64      // the last delivery tag before the subscription
	// changes is odd while the subscription changes: the broker may then count none of it, or two.
	changes atomic.Uint64
	own     atomic.Int64 // subscriptions
	// retired holds the last delivery tag of each cancelled subscription to a quorum queue, which
	// counts it as a consumer until its messages are settled.
	retired atomic.Pointer[[]uint64]
	attempt attempt
	// releasing says that peek was asked to requeue everything and not to read again.
	releasing bool
	// passesOn says that the channel is closed, and the connection can serve another consumer.
	passesOn bool
	memory   brokerMemory
	steps    peekSteps
	left     leftMarker
	unacked  unackedWatch
	// streamEnd is the offset after a stream's last message when the session began; 0 if it is unknown.
	streamEnd int64
	checked   bool              // the preflight check has run
	limits    *management.Queue // nil until learnLimits
	// plan is nil unless the session is a pass. lastPass is the pass whose failure has ended the session.
	plan        *reading.Plan
	lastPass    *session
	holdEnded   func() // nil unless it holds the messages of a follower
	lostChannel bool   // the broker had closed it when reading ended
	// storedAtCount is the archive's last message when the queue was last asked for its depth. A later copy may be of a
	// message that the count has not seen.
	storedAtCount uint64
	// refused is set when a message near its delivery limit has ended reading.
	refused atomic.Bool
	// countsRequeue is set while a reading.DelayCheck has the first message, and readsAgain once that has not stayed away.
	countsRequeue atomic.Bool
	readsAgain    bool
	// leavesAlone says that no message waits, and that an arrival must not be taken either.
	leavesAlone bool
	// holdChecksFirst is reading.Command.ChecksFirst of the hold that follows.
	holdChecksFirst bool
	local           holders.Holder
	// mostHeldLocally is the most that other readers on this machine have held of a queue that cannot be counted.
	mostHeldLocally uint64
	// sawAll says that a pass has had every ready message.
	sawAll bool
	// These are answers that were asked for ahead of their use, or nil.
	earlyCount   *earlyCount
	earlyUnacked func() management.Counts
	earlyStats   func() *management.Stats

	connClosed chan *amqp.Error
	gone       chan *Error   // the observer has found that there is no queue any more
	yield      chan struct{} // another consumer waits for what peek holds
}

// channel is the channel that a session reads on.
type channel struct {
	ch        *amqp.Channel
	chClosed  chan *amqp.Error
	cancelled chan string
	// chReason waits until ch is closed, and returns why; nil: this side closed it.
	chReason func() *amqp.Error
}

// session connects and reads until ctx is done, which gives nil, or something fails.
func (c *Consumer) session(ctx context.Context) (attempt, *Error) {
	if e := c.checkHistory(); e != nil {
		return attempt{}, e
	}
	if shared := c.cfg.Shared; shared != nil {
		if !shared.acquire(ctx) {
			return attempt{}, nil
		}
		defer shared.release()
	}

	hadAPI := c.api() != nil
	asked := inBackground(func() management.Facts { return c.ask(ctx) })
	defer asked()
	stats := c.askUseEarly(ctx)
	defer stats()
	if !c.countsEarly() {
		asked()
	}

	if c.cfg.Mode == source.Peek {
		c.delivered.seen.begin()
		c.delivered.seen.partial.Store(true)
	}
	s := &session{
		c: c, queue: c.cfg.Queue, sink: newSink(c),
		left: leftMarker{storedAtStart: c.cfg.Archive.Snapshot().Last()},
		gone: make(chan *Error, 1), yield: make(chan struct{}, 1), earlyStats: stats,
		attempt: attempt{stored: c.counts.stored.Load(), acked: c.counts.acknowledged.Load()},
	}
	s.storedAtCount = s.left.storedAtStart
	var e *Error
	if s.connection, e = c.connect(ctx, s.sink); e == nil {
		if !s.browses() && c.seekManagement(ctx) && !hadAPI {
			asked = func() management.Facts { return c.ask(ctx) }
			c.learnQuotas(ctx, limitsEvery)
		}
		e = s.run(ctx, asked)
	}
	s.local.Release()
	c.delivered.finish(s.sink)
	c.saveUnremoved()
	if s.holdEnded != nil {
		s.holdEnded()
	}
	s.forgetDeleted(ctx, e)
	if s.lastPass != nil {
		s = s.lastPass
	}
	s.attempt.arrived, s.attempt.begun = s.sink.arrived.Load() > 0, s.sink.begun.Load()
	s.attempt.refusalStands = s.facts.RefusedAt > 0 || s.refused.Load()
	s.attempt.single = s.width == 1
	s.attempt.counts, s.attempt.limit = s.facts.Queue.Counts(), s.facts.Queue.DeliveryLimit
	s.attempt.spent = s.attempt.arrived && c.cfg.Mode == source.Peek && s.facts.PeekCounts() && s.attempt.limit != preflight.NoLimit
	if s.attempt.spent && s.lostChannel && !c.follower.adaptive() { // no read follows, so this one is the result
		c.status.requeueing(s.sink.held())
	}
	return s.attempt, e
}

// run reads on the connection, and has closed it or passed it on when it returns.
func (s *session) run(ctx context.Context, asked func() management.Facts) *Error {
	c := s.c
	var observing sync.WaitGroup
	outer := ctx
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		if s.lease != nil {
			s.endLease(&observing)
		} else if !s.passesOn {
			s.transport.shut()
		} else if stop := s.deadline(); outer.Err() == nil && !s.conn.IsClosed() {
			observing.Wait()
			stop()
			c.cfg.Shared.keep(new(s.connection))
		} else {
			s.close()
			stop()
		}
		s.sink.drop()
		c.current.Store(nil)
		observing.Wait()
	}()
	if s.lease == nil { // the library keeps a listener for as long as the connection; its channels report the end too
		s.connClosed = s.conn.NotifyClose(make(chan *amqp.Error, 1))
	} else if s.browses() {
		return s.unpool()
	}
	if e := c.checkChannels(); e != nil { // the limit may have become known while it connected
		s.leave(false)
		return e
	}
	greeting := s.conn.Properties
	c.status.greeted(text(greeting, "product"), text(greeting, "version"), text(greeting, "cluster_name"), s.conn.Config.FrameSize)
	c.current.Store(s.sink)
	s.settleIn()
	s.awaitProbeChannels(ctx)
	if e := s.begin(ctx, asked); e != nil {
		s.leave(false)
		return e
	}

	s.learnCluster(ctx)
	follows := false
	e := s.within(ctx, c.dialer.Timeout(), func() *Error {
		refusal := s.prepare()
		follows = s.follows()
		return refusal
	})
	if e == nil {
		e = s.checkConsent(ctx, s.earlyStats())
	}
	if follows {
		var hold bool
		if hold, e = s.follow(ctx, e); !hold {
			s.leave(false)
			return e
		}
	}
	peeks := c.cfg.Mode == source.Peek && !s.browses()
	c.announceBinding(true)
	switch {
	case e != nil, c.checkOnly, c.holder != nil:
	case c.countsOnly():
		return s.countOnly(ctx)
	case peeks && c.cfg.Snapshot:
		return s.snapshot(ctx)
	default:
		e = s.within(ctx, c.dialer.Timeout(), func() *Error {
			if peeks && c.follower != nil {
				s.holdEnded = s.beginHold(ctx)
			}
			if e := s.position(ctx); e != nil {
				return e
			}
			return s.subscribe()
		})
	}
	if e != nil || c.checkOnly {
		c.announceBinding(false)
		s.copier.end(false)
		s.leave(false)
		return e
	}
	if c.holder != nil {
		return c.holder.run(ctx, s)
	}
	s.attempt.consumed = c.now()
	c.reading.Store(s)
	c.overQuota.Store(false)
	c.announceBinding(false)
	c.status.consuming(s.queue, c.stuck.barren >= patienceBarren)
	s.copier.syncTrace()
	defer func() { c.status.lost(s.transport.raw.EndedAt(c.now())) }()
	observing.Go(func() { s.observe(ctx) })
	if c.cfg.Mode == source.Peek {
		return s.peek(ctx)
	}
	return s.acknowledge(ctx)
}

// announceBinding does nothing unless c reads the private queue of a follower.
func (c *Consumer) announceBinding(begins bool) {
	if reader := c.cfg.sharesWith; reader != nil {
		reader.copyBinds.Store(begins)
	}
}

// position binds a copy, or finds the offset at which to read a stream.
func (s *session) position(ctx context.Context) *Error {
	switch s.c.cfg.Mode {
	case source.Copy:
		return s.copier.start(ctx)
	case source.Stream:
		return s.seekStream()
	}
	return nil
}

func text(t amqp.Table, name string) string {
	v, _ := t[name].(string)
	return v
}

// explain adds what the transport saw to an error of the library, which refuses a call on a closed
// channel without saying why it was closed.
func (s *session) explain(err error) *Error { return s.explainAsIs(s.reasonOf(err)) }

func (s *session) reasonOf(err error) error {
	if errors.Is(err, amqp.ErrClosed) && s.ch != nil && s.ch.IsClosed() {
		if reason := s.chReason(); reason != nil && reason.Server {
			return reason
		}
	}
	return err
}

// explainAsIs is explain for an error that may be of any channel. It learns the broker's consumer timeout
// from an error that names it.
func (s *session) explainAsIs(err error) *Error {
	e := explain(s.transport.raw, s.c.target(), err)
	if reply, ok := errors.AsType[*amqp.Error](e.Err); ok && e.Kind == KindTimeout {
		s.c.impatient(reply.Reason)
	}
	return e
}

func (s *session) open() *Error {
	var err error
	s.ch, err = channels.ReuseOrOpen(s.conn, s.spare)
	s.spare = nil
	if err != nil {
		return s.explain(err)
	}
	s.chClosed = s.ch.NotifyClose(make(chan *amqp.Error, 1))
	reason := s.ch.NotifyClose(make(chan *amqp.Error, 1))
	s.chReason = sync.OnceValue(func() *amqp.Error { return <-reason })
	const mostConsumers = 3 // two subscriptions that overlap, and a copy's guard; the library blocks on a full channel
	s.cancelled = s.ch.NotifyCancel(make(chan string, mostConsumers))
	return nil
}

// wait returns nil when ctx is done, due fires, or peek shall make way for others; else what went
// wrong. look is called for each token of the sink.
func (s *session) wait(ctx context.Context, due <-chan time.Time, look func() *Error) *Error {
	wake := s.sink.wake
	if look == nil {
		wake = nil
	}
	return s.waitFor(ctx, due, wake, look)
}

// await is wait that also returns when wake has a token.
func (s *session) await(ctx context.Context, due <-chan time.Time, wake <-chan struct{}) *Error {
	return s.waitFor(ctx, due, wake, nil)
}

func (s *session) waitFor(ctx context.Context, due <-chan time.Time, wake <-chan struct{}, look func() *Error) *Error {
	for {
		select {
		case e := <-s.sink.halt: // before anything follows from what was delivered
			return e
		default:
		}
		select {
		case <-ctx.Done():
			return nil
		case <-due:
			return nil
		case <-s.yield:
			return nil
		case <-s.c.scan.release:
			s.releasing = true
			return nil
		case <-wake:
			if len(s.sink.halt) > 0 {
				continue
			}
			if look == nil {
				return nil
			}
			if e := look(); e != nil {
				return e
			}
		case e := <-s.sink.halt:
			return e
		case e := <-s.gone:
			return e
		case err := <-s.chClosed:
			return s.closed(err)
		case err := <-s.connClosed:
			return s.closed(err)
		case _, ok := <-s.cancelled:
			if !ok { // the channel ended, which says why
				s.cancelled = nil
				continue
			}
			return s.cancelledByBroker(ctx)
		case b, ok := <-s.blocked:
			if !ok {
				s.blocked = nil
				continue
			}
			s.c.status.blocked(b.Active, s.c.dialer.Mask(b.Reason))
		}
	}
}

func (s *session) closed(err *amqp.Error) *Error {
	if err == nil {
		return s.explain(amqp.ErrClosed)
	}
	return s.explain(err)
}

// acknowledge reads in the modes that acknowledge.
func (s *session) acknowledge(ctx context.Context) *Error {
	var settling sync.WaitGroup
	quit := make(chan struct{})
	settling.Go(func() {
		settle(s.sink, s.ch, quit, func(width int) bool { return s.resize(ctx, width) })
	})
	settling.Go(func() { s.keepConfirming(quit) })
	s.copier.watch(ctx)
	e := s.wait(ctx, nil, nil)
	s.copier.handOverIfLost(e)
	s.copier.end(true)
	stop := s.deadline()
	defer stop()
	s.unsubscribe(true)
	s.sink.store.finish()
	close(quit)
	settling.Wait()
	if e == nil {
		s.confirmEnd()
	}
	s.leave(s.sink.withheld.Load() || len(s.sink.aside.upTo(s.sink.arrived.Load())) > 0)
	return e
}

// cancel ends the subscription and waits for basic.cancel-ok, unless cancelsWithClose. The caller holds subscribing.
func (s *session) cancel() {
	if s.reading != "" && !s.ch.IsClosed() {
		_ = s.ch.Cancel(s.reading, s.cancelsWithClose())
		s.retire()
	}
	s.reading = ""
}

// unsubscribe ends the subscription. final: none shall follow it.
func (s *session) unsubscribe(final bool) {
	s.subscribing.Lock()
	defer s.subscribing.Unlock()
	defer s.changing()()
	if final {
		s.leaving.Store(true)
	}
	s.cancel()
}

// changing has the observer count nothing until the subscription has changed.
func (s *session) changing() (changed func()) {
	s.changes.Add(1)
	return func() {
		s.own.Store(0)
		if s.reading != "" {
			s.own.Store(1)
		}
		s.changes.Add(1)
	}
}

// giveBack returns everything unsettled to its place in the queue.
func (s *session) giveBack() {
	if s.ch == nil || s.ch.IsClosed() || s.browses() { // of what is browsed nothing is held
		return
	}
	arrived, held := s.sink.arrived.Load(), s.sink.held()
	whole := s.c.status.requeueing(held)
	if seen := s.c.delivered.seen; s.c.cfg.Mode == source.Peek {
		seen.partial.Store(!whole || (held == 0 && s.facts.Consumers > 0))
	}
	if s.requeue() == nil {
		s.countRequeued(arrived, held)
	}
}

func (s *session) countRequeued(lastTag, messages uint64) {
	s.c.counts.settling.Lock()
	defer s.c.counts.settling.Unlock()
	s.sink.settled.Store(lastTag)
	s.c.counts.givenBack.Add(messages)
}

// requeue returns everything delivered on the channel, also what is still in flight.
//
// Before RabbitMQ 4.3, a quorum queue without a delivery limit moves nacked messages to its tail.
// Closing the channel keeps their order and counts the same, so it is used on every quorum queue.
// From 4.3 on it is the other way round: a nack is free, and closing counts. A stream has nothing
// to requeue, and RabbitMQ 3 closes the connection if asked to.
func (s *session) requeue() error {
	if s.countsRequeue.Swap(false) {
		return s.requeueAndCount()
	}
	if q := s.facts.Queue; q.Type == "quorum" && !q.FreeRequeue || s.c.cfg.Mode == source.Stream || s.nackIsQuadratic() {
		return s.ch.Close()
	}
	if s.facts.Queue.FreeRequeue && s.cancelsWithClose() {
		// A second nack covers the deliveries that were between the queue and the channel during the first.
		if err := errors.Join(s.ch.Nack(0, true, true), s.ch.Qos(1, 0, false)); err != nil {
			return err
		}
	}
	return s.ch.Nack(0, true, true)
}

// leave closes channel and connection in order. A shared connection stays open.
func (s *session) leave(giveBack bool) {
	stop := s.deadline()
	defer stop()
	closed := s.closeChannel(giveBack)
	// After a failure that may have left a delivery half read, the next consumer gets a new connection.
	s.passesOn = s.c.cfg.Shared != nil && closed && (s.attempt.released != notReleased || s.tags == 0)
	if !s.passesOn && s.lease == nil && !s.conn.IsClosed() {
		_ = s.conn.CloseDeadline(time.Now().Add(s.c.cfg.CloseTimeout))
	}
}

// closeChannel reports whether the channel is closed.
func (s *session) closeChannel(giveBack bool) bool {
	s.unsubscribe(true)
	if giveBack {
		s.giveBack()
	}
	closed := s.ch != nil && s.ch.IsClosed()
	if s.ch != nil && !closed {
		closed = s.ch.Close() == nil // answered after everything sent before was dealt with
	}
	if closed && s.cancelsWithClose() { // an arrival may have been in flight
		s.countRequeued(s.sink.arrived.Load(), s.sink.held())
	}
	s.local.Release()
	return closed
}
