package broker

import (
	"context"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// countsOnly is false for a stream, which has no count of the moment.
func (c *Consumer) countsOnly() bool { return c.cfg.CountOnly && c.cfg.Mode == source.Peek }

// countOnly is the whole session of Config.CountOnly. It reports the ready messages as a pass that has had them all.
func (s *session) countOnly(ctx context.Context) *Error {
	defer s.leave(false)
	c := s.c

	var q amqp.Queue
	var e *Error
	s.sink.ready.restart(s.attempt.waiting)
	counted := s.attempt.waiting != unknownDepth
	if counted {
		if q, e = s.countSettled(ctx); e == nil && s.unanswered(q) {
			q, e = s.confirmZero(ctx)
		}
		if e != nil {
			return e
		}
	}

	// A classic queue tells the management API both counts at once, and so whether its consumers hold anything.
	others := q.Consumers
	if s.tellsUnacked() {
		others = 0
	}
	s.unacked.await(ctx, s, others, func() uint64 { return 0 })
	if s.tellsUnacked() && s.unacked.known {
		counted = true
		q.Messages = s.unacked.listedReady
	} else if s.unacked.listedReady > q.Messages { // another reader has begun to requeue
		if q, e = s.countSettled(ctx); e != nil {
			return e
		}
	}
	if !counted {
		return &Error{Kind: KindAccess, Msg: fmt.Sprintf(
			"this user may not count %s with a passive declare; give it the configure permission, or add a filter to count by reading", c.target())}
	}
	if s.unacked.known { // so consumers add no doubt
		q.Consumers = 0
	}

	c.status.consuming(s.queue, false)
	c.status.observed(observation{ready: q.Messages, others: q.Consumers})
	c.status.passed(source.Pass{Read: unsigned(q.Messages), HeldElsewhere: s.unacked.elsewhere, End: source.PassWhole, At: c.now()})
	s.noteRelease(ctx, nil)
	return nil
}

func (s *session) countSettled(ctx context.Context) (q amqp.Queue, e *Error) {
	count := func() (amqp.Queue, error) {
		q, err := s.awaitCount(s.ch, s.queue)
		s.sink.ready.counted(q.Messages)
		return q, err
	}

	e = s.within(ctx, s.stepTimeout(), func() *Error {
		var err error
		if q, err = settledCount(count); err != nil {
			return s.explain(err)
		}
		return nil
	})
	return q, e
}
