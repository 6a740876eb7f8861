package reading

import "time"

// A classic queue takes a reader's messages back one subscription at a time, and needs over a second for 90,000. The
// reader has left by then. A count overtakes what is still to be requeued, so it sees the depth rise in steps of up to
// 10,000, without any consumer. Whoever counts or reads the queue at that moment must go on until the rise has ended,
// but must not follow a publisher for ever.

// mostExtensions is how often reading goes on for messages that may be arrivals.
const mostExtensions = 3

// Extension decides whether a reading goes on once it has all the messages that were counted. It serves passes and plans.
type Extension struct{ used int }

// Granted takes a count made at that point, and reports whether its ready messages are to be read too. Requeued messages
// are redelivered and come before arrivals, so there is no limit as long as the latest delivery is one of them.
func (e *Extension) Granted(ready, otherConsumers int, redelivered bool) bool {
	if ready == 0 || otherConsumers > 0 {
		return false
	}
	if !redelivered {
		e.used++
	}
	return e.used <= mostExtensions
}

const (
	// SettlePause lets the queue begin with the next requeue, for which a count then waits.
	SettlePause = 5 * time.Millisecond
	// requeueRate is in messages a second. A queue on a busy broker takes back 35,000.
	requeueRate = 2000
	// calmCounts is more than one, because a count can overtake a requeue that has not begun.
	calmCounts = 3
	// mostRises is more than the subscriptions of one reader. Only a fast publisher gets that far.
	mostRises = 128
)

// Settling decides when a queue that is only counted has taken back what a reader has requeued.
type Settling struct {
	ready       int
	countedAt   time.Time
	calm, rises int
}

// Settled takes counts that are SettlePause apart, each with the time of its answer.
func (s *Settling) Settled(now time.Time, ready int) bool {
	rise := float64(ready - s.ready)
	switch {
	case s.countedAt.IsZero():
	case rise > requeueRate*now.Sub(s.countedAt).Seconds():
		s.calm = 0
		s.rises++
	default:
		s.calm++
	}

	s.ready = ready
	s.countedAt = now
	return s.calm >= calmCounts || s.rises >= mostRises
}
