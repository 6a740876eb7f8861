// Package ackproof decides from a queue's statistics whether some messages that were sent to it have been acknowledged.
//
// RabbitMQ counts acknowledgements only for a queue as a whole, some seconds late, and does not say how old a count is.
// An empty queue proves nothing either, since the messages may wait in a consumer's prefetch buffer. There are two proofs:
//
//   - The queue has drained. Statistics that are newer than that count enough acknowledgements, and no more unacked
//     messages than before.
//   - The queue is never empty. Since a count that is newer than the sending, its consumers have acknowledged as many
//     messages as it held, and a queue delivers in order.
//
// Time alone does not make statistics newer. Channels count acknowledgements at once, but a queue reports its unacked
// messages at an interval that the operator chooses. With a minute, the acknowledgements of other messages appear beside
// an old count of 0 unacked, while a consumer hangs on ours. Both proofs therefore wait until the queue is seen to report.
//
// From RabbitMQ 4.3 on, a quorum queue can delay the retry of a requeued message, which is then neither ready nor unacked.
// Neither proof holds while ours may be among the delayed messages.
//
// Neither tells a rejection among other traffic, so the caller also watches where failures go.
package ackproof

import "time"

// Lag is how late RabbitMQ's statistics are at most by default: it emits and samples them every 5 seconds.
const Lag = 11 * time.Second

// sampleInterval is how long a queue's report may take to reach the API.
const sampleInterval = 5 * time.Second

// Statistics is one reading of a queue from the management API.
type Statistics struct {
	// Failed says that the request failed, so the totals are unknown and not zero.
	Failed bool
	// Collected is false if the request failed, or the broker has no statistics of the queue.
	Collected bool
	// Acked includes deliveries that need no acknowledgement. It is a total, as is Redelivered.
	Acked, Redelivered int64
	Unacked            int64
	// Delayed counts the messages that wait for a retry, and DelaysRetries says that the queue can have such messages.
	Delayed       int64
	DelaysRetries bool
	// Report changes whenever the queue reports Unacked and Delayed anew.
	Report int64
	// Prioritized says that later messages can overtake earlier ones.
	Prioritized bool
}

// Proof follows one queue.
type Proof struct {
	// Before was read before the first message was sent, and Ready was counted after the last, at SentAt.
	Before      Statistics
	Sent, Ready int64
	SentAt      time.Time

	latest      Statistics
	latestAt    time.Time
	reportedAt  time.Time   // the queue has reported at this time or later
	fresh       *Statistics // the first that is surely newer than SentAt
	mostUnacked int64       // up to fresh
	emptyAt     time.Time
	drainedAt   time.Time // since when the statistics have looked drained
	workedAt    time.Time // when the consumers were first seen to have worked through the queue
	settledAt   time.Time
	progressAt  time.Time
}

// Observe takes a reading, and whether the queue itself has just said that nothing is ready.
func (p *Proof) Observe(now time.Time, s Statistics, empty bool) {
	if empty && p.emptyAt.IsZero() {
		p.emptyAt = now
	}
	// Without the totals from before, every acknowledgement in the queue's life would count as one of ours.
	if p.Before.Failed || !s.Collected || !p.settledAt.IsZero() {
		return
	}

	if s.Acked > max(p.latest.Acked, p.Before.Acked) {
		p.progressAt = now
	}
	if p.latest.Collected && s.Report != p.latest.Report {
		p.reportedAt = p.latestAt.Add(-sampleInterval)
	}
	p.latest, p.latestAt = s, now

	if p.fresh == nil {
		p.mostUnacked = max(p.mostUnacked, p.Before.Unacked, s.Unacked)
		if p.newerThan(p.SentAt) {
			p.fresh = &s
		}
	}

	if !p.looksDrained() {
		p.drainedAt = time.Time{}
	} else if p.drainedAt.IsZero() {
		p.drainedAt = now
	}

	worked := p.workedThrough()
	if worked && p.workedAt.IsZero() {
		p.workedAt = now
	}

	switch {
	case p.mayBeDelayed():
		p.drainedAt = time.Time{}
	case !p.drainedAt.IsZero() && p.newerThan(p.emptyAt):
		p.settledAt = p.drainedAt
	case worked && (!s.DelaysRetries || p.newerThan(p.workedAt)): // an older report may not show ours as delayed yet
		p.settledAt = now
	}
}

func (p *Proof) newerThan(event time.Time) bool {
	return p.latestAt.Sub(event) >= Lag && !p.reportedAt.Before(event)
}

// Fresh reports whether the statistics were seen to be newer than the sending, and than the emptying of the queue.
func (p *Proof) Fresh() bool { return p.newerThan(p.SentAt) && p.newerThan(p.emptyAt) }

// looksDrained allows for messages that were unacked before, unless all of ours could have taken their place.
func (p *Proof) looksDrained() bool {
	fewUnacked := p.latest.Unacked <= p.Before.Unacked && p.latest.Unacked+p.newlyDelayed() < p.Sent
	return !p.emptyAt.IsZero() && p.Acked() >= p.Sent && fewUnacked
}

// mayBeDelayed reports whether more messages wait for a retry than before, or all of ours could be among them.
func (p *Proof) mayBeDelayed() bool {
	return p.latest.Delayed > p.Before.Delayed || p.newlyDelayed() >= p.Sent
}

// newlyDelayed returns how many of the delayed messages can have been delayed since Before. An older one makes room for
// a new one only by being redelivered.
func (p *Proof) newlyDelayed() int64 {
	redelivered := max(p.latest.Redelivered-p.Before.Redelivered, 0)
	older := max(p.Before.Delayed-redelivered, 0)
	return max(p.latest.Delayed-older, 0)
}

func (p *Proof) workedThrough() bool {
	if p.fresh == nil || p.latest.Prioritized {
		return false
	}

	// A consumer can hold or requeue our messages forever, while it handles all others.
	held := !p.emptyAt.IsZero() && p.latest.Unacked >= p.Sent && p.latest.Unacked > p.Before.Unacked
	requeued := p.latest.Redelivered-p.fresh.Redelivered >= p.Sent
	return !held && !requeued && p.latest.Acked-p.fresh.Acked >= p.Ready+p.mostUnacked+p.Sent
}

// SettledAt returns when the messages were seen to be acknowledged, or the zero time.
func (p *Proof) SettledAt() time.Time { return p.settledAt }

// Drained reports whether the queue was seen empty, with nothing unacked. Otherwise a consumer may still hold the
// messages, while it has acknowledged others in their place.
func (p *Proof) Drained() bool { return !p.drainedAt.IsZero() && p.latest.Unacked == 0 }

// Collected reports whether there were statistics to judge by.
func (p *Proof) Collected() bool { return p.latest.Collected }

// Acked returns the acknowledgements since Before, of any message.
func (p *Proof) Acked() int64 { return max(p.latest.Acked-p.Before.Acked, 0) }

// Unacked returns how many messages the consumers held at the latest reading.
func (p *Proof) Unacked() int64 { return p.latest.Unacked }

// Delayed returns how many messages waited for a retry at the latest reading.
func (p *Proof) Delayed() int64 { return p.latest.Delayed }

// Pending reports whether waiting may still bring the proof: the statistics are not fresh yet, or the consumers are
// making progress. wait is how long they may take for a message.
func (p *Proof) Pending(now time.Time, wait time.Duration) bool {
	for _, event := range []time.Time{p.SentAt, p.emptyAt, p.progressAt} {
		if now.Sub(event) < wait+Lag {
			return true
		}
	}
	return p.Collected() && !p.Fresh()
}
