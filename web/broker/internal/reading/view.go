package reading

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// View is what a Machine knows.
type View struct {
	Count
	CountedAt, ReadAt time.Time
	Doing             Verb
	// Unread are ready and not stored. Missed have reached the queue unseen. Both of these are lower bounds.
	Unread, Missed int
	Added          int // those of Unread that have come since the last read
	HeldElsewhere  int
	Change         source.Change

	// Shared is set if the queue is in use, or has a visitor. InUse and the following are as in source.Following.
	Shared            bool
	InUse, Unverified string
	Reading, Waiting  bool
	// Worked is set if a worker was seen, and not only falls, which a TTL or a purge also cause.
	Worked bool
	// NoRepeat is a clause on why the queue is not read unasked, and Cost one on what a read does to it.
	NoRepeat, Cost                string
	AtWindow, Released, Suspended bool
	// BacklogRead is set once no message from before the opening is left to read.
	BacklogRead bool
	// GapsClosed is when a pass last found all that had ever arrived. Earlier gaps have hidden nothing.
	GapsClosed time.Time

	Bypassed   bool
	Statistics Statistics // the latest
	// WantsExchanges is set while Statistics should have the counters of the exchanges.
	WantsExchanges bool

	Sampling      *source.Sampling
	SamplePending bool
}

// View changes nothing.
func (m *Machine) View(now time.Time) View {
	v := View{
		Count: m.count, CountedAt: m.countedAt, ReadAt: m.lastAt, Doing: m.doing, Cost: m.facts.NoRepeat,
		Unread: min(m.depth.unread(), m.count.Ready), HeldElsewhere: m.audit.held,
		Shared: m.shared(), Worked: m.worked(), InUse: m.use.sign, Unverified: m.doubt(), NoRepeat: m.noRepeat(),
		AtWindow: m.atWindow(), Released: m.released && m.doing == Wait, Suspended: m.suspended,
		BacklogRead: m.backlogRead, GapsClosed: m.wholeAt,
		Bypassed: m.bypassed(), Statistics: m.audit.latest, WantsExchanges: !m.audit.started() || (!m.audit.settled && m.audit.latest.Collected) || now.Sub(m.opened) < statisticsLag,
		SamplePending: m.sampling.fresh && (m.sampling.requested || m.samplesUnasked()),
	}

	v.Added = max(v.Unread-m.last.Unread, 0)
	wanted := m.passWanted(now)
	v.Waiting = wanted && m.want != wantRequested && m.doing == Wait && m.mustLie(now)
	v.Reading = m.doing == Read || (m.want == wantRequested && !m.facts.Refused) || (wanted && !v.Waiting)

	if v.Shared {
		v.Missed = m.audit.earlier + m.audit.bypassed
	}
	if !v.Shared || (!v.Worked && m.options.Style != CopyOnly) {
		v.Change = m.change()
	}
	if m.sampling.requested || m.samplesUnasked() {
		v.Sampling = &source.Sampling{Last: m.sampling.last, Repeats: !m.facts.Refused && v.NoRepeat == "" && m.facts.NoRepeat == ""}
	}
	return v
}

// shared reports whether messages can leave between two counts. If the only sign of use is older than the opening,
// as after a redrive, the counts still account for every message.
func (m *Machine) shared() bool {
	if m.options.Style == CopyOnly || m.count.Consumers > 0 {
		return true
	}
	return m.inUse() && (m.use.polled || !m.use.consumerAt.IsZero())
}

func (m *Machine) worked() bool {
	s := m.audit.latest
	return !m.use.consumerAt.IsZero() || len(s.WorkerNodes) > 0 || s.EmptyGets > 0 || s.Acked > m.audit.first.Acked || m.arrivals.Traces > 0
}

// bypassed reports whether traffic passes unseen, or would if there were any.
func (m *Machine) bypassed() bool {
	a := m.arrivals
	if !m.shared() || m.options.Style == Peek || (m.options.Asks && !m.inUse()) {
		return false
	}

	traced := a.Traceable && (a.Tracing || a.Traces > 0)
	reconnecting := a.Queue == "" && a.Copies+a.Traces > 0
	return m.audit.bypassing() || (a.Bindings == 0 && !traced && !reconnecting)
}

func (m *Machine) change() source.Change {
	return source.Change{Removed: uint64(max(m.depth.removed, 0)), Replaced: m.use.replaced, AtLimit: m.count.AtLimit}
}

func (m *Machine) doubt() string {
	switch {
	case m.count.Behind:
		return "The copy is behind the queue."
	case m.shared() && !m.inUse():
		return "Another client is reading the queue."
	case m.depth.presumed > 0 && m.audit.blurred:
		return "The queue grew when a worker left, and nothing shows whether those messages are new."
	case m.shared():
		return m.audit.doubt(m.arrivals, m.worked())
	case m.depth.unread() > m.count.Ready:
		return "Messages have left the queue unread."
	}
	return ""
}
