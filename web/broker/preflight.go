package broker

import (
	"context"
	"errors"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/routing"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// answer is a fact that may not be known. The zero value is unknown, so that a fact nobody has
// gathered never reads as "no".
type answer = routing.Answer

const (
	unknown = routing.Unknown
	no      = routing.No
	yes     = routing.Yes
)

func answerOf(b bool) answer { return routing.AnswerOf(b) }

// check runs the preflight check, publishes its result, and returns the refusal, if any.
func (c *Consumer) check(f *preflight.Facts) *Error { return c.checkAccepting(f, c.cfg.Accept) }

func (c *Consumer) checkAccepting(f *preflight.Facts, accepted []source.Risk) *Error {
	result := preflight.Decide(f, accepted, c.cfg.Remedies.forRisk)
	c.status.preflight(result)
	if result.Verdict != source.Refuse {
		return nil
	}
	// A management API that is down may be back at the next attempt, and then tell the limit.
	onlyUnknown := !slices.ContainsFunc(result.Findings, func(f source.Finding) bool {
		return f.Verdict == source.Refuse && f.Known
	})
	mayLearn := c.api() != nil || (c.cfg.Mode == source.Copy && c.initial.seeks())
	if onlyUnknown && mayLearn {
		apiFails := c.api() != nil && c.status.managementIsDown()
		return &Error{Kind: KindPrecondition, Msg: result.Refusal, awaitsConsent: c.awaitsConsent(result) && !apiFails}
	}
	unconsented := slices.ContainsFunc(result.Refused(), func(f source.Finding) bool { return needsConsent(f.Risk) })
	return &Error{Kind: KindQueueType, Msg: result.Refusal, unconsented: unconsented, awaitsConsent: c.awaitsConsent(result)}
}

// awaitsConsent reports whether a refusal leaves a page waiting for its user, with nothing out of order. A drain's
// queue fills up meanwhile, and an undeliverable message is a fault of the broker.
func (c *Consumer) awaitsConsent(result source.Preflight) bool {
	cfg := &c.cfg
	fault := slices.ContainsFunc(result.Refused(), func(f source.Finding) bool { return f.Risk == source.RiskUndeliverable })
	return cfg.Asks && !cfg.ExitOnError && !cfg.traceSuffices && cfg.Mode != source.Drain && !fault
}

// Preflight connects to the broker and runs the check that a [Consumer] with this configuration
// would run, without subscribing or binding. A refusal is a result; the error reports that the
// check could not run. cfg.Archive and cfg.History are ignored.
func Preflight(ctx context.Context, cfg Config) (source.Preflight, error) {
	c, err := newChecker(cfg)
	if err != nil {
		return source.Preflight{}, err
	}
	ended, e := c.session(ctx)
	result := c.Status().Preflight
	adapts := cfg.Adaptive && c.cfg.Mode == source.Peek && !cfg.Snapshot
	if adapts && e != nil && e.Kind == KindLocked { // exclusive to its consumer
		result = adaptPreflight(ctx, cfg, result, 1)
	} else if adapts {
		result = adaptPreflight(ctx, cfg, result, ended.consumers)
	}
	switch {
	case result.Verdict != "":
		return result, nil
	case e != nil:
		return result, e
	}
	return result, ctx.Err()
}

// newChecker returns a Consumer whose session ends after the preflight check.
func newChecker(cfg Config) (*Consumer, error) {
	cfg.Archive = archive.New(archive.Config{})
	cfg.History = nil
	cfg.Logger = nil
	c, err := newConsumer(cfg)
	if err == nil {
		c.checkOnly = true
	}
	return c, err
}

// adaptPreflight turns the check of a peek into that of what an Adaptive source would do beside so many consumers.
func adaptPreflight(ctx context.Context, cfg Config, peek source.Preflight, consumers int) source.Preflight {
	if consumers <= 0 {
		return peek
	}

	cfg.Mode = source.Copy
	result, err := Preflight(ctx, cfg)
	result.Copies = err == nil && result.Verdict != source.Refuse
	if !result.Copies { // the queue itself is not read before the source has asked
		result = source.Preflight{Verdict: source.Proceed}
	}
	result.Consumers = consumers
	return result
}

// prepare gathers the facts about the queue or exchange and runs the preflight check on them. It
// neither subscribes nor binds.
func (s *session) prepare() *Error {
	c := s.c
	s.facts = preflight.Facts{Mode: c.cfg.Mode, Name: c.cfg.Queue, Browses: s.browses(), Acts: c.holder != nil, Consumers: -1}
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
	if c.countsOnly() { // no risk applies
		return nil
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
		s.facts.Consumers = declared.Consumers
		s.noteDepth(declared.Messages, declared.Consumers)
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
	if c.cfg.lasting {
		q.AutoDelete = no
	}
	q.Complete(s.broker())
	s.recallDelay()
	c.status.facts(*q)
	if listed := s.managed.Queue; listed != nil && c.cfg.Mode == source.Peek {
		c.status.hidden(listed.Hidden())
	}
	return c.wrongType(q.Type)
}

// noteDepth takes in a count from before the read.
func (s *session) noteDepth(ready, consumers int) {
	c := s.c
	s.attempt.waiting = ready
	if c.cfg.Mode.Shared() {
		c.status.noteBacklog(ready)
		c.delivered.waiting.counted(ready, consumers > 0 && !c.cfg.Snapshot)
	}
	if c.cfg.Mode == source.Peek {
		c.status.depthBeforePeek(ready)
	}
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
	if q.Type == "" && !probeIsSafe && q.AutoDelete == no && s.broker().TellsQueueType() && s.c.cfg.Mode == source.Peek {
		q.Type, err = s.probe()
	}
	return err
}

// judge reacts to a message that the queue has requeued count times before.
func (s *session) judge(count int64) *Error {
	c, f := s.c, s.facts
	c.status.counted(count)
	if c.cfg.OnDeliveryCount != nil {
		c.cfg.OnDeliveryCount(count)
	}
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
