package reading

import (
	"cmp"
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
	Causes         Causes // of Missed
	Added          int    // those of Unread that have come since the last read
	HeldElsewhere  int
	Change         source.Change
	// OnlyDoubted is set if the depth accounts for all of Unread, which are unread only because the connection was lost.
	OnlyDoubted bool

	// Shared is set if the queue is in use, or has a visitor. InUse and the following are as in source.Following.
	Shared              bool
	InUse, Unverified   string
	Reading, Waiting    bool
	Worker, JustArrived bool
	// Worked is set if a worker was seen, and not only falls, which a TTL or a purge also cause.
	Worked bool
	// NoRepeat is a clause on why the queue is not read unasked, and Cost one on what a read does to it.
	NoRepeat, Cost                             string
	AtWindow, Released, Suspended, Uncountable bool
	// AwaitsUse and AwaitsDelay are set while unread messages wait for consent: to be marked beside an application, or to
	// be hidden for a retry delay. FirstMarked is set if a FirstMessage has shown the use.
	AwaitsUse, AwaitsDelay, FirstMarked bool
	// Standby is set while a read would get nothing, because the queue serves only another consumer.
	Standby bool
	// BacklogRead is set once no message from before the opening is left to read.
	BacklogRead bool
	// GapsClosed is the time before which gaps have hidden nothing, because a pass has found all that arrived in them.
	GapsClosed time.Time

	// Bypassed is set while a worker gets messages unseen, or would if there were any.
	Bypassed, Traced bool
	Statistics       Statistics // the latest
	// WantsExchanges is set while Statistics should have the counters of the exchanges, and WantsStatistics while
	// the next ones should come at once. WantsRole is set once DeadLetterQueue and ErrorQueue matter.
	WantsExchanges, WantsStatistics, WantsRole bool

	Sampling      *source.Sampling
	SamplePending bool
}

// View changes nothing.
func (m *Machine) View(now time.Time) View {
	v := View{
		Count: m.count, CountedAt: m.countedAt, ReadAt: m.lastAt, Doing: m.doing, Cost: m.facts.NoRepeat,
		Unread: m.unread(), HeldElsewhere: max(m.audit.unackedUnseen, m.heldAtCount),
		Shared: m.shared(), Worked: m.worked(), Worker: m.hasWorker(now), InUse: m.signOfUse(),
		Unverified: m.doubt(now), NoRepeat: m.noRepeat(),
		AtWindow: m.atWindow(), Released: m.released && m.doing == Wait, Suspended: m.suspended, Uncountable: m.facts.Uncountable,
		BacklogRead: m.backlogRead, GapsClosed: m.gapsClosed(), Standby: m.facts.SingleActive && m.count.Consumers > 0,
		Bypassed: m.warns(now), Traced: m.tracing.on, Statistics: m.audit.latest,
		SamplePending: m.sampling.fresh && (m.sampling.requested || m.samplesUnasked(now)),
	}

	catchingUp := !m.audit.start.caughtUp && m.audit.latest.Collected
	v.WantsExchanges = !m.audit.started() || catchingUp || now.Sub(m.opened) < statisticsLag
	v.WantsRole = !m.use.signAt.IsZero() || !m.depth.dippedAt.IsZero() || m.replaced || m.use.visit.long || m.options.Prints ||
		m.mayHaveUnseenPoller() || m.filling.everEmpty

	v.OnlyDoubted = v.Unread > 0 && v.Unread <= m.depth.doubted
	v.Added = max(v.Unread-m.last.Unread, 0)
	// The backlog of an unused queue has obviously waited.
	v.JustArrived = v.Unread > 0 && !m.waiting.overdue() && (v.Shared || m.backlogRead)
	v.Waiting = m.isWaiting(now)
	v.WantsStatistics = m.use.unidentified(now, m.audit.latest) || (v.Waiting && m.awaitsFirstJobs(now) && m.filling.wantsStatistics(now))
	// Only the next count shows what has arrived during a long pass.
	uncounted := m.last.Took > CountEvery && m.countedAt.Before(m.lastAt)
	v.Reading = m.doing == Read || uncounted || (m.want == wantRequested && !m.facts.Refused) || (m.passWanted(now) && !v.Waiting)

	unasked := v.Unread > 0 && !v.Reading && m.doing == Wait && (m.options.Style == Follow || m.options.Style == HoldAlone)
	lasting := !v.JustArrived || (m.options.Prints && !m.backlogRead) // a command may end before they are overdue
	visitedByUs := m.use.visit.headerglass && m.use.client == nobody
	v.AwaitsUse = unasked && lasting && v.InUse != "" && !visitedByUs && !m.options.SharedAccepted
	v.AwaitsDelay = unasked && lasting && m.facts.Delays
	v.FirstMarked = m.use.job != ""

	if v.Shared {
		v.Missed = m.missed()
		v.Causes = m.blame.causes
	}
	if !v.Shared || (!v.Worked && m.options.Style != CopyOnly) {
		v.Change = m.change()
	}
	awaitsTrace := m.arrivals.Traceable && now.Sub(m.opened) < traceWait
	if m.sampling.requested || (m.samplesUnasked(now) && !awaitsTrace) {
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
	return m.use.sinceOpening
}

// owesTraffic reports whether an answer is also about the messages that an application has taken. That of a
// dead-letter queue is about those that are in it.
func (m *Machine) owesTraffic() bool { return m.use.everWorked && !m.deadLetterQueue }

// hasWorker reports whether an application takes messages now. A command cannot wait to see whether the consumer that it
// finds at the opening stays.
func (m *Machine) hasWorker(now time.Time) bool {
	if m.options.Style == CopyOnly { // it does not count the queue
		return m.use.listsWorker || m.use.polledLately(now)
	}

	visit := m.use.visit
	if visit.since.IsZero() || visit.headerglass {
		return m.use.polledLately(now)
	}
	return m.inUse() || (m.options.Prints && visit.since.Equal(m.opened))
}

func (m *Machine) worked() bool {
	s := m.audit.latest
	return !m.use.consumerAt.IsZero() || len(s.WorkerNodes) > 0 || s.EmptyGets > 0 || s.Acked > m.audit.start.counters.Acked || m.arrivals.Traces > 0
}

// bypassed reports whether a worker gets messages unseen, or would if there were any. An explicit copy never reads the
// queue, so it misses them without a worker too.
func (m *Machine) bypassed(now time.Time) bool {
	a := m.arrivals
	if m.options.Style == Peek || (!m.hasWorker(now) && m.options.Style != CopyOnly) {
		return false
	}

	traced := a.Traceable && m.tracing.on
	return m.audit.missing(m.arrivedAt) || (a.Bindings == 0 && !traced && !a.reconnecting())
}

// warns is bypassed for the user. Until a miss is counted, it gives the first trace time to arrive. Without statistics,
// an idle queue looks like one whose traffic takes the default exchange: that is worth advice, but no sample.
func (m *Machine) warns(now time.Time) bool {
	open := now.Sub(m.opened)
	if m.arrivals.Traceable && open < 2*traceWait && !m.audit.missing(m.arrivedAt) {
		return false
	}

	silent := !m.use.latest.Collected && m.arrivals.Copies == 0 && !m.tracing.on && open >= statisticsLag
	return m.bypassed(now) || (silent && m.hasWorker(now) && m.options.Style != Peek)
}

func (m *Machine) change() source.Change {
	return source.Change{Removed: uint64(max(m.depth.removed, 0)), Replaced: m.replaced, AtLimit: m.count.AtLimit}
}

func (m *Machine) doubt(now time.Time) string {
	switch {
	case m.suspended && m.countedAt.IsZero():
		return "An action has begun before the queue was counted."
	case m.count.Behind:
		return "The copy is behind the queue."
	case m.shared() && !m.inUse():
		return "Another client is reading the queue."
	case m.depth.presumed > 0 && (m.audit.inexact() || m.audit.uncountedArrivals(m.arrivals)):
		return "The queue grew when a worker left, and nothing shows whether those messages are new."
	case m.shared():
		return cmp.Or(m.audit.doubt(m.arrivals, m.worked()), m.leftUnread(now))
	case m.owesTraffic(): // counters that still have not moved show that the worker was idle
		return m.audit.doubt(m.arrivals, now.Sub(m.use.signAt) < quietTime)
	case m.depth.unread() > m.count.Ready:
		return "Messages have left the queue unread."
	}
	return ""
}

// leftUnread bridges the time that the statistics take to show who has got such messages.
func (m *Machine) leftUnread(now time.Time) string {
	left := m.depth.unread() > m.count.Ready || now.Sub(m.depth.unreadLeftAt) < reportTime
	if m.tracing.on || !left {
		return ""
	}
	return "Messages have left the queue unread."
}
