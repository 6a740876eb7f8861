package broker

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// statisticsLag is how long the management API's counters may still report what happened before a read.
const statisticsLag = 12 * time.Second

// lastRead compares a queue with what it was when peek last requeued it. It does no I/O.
type lastRead struct {
	at     time.Time // zero while the queue is being read
	depth  uint64    // without what actions of this explorer have taken since
	change source.Change

	empty, unattended, gone bool // at the latest check

	// quietFrom is when this explorer last touched the queue, and actedAt when one of its actions did.
	quietFrom, actedAt time.Time

	refusedAt time.Time // of the latest check that the broker has refused

	baseline      *queueCounters
	baselineFinal bool
	fell, rose    bool // the depth has done so at some time
}

// queueCounters are a queue's totals in the management API. Dead letters do not count as published.
type queueCounters struct{ published, consumed int64 }

// queueCheck is what one check has found.
type queueCheck struct {
	counted   bool
	gone      bool
	refused   bool // the passive declare has failed
	ready     uint64
	consumers int64
	atLimit   bool
	empty     bool           // the API agrees: a quorum queue without a leader also reports 0
	counters  *queueCounters // nil: unknown
}

func (r *lastRead) compare(found queueCheck, now time.Time) {
	r.empty = found.empty
	r.unattended = found.counted && found.consumers == 0
	if !found.counted {
		r.change.Unknown = true
		return
	}

	r.gone = false
	replaced := r.countersMoved(found.counters, now) || r.change.Replaced
	if found.consumers == 0 { // another reader's messages come back
		replaced = replaced || (r.fell && found.ready >= r.depth) || (r.rose && found.ready <= r.depth && found.ready > 0)
		r.fell = r.fell || found.ready < r.depth
		r.rose = r.rose || found.ready > r.depth
	}

	r.change = source.Change{
		Added:    found.ready - min(found.ready, r.depth),
		Removed:  r.depth - min(r.depth, found.ready),
		Replaced: replaced || r.unexplained(found),
		AtLimit:  found.atLimit || r.change.AtLimit, // a failed request for the limit does not undo what was dropped
	}
}

// countersMoved reports whether messages were both published and consumed. One of the two alone may be a late
// report of what happened before the read, so the baseline is taken again once the statistics have caught up.
func (r *lastRead) countersMoved(counters *queueCounters, now time.Time) bool {
	if counters == nil || now.Sub(r.actedAt) < statisticsLag {
		return false
	}

	before := r.baseline
	restarted := before != nil && (counters.published < before.published || counters.consumed < before.consumed)
	caughtUp := now.Sub(r.at) >= statisticsLag
	if before == nil || restarted || (caughtUp && !r.baselineFinal) {
		r.baseline = counters
		r.baselineFinal = caughtUp
	}
	return before != nil && counters.published > before.published && counters.consumed > before.consumed
}

// unexplained reports whether a counter has moved while the depth has not, as when a dead letter takes the place of
// a consumed message.
func (r *lastRead) unexplained(found queueCheck) bool {
	return r.baselineFinal && found.counters != nil && found.ready == r.depth && *found.counters != *r.baseline
}

// acted takes in an action of this explorer, whose acknowledgements the counters will show.
func (r *lastRead) acted(taken uint64, now time.Time) {
	r.depth -= min(r.depth, taken)
	r.quietFrom = now
	r.actedAt = now
	r.baseline = nil
	r.baselineFinal = false
}
