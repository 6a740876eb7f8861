package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// queueRun takes one queue through a run: makePlan, then setAside and send as often as needed, then finish.
type queueRun struct {
	courier
	*common
	part    Part
	record  Record
	earlier *interrupted
	plan    *queuePlan // nil until it is made

	readWhole       bool // for the plan
	deliveryCounted bool // by a reading
	unaccounted     bool // after a reading, the queue was not seen to have all that was requeued
	vanished        int  // planned messages that a later reading has not found

	finished bool
	err      error // with which it has finished
}

func newQueueRun(r Request, part Part, shared *common) *queueRun {
	r.Chosen, r.ID = part.Chosen, part.ID
	if r.Verb == Restore { // it takes no message of the explorer
		r.Chosen = nil
	}
	if part.Leave != nil {
		r.Leave = part.Leave
	}

	q := &queueRun{common: shared, part: part}
	q.preparer = &preparer{Request: &r, lookup: &lookup{asksForBCC: r.onPage}}
	q.taken = map[string]Taken{}
	q.learned = shared.headrooms
	q.outcome.Label = part.label()
	return q
}

// connect opens the broker, unless it is open.
func (q *queueRun) connect(ctx context.Context) error {
	if q.broker != nil {
		return nil
	}

	b, queue, err := q.part.Open(ctx)
	if err != nil {
		return err
	}
	b.ShareConnections(q.connections)
	q.broker = b
	q.Queue = queue
	return q.check()
}

func (q *queueRun) makePlan(ctx context.Context) error {
	plan := q.planFromQueue
	if q.Verb == Restore {
		plan = q.planRestore
	}

	if err := q.connect(ctx); err != nil {
		return err
	}
	if err := plan(ctx); err != nil {
		return err
	}

	q.plan.Label = q.part.label()
	q.outcome.Name, q.outcome.VHost = q.plan.Name, q.plan.VHost
	q.outcome.Refused, q.outcome.Skipped = q.plan.Refused, q.plan.Skipped
	q.outcome.Overdue = q.plan.Overdue
	return nil
}

func (q *queueRun) planFromQueue(ctx context.Context) error {
	q.record = newRecord(q.Request, q.broker)
	q.broker.PrepareToHold(ctx, q.Queue)
	// An error here is that of the connection, which Hold puts into better words.
	q.record.Cluster, _ = q.broker.Cluster(ctx)
	q.budget.inherit(q.journal, &q.record)

	var err error
	if !q.DryRun {
		if q.entry, err = q.journal.Stage(); err != nil {
			return err
		}
	}

	q.earlier = unfinished(q.journal, &q.record)
	q.redriven = newEarlierRedrives(q.journal, &q.record)
	s := newSelector(ctx, q)
	if err := q.hold(ctx, s); err != nil {
		return err
	}

	q.readWhole = q.partialRead(q.holding.read) == ""
	q.plan, err = s.finish(q.holding.ctx, q.holding.read)
	return err
}

// setAside requeues the messages until they are sent, unless the queue would drop planned ones.
func (q *queueRun) setAside(ctx context.Context) error {
	if h := q.holding; h != nil && q.plan.Count > 0 {
		if !q.DryRun && h.lastDeliveries.atRisk() > 0 {
			return nil
		}
		if h.countsDeliveries() {
			q.plan.Warnings = append(q.plan.Warnings, fmt.Sprintf("%q is a quorum queue, and is read twice: "+
				"before RabbitMQ 4.3, each message that stays in it uses 2 of its deliveries.", q.part.label()))
		}
	}

	defer q.closeBroker()
	return q.release(ctx, nil)
}

func (q *queueRun) leaveOut(ctx context.Context, why error) {
	q.finish(ctx, why)
	q.err = nil
	q.plan = &queuePlan{Queue: actionplan.Queue{Label: q.part.label(), LeftOut: why.Error(), Partial: true}}
}

// resume holds the queue again if it was set aside, and takes the messages that are gone out of its plan.
func (q *queueRun) resume(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err := q.connect(ctx); err != nil || q.holding != nil || q.Verb == Restore {
		return err
	}
	if err := q.hold(ctx, newFinder(q.plan)); err != nil {
		return err
	}

	var gone actionplan.Groups
	for _, t := range q.plan.targets {
		t.items = slices.DeleteFunc(t.items, func(it *item) bool {
			if it.state == "" && it.tag == 0 {
				gone.Add(it.name, "it has left the queue since the plan was made, or another client holds it")
			}
			return it.tag == 0
		})
	}
	q.vanished += gone.Total
	q.plan.Count -= gone.Total
	q.outcome.Remarks = append(q.outcome.Remarks, gone.Lines("not sent")...)
	return nil
}

// begin returns when the queue is held, and the originals are on disk.
func (q *queueRun) begin(ctx context.Context) error {
	if err := q.resume(ctx); err != nil {
		return err
	}
	if q.outcome.JournalID != "" || q.plan.Count == 0 {
		return nil
	}

	var err error
	if q.Verb == Restore {
		q.record.Runs = append(q.record.Runs, Result{Verb: Restore, User: q.User, UserName: q.UserName, Error: interruptedRun, Job: q.job})
		err = q.entry.Save(&q.record)
	} else {
		q.record.Planned = q.plan.Count
		q.record.Refused = q.plan.Refused.Lines("could not go")
		q.record.Continues = q.earlier.continued
		err = beginRecord(q.entry, &q.record)
	}
	if err == nil {
		q.outcome.JournalID = q.record.ID
	}
	return err
}

// send acts on those messages of the targets that were not dealt with before.
func (q *queueRun) send(ctx context.Context, targets []*target) error {
	if err := q.begin(ctx); err != nil {
		return err
	}
	if q.holding == nil {
		return q.sendAll(ctx, targets)
	}

	for _, t := range targets {
		t.items = slices.DeleteFunc(t.items, func(it *item) bool { return it.state != "" || it.tag == 0 })
	}

	defer q.reportMisrouted(ctx)
	return q.sendAll(q.holding.ctx, targets)
}

// finish requeues what is held, and records how the queue's part has ended. Only its first call counts.
func (q *queueRun) finish(ctx context.Context, err error) {
	if q.finished {
		return
	}
	q.finished = true
	defer q.closeBroker()
	defer q.closeEntry()

	q.err = q.release(ctx, err)
	if q.outcome.JournalID == "" {
		return
	}

	if q.Verb == Restore {
		q.record.Runs[len(q.record.Runs)-1] = q.result()
	} else {
		q.record.Taken = q.taken
		q.record.Finished = q.certain() && !q.sharesLimit()
		q.record.Runs = append(q.record.Runs, q.result())
	}
	q.err = cmp.Or(q.err, q.entry.Save(&q.record))
}

func (q *queueRun) closeEntry() {
	if q.entry != nil {
		q.entry.Close()
		q.entry = nil
	}
}

func (q *queueRun) result() Result {
	o := &q.outcome
	result := Result{
		Verb: q.Verb, User: q.User, UserName: q.UserName, Ended: time.Now(), Job: q.job,
		Done: o.Done, Failed: o.Refused.Total + o.Failed.Total, Lines: o.Lines(string(q.Verb)),
	}
	if q.err != nil {
		result.Error = q.err.Error()
		result.Certain = q.certain()
	}
	return result
}

// certain reports whether it is known what was published and removed. Otherwise the next run names what it repeats.
func (q *queueRun) certain() bool {
	return len(q.outcome.Unconfirmed)+len(q.outcome.Unremoved) == 0 && orderly(q.err)
}

func (q *queueRun) partial() bool { return q.plan != nil && (q.plan.Partial || q.vanished > 0) }

func (q *queueRun) uneventful() bool {
	p := q.plan
	return p.Count+p.Refused.Total+p.Skipped.Total == 0 && !p.Partial
}
