package broker

import (
	"context"
	"errors"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// prepare gathers the facts about the queue or exchange and runs the preflight check on them. It
// neither subscribes nor binds.
func (s *session) prepare() *Error {
	c := s.c
	s.facts = preflight.Facts{Mode: c.cfg.Mode, Name: c.cfg.Queue, Browses: s.browses(), ByGet: c.holder != nil, Consumers: -1}
	gather := s.gatherQueue
	if c.cfg.Mode == source.Copy {
		gather = s.gatherCopy
	}
	if e := s.confirmCopiedQueue(); e != nil {
		return e
	}
	if e := gather(); e != nil {
		return e
	}
	s.checked = true
	s.facts.HoldsShared = !c.cfg.Adaptive && !c.cfg.Snapshot && (c.follower == nil || c.follower.style == reading.Peek)
	s.facts.Follows = c.cfg.Adaptive && !c.cfg.HoldsAlone && !c.cfg.Snapshot
	s.facts.SharedRemedy = remedied("", c.cfg.Remedies.Shared)
	if !s.browses() {
		s.attempt.consumers = s.facts.Consumers
	}
	if s.copier != nil {
		return s.copier.check()
	}
	if c.follower != nil && keepsMarks(s.broker()) {
		c.delivered.seen.trustMarks()
	}
	s.recallRefusal(nil)
	if e := c.check(&s.facts); e != nil {
		return e
	}
	s.guardCounts()
	return nil
}

// confirmCopiedQueue tells a mistyped queue from a failing proxy, where a copy cannot begin after a 404.
func (s *session) confirmCopiedQueue() *Error {
	_, stray := errors.AsType[management.StrayNotFoundError](s.managed.Err)
	if !stray || !s.c.cfg.copiesQueue() || s.c.cfg.traceSuffices {
		return nil
	}

	_, e := s.permitted(func() error { return s.declareCopied(s.ch) })
	if e != nil && e.Kind == KindLocked { // it exists
		return s.open()
	}
	return e
}

// guardCounts has each delivery's count judged.
func (s *session) guardCounts() {
	// Where the queue is known not to count, a publisher wrote any x-delivery-count.
	if q := s.facts.Queue; !s.browses() && s.c.cfg.Mode.Shared() && (q.Counts() || q.Type == "") {
		judge := s.judge
		s.sink.guard.Store(&judge)
	}
}

func (s *session) gatherQueue() *Error {
	c, q := s.c, &s.facts.Queue
	*q = s.managed.QueueFacts(s.broker())
	s.facts.APIFailure = s.managed.Err
	var declared amqp.Queue
	// RabbitMQ 4.2.6 and 4.3.0 refuse a passive declare to users who may still consume.
	told, e := s.permitted(func() (err error) {
		declared, err = s.idleCount()
		return err
	})
	if e != nil {
		return e
	}
	s.attempt.waiting = unknownDepth
	if told {
		s.attempt.waiting, s.facts.Consumers = declared.Messages, declared.Consumers
		if c.cfg.Mode.Shared() {
			c.status.noteBacklog(declared.Messages)
		}
		if c.cfg.Mode == source.Peek {
			c.status.depthBeforePeek(declared.Messages)
		}
	} else if listed := s.listConsumers(context.Background()); listed.applications > 0 {
		s.facts.Consumers = listed.applications
	}
	if c.cfg.Mode.Shared() {
		if err := s.askBroker(q); err != nil {
			return s.explain(err)
		}
		if c.delivered.print != nil {
			c.delivered.storing.Lock()
			c.delivered.print.stamps = stamps.Of(s.broker(), q.Type)
			c.delivered.storing.Unlock()
		}
		s.facts.StoppedBefore = c.recallStop(s.attempt.waiting)
	}
	q.Complete(s.broker())
	c.status.facts(*q)
	return c.wrongType(q.Type)
}

// askBroker learns over AMQP what the management API has not told.
func (s *session) askBroker(q *preflight.Queue) (err error) {
	// Before 3.9 the type probe subscribes, and its cancel would delete an auto-delete queue.
	probeIsSafe := s.c.status.rabbitMQ(3, 9)
	if q.Type == "" && probeIsSafe {
		if q.Type, err = s.probe(); err != nil {
			return err
		}
	}
	if q.AutoDelete == unknown && q.Type != "stream" && s.broker().Product == source.RabbitMQ {
		if err = s.askQueueByDeclare(q); err != nil {
			return err
		}
	}
	if q.Type == "" && !probeIsSafe && q.AutoDelete != yes && s.broker().TellsQueueType() && s.c.cfg.Mode == source.Peek {
		q.Type, err = s.probe()
	}
	return err
}

// judge reacts to a message that the queue has requeued count times before.
func (s *session) judge(count int64) *Error {
	c, f := s.c, s.facts
	c.status.counted(count)
	if c.cfg.Mode != source.Peek {
		if f.Queue.Near(count) {
			c.flow.caution(growth * growth)
		}
		return nil
	}
	if f.Queue.Counts() && !f.Queue.Near(count) {
		return nil
	}
	if !f.Queue.Counts() { // its type is not known, but this queue counts
		f.Queue.Type = "quorum"
	}
	f.DeliveryCount = count
	if c.cfg.OnLastDelivery != nil && f.LastDelivery(s.broker()) {
		c.cfg.OnLastDelivery()
	}

	refusal := c.check(&f)
	if refusal != nil {
		s.rememberRefusal(count)
	}
	return refusal
}
