package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// run is one request on a list of queues: it plans each, asks once, and sends from each in turn.
type run struct {
	Request
	*common
	queues []*queueRun // as they were given
	trial  *trial      // nil: there is none
	sent   *sentRecord // nil unless it is a redrive
}

// common is what the queues of a run share.
type common struct {
	journal journal.Journal
	// planID is empty for a queue that was named alone, whose error is the run's.
	planID     string
	budget     limitBudget
	sites      *siteCheck
	promised   promisedRoom
	headrooms  headrooms
	copies     *copyLedger // nil unless it is a redrive
	heldQueues int
	dropped    bool // a requeue has cost messages their last delivery
	misrouted  bool // a changed binding may have affected messages
	readsTwice bool // each queue is set aside between planning and sending
	// connections has what the brokers of the queues keep open until the run ends.
	connections map[any]io.Closer
}

func newRun(request Request, parts []Part, planID string) *run {
	r := &run{Request: request, common: &common{
		journal:  request.openJournal(),
		planID:   planID,
		budget:   limitBudget{limit: request.Limit},
		promised: promisedRoom{},
		sites:    newSiteCheck(&request),

		headrooms:   headrooms{},
		readsTwice:  len(parts) > 1,
		connections: map[any]io.Closer{},
	}}

	if r.Verb == Redrive {
		r.copies = newCopyLedger(r.journal, r.SkipSent)
		r.sent = newSentRecord(&request)
	}

	pace := newPace(r.Rate)
	for _, part := range parts {
		q := newQueueRun(request, part, r.common)
		q.pace = pace
		q.sent = r.sent
		q.progressed = r.progress
		q.anyDone = r.anyDone
		r.queues = append(r.queues, q)
		r.budget.queues = append(r.budget.queues, part.Name)
	}
	return r
}

func (r *run) do(ctx context.Context) (Report, error) {
	defer r.closeConnections()

	err := r.planAll(ctx)
	if err == nil {
		plan := r.describe()
		err = r.confirm(ctx, plan)
		if plan.trialWaived {
			r.trial = nil
		}
		for _, q := range r.queues { // a route that is chosen from now on has only this consent
			q.asksForBCC = false
			q.ticked = plan.ticked
		}
	}
	if err == nil && !r.DryRun {
		err = r.sendAll(ctx)
	}

	for _, q := range r.queues {
		q.finish(ctx, err)
	}
	report := r.report()
	err = r.failures(err)
	if !r.DryRun {
		err = cmp.Or(err, r.finishRecords(err, report.Partial))
	}

	err = report.endedBy(ctx, err, r.trial.rest())
	if err == nil && r.dropped {
		err = errDropped
	}
	if err == nil && r.misrouted {
		err = errMisrouted
	}
	return report, err
}

func (r *run) planAll(ctx context.Context) error {
	for i, q := range r.queues {
		if i > 0 && r.budget.reached(0) {
			break
		}

		err := q.makePlan(ctx)
		if err == nil && r.readsTwice && !r.staysHeld(q) {
			err = q.setAside(ctx)
		}

		switch {
		case err == nil:
			r.budget.used += q.plan.Count
		case r.planID == "" || ctx.Err() != nil:
			return err
		default:
			q.leaveOut(ctx, err)
		}
	}

	if r.Trial > 0 && r.count() > 0 {
		r.trial = planTrial(r)
	}
	return nil
}

// staysHeld spares the queue that uses up the limit its second reading. A held queue is sent first, so after other
// queues that is done only where reading costs deliveries.
func (r *run) staysHeld(q *queueRun) bool {
	last := r.stopsAtLimit() && r.budget.reached(q.plan.Count)
	return last && (len(r.sending()) == 1 || q.holding.lastDeliveries.possible())
}

func (r *run) count() (messages int) {
	for _, q := range r.sending() {
		messages += q.plan.Count
	}
	return messages
}

// sending returns the queues with planned messages, the one with the most first.
func (r *run) sending() []*queueRun {
	queues := slices.DeleteFunc(slices.Clone(r.queues), func(q *queueRun) bool { return q.plan == nil || q.plan.Count == 0 })
	slices.SortStableFunc(queues, func(a, b *queueRun) int { return cmp.Compare(b.plan.Count, a.plan.Count) })
	return queues
}

func (r *run) held() []*queueRun {
	return slices.DeleteFunc(r.sending(), func(q *queueRun) bool { return q.holding == nil })
}

// whileHeld returns a context that also ends when a queue cannot be held any longer.
func (r *run) whileHeld(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	for _, q := range r.held() {
		holding := q.holding.ctx
		context.AfterFunc(holding, func() { cancel(context.Cause(holding)) })
	}
	return ctx, func() { cancel(nil) }
}

func (r *run) confirm(ctx context.Context, plan *Plan) error {
	waiting, stop := r.whileHeld(ctx)
	defer stop()

	err := r.yieldingToWorkers(func() error { return r.Confirm(waiting, plan) })
	for _, q := range r.held() {
		err = cmp.Or(context.Cause(q.holding.ctx), err)
	}
	return cmp.Or(context.Cause(ctx), err)
}

// yieldingToWorkers calls wait, which may take minutes. A worker that returns meanwhile would get none of the held
// messages, and their TTL runs on.
func (r *run) yieldingToWorkers(wait func() error) error {
	for _, q := range r.held() {
		defer q.holding.held.YieldToWorkers()()
	}
	return wait()
}

// sendAll returns what ends the whole run. A queue keeps an error that concerns it alone.
func (r *run) sendAll(ctx context.Context) error {
	r.linkRecords()
	r.sent.begin(r.sending())
	if r.trial != nil {
		if err := r.trial.carryOut(ctx); err != nil {
			return err
		}
	}

	// The time for which a queue may be held is running, so those go first.
	for _, q := range append(r.held(), r.sending()...) {
		if q.finished {
			continue
		}

		q.lastSending = true
		err := q.send(ctx, q.plan.targets)
		if stopped(err) || (err != nil && ctx.Err() != nil) {
			return err
		}
		q.finish(ctx, err)
	}
	return nil
}

func (r *run) anyDone() bool {
	return slices.ContainsFunc(r.queues, func(q *queueRun) bool { return q.outcome.Done > 0 })
}

func (r *run) handled() (messages int) {
	for _, q := range r.queues {
		messages += q.outcome.Done + q.outcome.Failed.Total
	}
	return messages
}

func (r *run) progress() {
	if r.Progress != nil {
		r.Progress(r.handled())
	}
}

// failures returns the queues' own errors, which outweigh a stop on purpose, or else that of the whole run.
func (r *run) failures(whole error) error {
	if r.planID == "" {
		return r.queues[0].err
	}

	var own []error
	for _, q := range r.queues {
		if q.err != nil && !errors.Is(q.err, whole) {
			own = append(own, fmt.Errorf("queue %q: %w", q.part.label(), q.err))
		}
	}
	switch {
	case own == nil:
		return whole
	case stopped(whole):
		return errors.Join(own...)
	}
	return errors.Join(append(own, whole)...)
}
