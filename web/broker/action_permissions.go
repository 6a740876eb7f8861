package broker

import (
	"context"
	"errors"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

// permissionProbe is a request that is wrong on purpose. RabbitMQ checks permissions before anything else, so it
// gets 403 without the permission and another refusal with it. It cannot create or deliver anything.
type permissionProbe struct {
	permission string
	try        func(*amqp.Channel) error
}

func tryPublish(exchange, key string, invalid amqp.Publishing) func(*amqp.Channel) error {
	return func(ch *amqp.Channel) error {
		if err := ch.Tx(); err != nil { // it is never committed
			return err
		}
		return errors.Join(ch.Publish(exchange, key, false, false, invalid), ch.TxRollback())
	}
}

// MayPublish reports whether the user is known to be allowed to publish to an exchange with a key. An internal
// exchange and a topic permission refuse that just as a missing write permission does.
func (r *Router) MayPublish(ctx context.Context, exchange, key string) bool {
	if r.connect(ctx) != nil || !r.validatesRequests() || r.connectPublishing(ctx) != nil {
		return false
	}

	tried := false
	probe := permissionProbe{try: func(ch *amqp.Channel) error {
		tried = true
		// RabbitMQ 4 checks the expiration before the topic permission, and the user id after it.
		return tryPublish(exchange, key, amqp.Publishing{UserId: "headerglass permission check"})(ch)
	}}
	denied, err := probe.run(r.publishing, r.dialer.Timeout())
	return tried && !denied && err == nil
}

func permissionProbes(route action.Route) []permissionProbe {
	exchange := exchangeOf(route)
	publish := tryPublish(exchange, "", amqp.Publishing{Expiration: "invalid"})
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

// MissingPermission implements action.Broker.
//
// During a resource alarm RabbitMQ stops reading from every connection that has ever published. The probes
// therefore use the publishing connection, so that the queues can still be counted then.
func (r *Router) MissingPermission(ctx context.Context, route action.Route) (missing string, err error) {
	if missing, asked := r.missing[exchangeOf(route)]; asked {
		return missing, nil
	}
	if err := r.connect(ctx); err != nil || !r.validatesRequests() {
		return "", err
	}

	err = channels.RetryAtLimit(ctx, func() (err error) {
		missing, err = r.probePermissions(ctx, route)
		return err
	})
	return missing, err
}

func (r *Router) probePermissions(ctx context.Context, route action.Route) (missing string, err error) {
	if err := r.connectPublishing(ctx); err != nil {
		return "", err
	}

	exchange := exchangeOf(route)
	c := r.publishing
	for _, p := range permissionProbes(route) {
		switch denied, err := p.run(c, r.dialer.Timeout()); {
		case c.blocked.Load():
			return "", nil
		case err != nil:
			return "", explain(c.Socket, fmt.Sprintf("vhost %q", r.dialer.VHost()), err)
		case denied:
			r.missing[exchange] = p.permission
			return p.permission, nil
		}
	}

	r.missing[exchange] = ""
	return "", nil
}

// run uses a channel of its own, since a refusal closes the channel.
func (p permissionProbe) run(c *publishConnection, timeout time.Duration) (denied bool, err error) {
	defer time.AfterFunc(timeout, c.Abandon).Stop()
	ch, err := channels.Open(c.conn)
	if errors.Is(err, amqp.ErrChannelMax) { // it stays unknown
		return false, nil
	}
	if err != nil {
		return false, err
	}

	closed := ch.NotifyClose(make(chan *amqp.Error, 1))
	err = p.try(ch)
	_ = ch.Close()
	if reason := <-closed; reason != nil { // a call after the refusal says only that the channel is closed
		err = reason
	}

	if reply, ok := errors.AsType[*amqp.Error](err); ok && reply.Server && !c.conn.IsClosed() {
		return reply.Code == amqp.AccessRefused, nil
	}
	return false, err
}
