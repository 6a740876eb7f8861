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
	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

// copier keeps the private queue of one session bound: with the configured keys, or as other queues are. It belongs to
// the session's goroutine, except between watch and end.
type copier struct {
	s    *session
	cfg  *Config
	side *amqp.Channel
	// stopWatching is nil until the copy starts to bind.
	stopWatching func()

	managed management.Facts
	// exchange is what is known of the copied exchange itself. The facts of a routed copy cover those upstream too.
	exchange preflight.Exchange
	granted  *source.CopyRequest // what the plan follows; nil if no page has asked, or that is refused now
	facts    preflight.Facts
	plan     copyplan.Plan
	bound    map[copyplan.ID]*copyplan.Binding

	boundAt     time.Time // of the latest binding
	checkedAt   time.Time // when the last check that passed began
	suspendedAt time.Time // since when a failed check has the copy unbound; zero otherwise
	trouble     string    // a note on why the last check failed

	// These are about its queue.
	declared, durable, deleted bool
	handedOver                 bool         // to the host's leftover.Remover
	guarded                    guardedNames // empty unless it has a guard
	possible                   possibleBindings

	noTrace    string // why it is not bound to the firehose, as a sentence
	traceBound bool   // guarded by session.subscribing
	ending     atomic.Bool
	question   string // the risks for which the plan is withheld
	history    *copyHistory
	earlier    copyHistory // as the session found it
	resumes    bool        // the session has found messages, and has not recorded the gap after them yet
	// storedBefore is the last of those messages.
	storedBefore uint64

	arrivedAtCount atomic.Uint64 // the sink's, when the queue was last counted

	tracedSince time.Time // as in source.AllTraffic
	throttle    throttleWatch
	partition   partitionWatch
}

// gatherCopy learns the facts, declares the copy's queue and plans its bindings. The queue gets no message until start.
func (s *session) gatherCopy() *Error {
	c := s.c
	k := &copier{
		s: s, cfg: &c.cfg, facts: s.facts, bound: map[copyplan.ID]*copyplan.Binding{},
		checkedAt: c.now(), history: &c.copyHistory, earlier: c.copyHistory,
		storedBefore: c.cfg.Archive.Snapshot().Last(),
	}
	k.resumes = k.storedBefore > 0
	k.facts.Queue = preflight.Queue{Type: "classic", DeliveryLimit: preflight.NoLimit}
	k.learn(s.managed)

	gather := k.gatherExchange
	if c.cfg.copiesQueue() {
		gather = k.gatherQueue
	} else if c.cfg.AllTraffic {
		gather = k.gatherTraffic
	}
	e := gather()

	s.copier = k
	s.facts = k.facts
	return e
}

// learn derives the facts and the plan from what the management API has said.
func (k *copier) learn(m management.Facts) {
	k.managed = m
	b := k.s.broker()
	x := &k.facts.Exchange

	if k.cfg.AllTraffic {
		k.learnTraffic(m)
		return
	}
	if !k.cfg.copiesQueue() {
		k.exchange = m.ExchangeFacts(k.cfg.Exchange, k.s.queue, b)
		k.planExchange()
		return
	}

	k.plan = copyplan.OfQueue(k.cfg.Accept, m, k.plan)
	alternate := preflight.Involvement{Answer: no}
	x.AtLeastOnce = preflight.Involvement{Answer: no}
	for _, exchange := range k.plan.Usable().Exchanges() {
		alternate.Include(m.AlternateUpstream(exchange, b))
		x.AtLeastOnce.Include(m.AtLeastOnce(exchange, b))
	}
	x.Alternate, x.AlternateOf = alternate.Answer, alternate.Name
}

// planExchange chooses the bindings of an exchange's copy, and the facts that they are checked by.
func (k *copier) planExchange() {
	k.exchange.CopyDeadLetters = k.facts.Exchange.CopyDeadLetters
	k.facts.Exchange = k.exchange
	k.facts.Name = k.cfg.Exchange
	k.facts.Bindings = k.cfg.Bindings
	if k.granted = k.grant(); k.granted != nil {
		k.facts.Bindings = k.granted.Bindings()
	}

	previous := k.plan
	k.plan = copyplan.OfExchange(k.cfg.Exchange, k.facts.Bindings, k.exchange.Type)
	k.chooseRouted(previous)
}

func (k *copier) gatherQueue() *Error {
	k.facts.CopiesQueue = true
	k.facts.CopiesUnasked = k.cfg.Adaptive
	if k.managed.Err != nil && (!k.cfg.traceSuffices || whyNoTrace(k.s.broker(), k.cfg.Queue) != "") {
		return k.unlisted(k.managed.Err)
	}
	if e := k.requireBinding(); e != nil {
		return e
	}

	if e := k.declareOrExplain(); e != nil {
		return e
	}

	if e := k.probeRights(); e != nil {
		return e
	}
	return k.requireBinding()
}

func (k *copier) declareOrExplain() *Error {
	e := k.declareQueue()
	if e != nil && e.Kind == KindAccess && !k.s.conn.IsClosed() { // a limit closes the connection
		return k.cannotCopy(KindAccess, "this user has no permission to declare a temporary queue (amq.gen-…)")
	}
	return e
}

func (k *copier) cannotCopy(kind source.ErrorKind, reason string) *Error {
	return &Error{Kind: kind, Msg: fmt.Sprintf("%s cannot be copied: %s", k.s.c.target(), reason)}
}

// unlisted explains why the bindings of the queue are unknown.
func (k *copier) unlisted(err error) *Error {
	reason := err.Error()
	if _, missing := errors.AsType[management.NotListedError](err); missing {
		return k.cannotCopy(KindNotFound, reason)
	}
	return k.cannotCopy(KindConfig, remedied(reason, k.cfg.Remedies.Management))
}

func (k *copier) gatherExchange() *Error {
	s := k.s
	if _, e := s.permitted(func() error { return s.declareCopied(s.ch) }); e != nil {
		return e
	}

	if k.exchange.Type == "" && s.broker().Product == source.RabbitMQ {
		if err := s.askExchangeByDeclare(k.cfg.Exchange, &k.exchange); err != nil {
			return s.explain(err)
		}
		k.facts.Exchange.Type = k.exchange.Type // the kind of queue depends on it
	}
	if e := k.declareQueue(); e != nil {
		return e
	}
	k.planExchange()
	return nil
}

// check runs the preflight check. If the user may accept what it refuses, a follower's copy and a routed one
// go on without those bindings.
func (k *copier) check() *Error {
	c := k.s.c
	k.judgeRequest()
	askable := windowRisks()
	if c.copyAccepted.Swap(false) {
		c.accept(askable...)
	}

	facts := k.facts
	asks := k.cfg.traceSuffices || facts.Routed
	var texts []string
	for _, finding := range preflight.Decide(&facts, k.accepted(), k.cfg.Remedies.forRisk).Findings {
		if asks && finding.Verdict == source.Refuse && slices.Contains(askable, finding.Risk) {
			texts = append(texts, finding.Text)
			facts.Exchange.Alternate = no
			facts.Exchange.AtLeastOnce.Answer = no
		}
	}
	k.question = strings.Join(texts, " ")
	refusal := c.checkAccepting(&facts, k.accepted())
	if refusal != nil {
		c.status.offering(k.offer(true))
	}
	return refusal
}

// wanted returns the bindings to have now.
func (k *copier) wanted() copyplan.Plan {
	if k.question != "" {
		return nil
	}
	return k.plan.Usable()
}

// start binds the copy's queue.
func (k *copier) start(ctx context.Context) *Error {
	k.stopWatching = func() {}
	e := k.startTrace()
	if k.cfg.sharesWith != nil && k.noTrace == "" { // syncTrace may bind it at any time
		k.possible.add(&copyplan.Binding{ID: copyplan.ID{Exchange: traceExchange, Key: traceKey(k.cfg.Queue)}})
	}
	if e != nil {
		return e
	}

	if e := k.bindPlan(ctx); e != nil {
		return e
	}

	k.closeSide()
	if e := k.holdGuard(); e != nil {
		return e
	}
	k.report()
	return nil
}
