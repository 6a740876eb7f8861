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
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// transfer publishes the messages for one queue. Targets are never mixed: a basic.return does not name its
// message, and two that differ only in their target could be taken for each other.
//
// It runs on the goroutine that Broker.Send iterates on. Outcomes wait in a channel until it settles them.
type transfer struct {
	c *courier
	*target
	gauge *gauge
	leg   []*item // those of the current connection
	later []*item // those of later rounds

	outcomes chan routereport.Outcome
	// refused is set as soon as the target refuses a message, so that nothing more is sent until that is settled.
	refused  atomic.Bool
	inFlight int
	// window is how many messages may be in flight. It begins at 1 and grows with each confirm, so that a target
	// that refuses everything sees one message. For a target without a limit, one confirm opens it fully.
	window int
	nacked int
	// unsettled has the messages whose outcome is known, and not yet in the journal.
	unsettled []*item
	// halt is why the remaining messages are not sent to this target. Other targets are not affected.
	halt string
	// rebound says that the original exchange is no longer known to lead to the target alone.
	rebound bool
	// broken says that the connection has ended, and retry that one message caused that, so that the others can
	// go over the next connection.
	broken, retry bool
	err           error // of the journal or of the held queue
}

func newTransfer(c *courier, to *target) *transfer {
	t := &transfer{c: c, target: to, outcomes: make(chan routereport.Outcome, maxInFlight), window: 1}
	t.gauge = newGauge(c, to)
	t.gauge.whileWaiting = t.settle
	t.later, t.items = t.items, nil
	return t
}

// send publishes the messages of the current round.
func (t *transfer) send(ctx context.Context) (err error) {
	t.leaveUnroutable()
	for t.retry = true; t.retry && t.halt == "" && len(t.items) > 0; {
		if t.items[0].overdue() {
			if err := t.leaveOverdue(); err != nil {
				return err
			}
			continue
		}

		var route Route
		t.leg, route = t.nextLeg()
		t.broken, t.retry = false, false
		err = t.publish(ctx, route)
		t.items = afterLeg(t.items, t.leg)
		switch {
		case errors.Is(err, ErrNoRoute) && route.OwnExchange && t.reroute(ctx, err):
			t.retry = true
			err = nil
		case errors.Is(err, ErrNoRoute):
			t.halt, err = err.Error(), nil
		case t.err != nil, ctx.Err() != nil, stopped(err), len(t.c.outcome.Unconfirmed) > 0: // those are still in flight
			t.retry = false
		case t.rebound && err == nil:
			err = t.leaveOriginalExchange(ctx)
			t.retry = err == nil
		case t.retry, err == nil && !t.broken:
			t.retry, err = true, nil
		}
	}
	return err
}

// conclude names what was not sent, and counts the target. It returns err, unless the count shows something worse.
func (t *transfer) conclude(ctx context.Context, err error) error {
	if t.halt != "" {
		for _, it := range t.items {
			t.c.outcome.Failed.Add(it.name, t.halt)
		}
	}
	t.remarkOnRefusals()
	miscounted := t.gauge.countAfterwards(context.WithoutCancel(ctx))
	if miscounted != nil && (err == nil || stopped(err)) {
		return miscounted
	}
	return err
}

// reroute chooses the routes again after the broker has refused our exchange, as it does at a limit on exchanges,
// which no plan can see. It reports whether the messages have another route.
func (t *transfer) reroute(ctx context.Context, refusal error) bool {
	refused := slices.DeleteFunc(slices.Clone(t.leg), func(it *item) bool { return !it.usesOwnExchange() })
	if t.chooseAgain(ctx) != nil || slices.ContainsFunc(t.items, (*item).usesOwnExchange) {
		return false
	}

	t.remarkOnRoutes(strings.TrimPrefix(refusal.Error(), ErrNoRoute.Error()+": "), refused)
	t.leaveUnroutable()
	return true
}

// leaveOriginalExchange chooses the routes again after the bindings have changed.
func (t *transfer) leaveOriginalExchange(ctx context.Context) error {
	t.rebound = false
	planned := slices.DeleteFunc(slices.Concat(t.items, t.later), func(it *item) bool { return it.route.kind != byOriginal })
	if err := t.chooseAgain(ctx); err != nil {
		return err
	}

	changed := slices.DeleteFunc(planned, func(it *item) bool { return it.route.kind == byOriginal })
	for _, it := range changed {
		if it.route.kind != byExchange { // the plan has not named the risks of the other routes
			it.route.refusal = "its route has changed since the plan; run the redrive again"
		}
	}

	t.remarkOnRoutes("original exchange is no longer known to lead to the target alone", changed)
	t.leaveUnroutable()
	return nil
}

func (t *transfer) chooseAgain(ctx context.Context) error {
	withoutItems := *t.target
	withoutItems.items = nil
	plan := &queuePlan{}
	plan.Verb = t.c.Verb
	plan.Name = t.c.Queue

	return t.c.chooseRoutes(ctx, plan, &withoutItems)
}

func (t *transfer) remarkOnRoutes(reason string, rerouted []*item) {
	for _, it := range rerouted {
		remark := fmt.Sprintf("The %s.", reason)
		if it.route.refusal == "" {
			remark = strings.TrimSpace(fmt.Sprintf("%s Messages for queue %q go %s instead. %s", remark, t.queue, it.route.text, it.route.warning))
		}
		t.c.outcome.Remarks = appendNew(t.c.outcome.Remarks, remark)
	}
}

// leaveUnroutable takes out the messages for which reroute has found no route, here or during the trial.
func (t *transfer) leaveUnroutable() {
	t.items = slices.DeleteFunc(t.items, func(it *item) bool {
		if it.route.refusal != "" {
			it.state = journal.Failed
			t.c.outcome.Failed.Add(it.name, it.route.refusal)
		}
		return it.route.refusal != ""
	})
}

// publish sends messages over one connection.
func (t *transfer) publish(parent context.Context, route Route) error {
	ctx, stop := context.WithCancelCause(parent)
	defer stop(nil)
	route.Blocked = func(reason string) { // what is held here may be the cause
		stop(fmt.Errorf("%w: the broker has blocked publishing (%s)", ErrStopped, reason))
	}
	err := t.c.broker.Send(ctx, route, func(yield func(Message) bool) {
		for i, it := range t.leg {
			if !t.awaitTurn(ctx, it) {
				return
			}
			if t.rebound = !t.c.stillLeadsTo(ctx, it.route, t.queue); t.rebound {
				return
			}
			if it.overdue() { // outcomes are matched by position, so the others go in a new leg
				return
			}
			out, err := t.c.load(ctx, it, t.queue)
			if err != nil {
				t.err = err
				return
			}
			t.inFlight++
			t.gauge.sending(it)
			t.c.bindings.sent.add(it, t.queue)
			m := out.publication(it.route.kind)
			m.More = i+1 < len(t.leg) && t.goesAtOnce(t.leg[i+1])
			if !yield(m) {
				return
			}
		}
	}, func(o routereport.Outcome) {
		if o.ByTarget {
			t.refused.Store(true)
		}
		t.outcomes <- o
	})

	t.collect()
	if err == nil && ctx.Err() == nil && !t.broken && !t.rebound && len(t.leg) == len(t.items) {
		t.settleAndCount(ctx)
	} else {
		t.settle()
	}

	switch {
	case t.err != nil:
		return t.err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	}
	return cmp.Or(err, t.gauge.outwaited)
}

// goesAtOnce reports whether the next message waits for nothing. Only sending and collecting change the answer.
func (t *transfer) goesAtOnce(it *item) bool {
	return t.c.pace == nil && t.inFlight < t.window && t.gauge.boundless() && !t.gauge.due(it)
}

// awaitTurn returns when the message may be sent, or false if nothing more is to be sent.
func (t *transfer) awaitTurn(ctx context.Context, it *item) bool {
	if t.goesAtOnce(it) {
		return t.goesOn(ctx)
	}
	if t.c.pace != nil {
		for due := time.Now().Add(t.c.pace.Reserve().Delay()); t.goesOn(ctx) && time.Now().Before(due); {
			t.collectNext(ctx, time.After(time.Until(due)))
			t.settle()
		}
	}
	limit := t.window - 1
	look := t.gauge.due(it)
	if look && t.gauge.steps != nil && t.inFlight > 0 {
		t.gauge.countStep(ctx, t.inFlight, func() bool { return t.awaitOutcomes(ctx) }, t.settleMany)
	}
	if look && (t.gauge.limited() || t.gauge.singly()) { // the queue's count includes a message only once it is confirmed
		limit = 0
	}
	for t.goesOn(ctx) && t.inFlight > limit {
		t.collectNext(ctx, nil)
		switch {
		case t.fitsOneBatch():
		case !t.gauge.limited() && !t.gauge.boundless() && t.gauge.steps == nil && t.inFlight <= limit:
			t.settleAndCount(ctx)
			look = look || t.gauge.early.Counted
		default:
			t.settle()
		}
	}
	if look && t.goesOn(ctx) {
		t.halt = t.gauge.look(ctx, it)
	}
	if t.inFlight+len(t.unsettled) >= maxInFlight {
		t.settle()
	}
	return t.goesOn(ctx)
}

// awaitOutcomes collects those of all messages in flight. It returns false if nothing more is to be sent.
func (t *transfer) awaitOutcomes(ctx context.Context) bool {
	for t.goesOn(ctx) && t.inFlight > 0 {
		t.collectNext(ctx, nil)
	}
	return t.goesOn(ctx)
}

// settleMany leaves the few messages of a small step for later, unless they are the run's first.
func (t *transfer) settleMany() {
	if len(t.unsettled) >= maxInFlight/4 || !t.c.anyDone() {
		t.settle()
	}
}

func (t *transfer) goesOn(ctx context.Context) bool {
	return ctx.Err() == nil && t.err == nil && t.halt == "" && !t.broken && !t.refused.Load() && t.gauge.outwaited == nil
}

// fitsOneBatch reports whether all messages can be settled together at the end, within maxInFlight. A run's first
// message is settled alone, so that a journal or an acknowledgement that fails costs one duplicate.
func (t *transfer) fitsOneBatch() bool {
	return t.c.pace == nil && t.gauge.boundless() && len(t.leg) <= maxInFlight && t.c.anyDone()
}

// collectNext waits for the outcomes of half of the messages in flight, since settling costs nearly the same for few
// as for many. The broker works on the other half meanwhile.
func (t *transfer) collectNext(ctx context.Context, until <-chan time.Time) {
	var outcomes []routereport.Outcome
	for waiting := true; waiting && len(outcomes) <= (t.inFlight-1)/2; {
		select {
		case o := <-t.outcomes:
			outcomes = append(outcomes, o)
		case <-until:
			waiting = false
		case <-ctx.Done():
			waiting = false
		}
	}
	t.collect(outcomes...)
}

// collect notes these outcomes, and all others that have arrived.
func (t *transfer) collect(outcomes ...routereport.Outcome) {
	t.gauge.early = Depth{}
	for len(t.outcomes) > 0 {
		outcomes = append(outcomes, <-t.outcomes)
	}
	for _, o := range outcomes {
		t.inFlight--
		t.retry = t.retry || o.Fatal
		t.broken = t.broken || o.Fatal || o.Fate == routereport.Unsent || o.Fate == routereport.Unanswered
		it := t.leg[o.Index]
		if o.Fate != routereport.Unsent {
			t.note(it, o)
			t.unsettled = append(t.unsettled, it)
		}
	}
}

// settleAndCount counts the target while the acknowledgements are being proven.
func (t *transfer) settleAndCount(ctx context.Context) {
	t.gauge.early = t.gauge.countDuring(ctx, t.settle)
}

// settle takes one journal sync and one proof for all that was collected.
func (t *transfer) settle() {
	err := t.c.settle(t.unsettled)
	t.unsettled = nil
	if t.err == nil {
		t.err = err
	}
}

func (t *transfer) note(it *item, o routereport.Outcome) {
	c := t.c
	switch o.Fate {
	case routereport.Confirmed:
		it.state = journal.Done
		if c.Verb == Restore {
			it.state = journal.Restored
		}
		if it.repeat {
			c.outcome.Repeated = append(c.outcome.Repeated, it.name)
		}
		t.window = min(t.window+1, maxInFlight)
		if t.gauge.boundless() {
			t.window = maxInFlight
		}
		t.gauge.confirmed++
	case routereport.Unanswered:
		it.state, c.outcome.Unconfirmed = journal.Unconfirmed, append(c.outcome.Unconfirmed, it.name)
		if o.Fatal {
			c.outcome.Failed.Add(it.name, o.Reason)
		}
	default:
		it.state = journal.Failed
		c.outcome.Failed.Add(it.name, o.Reason)
		if o.ByTarget {
			t.nacked++
			t.halt = fmt.Sprintf("it was not sent, since queue %q has refused an earlier message", t.queue)
		}
	}
}

// remarkOnRefusals says where else the refused messages are.
func (t *transfer) remarkOnRefusals() {
	switch {
	case t.nacked == 0:
	case t.facts.Overflow == "reject-publish-dlx":
		t.c.deadLettered += t.nacked
		t.c.outcome.Remarks = append(t.c.outcome.Remarks, fmt.Sprintf("Queue %q dead-letters what it refuses (reject-publish-dlx), so %s now in the "+
			"dead-letter queue twice: as the original, and as a duplicate.", t.queue,
			plural.Of(t.nacked, "refused message")+plural.Verb(t.nacked, " is", " are")))
	case t.facts.Overflow == "":
		t.c.deadLettered += t.nacked
		t.c.outcome.Remarks = append(t.c.outcome.Remarks, fmt.Sprintf("If queue %q is full and its overflow is reject-publish-dlx, "+
			"what it has refused is now in the dead-letter queue twice.", t.queue))
	}
}

// load reads a message back from the journal, so that nothing is published that is not in it. The result has at least
// what a publication needs.
func (c *courier) load(ctx context.Context, it *item, queue string) (outgoing, error) {
	if it.recipe == nil {
		return c.prepareAgain(ctx, it, queue)
	}

	header, body, err := c.entry.ReadContent(&it.Original)
	if err != nil {
		return outgoing{}, err
	}
	return it.recipe.apply(header, body, queue), nil
}

func (c *courier) prepareAgain(ctx context.Context, it *item, queue string) (outgoing, error) {
	m, err := c.entry.ReadOriginal(&it.Original, &c.inbox)
	if err != nil {
		return outgoing{}, err
	}
	out, reason := c.prepare(ctx, m, queue, sender{impersonates: true}) // the plan has checked the user
	if reason != "" {
		return out, fmt.Errorf("message %s of the plan cannot go: %s", it.name, reason)
	}
	return out, nil
}
