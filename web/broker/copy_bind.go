package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// onSideChannel runs f on a channel that a refusal may close without ending the subscription.
func (k *copier) onSideChannel(f func(*amqp.Channel) error) error {
	if k.side == nil || k.side.IsClosed() {
		if k.s.c.host.channels.Scarce() && !k.s.ch.IsClosed() {
			return k.withoutSideChannel(f)
		}
		ch, err := channels.Open(k.s.conn)
		if errors.Is(err, amqp.ErrChannelMax) {
			return k.onMainChannel(f)
		}
		if err != nil {
			return err
		}
		k.side = ch
	}
	return f(k.side)
}

// withoutSideChannel risks the subscription, where one more channel would risk the connection.
func (k *copier) withoutSideChannel(f func(*amqp.Channel) error) error {
	err := k.onMainChannel(f)
	if subscribed := k.s.attempt.asked; !subscribed && k.s.ch.IsClosed() && !k.s.conn.IsClosed() {
		if e := k.s.open(); e != nil {
			return e
		}
	}
	return err
}

// closeSide keeps an idle channel from counting toward the user's limit.
func (k *copier) closeSide() {
	if k.side != nil {
		_ = k.side.Close()
		k.side = nil
	}
}

// deleteQueue leaves a lost durable queue to the remover. If its node is stopped, a delete closes the connection, which
// other copies share.
func (k *copier) deleteQueue(ch *amqp.Channel) error {
	if k.handedOver && k.durable {
		return nil
	}

	err := deleteCopy(ch, k.s.queue, k.guarded != "")
	k.deleted = err == nil
	return err
}

func deleteCopy(ch *amqp.Channel, queue string, guarded bool) error {
	if guarded {
		return guardedNames(queue).delete(ch)
	}
	_, err := ch.QueueDelete(queue, false, false, false)
	return err
}

// onMainChannel runs f on the subscription's channel, which takes one request at a time.
func (k *copier) onMainChannel(f func(*amqp.Channel) error) error {
	k.s.subscribing.Lock()
	defer k.s.subscribing.Unlock()
	return f(k.s.ch)
}

// changeBinding sends a bind or an unbind. Each takes a round trip, so many of them outlast any fixed time limit.
func (k *copier) changeBinding(request func(*amqp.Channel) error) error {
	err := k.onSideChannel(request)
	if k.s.bindReplies.Add(1)%renewEvery == 0 {
		k.renewExpiry()
	}
	return err
}

// sendBind binds the inlet of a guarded copy, and the queue of any other.
func (k *copier) sendBind(ch *amqp.Channel, exchange, key string, args amqp.Table) error {
	if k.guarded != "" {
		return ch.ExchangeBind(k.guarded.inlet(), key, exchange, false, args)
	}
	return ch.QueueBind(k.s.queue, key, exchange, false, args)
}

func (k *copier) sendUnbind(ch *amqp.Channel, exchange, key string, args amqp.Table) error {
	if k.guarded != "" {
		return ch.ExchangeUnbind(k.guarded.inlet(), key, exchange, false, args)
	}
	return ch.QueueUnbind(k.s.queue, key, exchange, args)
}

func (k *copier) lacks(b *copyplan.Binding) bool { return k.bound[b.ID] == nil }

func (k *copier) bind(b *copyplan.Binding) error {
	k.possible.add(b)
	err := k.changeBinding(func(ch *amqp.Channel) error { return k.sendBind(ch, b.Exchange, b.Key, b.Args) })
	if isReply(err, amqp.AccessRefused) {
		k.possible.remove(b)
	}
	return err
}

func (k *copier) unbind(b *copyplan.Binding) error {
	delete(k.bound, b.ID)
	err := k.changeBinding(func(ch *amqp.Channel) error { return k.sendUnbind(ch, b.Exchange, b.Key, b.Args) })
	if err != nil && !isReply(err, amqp.NotFound) {
		return err
	}

	k.possible.remove(b)
	return nil
}

// probeRights looks for one binding that the user may make. Removing a binding that does not exist needs the same
// permissions at RabbitMQ, and changes nothing.
func (k *copier) probeRights() *Error {
	if k.s.broker().Product != source.RabbitMQ {
		return nil
	}

	for _, b := range k.plan.Usable() {
		err := k.unbind(b)
		switch {
		case err == nil:
			return nil
		case !isReply(err, amqp.AccessRefused):
			return k.s.explain(err)
		}
		b.Deny(err)
	}
	return nil
}

// bindPlan adds the bindings that the copy's queue lacks.
func (k *copier) bindPlan(ctx context.Context) *Error {
	routed := k.facts.Routed || k.cfg.AllTraffic

	for _, b := range k.wanted() {
		if !k.lacks(b) || b.Denied || ctx.Err() != nil {
			continue
		}

		switch err := k.bind(b); {
		case err == nil:
			k.bound[b.ID] = b
			k.boundAt = k.s.c.now()
		case !k.cfg.copiesQueue() && !routed, k.s.conn.IsClosed():
			return k.bindFailed(err)
		case isReply(err, amqp.AccessRefused) && routed:
			k.plan.DenyExchange(b, err)
		case isReply(err, amqp.AccessRefused):
			b.Deny(err)
		case !isReply(err, amqp.NotFound): // a deleted exchange leaves the plan at the next check
			b.Skip = fmt.Sprintf("the broker refused to bind to exchange %q with key %q", b.Exchange, b.Key)
		}
	}

	return k.requireBinding()
}

func (k *copier) bindFailed(err error) *Error {
	e := k.s.explain(err)
	if e.Kind == KindInternal && !k.cfg.copiesQueue() && k.facts.Exchange.Type == "" {
		e.stops = true
		e.Msg = remedied(e.Msg+"; an x-jms-topic exchange can be copied only if its type is known", k.cfg.Remedies.Management)
	}
	return e
}

// requireBinding fails the check of an adaptive copy that would have no binding.
func (k *copier) requireBinding() *Error {
	if !k.cfg.Adaptive || k.cfg.traceSuffices || len(k.plan.Usable()) > 0 {
		return nil
	}

	kind := KindConfig
	if slices.ContainsFunc(k.plan, isDenied) {
		kind = KindAccess
	}
	return k.cannotCopy(kind, k.plan.BlindSpots())
}

// unbindExcept removes every binding but those to keep, and returns how many it has removed.
func (k *copier) unbindExcept(ctx context.Context, keep copyplan.Plan) (removed int, e *Error) {
	stale := maps.Clone(k.bound)
	for _, b := range keep {
		delete(stale, b.ID)
	}

	for _, b := range stale {
		if ctx.Err() != nil {
			break
		}
		if err := k.unbind(b); err != nil {
			return removed, k.s.explain(err)
		}
		removed++
	}
	return removed, nil
}

// forgetLostBindings notices bindings that the broker has removed, as when an exchange is deleted and declared again.
// Whatever they matched since the last check was missed.
func (k *copier) forgetLostBindings(listed []management.Binding) {
	if listed == nil {
		return
	}

	present := map[[2]string]bool{}
	for _, b := range listed {
		present[[2]string{b.Source, b.Key}] = true
	}
	before := len(k.bound)
	maps.DeleteFunc(k.bound, func(id copyplan.ID, _ *copyplan.Binding) bool { return !present[[2]string{id.Exchange, id.Key}] })
	if len(k.bound) < before {
		k.suspendedAt = cmp.Or(k.suspendedAt, k.checkedAt)
	}
}

// backlog counts the ready messages of the copy's queue. All others have arrived, or were dropped, when it returns.
func (k *copier) backlog() (ready uint64, err error) {
	err = k.onMainChannel(func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(k.s.queue, false, false, false, false, nil)
		if err != nil {
			return err
		}
		ready = uint64(max(q.Messages, 0))

		// The first reply can overtake deliveries that the queue has handed to the channel. The second cannot.
		_, err = ch.QueueDeclarePassive(k.s.queue, false, false, false, false, nil)
		return err
	})
	return ready, err
}

// end unbinds the copy's queue, lets its backlog arrive if drain is set, and deletes it. It does nothing for nil.
//
// From RabbitMQ 4.2 on, a queue that ends with its consumer or connection stays bound for a moment after its process
// has gone. Publishers then get nacks for messages that their own queues did receive.
func (k *copier) end(drain bool) {
	if k == nil {
		return
	}
	defer k.leaveBehind()
	stop := k.s.deadline()
	defer stop()

	if k.stopWatching == nil { // it was never bound
		if k.durable {
			_ = k.onSideChannel(k.deleteQueue)
		}
		return
	}
	k.stopWatching()
	if drain && !k.handedOver {
		k.checkBindingsLast()
	}

	// Deleting the queue also removes whatever bindings are left after a failure.
	k.ending.Store(true)
	k.syncTrace()
	if e := k.unbindAll(); e == nil && drain && !k.handedOver {
		k.awaitBacklog()
	}
	k.confirmUnbound()

	if k.s.broker().Product == source.RabbitMQ { // others may refuse the acknowledgements that follow
		_ = k.onMainChannel(func(ch *amqp.Channel) error {
			k.s.leaving.Store(true)
			return k.deleteQueue(ch)
		})
	}
	clear(k.bound)
	k.report()
}

// checkBindingsLast records a gap that has begun since the last check, for what outlasts the copy: a command's result,
// or a history.
func (k *copier) checkBindingsLast() {
	c := k.s.c
	if k.cfg.copiesQueue() || (!k.cfg.ExitOnError && k.cfg.History == nil) || c.api() == nil || k.managed.Err != nil {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), min(management.ProbeTimeout, k.cfg.CloseTimeout/2))
	defer cancel()
	if snapshot := c.host.api.Ask(ctx, c.subject(k.s.queue)); snapshot != nil {
		k.forgetLostBindings(snapshot.Bindings(k.s.queue))
	}
	if !k.suspendedAt.IsZero() {
		c.status.gapSince(k.suspendedAt)
	}
}

func (k *copier) unbindAll() *Error {
	if k.guarded != "" {
		return k.deleteInlet()
	}
	_, e := k.unbindExcept(context.Background(), nil)
	return e
}

func (k *copier) awaitBacklog() {
	const pollEvery = 20 * time.Millisecond
	ctx, cancel := context.WithTimeout(context.Background(), k.cfg.CloseTimeout/2)
	defer cancel()

	for !k.s.sink.withheld.Load() {
		ready, err := k.backlog()
		if err != nil || ready == 0 {
			return
		}
		k.judgeBacklog(ready)

		select {
		case <-ctx.Done():
			k.history.dropped += ready
			return
		case <-time.After(pollEvery):
		}
	}
}
