package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// PutBack sends messages of a file to one queue, with the bytes and the routes of a restore. It takes nothing from a
// queue, so it needs no journal.
type PutBack struct {
	// Lines describe the routes, what is dropped, and what cannot go.
	Lines []string

	courier  *courier
	target   *target
	messages []putBackMessage
}

type putBackMessage struct {
	item
	out outgoing
	// unfit is why the message cannot go by any route.
	unfit string
}

func (m *putBackMessage) refusal() string {
	if m.unfit != "" {
		return m.unfit
	}
	return m.route.refusal
}

// PlanPutBack changes nothing at the broker, and fails if the queue does not exist. name returns what the plan calls
// the message with an index. The caller closes b.
func PlanPutBack(ctx context.Context, b Broker, queue string, messages []Message, name func(index int) string) (*PutBack, error) {
	t := &target{queue: queue, routes: map[address]*chosenRoute{}}
	var err error
	if t.facts, err = b.Target(ctx, queue); err != nil {
		return nil, err
	}
	if t.facts.Missing {
		return nil, errors.New(t.noRoom())
	}

	c := &courier{preparer: &preparer{Request: &Request{Verb: Restore, Queue: queue}, lookup: &lookup{}}}
	c.use(b)
	p := &PutBack{courier: c, target: t, messages: make([]putBackMessage, len(messages))}
	plan := newPlan(Restore, &Record{Queue: queue})
	plan.byQueue[queue] = t
	plan.targets = []*target{t}

	for i, m := range messages {
		next := &p.messages[i]
		next.N = i
		next.name = name(i)
		if next.out, next.unfit = c.prepareFromFile(ctx, m); next.unfit != "" {
			plan.Refused.Add(next.name, next.unfit)
			continue
		}
		plan.add(&next.item, &next.out)
	}

	free := roomOf(t.facts)
	plan.refuse(t, func(it *item) string {
		p.messages[it.N].unfit = t.admit(it, &free)
		return p.messages[it.N].unfit
	})
	if err := c.chooseRoutes(ctx, plan, t); err != nil {
		return nil, err
	}

	plan.Warnings = t.lifetimeRisks()
	if t.facts.Stream && len(plan.named(func(it *item) bool { return it.traits.nested })) > 0 {
		plan.Warnings = append(plan.Warnings, fmt.Sprintf("Queue %q is a stream, which can drop headers that are tables or arrays.", queue))
	}
	plan.complete()
	p.Lines = plan.Details("publish")
	return p, nil
}

// prepareFromFile leaves user_id and a truncated body to Broker.Send, which refuses such a message by itself.
func (c *courier) prepareFromFile(ctx context.Context, m Message) (out outgoing, reason string) {
	// A body is read only for the record of a failure, which is not worth a copy of a large one.
	const largestRead = 64 << 10

	read := m.Body
	if len(read) > largestRead {
		read = nil
	}
	stored, err := c.inbox.Put(wire.Delivery{RoutingKey: m.RoutingKey, Header: m.Header, BodySize: uint64(len(read))}, time.Now(), read, nil)
	if err != nil {
		return out, err.Error()
	}

	out, reason = c.prepare(ctx, stored, c.Queue, sender{impersonates: true})
	out.body = m.Body
	return out, reason
}

// Header returns the content header that the queue will have of a message, or nil if that cannot go.
func (p *PutBack) Header(index int) []byte {
	if m := &p.messages[index]; m.refusal() == "" {
		return m.out.header
	}
	return nil
}

// Send publishes the messages from an index on, in order. Outcomes count from that index, and those that cannot go
// are Refused. A message without an outcome was not sent. Of how, it takes Rate, InFlight and Blocked. remark is told
// of a route that differs from the plan.
func (p *PutBack) Send(ctx context.Context, from int, how Route, remark func(string), tell func(Outcome)) (err error) {
	rest := p.messages[from:]
	t := &transfer{c: p.courier, target: p.target}
	t.items = nil
	for i := range rest {
		if rest[i].refusal() == "" {
			t.items = append(t.items, &rest[i].item)
		}
	}

	for err == nil && len(t.items) > 0 {
		err = p.sendLeg(ctx, t, how, func(o Outcome) {
			o.Index = t.leg[o.Index].N - from
			tell(o)
		})
		switch {
		case err == nil:
			t.items = t.items[len(t.leg):]
		case errors.Is(err, ErrNoRoute) && t.reroute(ctx, err):
			err = nil
			for _, text := range t.c.outcome.Remarks {
				remark(text)
			}
			t.c.outcome.Remarks = nil
		}
	}

	for i := range rest {
		if reason := rest[i].refusal(); reason != "" {
			tell(Outcome{Index: i, Fate: Refused, Reason: reason})
		}
	}
	return err
}

func (p *PutBack) sendLeg(ctx context.Context, t *transfer, how Route, tell func(Outcome)) error {
	var route Route
	t.leg, route = t.nextLeg()
	route.Rate = how.Rate
	route.InFlight = cmp.Or(how.InFlight, route.InFlight)
	route.Blocked = how.Blocked

	var ended atomic.Bool
	return t.c.broker.Send(ctx, route, func(yield func(Message) bool) {
		for _, it := range t.leg {
			if ended.Load() || !yield(p.messages[it.N].out.publication(it.route.kind)) {
				return
			}
		}
	}, func(o Outcome) {
		if o.Fate == Unsent {
			ended.Store(true)
		}
		tell(o)
	})
}
