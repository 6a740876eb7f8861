package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// PutBack sends messages of a file to one queue, with the bytes and the routes of a restore. It takes nothing from a
// queue, so it needs no journal.
type PutBack struct {
	// Lines describe the routes, what is dropped, and what cannot go.
	Lines []string
	// Content is the one of them that says what the queue holds now.
	Content string
	// Remarks are those of them that are not routine.
	Remarks []string
	// MayHoldMessages is false only if the queue is known to be empty.
	MayHoldMessages bool
	// Fitting is how many of the messages come before the first one that the queue has no room for.
	Fitting int

	plan     *queuePlan
	courier  *courier
	target   *target
	gauge    *gauge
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
	p := newPutBack(&lookup{broker: b}, queue, len(messages))
	for i, m := range messages {
		out, unfit := p.courier.prepareFromFile(ctx, m)
		p.add(i, name(i), out, unfit)
	}
	if err := p.check(ctx); err != nil {
		return nil, err
	}

	p.Content, p.MayHoldMessages = p.describeContent(ctx)
	p.Lines = append([]string{p.Content}, p.plan.Details("publish")...)
	p.Remarks = append(p.plan.Summary("publish"), p.routeRemarks()...)
	return p, nil
}

func newPutBack(l *lookup, queue string, messages int) *PutBack {
	t := &target{queue: queue, routes: map[address]*chosenRoute{}}
	c := &courier{preparer: &preparer{Request: &Request{Verb: Restore, Queue: queue}, lookup: l}}
	c.learned = headrooms{}

	p := &PutBack{courier: c, target: t, gauge: newGauge(c, t), messages: make([]putBackMessage, messages)}
	p.gauge.fromFile = true
	p.gauge.ofOneMessage = messages == 1
	p.plan = newPlan(Restore, &Record{Queue: queue})
	p.plan.byQueue[queue] = t
	p.plan.targets = []*target{t}
	return p
}

// add takes the message with an index, or why it cannot go.
func (p *PutBack) add(index int, name string, out outgoing, unfit string) {
	m := &p.messages[index]
	*m = putBackMessage{item: item{name: name}, out: out, unfit: unfit}
	m.N = index
	if unfit != "" {
		p.plan.Refused.Add(name, unfit)
		return
	}
	p.plan.add(&m.item, &m.out)
}

// check asks the queue for its room, and chooses the routes.
func (p *PutBack) check(ctx context.Context) error {
	t := p.target
	if err := p.courier.checkTargets(ctx, p.plan, promisedRoom{}); err != nil {
		return err
	}
	if t.facts.Missing {
		return errors.New(t.noRoom())
	}
	if err := t.missingConsent(); err != nil { // a second run with consent would send the other messages again
		return err
	}
	p.noteUnadmitted()

	if t.facts.Stream && len(p.plan.named(func(it *item) bool { return it.traits.nested })) > 0 {
		p.plan.Warnings = append(p.plan.Warnings, fmt.Sprintf("Queue %q is a stream, which can drop headers that are tables or arrays.", t.queue))
	}
	p.plan.complete()
	return nil
}

// routeRemarks say what a route leaves on the broker, and what it asks of consumers.
func (p *PutBack) routeRemarks() []string {
	if !slices.ContainsFunc(p.messages, func(m putBackMessage) bool { return m.route != nil && m.route.kind == byExchange }) {
		return p.plan.RouteRemarks
	}

	declared := fmt.Sprintf("The route is the exchange %q, which stays as long as the queue.", ownExchangePrefix+p.target.queue)
	return []string{strings.Join(append([]string{declared}, p.plan.RouteRemarks...), " ")}
}

// noteUnadmitted finds the messages that the check of the target has taken out for lack of room.
func (p *PutBack) noteUnadmitted() {
	admitted := make([]bool, len(p.messages))
	for _, it := range p.target.items {
		admitted[it.N] = true
	}

	p.Fitting = len(p.messages)
	for i := range p.messages {
		if m := &p.messages[i]; !admitted[i] && m.refusal() == "" {
			m.unfit = p.target.noRoom()
			p.Fitting = min(p.Fitting, i)
		}
	}
}

// describeContent says what the queue holds now. Statistics would still show 0 for what a consumer has just taken.
func (p *PutBack) describeContent(ctx context.Context) (line string, mayHoldMessages bool) {
	queue, depth := p.target.queue, p.target.facts.Depth
	switch {
	case !depth.Counted:
		return fmt.Sprintf("Queue %q could not be counted.", queue), true
	case p.target.facts.Stream:
		return fmt.Sprintf("Queue %q is a stream, whose count lags. It was last counted at %s.", queue, plural.Of(depth.Ready, "message")), true
	}

	content := p.courier.broker.Content(ctx, queue)
	if !content.Counted {
		content.Ready = depth.Ready
	}

	ready := fmt.Sprintf("Queue %q has %s", queue, plural.Of(content.Ready, "ready message"))
	switch {
	case depth.Consumers == 0 && content.Unacked == 0:
		return ready + ".", content.Ready > 0
	case !content.Counted:
		return ready + ", and a consumer whose unacked messages could not be counted.", true
	}
	return fmt.Sprintf("%s, and %d unacked.", ready, content.Unacked), content.Ready+content.Unacked > 0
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
// of a route that differs from the plan, and of the queue's count afterwards.
func (p *PutBack) Send(ctx context.Context, from int, how Route, remark func(string), tell func(routereport.Outcome)) (err error) {
	rest := p.messages[from:]
	t := &transfer{c: p.courier, target: p.target}
	t.items = nil
	for i := range rest {
		if rest[i].refusal() == "" {
			t.items = append(t.items, &rest[i].item)
		}
	}

	for err == nil && t.halt == "" && len(t.items) > 0 {
		err = p.sendLeg(ctx, t, how, func(o routereport.Outcome) {
			o.Index = t.leg[o.Index].N - from
			tell(o)
		})
		switch {
		case err == nil:
			t.items = t.items[len(t.leg):]
		case errors.Is(err, ErrNoRoute) && t.reroute(ctx, err):
			err = nil
			p.passOnRemarks(remark)
		}
	}

	if err == nil {
		err = p.gauge.countAfterwards(ctx)
	}
	if err == nil && t.halt != "" {
		err = errors.New(t.halt)
	}
	p.passOnRemarks(remark)

	for i := range rest {
		if reason := rest[i].refusal(); reason != "" {
			tell(routereport.Outcome{Index: i, Fate: routereport.Refused, Reason: reason})
		}
	}
	return err
}

func (p *PutBack) passOnRemarks(remark func(string)) {
	for _, text := range p.courier.outcome.Remarks {
		remark(text)
	}
	p.courier.outcome.Remarks = nil
}

// sendLeg sets t.halt if the gauge stops it.
func (p *PutBack) sendLeg(ctx context.Context, t *transfer, how Route, tell func(routereport.Outcome)) error {
	var route Route
	t.leg, route = t.nextLeg()
	route.Rate = how.Rate
	route.InFlight = cmp.Or(how.InFlight, route.InFlight)
	route.Blocked = how.Blocked

	var ended atomic.Bool
	fates := make(chan routereport.Fate, len(t.leg))
	inFlight := 0
	awaitAll := func() (goesOn bool) {
		p.awaitConfirms(ctx, fates, inFlight)
		inFlight = 0
		return !ended.Load() && ctx.Err() == nil
	}
	err := t.c.broker.Send(ctx, route, func(yield func(Message) bool) {
		for _, it := range t.leg {
			if p.gauge.due(it) {
				if p.gauge.steps != nil && inFlight > 0 {
					p.gauge.countStep(ctx, inFlight, awaitAll, func() {})
				}
				if !awaitAll() { // the queue's count includes a message only once it is confirmed
					return
				}
				if reason := p.gauge.look(ctx, it); reason != "" {
					t.halt = fmt.Sprintf("stopped at %s: %s", it.name, reason)
					return
				}
				if p.gauge.outwaited != nil || ctx.Err() != nil {
					return
				}
			}

			p.gauge.sending(it)
			inFlight++
			if ended.Load() || !yield(p.messages[it.N].out.publication(it.route.kind)) {
				return
			}
		}
	}, func(o routereport.Outcome) {
		if o.Fate == routereport.Unsent || o.Fate == routereport.Unanswered || o.Fatal {
			ended.Store(true)
		}
		tell(o)
		fates <- o.Fate
	})

	p.awaitConfirms(context.WithoutCancel(ctx), fates, len(fates))
	return cmp.Or(err, context.Cause(ctx), p.gauge.outwaited)
}

// awaitConfirms waits for so many outcomes, and tells the gauge of those that are confirms.
func (p *PutBack) awaitConfirms(ctx context.Context, fates <-chan routereport.Fate, n int) {
	for range n {
		select {
		case fate := <-fates:
			if fate == routereport.Confirmed {
				p.gauge.confirmed++
			}
		case <-ctx.Done():
			return
		}
	}
}
