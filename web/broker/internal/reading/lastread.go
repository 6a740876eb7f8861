package reading

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// LastRead compares a queue with what it was when peek last requeued it. It does no I/O.
type LastRead struct {
	At     time.Time // zero while the queue is being read
	Depth  uint64    // without what actions of this explorer have taken since
	Change source.Change

	Empty, Unattended, Gone bool // at the latest check

	// QuietFrom is when this explorer last touched the queue, and ActedAt when one of its actions did.
	QuietFrom, ActedAt time.Time

	RefusedAt time.Time // of the latest check that the broker has refused

	baseline      *QueueCounters
	baselineFinal bool
	fell, rose    bool // the depth has done so at some time
}

// QueueCounters are a queue's totals in the management API. Dead letters do not count as published.
type QueueCounters struct{ Published, Consumed int64 }

// QueueCheck is what one check has found.
type QueueCheck struct {
	Counted   bool
	Gone      bool
	Refused   bool // the passive declare has failed
	Ready     uint64
	Consumers int64
	AtLimit   bool
	Empty     bool           // the API agrees: a quorum queue without a leader also reports 0
	Counters  *QueueCounters // nil: unknown
}

// Compare takes in a check.
func (r *LastRead) Compare(found QueueCheck, now time.Time) {
	r.Empty = found.Empty
	r.Unattended = found.Counted && found.Consumers == 0
	if !found.Counted {
		r.Change.Unknown = true
		return
	}

	r.Gone = false
	replaced := r.countersMoved(found.Counters, now) || r.Change.Replaced
	if found.Consumers == 0 { // another reader's messages come back
		replaced = replaced || (r.fell && found.Ready >= r.Depth) || (r.rose && found.Ready <= r.Depth && found.Ready > 0)
		r.fell = r.fell || found.Ready < r.Depth
		r.rose = r.rose || found.Ready > r.Depth
	}

	r.Change = source.Change{
		Added:    found.Ready - min(found.Ready, r.Depth),
		Removed:  r.Depth - min(r.Depth, found.Ready),
		Replaced: replaced || r.unexplained(found),
		AtLimit:  found.AtLimit || r.Change.AtLimit, // a failed request for the limit does not undo what was dropped
	}
}

// countersMoved reports whether messages were both published and consumed. One of the two alone may be a late
// report of what happened before the read, so the baseline is taken again once the statistics have caught up.
func (r *LastRead) countersMoved(counters *QueueCounters, now time.Time) bool {
	if counters == nil || now.Sub(r.ActedAt) < statisticsLag {
		return false
	}

	before := r.baseline
	restarted := before != nil && (counters.Published < before.Published || counters.Consumed < before.Consumed)
	caughtUp := now.Sub(r.At) >= statisticsLag
	if before == nil || restarted || (caughtUp && !r.baselineFinal) {
		r.baseline = counters
		r.baselineFinal = caughtUp
	}
	return before != nil && counters.Published > before.Published && counters.Consumed > before.Consumed
}

// unexplained reports whether a counter has moved while the depth has not, as when a dead letter takes the place of
// a consumed message.
func (r *LastRead) unexplained(found QueueCheck) bool {
	return r.baselineFinal && found.Counters != nil && found.Ready == r.Depth && *found.Counters != *r.baseline
}

// Acted takes in an action of this explorer, whose acknowledgements the counters will show.
func (r *LastRead) Acted(taken uint64, now time.Time) {
	r.Depth -= min(r.Depth, taken)
	r.QuietFrom = now
	r.ActedAt = now
	r.baseline = nil
	r.baselineFinal = false
}
