package action

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Sender is a virtual host to which a copy can be sent. Package broker implements it.
type Sender interface {
	Broker
	Subscribers
	// Caveats are what publish says of a message. Each continues "a message".
	Caveats(Message) []string
	// Publish sends to an exchange as publish does. A confirm with a Reason may not be for the routing key's queue.
	Publish(ctx context.Context, exchange string, m Message, blocked func(reason string)) (routereport.Outcome, error)
}

// Resend is the plan to send one copy, with the checks of publish.
type Resend struct {
	// Queues will get it, and Possible may. Open says that others may too, because the bindings are not all known.
	Queues, Possible []string
	Open             bool
	// ToCaller says that it is a direct reply, which reaches no queue.
	ToCaller bool
	// Key is the routing key that it arrives with.
	Key string

	Warnings []string
	// Refusal is why it cannot be sent, or "".
	Refusal string
	// Risk needs the user's consent, or is empty.
	Risk source.Risk

	sender  Sender
	to      Destination
	message Message
	putBack *PutBack // nil for an exchange
}

// PlanResend changes nothing at the broker. After an error, the plan still names the queues, but must not be sent.
func PlanResend(ctx context.Context, b Sender, to Destination, c Payload) (*Resend, error) {
	r := &Resend{Key: to.Key, sender: b, to: to, message: Message{RoutingKey: []byte(to.Key), Header: c.Header, Body: c.Body}}
	if r.Refusal = to.mistake(); r.Refusal != "" {
		return r, nil
	}

	l := &lookup{broker: b, asksForBCC: true}
	r.findQueues(ctx, l)
	if r.Refusal != "" {
		return r, nil
	}

	var as sender
	as.name, as.impersonates = b.User(ctx)
	if as.mayNotSend(c.Header) {
		r.Refusal = "it has the user_id of another user, which only that user or an impersonator may publish; remove that property"
		return r, nil
	}
	for _, caveat := range b.Caveats(r.message) {
		r.Warnings = append(r.Warnings, "It is a message "+caveat+".")
	}

	if to.ToQueue {
		return r, r.checkQueue(ctx, l, c)
	}

	room := CheckExchangeRoom(ctx, b, to.Exchange, []Message{r.message})
	r.Warnings = append(r.Warnings, room.Warnings()...)
	if len(room.Exceeded) > 0 {
		r.Risk = source.RiskLoss
	}
	return r, ctx.Err()
}

func (to Destination) mistake() string {
	switch {
	case to.ToQueue && to.Queue == "":
		return "no queue is named"
	case len(to.Key) > math.MaxUint8, len(to.Exchange) > math.MaxUint8, len(to.Queue) > math.MaxUint8:
		return "a name or a routing key is limited to 255 bytes"
	}
	return ""
}

func (r *Resend) findQueues(ctx context.Context, l *lookup) {
	to := r.to
	if !to.ToQueue && to.Exchange != "" {
		r.route(l.model(ctx))
		return
	}

	queue := to.Key
	if to.ToQueue {
		queue = to.Queue
	} else if r.ToCaller = routing.IsDirectReplyTo(queue); r.ToCaller || queue == "" {
		return
	}

	listed, _ := l.model(ctx).Queue(queue)
	switch exists := l.exists(ctx, queue); {
	case listed.Copy || strings.HasPrefix(queue, routing.CopyPrefix):
		r.Refusal = fmt.Sprintf("queue %q is a temporary queue of headerglass", queue)
	case exists == no && to.ToQueue:
		r.Refusal = DoesNotExist("queue", queue)
	case exists == yes || to.ToQueue:
		r.Queues = []string{queue}
	case exists == unknown:
		r.Possible = []string{queue}
	}
}

func (r *Resend) route(model *routing.Model) {
	if _, exists := model.Exchange(r.to.Exchange); exists == no {
		r.Refusal = DoesNotExist("exchange", r.to.Exchange)
		return
	}

	headers, _ := wire.ViewContentHeader(r.message.Header).HeaderTable()
	route := model.Route(routing.Message{Exchange: r.to.Exchange, Key: r.to.Key, Headers: headers})
	r.Open = route.Open
	for _, q := range route.Queues {
		if q.Answer == yes {
			r.Queues = append(r.Queues, q.Name)
		} else {
			r.Possible = append(r.Possible, q.Name)
		}
	}
}

func (r *Resend) checkQueue(ctx context.Context, l *lookup, c Payload) (err error) {
	table, _ := wire.ViewContentHeader(c.Header).HeaderTable()
	if c.Damaged() && addsKeys(table) {
		r.Refusal = "its headers are damaged, so CC cannot be left out, and other queues would get it too"
		return nil
	}

	out := outgoing{queue: r.to.Queue, exchange: r.to.Exchange, key: r.to.Key, header: c.Header, body: c.Body, addsNothing: true}
	out.needs = framework.Message{Headers: fieldtable.View(table, fieldtable.Lenient())}.Route()

	p := newPutBack(l, r.to.Queue, 1)
	p.add(0, "the copy", out, "")
	if err := p.check(ctx); err != nil {
		return err
	}

	r.putBack = p
	m := &p.messages[0]
	r.Refusal = m.refusal()
	r.Open = m.route.unchecked
	if r.Refusal == "" {
		r.Key = string(m.out.publication(m.route.kind).RoutingKey)
	}

	r.Warnings = slices.Concat(r.Warnings, p.plan.Risks(), p.routeRemarks())
	if p.plan.needsBCC() {
		r.Risk = source.RiskBCC
	}
	return nil
}

// ReachesNothing reports whether no queue of an application is known to be able to get it.
func (r *Resend) ReachesNothing() bool {
	return len(r.Queues)+len(r.Possible) == 0 && !r.Open && !r.ToCaller
}

// Send publishes the copy of a plan without a Refusal. The caller has the consent to its Risk. A broker that blocks
// publishing ends the wait for the confirm.
func (r *Resend) Send(ctx context.Context) (o routereport.Outcome, remarks []string) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var alarm atomic.Pointer[string]
	blocked := func(reason string) {
		if reason != "" {
			alarm.Store(&reason)
			cancel()
		}
	}

	var err error
	if r.putBack == nil {
		o, err = r.sender.Publish(ctx, r.to.Exchange, r.message, blocked)
	} else {
		o.Fate = routereport.Unsent
		remark := func(text string) { remarks = append(remarks, text) }
		err = r.putBack.Send(ctx, 0, Route{InFlight: 1, Blocked: blocked}, remark, func(told routereport.Outcome) { o = told })
	}

	switch reason := alarm.Load(); {
	case o.Fate == routereport.Unverified: // its reason says so
		o.Fate = routereport.Confirmed
	case reason != nil && slices.Contains([]routereport.Fate{routereport.Unanswered, routereport.Unsent}, o.Fate):
		o.Reason = "the broker blocks publishing (" + *reason + ")"
	case o.Fate != routereport.Confirmed && o.Reason == "" && err != nil:
		o.Reason = err.Error()
	case o.Fate == routereport.Confirmed && o.Reason == "" && r.ReachesNothing():
		o.Reason = "no application's queue is known to have got it: the broker also confirms what only a copy of headerglass receives"
	}
	return o, remarks
}
