package reading

import (
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	// NoTTL is the lifetime of messages that never expire.
	NoTTL = time.Duration(math.MaxInt64)
	// requeueLag is how long a quorum queue may take to count requeued messages as ready again.
	requeueLag = 2 * time.Second
)

// Machine follows one queue.
type Machine struct {
	options  Options
	facts    Facts
	arrivals Arrivals
	count    Count

	// heldAtCount is what other clients held at that count. If they requeue it, only the next count shows that.
	heldAtCount int

	deadLetterQueue   bool
	errorQueue        bool
	opened, countedAt time.Time // of the first and the latest count
	arrivedAt         time.Time // of the latest copy or trace

	depth    depth
	waiting  waiting
	filling  filling
	falls    falls
	replaced bool // messages have come and gone that no count has shown
	use      use
	tracing  tracing
	audit    audit
	blame    blame
	sampling sampling

	doing     Verb // Wait, Read, Sample or Hold
	want      want
	served    want // by the current pass
	consented bool // the latest request came while the page said that the queue is in use
	// consentedAhead is set if that request came before the first message. Nothing can have shown a worker that polls
	// then, and a hold would starve it. So the first arrivals wait as they do for an unasked pass.
	consentedAhead bool

	wasBrief  bool // the latest pass
	suspended bool
	lost      bool // since the latest count
	released  bool // by the user, until the next request

	last        Ended // of the latest pass or hold
	lastAt      time.Time
	requeuedAt  time.Time // when a read of any kind last requeued a message
	skippedAt   time.Time // when ShowNow last ended a wait
	backlogRead bool      // no message from before the opening is left to read
	wholeAt     time.Time // when a pass last found all that was in the queue
	untouched   untouched
}

// want is a reason to read other than growth, in rising order.
type want uint8

const (
	wantNothing   want = iota
	wantCheck          // counts may have missed a change
	wantBacklog        // the queue has just been opened
	wantRequested      // the user consents to whatever it costs
)

// New returns a Machine for a queue that is being opened.
func New(options Options) *Machine {
	return &Machine{options: options, facts: Facts{TTL: NoTTL}, want: wantBacklog}
}

// Step takes in an event.
func (m *Machine) Step(now time.Time, event Event) Command { return event.apply(m, now) }

func (f Facts) apply(m *Machine, _ time.Time) Command {
	m.facts = f
	return Command{}
}

func (a Arrivals) apply(m *Machine, now time.Time) Command {
	before := m.arrivals
	m.arrivals = a
	if a.Queue != "" && a.Queue != before.Queue {
		if m.audit.started() {
			m.audit.restart(before, m.depth.total(), m.depth.unread())
		}
		m.want = max(m.want, wantCheck)
	}
	gapEnded := (a.Bindings > 0 && before.Bindings == 0) || (a.GapEndedAt.After(before.GapEndedAt) && !m.shared())
	if gapEnded && !m.wholeAt.IsZero() { // a pass can close it
		m.want = max(m.want, wantCheck)
	}
	if explained := m.blame.observe(now, before, a); explained {
		m.audit.missedAt = time.Time{}
	}
	if a.Copies+a.Traces > before.Copies+before.Traces {
		m.arrivedAt = now
	}
	if begun := m.tracing.observe(now, before, a); begun {
		m.audit.missedAt = time.Time{}
	}
	return Command{}
}

func (is DeadLetterQueue) apply(m *Machine, _ time.Time) Command {
	m.deadLetterQueue = bool(is)
	return Command{}
}

func (is ErrorQueue) apply(m *Machine, _ time.Time) Command {
	m.errorQueue = bool(is)
	return Command{}
}

func (s Statistics) apply(m *Machine, now time.Time) Command {
	if m.options.Style == CopyOnly && m.opened.IsZero() { // no count comes
		m.opened = now
	}
	if m.options.Style == CopyOnly || m.suspended || m.doing == Read || m.doing == Hold || s.Asked.Before(m.requeuedAt) {
		s.Unacked = m.audit.unackedUnseen // the count may include our own
	}
	previous := m.use.latest.Asked
	acked := m.use.statistics(now, s, m.options)
	if acked {
		m.visitTook(s.Asked, previous)
	}
	m.untouched.observe(s)
	m.filling.statistics(s)

	// Acks from before the opening may still be on their way into the statistics, but those cause no dip.
	sinceOpening := now.Sub(m.use.openedAt) >= statisticsLag || !m.depth.dippedAt.IsZero()
	if acked && sinceOpening && s.Asked.Sub(m.falls.last) >= reportTime {
		m.replace(now)
	}
	if s.Collected {
		m.falls.reportedUntil = s.Asked.Add(-statisticsLag)
	}
	if s.Queue != m.arrivals.Queue {
		return Command{}
	}

	in := auditInput{Arrivals: m.arrivals, ready: m.depth.total(), unread: m.depth.unread(), tracing: &m.tracing, passAt: m.lastAt}
	if !m.shared() { // what was copied since the last count is ready too
		in.ready = m.depth.expected(m.arrivals.Copied)
	}
	in.justBound = m.blame.justBound(now)
	caughtUp := m.audit.start.caughtUp
	m.audit.observe(now, s, in)
	m.blame.count(now, m.missed())
	if in.unread > 0 {
		return Command{}
	}

	// More were published than the depth shows: they came as a worker left, or a purge has hidden them.
	if more := m.audit.newlyUnseen(); more > 0 && caughtUp && m.doing == Wait {
		m.depth.doubtReturns(more)
		m.replace(now)
	}
	return Command{}
}

// replace takes in a fall that arrivals have hidden from the counts.
func (m *Machine) replace(now time.Time) {
	m.replaced = true
	m.falls.add(now)
}

func (l Lost) apply(m *Machine, _ time.Time) Command {
	m.lost = true
	m.untouched.based = true
	m.want = max(m.want, wantCheck)
	m.replaced = m.replaced || m.depth.total() > 0
	if l.Deleted {
		m.depth = depth{copied: m.arrivals.Copied}
		m.requeuedAt = time.Time{}
	}
	return Command{}
}

func (on Suspended) apply(m *Machine, now time.Time) Command {
	m.suspended = bool(on)
	m.use.acting(now, m.suspended)
	if m.suspended {
		return m.interrupt()
	}

	m.released = false
	m.want = max(m.want, wantCheck)
	m.depth.excuseUntil = now.Add(requeueLag)
	return Command{}
}

func (r Request) apply(m *Machine, now time.Time) Command {
	switch source.PeekAction(r) {
	case source.ReadBacklog:
		m.released = false
		m.consentedAhead = m.precedesFirstMessage()
		m.want = max(m.want, wantCheck)
		if !m.consentedAhead {
			m.want = wantRequested
		}
		m.consented = m.inUse()
		m.use.dismiss(now)
		if m.doing == Sample {
			return m.interrupt()
		}
	case source.ShowNow: // no consent: the pass that follows is an unasked one
		if m.isWaiting(now) {
			m.skippedAt = now
		}
	case source.Refresh: // the source had ended
		m.released = false
		if !m.inUse() {
			m.want = max(m.want, wantCheck)
		}
		if !m.inUse() && m.facts.Spends { // the page has named that cost
			m.want = wantRequested
			m.consented = false
		}
		m.use.openedAt = time.Time{}
	case source.Release:
		m.released = true
		m.want = min(m.want, wantBacklog)
		return m.interrupt()
	case source.MarkUnused:
		m.use.overrule(now)
		m.falls = falls{}
		m.want = max(m.want, wantCheck)
	case source.TakeSample:
		m.released = false
		m.sampling.request(now, m.options)
	case source.StopSampling:
		m.sampling.stop()
		if m.doing == Sample {
			return m.interrupt()
		}
	}
	return Command{}
}

// precedesFirstMessage reports whether a queue in which each read counts is empty, and has never been read.
func (m *Machine) precedesFirstMessage() bool {
	empty := m.count.Ready == 0 && m.count.Consumers == 0 && !m.facts.Uncountable
	return empty && m.facts.Counted && m.requeuedAt.IsZero() && m.options.Style == Follow
}

func (m *Machine) interrupt() Command {
	if m.doing == Wait {
		return Command{}
	}
	return Command{Verb: Interrupt}
}

func (c Count) apply(m *Machine, now time.Time) Command {
	if m.suspended {
		return Command{}
	}
	grown := c.Ready > m.depth.expected(m.arrivals.Copied)
	if grown && m.arrivals.Bindings > 0 && !c.CaughtUp && !c.Behind {
		return Command{Verb: CatchUp}
	}

	m.takeCount(now, c)
	m.waiting.add(unreadCount{at: now, unread: m.unread(), traces: m.arrivals.Traces})
	m.lapse(now)
	m.planSamples(now)
	if m.doing == Sample && !m.sampleDue(now) {
		return m.interrupt()
	}
	if m.doing != Wait {
		return Command{}
	}

	command := m.decide(now)
	m.doing = command.Verb
	if command.Verb == Read && command.Plan.Messages > 0 {
		m.wasBrief = command.Plan.Brief
		m.audit.start.traced = false
	}
	return command
}

func (m *Machine) takeCount(now time.Time, c Count) {
	if c.Consumers < m.count.Consumers {
		m.depth.expectReturns(now, m.audit.unackedUnseen)
	}
	if c.HoldersLeft {
		m.audit.unackedUnseen = 0
	}
	m.count = c
	m.countedAt = now
	m.heldAtCount = m.audit.unackedUnseen
	if m.errorQueue && c.Consumers == 0 && now.Sub(m.use.visit.since) < reportTime {
		m.use.visit.long = false // a slow redrive, which has ended before statistics could name it
	}
	m.use.consumers(now, c.Consumers)

	resumed := m.lost
	m.lost = false
	if resumed {
		m.use.resumedAt = now
		m.depth.returnsUntil = time.Time{} // what the queue has gained in an outage is more likely new than returned
	}

	opening := m.opened.IsZero()
	if opening {
		m.opened = now
	}
	visited := c.Consumers > 0 && !m.inUse() // what a visitor holds comes back
	if m.options.Style == CopyOnly || (!opening && !resumed && (visited || c.Behind)) {
		return
	}

	if !m.shared() {
		m.depth.doubtRefill(now, c.Ready, m.arrivals.Copied)
	}
	if fell := m.depth.count(now, c.Ready, m.arrivals.Copied); fell && !c.AtLimit {
		m.fell(now)
	}
	m.filling.count(now, m.depth.total(), c.Consumers)
	if resumed && !opening {
		m.resume(now)
	}
	if opening {
		m.audit.start.ready = m.depth.unread()
	} else if c.Consumers == 0 {
		m.audit.mayHaveReturned(m.depth.unread())
	}
	m.backlogRead = m.backlogRead || (m.depth.unread() == 0 && m.audit.unackedUnseen == 0)
}

// resume follows the first count after a lost connection. As many messages may have come as have left meanwhile, so the
// count does not tell which are stored.
func (m *Machine) resume(now time.Time) {
	m.depth.doubtAll()
	if start := &m.audit.start; !start.caughtUp { // it has begun again, with the depth from before the outage
		start.ready = m.unread()
		start.readyStored = 0
	}
}

// lapse ends a use whose signs have stopped, and what was taken on trust during it.
func (m *Machine) lapse(now time.Time) {
	workerGone := m.count.Consumers == 0 && now.Sub(m.use.signAt) >= quietTime
	uncopiedTraffic := m.audit.inexact() || m.audit.maybeMissed > 0 || m.arrivals.Traces > m.arrivals.Copies
	if !m.inUse() || (workerGone && uncopiedTraffic) {
		m.depth.doubtReturns(m.depth.presumed)
	}

	worked := m.use.sinceOpening
	noWorker := m.deadLetterQueue || (m.errorQueue && m.use.mayBeRedrives())
	m.use.lapse(now, noWorker)
	if worked && !m.use.sinceOpening && m.arrivals.Traces > 0 { // no count has seen a traced message leave
		m.replaced = true
	}
}

func (m *Machine) inUse() bool { return m.signOfUse() != "" || m.options.Style == CopyOnly }

func (m *Machine) unread() int { return min(m.depth.unread(), m.count.Ready) }

func (m *Machine) missed() int { return m.audit.missedEarlier + max(m.audit.missed-m.unread(), 0) }

func (e Ended) apply(m *Machine, now time.Time) Command {
	did := m.doing
	m.doing = Wait
	if did == Wait { // Peek begins to hold without a command
		did = Hold
	}
	if did != Sample && e.Postponed {
		m.want = max(m.want, m.served)
	}
	if e.Postponed {
		return Command{}
	}

	if e.Read > 0 {
		m.requeuedAt = now
		m.depth.staleUntil = now.Add(requeueLag)
	}
	if e.ByGet {
		m.use.ownGets += e.Read
	}
	m.audit.read(e.Read, m.arrivals)
	m.sampled(now, did, e.Read)

	m.depth.read(e, m.arrivals.Copied, did == Sample || m.count.Consumers > 0)
	if did == Sample {
		return Command{}
	}

	m.last = e
	m.lastAt = now
	if m.count.Consumers > 0 || (e.End != source.PassWhole && e.End != source.PassWindow) {
		return Command{}
	}

	m.count.Ready = m.depth.total()
	m.filling.read(now, m.count.Ready)
	m.audit.unackedUnseen = e.HeldElsewhere
	m.heldAtCount = e.HeldElsewhere
	m.depth.removed = 0
	m.replaced = false
	whole := e.Whole()
	m.backlogRead = m.backlogRead || whole
	if whole && !m.owesTraffic() {
		m.wholeAt = now
	}
	return Command{}
}
