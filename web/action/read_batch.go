package action

import (
	"context"
	"math"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

// batch counts the messages of one reading toward the limit, and decides when the reading can stop.
//
// Stopping may reorder a quorum queue: see unacked.StopMayReorder. Where reading is free, it goes on until it can stop
// safely. Where it uses up deliveries, the order is the smaller loss, and the plan says so.
type batch struct {
	q *queueRun

	frameMax         int
	quorum           bool
	spendsDeliveries bool

	read, counted int
	redelivered   bool // the latest message
	rooms         map[*target]*room
	// blocked has the planned messages that their target cannot take, with the reason.
	blocked map[*item]string
}

func newBatch(q *queueRun) *batch {
	return &batch{q: q, rooms: map[*target]*room{}, blocked: map[*item]string{}}
}

// stopsAtLimit is false with a trial, whose failures arrive at the end of the queue.
func (r *Request) stopsAtLimit() bool { return r.Limit > 0 && r.Trial == 0 && r.Verb != Restore }

func (b *batch) expect(st source.Status, hasDeliveryLimit bool) {
	b.frameMax = st.FrameMax
	b.quorum = st.QueueType == "quorum"
	b.spendsDeliveries = hasDeliveryLimit
}

func (b *batch) received(redelivered bool) {
	b.read++
	b.redelivered = redelivered
}

func (b *batch) full() bool { return b.q.budget.reached(b.counted) }

// add counts a planned message, unless it cannot go. It would otherwise use up the limit of every run.
func (b *batch) add(ctx context.Context, it *item, t *target) (err error) {
	q := b.q
	if q.Verb != Delete && it.exceedsFrame(b.frameMax) {
		return nil
	}
	if q.Limit == 0 || q.Verb == Delete || q.To != "" { // with one target, later messages would fare no better
		b.counted++
		return nil
	}

	if b.rooms[t] == nil {
		if t.facts, err = q.broker.Target(ctx, t.queue); err != nil {
			return err
		}
		b.rooms[t] = new(q.promised.left(q.record.VHost, t))
	}

	sized := *it // the plan is checked again when it is complete
	if why := t.admit(&sized, b.rooms[t]); why != "" {
		b.blocked[it] = why
	} else {
		b.counted++
	}
	return nil
}

func (b *batch) refuseBlocked(p *queuePlan) {
	for _, t := range p.targets {
		p.refuse(t, func(it *item) string { return b.blocked[it] })
	}
}

// wanted is Writer.Wanted.
func (b *batch) wanted() (more, passed int) {
	passed = b.read - b.counted
	switch budget := &b.q.budget; {
	case !b.q.stopsAtLimit():
		return math.MaxInt, passed
	case !b.full():
		return budget.limit - budget.used - b.counted, passed
	case b.mayReorder(b.counted) && !b.spendsDeliveries:
		return math.MaxInt, passed
	}
	return 0, passed
}

// mayReorder reports whether stopping here can change the queue's order, if so many messages are planned.
func (b *batch) mayReorder(planned int) bool {
	allLeave := planned == b.read && b.q.Unattended && !b.q.DryRun
	return unacked.StopMayReorder(b.quorum, b.redelivered) && !allLeave
}

func (b *batch) warnings(read source.Status, planned int) []string {
	if read.Unread == 0 || !b.full() || !b.mayReorder(planned) {
		return nil
	}
	return []string{"Reading stopped at the limit, to spare the other messages a delivery. A quorum queue puts those that were " +
		"read and stay after others that were requeued earlier, so the next run may begin with other messages."}
}
