package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// exchangeFacts is what is known about an exchange and the queue that copies it.
type exchangeFacts struct {
	Type      string   // "": not known
	Alternate answer   // it has an alternate exchange, by argument or policy
	Keys      []string // that queues are known to be bound with, sorted
	// CopyDeadLetters is whether the copy's queue dead-letters what it drops.
	CopyDeadLetters answer

	AutoDelete  answer
	Bound       answer      // it has a binding that is not a copy's
	AtLeastOnce involvement // a queue dead-letters to it at least once
	// AlternateOf names the exchange that Alternate is about, for the copy of a queue.
	AlternateOf string
}

// copier keeps the private queue of one session bound: with the configured keys, or as another queue is. It belongs to
// the session's goroutine, except between watch and end.
type copier struct {
	s    *session
	cfg  *Config
	side *amqp.Channel
	// stopWatching is nil until the copy starts to bind.
	stopWatching func()

	managed managed
	facts   preflightFacts
	plan    copyPlan
	bound   map[bindingID]*copyBinding

	checkedAt   time.Time // when the last check that passed began
	suspendedAt time.Time // since when a failed check has the copy unbound; zero otherwise
	trouble     string    // a note on why the last check failed

	tracing    answer
	noTrace    string // why it is not bound to the firehose, as a sentence
	traceBound bool   // guarded by session.subscribing
	ending     atomic.Bool
	question   string        // the risks for which the plan is withheld
	wake       chan struct{} // asks for a check now
	history    *copyHistory
	earlier    copyHistory // as the session found it
}

// discardExchange is the dead-letter exchange of the copy's queue. The argument overrides any
// policy, and no client can create an exchange of this name, so dropped copies go nowhere. A user
// who may bind an amq.gen-… queue usually has the write permission that naming it needs.
const discardExchange = "amq.gen-headerglass-discard"

// gatherCopy learns the facts, declares the copy's queue and plans its bindings. The queue gets no message until start.
func (s *session) gatherCopy() *Error {
	c := s.c
	k := &copier{
		s: s, cfg: &c.cfg, facts: s.facts, bound: map[bindingID]*copyBinding{},
		checkedAt: c.now(), history: &c.copyHistory, earlier: c.copyHistory, wake: make(chan struct{}, 1),
	}
	k.facts.queue = queueFacts{Type: "classic", DeliveryLimit: noLimit}
	k.learn(s.managed)

	gather := k.gatherExchange
	if c.cfg.copiesQueue() {
		gather = k.gatherQueue
	}
	e := gather()

	s.copier = k
	s.facts = k.facts
	return e
}

// learn derives the facts and the plan from what the management API has said.
func (k *copier) learn(m managed) {
	k.managed = m
	b := k.s.broker()
	x := &k.facts.exchange

	if !k.cfg.copiesQueue() {
		deadLetters := x.CopyDeadLetters
		*x = m.exchangeFacts(k.cfg.Exchange, k.s.queue, b)
		x.CopyDeadLetters = deadLetters
		k.plan = exchangePlan(k.cfg, x.Type)
		return
	}

	k.plan = queuePlan(k.cfg, m, k.plan)
	alternate := involvement{answer: no}
	x.AtLeastOnce = involvement{answer: no}
	for _, exchange := range k.plan.usable().exchanges() {
		alternate.include(m.alternateUpstream(exchange, b))
		x.AtLeastOnce.include(m.atLeastOnce(exchange, b))
	}
	x.Alternate, x.AlternateOf = alternate.answer, alternate.name
}

func (k *copier) gatherQueue() *Error {
	k.facts.copiesQueue = true
	k.facts.copiesUnasked = k.cfg.Adaptive
	if k.managed.err != nil && (!k.cfg.traceSuffices || whyNoTrace(k.s.broker(), k.cfg.Queue) != "") {
		return k.unlisted(k.managed.err)
	}
	if e := k.requireBinding(); e != nil {
		return e
	}

	if e := k.declareQueue(); e != nil {
		if e.Kind == KindAccess {
			return k.cannotCopy(KindAccess, "this user has no permission to declare a private queue (amq.gen-…)")
		}
		return e
	}

	if e := k.probeRights(); e != nil {
		return e
	}
	return k.requireBinding()
}

func (k *copier) cannotCopy(kind source.ErrorKind, reason string) *Error {
	return &Error{Kind: kind, Msg: fmt.Sprintf("%s cannot be copied: %s", k.s.c.target(), reason)}
}

// unlisted explains why the bindings of the queue are unknown.
func (k *copier) unlisted(err error) *Error {
	reason := k.s.c.dialer.Mask(err.Error())
	if _, missing := errors.AsType[notListedError](err); missing {
		return k.cannotCopy(KindNotFound, reason)
	}
	return k.cannotCopy(KindConfig, remedied(reason, k.cfg.Remedies.Management))
}

func (k *copier) gatherExchange() *Error {
	s := k.s
	k.facts.name, k.facts.bindings = k.cfg.Exchange, k.cfg.Bindings
	if _, e := s.permitted(func() error {
		return s.ch.ExchangeDeclarePassive(k.cfg.Exchange, "", false, false, false, false, nil)
	}); e != nil {
		return e
	}

	if x := &k.facts.exchange; x.Type == "" && s.broker().Product == source.RabbitMQ {
		if err := s.askExchangeByDeclare(x); err != nil {
			return s.explain(err)
		}
		k.plan = exchangePlan(k.cfg, x.Type)
	}
	return k.declareQueue()
}

// declareQueue declares the copy's queue, which is bounded and ends with this connection.
func (k *copier) declareQueue() *Error {
	s := k.s
	x := &k.facts.exchange
	args := boundedQueue(s.broker(), k.cfg)
	declare := func() error {
		q, err := s.ch.QueueDeclare("", false, true, true, false, args)
		s.queue = q.Name
		return err
	}
	if s.broker().Product == source.RabbitMQ {
		args["x-dead-letter-exchange"] = discardExchange
		if discards, e := s.permitted(declare); discards || e != nil {
			x.CopyDeadLetters = no
			return e
		}
		delete(args, "x-dead-letter-exchange")
	}
	if err := declare(); err != nil {
		return s.explain(err)
	}
	x.CopyDeadLetters = s.managed.policySets("dead-letter-exchange", s.queue, "classic")
	return nil
}

// check runs the preflight check. If the user may accept what it refuses, a follower's copy goes on without the
// queue's bindings.
func (k *copier) check() *Error {
	c := k.s.c
	askable := []source.Risk{source.RiskAlternate, source.RiskAtLeastOnce}
	if c.copyAccepted.Swap(false) {
		c.accept(askable...)
	}

	facts := k.facts
	var texts []string
	for _, finding := range decide(&facts, k.cfg.Accept, k.cfg.Remedies).Findings {
		if k.cfg.traceSuffices && finding.Verdict == source.Refuse && slices.Contains(askable, finding.Risk) {
			texts = append(texts, finding.Text)
			facts.exchange.Alternate = no
			facts.exchange.AtLeastOnce.answer = no
		}
	}
	k.question = strings.Join(texts, " ")
	return c.check(&facts)
}

// wanted returns the bindings to have now.
func (k *copier) wanted() copyPlan {
	if k.question != "" {
		return nil
	}
	return k.plan.usable()
}

// start binds the copy's queue.
func (k *copier) start(ctx context.Context) *Error {
	k.stopWatching = func() {}
	k.askTracing(ctx)
	if e := k.startTrace(); e != nil {
		return e
	}
	if e := k.bindPlan(ctx); e != nil {
		return e
	}

	k.report()
	return nil
}

// boundedQueue are the arguments of a queue that drops its oldest messages beyond the copy's
// bounds. Qpid refuses arguments that it does not know, and has names of its own for these.
func boundedQueue(b source.Broker, cfg *Config) amqp.Table {
	if b.Product == source.BrokerJ {
		return amqp.Table{
			"qpid.max_count": cfg.CopyMaxLength, "qpid.max_size": cfg.CopyMaxBytes, "qpid.policy_type": "ring",
		}
	}
	return amqp.Table{
		"x-max-length": cfg.CopyMaxLength, "x-max-length-bytes": cfg.CopyMaxBytes, "x-overflow": "drop-head",
	}
}
