package broker

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

const (
	// durableExpiry ends a durable temporary queue that nobody has deleted.
	durableExpiry = time.Minute
	// renewEvery is how many binds and unbinds fit into guardExpiry, even at a round trip of a second or two.
	renewEvery = 10
	// mostFailedDeclares of a durable queue in a row may close the connection. That happens for a moment after a node
	// has died, which is no reason to do without one for good.
	mostFailedDeclares = 3
)

// clusterFacts decide which kind of temporary queue a copy gets.
type clusterFacts struct {
	kind management.Cluster
	// outlivesNode says that the copy's queue would stay bound after its node has died.
	outlivesNode atomic.Bool
	policies     management.Facts // has only Policies
}

// allowsDurable is false where a durable queue would bring the nacks that an exclusive one is safe from, or might.
func (f *clusterFacts) allowsDurable() bool {
	return f.kind == management.OneNode || f.kind == management.KeepsDeadQueues
}

// learnCluster does nothing unless the session is a copy.
func (s *session) learnCluster(ctx context.Context) {
	c := s.c
	if c.cfg.Mode != source.Copy {
		return
	}

	api := c.api()
	if s.managed.Err != nil { // it would only delay the copy once more
		api = nil
	}
	s.cluster.kind = c.host.cluster.Learn(ctx, api, s.broker(), s.managed.Nodes)
	s.cluster.outlivesNode.Store(s.cluster.kind == management.KeepsDeadQueues)
	s.cluster.policies.Policies = s.managed.Policies
	if s.cluster.allowsDurable() && api != nil && s.managed.Policies == nil {
		ctx, cancel := context.WithTimeout(ctx, management.ProbeTimeout)
		defer cancel()
		s.cluster.policies.Policies = api.Policies(ctx, c.dialer.VHost())
	}
}

// relearnCluster is for a copy that has begun before the management API answered, or before other nodes joined. It
// reports whether to begin again with a safer kind of queue. A guard alone is not worth a gap.
func (k *copier) relearnCluster(ctx context.Context) (again bool) {
	f := &k.s.cluster
	wasUnknown := f.kind == management.UnknownCluster
	if nodes := k.managed.Nodes; (wasUnknown && nodes > 0) || (f.kind == management.OneNode && nodes > 1) {
		f.kind = k.s.c.host.cluster.Learn(ctx, k.s.c.host.api.Client(), k.s.broker(), nodes)
		f.outlivesNode.Store(f.kind == management.KeepsDeadQueues || (k.durable && nodes > 1))
	}

	// A slow API may fail at every start and answer every check, so it does not begin again twice in a row.
	mayGainGuard := k.s.managed.Err != nil && len(k.bound) == 0
	k.history.beganAgain = (wasUnknown || mayGainGuard) && !k.earlier.beganAgain && f.allowsDurable()
	return k.history.beganAgain
}

// declareQueue declares the copy's queue, which is bounded. An exclusive one is the last resort: exported definitions
// have its bindings but not the queue, and no other connection may unbind it after its node has died.
func (k *copier) declareQueue() *Error {
	if e := k.deletePredecessor(); e != nil {
		return e
	}

	if k.s.cluster.allowsDurable() && k.history.failedDeclares < mostFailedDeclares {
		declared, e := k.declareDurable()
		if e != nil {
			k.history.failedDeclares++
			return e
		}
		if declared {
			k.history.failedDeclares = 0
			return nil
		}
	}

	k.history.failedDeclares = 0
	return k.declareExclusive()
}

func (k *copier) declareExclusive() *Error {
	s := k.s
	x := &k.facts.Exchange
	args := boundedQueue(s.broker(), k.cfg)
	declare := func() error {
		q, err := s.ch.QueueDeclare("", false, true, true, false, args)
		if err == nil {
			k.adopt(q.Name)
		}
		return err
	}
	if s.broker().Product == source.RabbitMQ {
		args["x-dead-letter-exchange"] = management.DiscardExchange
		if discards, e := s.permitted(declare); discards || e != nil {
			x.CopyDeadLetters = no
			return e
		}
		delete(args, "x-dead-letter-exchange")
	}
	if err := declare(); err != nil {
		return s.explain(err)
	}
	x.CopyDeadLetters = s.managed.PolicySets("dead-letter-exchange", s.queue, "classic")
	return nil
}

// declareDurable reports false, and leaves no queue, unless the user may declare, bind and consume one of our own name.
// A name that the server gives would make exported definitions fail on import.
func (k *copier) declareDurable() (declared bool, e *Error) {
	name := management.NewCopyName()
	if mayBind, e := k.mayBind(name); !mayBind {
		return false, e
	}

	if k.mayGuard(guardedNames(name)) {
		args, e := k.declareNamed(name, false)
		if args == nil {
			return false, e
		}
		if declared, e = k.declareGuard(guardedNames(name), args); declared || e != nil {
			return declared, e
		}
		k.durable = false
		k.declared = false
	}

	args, e := k.declareNamed(name, true)
	return args != nil, e
}

// declareNamed returns the arguments of the queue, or nil if there is none.
func (k *copier) declareNamed(name string, autoDelete bool) (amqp.Table, *Error) {
	args := boundedQueue(k.s.broker(), k.cfg)
	args["x-queue-type"] = "classic"
	args["x-expires"] = durableExpiry.Milliseconds()
	if k.s.cluster.kind == management.KeepsDeadQueues { // older releases refuse the argument
		args["x-queue-leader-locator"] = "client-local" // on another node, it would stay bound when that node stops in order
	}
	declare := func(ch *amqp.Channel) error {
		_, err := ch.QueueDeclare(name, true, autoDelete, false, false, args)
		return err
	}

	// A dead-letter exchange needs the read permission on the queue, as consuming does.
	args["x-dead-letter-exchange"] = management.DiscardExchange
	deadLetters := no
	declared, e := k.attempt(declare)
	if !declared && e == nil {
		delete(args, "x-dead-letter-exchange")
		deadLetters = k.s.cluster.policies.PolicySets("dead-letter-exchange", name, "classic")
		if deadLetters == no || slices.Contains(k.cfg.Accept, source.RiskCopyDeadLetters) {
			declared, e = k.declareIfReadable(name, declare)
		}
	}
	if !declared {
		return nil, e
	}

	k.durable = true
	k.facts.Exchange.CopyDeadLetters = deadLetters
	k.adopt(name)
	return args, nil
}

// renewExpiry keeps a durable queue from expiring before it has its consumer. A declare counts as use, but a bind does not.
func (k *copier) renewExpiry() {
	if !k.durable || k.s.attempt.asked || k.ending.Load() {
		return
	}

	_ = k.onSideChannel(func(ch *amqp.Channel) error { // subscribing reports a queue that is gone
		if k.guarded != "" {
			if _, err := declarePassive(ch, k.guarded.guard()); err != nil {
				return err
			}
		}
		_, err := declarePassive(ch, k.s.queue)
		return err
	})
}

// mayBind checks the write permission on a queue that does not exist yet, by removing a binding that it cannot have.
// RabbitMQ checks the queue first. A refusal that names the exchange would meet either kind of queue.
func (k *copier) mayBind(queue string) (may bool, e *Error) {
	exchange := traceExchange
	if usable := k.plan.Usable(); len(usable) > 0 {
		exchange = usable[0].Exchange
	}

	_, e = k.attempt(func(ch *amqp.Channel) error {
		err := ch.QueueUnbind(queue, "", exchange, nil)
		reply, refused := errors.AsType[*amqp.Error](err)
		may = !refused || reply.Code != amqp.AccessRefused || !strings.Contains(reply.Reason, queue)
		return err
	})
	return may && e == nil, e
}

func (k *copier) declareIfReadable(name string, declare func(*amqp.Channel) error) (declared bool, e *Error) {
	if declared, e = k.attempt(declare); !declared {
		return false, e
	}

	readable, e := k.attempt(func(ch *amqp.Channel) error {
		_, _, err := ch.Get(name, true) // it is empty
		return err
	})
	if readable || e != nil {
		return readable, e
	}

	_, e = k.attempt(func(ch *amqp.Channel) error {
		_, err := ch.QueueDelete(name, false, false, false)
		return err
	})
	return false, e
}

// attempt is session.permitted for every refusal that closes only the channel.
func (k *copier) attempt(request func(*amqp.Channel) error) (done bool, e *Error) {
	s := k.s
	err := s.reasonOf(request(s.ch))
	if err == nil {
		return true, nil
	}
	if reply, refused := errors.AsType[*amqp.Error](err); !refused || !reply.Server || !reply.Recover {
		return false, s.explain(err)
	}
	return false, s.open()
}

// adopt makes a declared queue the one that the session reads.
func (k *copier) adopt(name string) {
	k.s.queue = name
	k.declared = true
	if traces, is := k.s.sink.store.(*traceDeduplicator); is {
		traces.queue.Store(&name)
	}
	if claim := k.s.c.claims.queue; claim != nil {
		claim.Declared(name)
	}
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
