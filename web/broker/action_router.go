package broker

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/url"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// Router implements action.Broker: it holds queues, looks them up and sends messages to them by name. It is
// not safe for concurrent use.
type Router struct {
	cfg        Config
	dialer     *dial.Dialer
	management *management.Client // nil: not asked
	*routerLink
	pooled bool // others use the link too
}

// NewRouter checks cfg, of which it takes all but the source and the storage. It dials when it is first asked.
func NewRouter(cfg Config) (*Router, error) {
	d, err := newRouterDialer(cfg)
	if err != nil {
		return nil, err
	}
	h, err := hostOf(cfg)
	if err != nil {
		return nil, err
	}
	return &Router{cfg: cfg, dialer: d, management: h.api.Client(), routerLink: newRouterLink()}, nil
}

func newRouterDialer(cfg Config) (*dial.Dialer, error) {
	cfg.Name = cmp.Or(cfg.Name, publisherName)
	return newDialer(cfg)
}

// Close closes the connections, unless they are shared.
func (r *Router) Close() {
	if !r.pooled {
		_ = r.routerLink.Close()
	}
}

// connect opens the connection, unless it is open.
func (r *Router) connect(ctx context.Context) error {
	if r.conn != nil && !r.conn.IsClosed() {
		return nil
	}
	conn, raw, failed := r.dialer.DialAny(ctx, nil)
	if failed != nil {
		return errorOf(failed)
	}
	r.conn = conn
	r.raw = raw
	r.counting = nil
	r.broker = source.Broker{Product: text(conn.Properties, "product"), Version: text(conn.Properties, "version")}
	return nil
}

func (r *Router) explain(err error) *Error {
	return explain(r.raw, fmt.Sprintf("vhost %q", r.dialer.VHost()), err)
}

// onChannel runs f on the channel that stays open. A refusal closes that, and is not returned as an error.
func (r *Router) onChannel(ctx context.Context, f func(*amqp.Channel) error) (refusal *amqp.Error, timedOut bool, err error) {
	timedOut, err = r.within(ctx, 3*r.dialer.Timeout(), func() (err error) {
		if r.counting, err = channels.ReuseOrOpen(r.conn, r.counting); err != nil {
			return err
		}

		err = f(r.counting)
		if reply, ok := errors.AsType[*amqp.Error](err); ok && reply.Server && !r.conn.IsClosed() {
			refusal = reply
			return nil
		}
		return err
	})
	return refusal, timedOut, err
}

// PrepareToSend begins to open the publishing connection, so that its handshake overlaps the reading of a queue.
func (r *Router) PrepareToSend(ctx context.Context) {
	if r.publishing != nil || r.dialing != nil {
		return
	}

	d, err := newRouterDialer(r.cfg)                     // a dialer belongs to one goroutine
	if err != nil || d.Address() != r.dialer.Address() { // another node may not know our exchange in time
		return
	}
	r.dialing = inBackground(func() *publishConnection {
		c, _ := dialPublishing(ctx, d) // connectPublishing tries again, and reports
		return c
	})
}

// connectPublishing opens the publishing connection, unless it is open and in order.
func (r *Router) connectPublishing(ctx context.Context) (err error) {
	r.awaitDialing()
	if r.publishing != nil {
		if r.publishing.usable() {
			return nil
		}
		r.publishing.close(DefaultCloseTimeout)
	}

	r.publishing, err = dialPublishing(ctx, r.dialer)
	return err
}

// Location implements action.Broker.
func (r *Router) Location() (address, vhost string) {
	return strings.Join(slices.Sorted(slices.Values(r.dialer.Nodes())), ","), r.dialer.VHost()
}

// Cluster implements action.Broker.
func (r *Router) Cluster(ctx context.Context) (string, error) {
	if err := r.connect(ctx); err != nil {
		return "", err
	}
	return text(r.conn.Properties, "cluster_name"), nil
}

type listedUser struct {
	Name string
	Tags json.RawMessage // a list, or before RabbitMQ 3.9 one string
}

// User implements action.Broker.
func (r *Router) User(ctx context.Context) (name string, impersonates bool) {
	name = r.dialer.User()
	if r.whoami == nil && r.management != nil {
		_ = r.management.Get(ctx, url.Values{}, &r.whoami, "the user", "whoami") // it stays unknown
	}

	who := r.whoami
	if who == nil {
		return name, false
	}
	if r.cfg.Tokens != nil && r.management.Own == nil { // the broker takes the name from the token
		name = who.Name
	}
	tags := strings.FieldsFunc(string(who.Tags), func(c rune) bool { return strings.ContainsRune(`[]", `, c) })
	return name, who.Name == name && slices.Contains(tags, "impersonator")
}

// Send implements action.Broker.
func (r *Router) Send(ctx context.Context, route action.Route, messages iter.Seq[action.Message], tell func(routereport.Outcome)) error {
	cfg := r.cfg
	cfg.Exchange = exchangeOf(route)
	p, err := NewPublisher(cfg, route.Rate)
	if err != nil {
		return err
	}
	p.inFlight, p.routed = route.InFlight, true
	if route.ExchangeOf != nil {
		p.exchangeOf = exchangesOf(route)
	}
	p.Blocked = func(reason string) {
		if reason != "" {
			route.Blocked(reason)
		}
	}
	if err := channels.RetryAtLimit(ctx, func() error { return r.openRoute(ctx, route) }); err != nil {
		return r.publishing.blameAlarm(p, err)
	}

	p.accepted.largest = r.publishing.largestBody
	p.accepted.exchanges = r.publishing.exchanges
	err = p.publishOn(ctx, r.publishing, func(yield func(Publication) bool) {
		messages(func(m action.Message) bool { return yield(Publication(m)) })
	}, tell)
	if err = r.publishing.blameAlarm(p, err); err != nil || ctx.Err() != nil {
		r.publishing.close(p.closeTimeout)
		r.publishing = nil
		return err
	}

	r.publishing.largestBody = p.accepted.largest
	return nil
}

// Caveats implements action.Sender.
func (r *Router) Caveats(m action.Message) []string {
	return (&Publisher{dialer: r.dialer, caveats: caveats()}).Caveats(Publication(m))
}

// Publish implements action.Sender.
func (r *Router) Publish(ctx context.Context, exchange string, m action.Message, blocked func(reason string)) (routereport.Outcome, error) {
	outcome := routereport.Outcome{Fate: routereport.Unsent}
	cfg := r.cfg
	cfg.Exchange = exchange
	p, err := NewPublisher(cfg, 0)
	if err != nil {
		return outcome, err
	}

	p.Blocked = blocked
	err = p.Publish(ctx, slices.Values([]Publication{Publication(m)}), func(o routereport.Outcome) { outcome = o })
	return outcome, err
}

// openRoute opens the publishing channel, and meanwhile binds the route's exchange.
func (r *Router) openRoute(ctx context.Context, route action.Route) (err error) {
	if err := r.connectPublishing(ctx); err != nil {
		return err
	}

	c := r.publishing
	opened := inBackground(func() error { return c.openChannel(r.dialer.Timeout()) })
	if route.OwnExchange {
		err = r.bindOwnExchange(ctx, exchangeOf(route), route.Queue)
	}

	if err := opened(); err != nil {
		return explain(c.Socket, fmt.Sprintf("vhost %q", r.dialer.VHost()), err)
	}
	return err
}

// exchangeOf returns the same name for every action, since consumers may publish their retries to it.
func exchangeOf(route action.Route) string {
	const maxName = 255
	switch {
	case !route.OwnExchange:
		return route.Exchange
	case len(management.OwnExchangePrefix+route.Queue) > maxName:
		return fmt.Sprintf("%s%.16x", management.OwnExchangePrefix, sha256.Sum256([]byte(route.Queue)))
	}
	return management.OwnExchangePrefix + route.Queue
}

// exchangesOf names the exchange of each message of a route that has several.
func exchangesOf(route action.Route) func(index int) string {
	ownName := exchangeOf(action.Route{Queue: route.Queue, OwnExchange: true})
	return func(index int) string {
		name, own := route.ExchangeOf(index)
		if own {
			return ownName
		}
		return name
	}
}

// bindOwnExchange declares an auto-delete exchange, which the broker deletes with its only binding.
func (r *Router) bindOwnExchange(ctx context.Context, exchange, queue string) error {
	declared := false
	refusal, timedOut, err := r.onChannel(ctx, func(ch *amqp.Channel) error {
		if err := ch.ExchangeDeclare(exchange, amqp.ExchangeFanout, true, true, false, false, nil); err != nil {
			return err
		}
		declared = true
		return ch.QueueBind(queue, "", exchange, false, nil)
	})
	switch {
	case timedOut:
		return &Error{Kind: KindLost, Msg: fmt.Sprintf("%s does not answer about exchange %s", r.dialer.Address(), exchange)}
	case refusal == nil:
		return err
	case declared:
		_, _, _ = r.onChannel(ctx, func(ch *amqp.Channel) error { return ch.ExchangeDelete(exchange, true, false) })
	}

	if refusal.Code != amqp.NotFound { // no other route leads to a queue that is gone
		r.missing[exchange] = fmt.Sprintf("exchange %s, which the broker has refused", exchange)
	}
	return fmt.Errorf("%w: exchange %s cannot be declared and bound: %s", action.ErrNoRoute, exchange, r.dialer.Mask(refusal.Reason))
}

// Accepts reports whether Config.Accept has a risk. An action asks for the risks that only it can see.
func (r *Router) Accepts(risk source.Risk) bool { return slices.Contains(r.cfg.Accept, risk) }
