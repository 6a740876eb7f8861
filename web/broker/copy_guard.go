package broker

import (
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

// From RabbitMQ 4.2 on, publishers get nacks while the broker deletes a queue that is still bound. So a guarded copy
// loses its route before its queue, also when headerglass is killed:
//
//	exchange ==bindings==> inlet ..alternate exchange..> outlet --> queue
//	                         +--a key that never matches--> guard
//
// The guard ends with its consumer, and takes the auto-delete inlet and all its bindings with it. The queue expires
// later, and takes the outlet with it.

// guardExpiry ends a guard that has never had a consumer, as after a node's start. It is well below durableExpiry.
const guardExpiry = 40 * time.Second

// guardedNames is the name of a guarded copy's queue.
type guardedNames string

func (n guardedNames) inlet() string  { return string(n) + management.InletSuffix }
func (n guardedNames) outlet() string { return string(n) + management.OutletSuffix }
func (n guardedNames) guard() string  { return string(n) + management.GuardSuffix }

// declareExchanges changes nothing where they exist. An exchange that was never bound is not deleted automatically, so
// each bind follows its declare without a round trip in between.
func (n guardedNames) declareExchanges(ch *amqp.Channel) error {
	const (
		durable    = true
		autoDelete = true
		internal   = false // exported definitions would have the bindings of an internal exchange, but not the exchange
		noWait     = true
	)
	if err := ch.ExchangeDeclare(n.outlet(), amqp.ExchangeFanout, durable, autoDelete, internal, noWait, nil); err != nil {
		return err
	}
	if err := ch.QueueBind(string(n), "", n.outlet(), false, nil); err != nil {
		return err
	}

	toOutlet := amqp.Table{"alternate-exchange": n.outlet()}
	if err := ch.ExchangeDeclare(n.inlet(), amqp.ExchangeDirect, durable, autoDelete, internal, noWait, toOutlet); err != nil {
		return err
	}
	return ch.QueueBind(n.guard(), n.guard(), n.inlet(), false, nil)
}

func (n guardedNames) deleteExchanges(ch *amqp.Channel) error {
	if err := ch.ExchangeDelete(n.inlet(), false, true); err != nil {
		return err
	}
	return ch.ExchangeDelete(n.outlet(), false, false)
}

func (n guardedNames) deleteQueues(ch *amqp.Channel) error {
	if _, err := ch.QueueDelete(string(n), false, false, false); err != nil {
		return err
	}
	_, err := ch.QueueDelete(n.guard(), false, false, false)
	return err
}

// delete passes over what does not exist.
func (n guardedNames) delete(ch *amqp.Channel) error {
	if err := n.deleteExchanges(ch); err != nil {
		return err
	}
	return n.deleteQueues(ch)
}

// mayGuard reports whether policies and max-queues allow a guard. An exchange that picks one destination gets none,
// because some such plugins cannot route to an exchange.
func (k *copier) mayGuard(n guardedNames) bool {
	picksOne := preflight.RoutesToOneQueue(k.facts.Exchange.Type) != no
	if k.cfg.listsBindings() {
		picksOne = slices.Contains(k.cfg.Accept, source.RiskExchangeType)
	}

	policies := k.s.cluster.policies
	if picksOne || policies.PluginsActOn(n.inlet()) != no || policies.PluginsActOn(n.outlet()) != no {
		return false
	}
	claim := k.s.c.claims.queue // nil for a session that only checks
	return claim != nil && claim.AcquireGuard(n.guard())
}

// declareGuard completes a guarded copy, whose queue was declared with args. After a refusal nothing of it is left.
func (k *copier) declareGuard(n guardedNames, args amqp.Table) (declared bool, e *Error) {
	args["x-expires"] = guardExpiry.Milliseconds()
	k.guarded = n
	declared, e = k.attempt(func(ch *amqp.Channel) error {
		if _, err := ch.QueueDeclare(n.guard(), true, true, false, false, args); err != nil {
			return err
		}
		return n.declareExchanges(ch)
	})
	if declared || e != nil {
		return declared, e
	}

	if _, e = k.attempt(n.deleteQueues); e == nil {
		_, e = k.attempt(n.deleteExchanges)
	}
	k.guarded = ""
	return false, e
}

// holdGuard subscribes to the guard. It comes after every request that may be refused on the session's channel, since
// the guard ends with that channel.
func (k *copier) holdGuard() *Error {
	if k.guarded == "" {
		return nil
	}

	tag := source.CopyConsumerTag + " guard"
	if lease := k.s.lease; lease != nil {
		tag += lease.suffix
	}
	deliveries, err := k.s.ch.Consume(k.guarded.guard(), tag, false, false, false, false, nil)
	if err != nil {
		return k.s.explain(err)
	}
	go discard(deliveries)
	return nil
}

// restoreExchanges declares the exchanges again if somebody may have deleted one. listed is nil if it is unknown.
func (k *copier) restoreExchanges(listed []management.Binding) {
	if k.guarded == "" {
		return
	}

	fromOutlet := func(b management.Binding) bool { return b.Source == k.guarded.outlet() }
	lostOutlet := listed != nil && !slices.ContainsFunc(listed, fromOutlet)
	if lostOutlet || slices.ContainsFunc(k.wanted(), k.lacks) {
		_ = k.onSideChannel(k.guarded.declareExchanges) // the subscription reports a queue that is gone
	}
}

// deleteInlet removes all bindings in one round trip.
func (k *copier) deleteInlet() *Error {
	if err := k.onSideChannel(func(ch *amqp.Channel) error { return ch.ExchangeDelete(k.guarded.inlet(), false, false) }); err != nil {
		return k.s.explain(err)
	}
	k.possible.clear()
	return nil
}

// deletePredecessor deletes the guarded copy of a session that has lost its connection to a single node. It would
// expire, but until then it counts toward max-queues, and after the node's restart it is still bound.
func (k *copier) deletePredecessor() *Error {
	if k.history.left == "" {
		return nil
	}

	left := k.history.left
	k.history.left = ""
	_, e := k.attempt(left.delete)
	return e
}
