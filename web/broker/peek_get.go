package broker

import (
	"cmp"
	"context"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// The broker deletes an auto-delete queue when its last consumer leaves. So a queue that may be one is read with
// basic.get, which makes no consumer: see preflight.Facts.ByGet.

// uncountedGets is how many basic.get are in flight where the queue cannot be counted. Ten that find nothing are the
// sign of a worker that polls.
const uncountedGets = 8

// readsByGet also goes by the latest count, since the consumers of a peeked queue can leave between two cycles.
func (s *session) readsByGet() bool {
	facts := s.facts
	if s.tags > 0 {
		facts.Consumers = asCount(s.c.status.snapshot().Consumers)
	}
	return facts.ByGet()
}

// nackIsQuadratic reports whether only closing the channel requeues what is held in linear time.
//
// Each basic.get has a consumer tag of its own, so RabbitMQ splits one nack into a requeue for each message, and a
// classic queue walks all that are back already. For 20,000 that takes minutes. It takes a closed channel's at once.
func (s *session) nackIsQuadratic() bool {
	closingMayCount := s.facts.Queue.Type != "classic" && s.c.status.rabbitMQ(4, 3)
	return s.steps.byGet && !closingMayCount
}

// take asks for n messages beside those that are held.
func (s *session) take(ctx context.Context, held, n int) (e *Error) {
	if s.steps.byGet {
		n, e = s.get(ctx, held, n)
	} else {
		e = s.consume(n)
	}

	s.width = held + n
	s.c.status.width(s.width)
	if n > 0 {
		s.sink.rouse() // the step may have arrived already
	}
	return e
}

// get fetches up to n of the messages that are ready, and returns how many have arrived.
func (s *session) get(ctx context.Context, held, n int) (got int, e *Error) {
	s.tags = max(s.tags, 1)
	inFlight := pipelinedGets
	switch {
	case s.attempt.waiting != unknownDepth:
		q, err := declarePassive(s.ch, s.queue)
		if err != nil {
			return 0, s.explain(err)
		}
		s.sink.ready.counted(q.Messages)
		n = min(n, q.Messages)
	case s.steps.emptied && s.plan != nil:
		return 0, nil
	case s.steps.emptied || held == 0:
		inFlight = 1
	default:
		inFlight = uncountedGets
	}

	s.consumeSent.Store(true)
	s.sink.batch.Store(unsigned(max(min(n, inFlight)/4, 1))) // waiting for more than can be in flight would stall each round trip
	before := s.sink.arrived.Load()
	for asked := 0; asked < n && got == asked && ctx.Err() == nil; {
		batch := min(n-asked, inFlight)
		s.announceHold(held + asked + batch)
		if err := getAtOnce(s.ch, s.queue, batch); err != nil {
			return got, s.explain(err)
		}
		asked += batch
		got = asCount(s.sink.arrived.Load() - before)
		s.steps.emptied = got < asked
	}
	if s.steps.emptied && n > 0 {
		s.sink.ready.counted(0)
	}
	if s.steps.emptied {
		s.announceHold(held + got)
	}
	return got, nil
}

// getAtOnce returns when n basic.get are answered. The tap takes the messages, and the library sees every reply as
// basic.get-empty, so it does not matter which call takes which.
func getAtOnce(ch *amqp.Channel, queue string, n int) error {
	errs := make([]error, n)
	var getting sync.WaitGroup
	for i := range errs {
		getting.Go(func() { _, _, errs[i] = ch.Get(queue, false) })
	}
	getting.Wait()
	return cmp.Or(errs...)
}

// pollArrivals has a hold take further steps, which no delivery would prompt.
func (s *session) pollArrivals(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var polling sync.WaitGroup
	polling.Go(func() {
		ticker := time.NewTicker(reading.CountEvery)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				s.sink.rouse()
			}
		}
	})

	return func() {
		cancel()
		polling.Wait()
	}
}
