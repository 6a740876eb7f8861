package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// DefaultTrialWait is how long a trial watches for its messages, unless Request.TrialWait is set.
const DefaultTrialWait = 30 * time.Second

// maxTrialWait keeps a trial within the time for which a queue may be held.
const maxTrialWait = 10 * time.Minute

var (
	errTrialFailed    = errors.New("the trial has not passed, so the rest was not sent")
	errTrialUndecided = fmt.Errorf("%w after its trial", ErrStopped)
)

// trial is a few messages of a redrive that go first. It passes if every target has consumed them, and none has
// appeared where its failure would go.
type trial struct {
	*run
	shares []*trialShare // that are still to be sent
	size   int
	// blind is why a failure could go unnoticed, or "".
	blind string

	// observers has the first queue of each virtual host. It stays held, and its broker is asked about all others.
	observers []*queueRun
	targets   []*targetWatch
	failures  []*failureWatch
	retries   []*retryWatch
	samples   trialSamples
	result    actionplan.TrialResult
	lines     []string // of the verdict
}

func (r *Request) trialWait() time.Duration { return cmp.Or(r.TrialWait, DefaultTrialWait) }

// carryOut returns nil if the rest is to be sent.
func (t *trial) carryOut(ctx context.Context) error {
	if err := t.sendShares(ctx); err != nil || len(t.targets) == 0 {
		return err
	}

	watching, stop := t.whileHeld(ctx)
	defer stop()
	if err := t.watch(watching); err != nil {
		return err
	}

	return t.conclude(ctx, t.verdict())
}

func (t *trial) conclude(ctx context.Context, v trialVerdict) error {
	first := &t.observers[0].outcome
	first.Remarks = append(first.Remarks, v.lines...)
	first.Trial = v.result
	t.result = v.result
	t.lines = v.lines

	switch rest := t.count() - len(t.samples.sent); {
	case v.result == actionplan.CameBack:
		return errTrialFailed
	case v.suspicious:
		return errTrialUndecided
	case rest == 0:
	case t.ConfirmRest:
		v.lines = append(v.lines, fmt.Sprintf("The other %d wait for you.", rest))
		return t.confirm(ctx, &Plan{Verb: t.Verb, Count: rest, Lines: v.lines, trialResult: v.result})
	case v.result == actionplan.CannotTell:
		return errTrialUndecided
	}
	return nil
}

// rest returns nil unless the trial cannot tell. A run without a trial has a nil trial.
func (t *trial) rest() *actionplan.Rest {
	if t == nil || t.result != actionplan.CannotTell {
		return nil
	}

	handled := t.handled()
	rest := &actionplan.Rest{Count: t.count() - handled}
	switch {
	case t.planID == "" && !t.queues[0].partial():
		// Later arrivals are behind the rest. With several queues, those of the first would use up the limit of the last.
		rest.Limit = rest.Count
		rest.Exact = true
	case t.Limit > 0:
		rest.Limit = t.Limit - t.budget.inherited - handled
	}
	return rest
}

func (t *trial) sendShares(ctx context.Context) error {
	for len(t.shares) > 0 {
		share := t.shares[0]
		q := share.from
		planned := q.plan.Count
		if err := q.resume(ctx); err != nil {
			return err
		}
		if q.plan.Count < planned { // messages have left the queue since the plan
			t.allot(t.size - len(t.samples.sent))
			continue
		}

		if err := t.send(ctx, share); err != nil {
			return err
		}
		t.shares = t.shares[1:]

		// Each held queue takes a connection.
		last := len(t.shares) == 0 || t.shares[0].from != q
		if last && t.observerFor(q) != q {
			if err := q.setAside(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *trial) observerFor(q *queueRun) *queueRun {
	for _, observer := range t.observers {
		if observer.plan.VHost == q.plan.VHost && observer.record.sameBroker(&q.record) {
			return observer
		}
	}
	t.observers = append(t.observers, q)
	return q
}

func (t *trial) send(ctx context.Context, share *trialShare) error {
	q, to := share.from, *share.to
	to.items = share.items()
	if err := q.begin(ctx); err != nil {
		return err
	}

	for _, it := range to.items {
		out, err := q.prepareAgain(ctx, it, to.queue)
		if err != nil {
			return err
		}
		t.samples.add(it.name, &out)
		t.watchFailures(ctx, q, it.second)
		t.watchRetries(ctx, q, retryQueues(&out, it.second))
	}

	consumption, size := t.watchTarget(ctx, share), len(to.items)
	if err := q.send(ctx, []*target{&to}); err != nil {
		return err
	}
	if q.outcome.Failed.Total > 0 {
		return errTrialFailed
	}
	consumption.sent(ctx, size)
	return nil
}

func (t *trial) watch(ctx context.Context) error {
	const longestTick = 250 * time.Millisecond
	wait := t.trialWait()
	tick := time.NewTicker(min(wait/arrivalReads, longestTick) + 1)
	defer tick.Stop()

	for over := false; !over; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
		}

		over = true
		for _, target := range t.targets {
			over = target.poll(ctx, wait) && over
		}
		// After a failure no statistics can make the trial pass.
		back := t.samples.back().Total
		waited := time.Since(t.targets[len(t.targets)-1].proof.SentAt) > wait
		over = over || back == len(t.samples.sent) || (back > 0 && waited)

		for _, queue := range t.retries {
			queue.poll(ctx, wait, over)
		}
		for _, queue := range t.failures {
			if err := queue.poll(ctx, over); err != nil {
				return err
			}
		}
	}
	return context.Cause(ctx)
}
