package action

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// holding is one reading of a queue, whose messages stay unacked until release. Broker.Hold is a callback, and runs
// here as a coroutine, so that a run can keep several queues held.
type holding struct {
	*intake
	// ctx ends, with a cause, when the messages cannot be held any longer.
	ctx       context.Context
	held      Held
	read      source.Status
	contended bool         // another action with this journal holds the queue
	acked     int          // acknowledgements that were sent, proven or not
	heldLater int          // messages that were read after the plan
	returns   *returnCount // nil until a redrive has sent something

	// end lets Hold return, and gives its error.
	end func(result error) error
}

// hold reads the queue.
func (q *queueRun) hold(ctx context.Context, r reader) error {
	reading, fail := context.WithCancelCause(ctx)
	unmark, contended := q.journal.MarkQueue(cmp.Or(q.record.Cluster, q.record.Broker), q.record.VHost, q.Queue)
	h := &holding{intake: newIntake(reading, fail, q, r), contended: contended}

	var result error
	start, resume := iter.Pull(func(yield func(Held) bool) {
		q.heldQueues++
		defer func() { q.heldQueues-- }()
		defer unmark()
		defer fail(nil)
		result = q.broker.Hold(reading, q.Queue, h.intake, func(ctx context.Context, held Held) error {
			h.ctx = ctx
			yield(held)
			return result
		})
	})
	h.end = func(err error) error {
		result = err
		resume()
		return result
	}

	h.held, _ = start()
	saved := h.ReadingEnded()
	if h.held == nil {
		q.noteDrops(h, false)
		return cmp.Or(result, saved, errors.New("the queue was not read"))
	}

	h.read = h.held.Status()
	q.holding = h
	q.deliveryCounted = q.deliveryCounted || h.countsDeliveries()
	return saved
}

// warnings returns what the plan says about holding and requeueing.
func (h *holding) warnings() []string {
	return append(h.held.Warnings(), h.lastDeliveries.warnings()...)
}

func (h *holding) countsDeliveries() bool {
	return h.read.Stored > 0 && found(h.read, source.RiskRedeliveryCount)
}

// requeuedEarly returns how many messages were requeued before the release.
func (h *holding) requeuedEarly() int64 { return int64(h.held.Requeued()) }

// ack returns when the queue has applied the acknowledgements.
func (h *holding) ack(tags []uint64) error {
	h.acked += len(tags)
	if err := h.held.Ack(tags); err != nil {
		return err
	}
	if err := h.held.Sync(); err != nil {
		return err
	}
	return h.lastDeliveries.taken(tags)
}

// release requeues what is held, and counts the queue. It returns err, unless the count shows something worse.
func (q *queueRun) release(ctx context.Context, err error) error {
	h := q.holding
	if h == nil {
		return err
	}
	q.holding = nil

	redriven := q.sent != nil && len(q.sent.signatures) > 0
	looks := redriven && ctx.Err() == nil && h.ctx.Err() == nil && orderly(err)

	ctx = context.WithoutCancel(ctx)
	count := recount{lookup: q.lookup, holding: h, queue: q.Queue, deadLettered: q.deadLettered}
	if h.ctx.Err() == nil || stopped(context.Cause(h.ctx)) { // otherwise the messages may be back already
		count.whileHeld = q.depth(ctx, q.Queue)
	}
	if redriven {
		count.cameBack = q.returnsIn(h)
	}
	if looks && q.lookAtArrivals(h, count.whileHeld) {
		count.whileHeld = q.depth(ctx, q.Queue)
	}

	if redriven {
		q.record.CameBack.raise(int(count.cameBack.returned))
		q.sent.cameBack[q.part.Name] = q.record.CameBack.Count
	}

	err = h.end(err)
	count.intact = orderly(err) || h.acked == 0
	miscounted := count.run(ctx)
	q.outcome.Recounts = count.addTo(q.outcome.Recounts)
	q.unaccounted = q.unaccounted || !count.accounted
	q.noteDrops(h, count.accounted)
	if q.sent != nil && count.accounted {
		q.sent.counts[q.part.Name] = queueCount{int(count.ready), time.Now()}
	}

	if miscounted != nil && (err == nil || stopped(err)) {
		return miscounted
	}
	return err
}

func (q *queueRun) noteDrops(h *holding, accounted bool) {
	if line := h.lastDeliveries.conclude(accounted); line != "" {
		q.outcome.Recounts = append(q.outcome.Recounts, line)
		q.unaccounted = true
		q.dropped = true
	}
}
