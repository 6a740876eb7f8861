package broker

import (
	"context"
	"fmt"
	"strconv"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// subscribe consumes what was prepared.
func (s *session) subscribe() *Error {
	c, q := s.c, s.facts.Queue
	careful := c.cfg.Mode != source.Stream && !s.browses() &&
		(q.Counts() || q.Type == "" || c.cfg.History != nil || c.cfg.Mode == source.Peek)
	s.attempt.asked = true
	c.scan.reset(c.flow, s.scannable(), s.scansUnasked())
	s.beginSteps()
	s.chooseFlow()
	width := c.flow.begin(careful)
	if s.steps.byGet {
		return s.take(context.Background(), 0, width)
	}
	if r := c.delivered.recent; r != nil {
		r.subscribed(c.now())
	}
	e := s.consume(width)
	if c.cfg.Mode == source.Stream {
		if e == nil {
			c.status.queueType("stream")
		} else if _, found := typeInReply(e.Err); found {
			return c.refuseNoStream()
		}
	}
	if e == nil && c.cfg.Mode == source.Peek && q.Type == "quorum" && s.attempt.waiting == 0 && s.tags == 1 && (s.plan == nil || !s.plan.Sample) {
		return s.confirmEmpty()
	}
	return e
}

// confirmEmpty counts a quorum queue again that seemed empty. During an election the broker answers 0 at
// once, while basic.consume waits for the new leader. A snapshot that started from that 0 would end before
// the messages in flight have arrived.
func (s *session) confirmEmpty() *Error {
	q, err := awaitCount(s.ch, s.queue)
	if err != nil {
		return s.explain(err)
	}
	if q.Messages > 0 {
		s.c.status.depthBeforePeek(q.Messages + s.width)
		s.c.status.noteBacklog(q.Messages + s.width)
	}
	return nil
}

// yieldsPriority reports whether to consume with a negative priority. Other consumers then go first on a
// queue with a single active consumer, and federation fetches no upstream messages for this one
// (rabbit_federation_queue.erl; a quorum queue of 3.10 gets the sign wrong and fetches anyway). The price is
// that other consumers get all arrivals that they have room for, so a queue that may not be federated gets
// it only while it has none. A snapshot does not want those arrivals.
func (s *session) yieldsPriority() bool {
	q := s.facts.Queue
	mayBeFederated := q.Federated == unknown && s.broker().Product == source.RabbitMQ &&
		s.facts.Consumers <= 0 && s.c.Status().Consumers == 0
	sampling := s.plan != nil && s.plan.Sample
	adapts := s.c.follower.adaptive() && s.broker().Product == source.RabbitMQ && !sampling
	sharedSnapshot := s.c.cfg.Snapshot && s.facts.Consumers > 0 && s.broker().Product == source.RabbitMQ
	return s.c.cfg.Mode == source.Peek && (adapts || sharedSnapshot || q.SingleActive || q.Federated == yes || mayBeFederated)
}

// consume begins a subscription with up to width messages under way, and ends the one before it.
// RabbitMQ applies a prefetch count to the consumers that come after it.
func (s *session) consume(width int) *Error {
	s.subscribing.Lock()
	defer s.subscribing.Unlock()
	defer s.changing()()
	if s.leaving.Load() {
		return nil
	}
	args := s.peekArguments()
	keepsPrevious := s.c.cfg.Mode == source.Peek && s.reading != "" && s.keepsFullSteps()
	previous := s.reading
	received := s.sink.received.Load()
	if keepsPrevious {
		s.retire()
		s.reading = ""
	}
	if s.facts.Queue.Type == "quorum" || s.c.cfg.Mode == source.Stream {
		// Two subscriptions of one quorum queue get their messages in no order, and a stream is
		// read on from what has arrived when this is answered. On other queues the next one comes
		// first: some are deleted with their last consumer.
		s.cancel()
	}
	if s.c.cfg.Mode == source.Stream {
		args["x-stream-offset"] = s.c.offset.argument(s.c.now())
		if next, resumes := s.c.delivered.stream.resumeAt(); resumes {
			args["x-stream-offset"] = next
		}
		addStreamFilter(args, &s.c.cfg)
	}
	tag := s.nextTag()
	before := s.sink.arrived.Load()
	if err := s.startConsumer(tag, width, args); err != nil {
		return s.explain(err)
	}
	if keepsPrevious && !s.awaitCompeting(received) {
		_ = s.ch.Cancel(previous, false) // the session learns of a closed channel anyway
	}
	s.cancel()
	s.readingFrom = before
	s.reading, s.width = tag, width
	s.sink.batch.Store(uint64(max(width/4, 1)))
	s.c.status.width(width)
	return nil
}

// nextTag returns the consumer tag of a new subscription.
func (s *session) nextTag() string {
	s.tags++
	tag := consumerTag
	if s.c.cfg.copiesQueue() {
		tag = source.CopyConsumerTag
	}

	switch {
	case s.sink.elastic.Load():
		return tag + s.lease.suffix + subscriptionMark + strconv.Itoa(s.tags)
	case s.tags > 9: // up to RabbitMQ 3.13 a quorum queue requeues subscriptions in the order of their tags
		tag = fmt.Sprintf("%s n%06d", tag, s.tags)
	case s.tags > 1:
		tag = fmt.Sprintf("%s %d", tag, s.tags)
	}

	if s.lease != nil {
		tag += s.lease.suffix
	}
	return tag
}

// peekArguments returns the arguments of basic.consume that peek needs, and none in other modes.
func (s *session) peekArguments() amqp.Table {
	args := amqp.Table{}
	if s.browses() {
		args = browsing()
	}
	if s.yieldsPriority() {
		args["x-priority"] = int32(-1)
	}
	return args
}

// resize gives the subscription another width, and reports whether it could.
func (s *session) resize(ctx context.Context, width int) bool {
	if e := s.within(ctx, s.stepTimeout(), func() *Error { return s.consume(width) }); e != nil {
		s.sink.stop(e)
		return false
	}
	s.c.flow.resized(width)
	return true
}
