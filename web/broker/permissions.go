package broker

import (
	"context"
	"errors"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/action"
)

// permissionProbe is a request that is wrong on purpose. RabbitMQ checks permissions before anything else, so it
// gets 403 without the permission and another refusal with it. It cannot create or deliver anything.
type permissionProbe struct {
	permission string
	try        func(*amqp.Channel) error
}

func permissionProbes(route action.Route) []permissionProbe {
	exchange := exchangeOf(route)
	publish := func(ch *amqp.Channel) error {
		if err := ch.Tx(); err != nil { // it is never committed
			return err
		}
		return errors.Join(ch.Publish(exchange, "", false, false, amqp.Publishing{Expiration: "invalid"}), ch.TxRollback())
	}
	if !route.OwnExchange {
		return []permissionProbe{{"write permission on the default exchange (amq.default)", publish}}
	}
	return []permissionProbe{
		{"configure permission on exchange " + exchange, func(ch *amqp.Channel) error {
			return ch.ExchangeDeclare(exchange, amqp.ExchangeFanout, true, true, false, false, amqp.Table{"alternate-exchange": int32(-1)})
		}},
		{"read permission on exchange " + exchange + ", or write permission on its queue", func(ch *amqp.Channel) error {
			return ch.QueueBind(route.Queue, "", exchange, false, nil) // if the exchange exists, so does this binding
		}},
		{"write permission on exchange " + exchange, publish},
	}
}

// MissingPermission implements action.Inspector.
//
// During a resource alarm RabbitMQ stops reading from every connection that has ever published. The probes
// therefore have a connection of their own, so that the queues can still be counted then.
func (r *Router) MissingPermission(ctx context.Context, route action.Route) (missing string, err error) {
	probing := &Router{cfg: r.cfg, dialer: r.dialer}
	defer probing.Close()
	if err := probing.connect(ctx); err != nil || !probing.validatesRequests() {
		return "", err
	}
	var blocked atomic.Bool
	raw, alarms := probing.raw, probing.conn.NotifyBlocked(make(chan amqp.Blocking, 1))
	go func() {
		for range alarms {
			blocked.Store(true)
			_ = raw.Close()
		}
	}()
	for _, p := range permissionProbes(route) {
		switch refusal, err := probing.onChannel(ctx, p.try); {
		case blocked.Load():
			return "", nil
		case err != nil:
			return "", err
		case refusal == amqp.AccessRefused:
			return p.permission, nil
		}
	}
	return "", nil
}
