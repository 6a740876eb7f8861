package reading

import "time"

const (
	// watchTime is how long the queue is counted after a requeue, to see how fast workers take its messages.
	watchTime = 250 * time.Millisecond
	// mostMasked is how many messages a delay can hide before that is believed, where arrivals spoil every count.
	mostMasked = 3

	// A worker that takes a message in the moment of the requeue makes one seem missing. A delay is believed once the
	// odds against so many coincidences reach enoughOdds, within mostRequeues.
	enoughOdds   = 5000
	mostRequeues = 5
	// mostTaken is how many messages workers may take in watchTime. Beside faster ones, those odds are out of reach.
	mostTaken = 5
	// idleOdds are those beside a worker that was not seen to take any.
	idleOdds = 100
)

// DelayCheck finds out whether a quorum queue hides what is requeued. A policy can set that, and only the management
// API shows policies. The zero value has not begun.
//
// A read stops at its first message, requeues it, and counts the queue. If the message is missing, the user is asked.
// Otherwise the read begins again, and must now get a marked message first. If it does not, an arrival has made up for
// the missing one in the count, and the check is repeated.
type DelayCheck struct {
	requeues int
	odds     float64 // zero until a message has seemed missing
	over     bool
}

// Requeues reports whether the read must stop at this message, and give a Requeue to Missing. No worker waits for dead
// letters, so they are not checked. If the first message was never requeued, no other was either, and only then can it
// be requeued alone without changing a quorum queue's order.
func (d *DelayCheck) Requeues(first FirstMessage, role Role) bool {
	if first.Marked && d.requeues > 0 {
		d.over = true
	}

	deadLetters := role == DeadLetters || first.AtRest || (first.Failed && role == MaybeDeadLetters)
	return !d.over && !first.Marked && !deadLetters
}

// Missing reports whether the queue is to be taken for one with delayed retry. The check can then be used again.
func (d *DelayCheck) Missing(r *Requeue) (missing bool) {
	d.requeues++
	alone := r.held.Consumers <= 1 && r.taken == 0 && !r.visited

	switch seemsMissing := !r.appliedAt.IsZero() && !r.back; {
	case alone:
		missing = seemsMissing || d.requeues >= mostMasked
	case seemsMissing && r.taken <= mostTaken:
		d.odds = max(d.odds, 1) * r.odds()
		missing = d.odds >= enoughOdds
		d.over = d.requeues >= mostRequeues
	default: // it is back, or workers are too fast for a count to prove anything
		d.over = true
	}

	if missing {
		*d = DelayCheck{}
	}
	return missing
}

// Requeue follows the counts after one message was requeued. The zero value is for a queue that cannot be counted.
//
// A count can overtake the requeue. But a quorum queue counts a cancelled consumer until its message is settled, so
// the first count without that consumer must have the message.
type Requeue struct {
	held             Count
	began, appliedAt time.Time
	// repeated is set if an earlier message has not come first again. A worker that polls may have it, so this time
	// the counts go on until such a worker would have shown.
	repeated bool

	ready int // at the latest count
	// counts is how many there were, and countsToApply how many of them the requeue took.
	counts, countsToApply int
	taken                 int // by workers
	back, visited         bool
}

// Begin is given the count while the message is still held.
func (d *DelayCheck) Begin(now time.Time, held Count) *Requeue {
	return &Requeue{held: held, ready: held.Ready, began: now, repeated: d.requeues > 0}
}

// Ended takes in a count, and reports whether no further one is needed.
func (r *Requeue) Ended(now time.Time, c Count) bool {
	r.counts++
	r.taken += max(r.ready-c.Ready, 0)
	r.ready = c.Ready

	applied := !r.appliedAt.IsZero()
	hasLeft := c.Consumers < r.held.Consumers
	// The consumer that has left may be a poller, just before ours. A later rise is an arrival.
	mayReturn := !applied || (r.held.Consumers > 1 && r.counts == r.countsToApply+1)
	r.back = r.back || (mayReturn && c.Ready > r.held.Ready)
	r.visited = r.visited || (applied && !hasLeft)
	if hasLeft && !applied {
		r.appliedAt = now
		r.countsToApply = r.counts
	}

	switch {
	case r.back && !r.repeated:
		return true
	case r.appliedAt.IsZero():
		return now.Sub(r.began) >= requeueLag
	}
	return now.Sub(r.appliedAt) >= watchTime
}

// odds are those against a worker having taken a message while the requeue was applied.
func (r *Requeue) odds() float64 {
	if r.taken == 0 {
		return idleOdds
	}
	return min(float64(r.counts)/float64(r.taken*r.countsToApply), idleOdds)
}
