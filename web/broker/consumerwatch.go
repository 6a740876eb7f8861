package broker

import (
	"context"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// consumerPoll is how often a queue's consumers are counted. AMQP does not announce them.
const consumerPoll = 500 * time.Millisecond

// queueCounts are a queue's ready messages and its consumers other than this session's.
type queueCounts struct{ ready, others int }

// countQueue asks the queue, or the management API where the user may not declare the queue passively.
func (s *session) countQueue(ctx context.Context, ch *amqp.Channel, own int) (queueCounts, error) {
	if s.attempt.waiting == unknownDepth {
		listed := s.listConsumers(ctx)
		return queueCounts{listed.ready, listed.applications}, nil
	}
	q, err := awaitCount(ch, s.queue)
	return queueCounts{q.Messages, max(q.Consumers-own, 0)}, err
}

// peekUntilShared is peek that changes over as soon as chooseMethod says so.
func (s *session) peekUntilShared(ctx context.Context, watching *sync.WaitGroup) *Error {
	lastAlone := make(chan time.Time, 1)
	watching.Go(func() { s.watchConsumers(ctx, lastAlone) })

	e := s.peek(ctx)
	if e == nil || e.Kind != kindChangeover {
		return e
	}

	a := s.c.adapter
	a.blindSince = <-lastAlone
	if s.sink.begun.Load() { // this peek was as good as a sample
		a.onRequest = s.releaseNote(nil)
		a.schedule = sampleSchedule{cycleEnds: s.c.now().Add(s.c.cfg.Pause)}
		a.unpeeked = new(int(min(s.c.status.snapshot().Unread, maxScan))) // #nosec G115 -- limited
	}
	return e
}

// watchConsumers stops the session for a changeover, after sending when the queue last had no other consumer.
func (s *session) watchConsumers(ctx context.Context, lastAlone chan<- time.Time) {
	a := s.c.adapter
	began := s.c.now()
	aloneAt := began
	var ch *amqp.Channel
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.c.expiry.shorter:
		case <-time.After(consumerPoll):
		}

		if !a.adaptive() && s.ttlLearned && !s.c.expiry.seen() {
			continue
		}

		// The observer counts less often, but also knows of consumers that wait for a single active one.
		observed := s.c.status.snapshot()
		shared := observed.Consumers > 0 && observed.ObservedAt.After(began)
		if !shared {
			var err error
			if ch == nil {
				ch, err = s.conn.Channel()
			}
			shared = err == nil && s.hasOtherConsumers(ctx, ch)
		}
		if !shared || s.leaving.Load() || a.suspended.Load() {
			aloneAt = s.c.now()
			continue
		}

		s.learnTTL()
		if chooseMethod(a.choice, 1, s.c.expiry.seen()) != byHolding {
			lastAlone <- aloneAt
			s.sink.stop(changeover("the queue has another consumer; everything is requeued"))
			return
		}
	}
}

// hasOtherConsumers reports false if the session's own subscriptions changed during the count.
func (s *session) hasOtherConsumers(ctx context.Context, ch *amqp.Channel) bool {
	changes := s.changes.Load()
	counts, err := s.countQueue(ctx, ch, s.ownConsumers())
	return err == nil && counts.others > 0 && changes%2 == 0 && s.changes.Load() == changes
}

// awaitConsumer watches a queue that an adaptive source does not read until it is asked to. The channel is closed
// when the queue has a consumer, whose messages can be copied without asking. a may be nil.
func (a *adapter) awaitConsumer(ctx context.Context) (came <-chan struct{}, stop func()) {
	if !a.adaptive() || (a.c.management == nil && !a.c.cfg.SeekManagement) {
		return nil, func() {}
	}

	found := make(chan struct{})
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for !a.pollForConsumer(ctx) {
			if !pause(ctx, a.c.cfg.Pause) {
				return
			}
		}
		close(found)
	})
	return found, func() {
		cancel()
		watching.Wait()
	}
}

// pollForConsumer returns false when its connection fails or ctx is done.
func (a *adapter) pollForConsumer(ctx context.Context) bool {
	conn, socket, failed := a.c.dialer.DialAny(ctx, nil)
	if failed != nil {
		return false
	}
	hangUp := sync.OnceFunc(func() {
		_ = conn.CloseDeadline(time.Now().Add(a.c.cfg.CloseTimeout))
		_ = socket.Close()
	})
	defer hangUp()
	defer context.AfterFunc(ctx, hangUp)()

	ch, err := conn.Channel()
	for err == nil && pause(ctx, consumerPoll) {
		if a.suspended.Load() {
			continue
		}
		var q amqp.Queue
		q, err = ch.QueueDeclarePassive(a.c.cfg.Queue, false, false, false, false, nil)
		if q.Consumers > 0 && !a.suspended.Load() {
			return true
		}
	}
	return false
}
