package reading

import (
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	// NoTTL is the lifetime of messages that never expire.
	NoTTL = time.Duration(math.MaxInt64)
	// A message that expires while it is held is lost to its worker. Below readableTTL nothing is read unasked, and
	// below repeatableTTL only once.
	readableTTL   = time.Second
	repeatableTTL = 2 * time.Second

	// lieTime is how long messages must stay in a queue to show that no worker polls it: eight counts.
	lieTime = 4*time.Second - CountEvery/2
	// restFactor keeps unasked passes to a tenth of the time.
	restFactor = 9
	// requeueLag is how long a quorum queue may take to count requeued messages as ready again.
	requeueLag = 2 * time.Second
)

// Machine follows one queue.
type Machine struct {
	options  Options
	facts    Facts
	arrivals Arrivals
	count    Count

	opened, countedAt time.Time // of the first and the latest count

	depth    depth
	use      use
	audit    audit
	sampling sampling

	doing     Verb // Wait, Read, Sample or Hold
	want      want
	served    want // by the current pass
	suspended bool
	released  bool // by the user, until the next request

	last        Ended // of the latest pass or hold
	lastAt      time.Time
	requeuedAt  time.Time // when a read of any kind last requeued a message
	backlogRead bool      // no message from before the opening is left to read
	wholeAt     time.Time // see View.GapsClosed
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
	if a.Bindings > 0 && before.Bindings == 0 && !m.wholeAt.IsZero() { // a pass can close the gap
		m.want = max(m.want, wantCheck)
	}
	if a.Traces > before.Traces {
		m.audit.traced(now)
	}
	return Command{}
}

func (s Statistics) apply(m *Machine, now time.Time) Command {
	if m.options.Style == CopyOnly || m.suspended || m.doing == Read || m.doing == Hold || s.Asked.Before(m.requeuedAt) {
		s.Unacked = m.audit.held // the count may include our own
	}
	m.use.statistics(now, s)

	ready := m.depth.total()
	if !m.shared() { // what was copied since the last count is ready too
		ready = m.depth.expected(m.arrivals.Copied)
	}
	if s.Queue == m.arrivals.Queue {
		before := m.audit
		m.audit.observe(now, s, m.arrivals, ready, m.depth.unread())
		// More were published than the depth shows, as after a purge between two counts.
		if before.settled && m.audit.shortfall > before.shortfall && m.depth.unread() == 0 && m.doing == Wait {
			m.use.replaced = true
		}
	}
	return Command{}
}

func (l Lost) apply(m *Machine, _ time.Time) Command {
	m.want = max(m.want, wantCheck)
	m.use.replaced = m.use.replaced || m.depth.total() > 0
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
		m.want = wantRequested
		if m.doing == Sample {
			return m.interrupt()
		}
	case source.Refresh: // the source had ended
		m.released = false
		if !m.inUse() {
			m.want = max(m.want, wantCheck)
		}
		if !m.inUse() && m.facts.Spends { // the page has named that cost
			m.want = wantRequested
		}
		m.use.opened = time.Time{}
	case source.Release:
		m.released = true
		m.want = min(m.want, wantBacklog)
		return m.interrupt()
	case source.MarkUnused:
		m.use.forget(now)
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
		m.audit.tracePaused = true
	}
	return command
}

func (m *Machine) takeCount(now time.Time, c Count) {
	if c.Consumers < m.count.Consumers {
		m.depth.expectReturns(now, m.audit.held)
	}
	m.count = c
	m.countedAt = now
	m.use.consumers(now, c.Consumers, m.options.Asks)

	opening := m.opened.IsZero()
	if opening {
		m.opened = now
	}
	visited := c.Consumers > 0 && !m.inUse() // what a visitor holds comes back
	if m.options.Style == CopyOnly || (!opening && (visited || c.Behind)) {
		return
	}

	if !m.shared() {
		m.depth.doubtRefill(now, c.Ready)
	}
	if fell := m.depth.count(now, c.Ready, m.arrivals.Copied); fell && !c.AtLimit {
		m.use.fall(now)
	}
	if opening {
		m.audit.backlog = m.depth.unread()
	} else if c.Consumers == 0 {
		m.audit.mayHaveReturned(m.depth.unread())
	}
	m.backlogRead = m.backlogRead || (m.depth.unread() == 0 && m.audit.held == 0)
}

func (m *Machine) inUse() bool { return m.use.sign != "" || m.options.Style == CopyOnly }

func (m *Machine) decide(now time.Time) Command {
	switch {
	case m.facts.Refused, m.released:
	case m.holdDue(now):
		m.served, m.want = m.want, wantNothing
		return Command{Verb: Hold}
	case m.passDue(now):
		m.served, m.want = m.want, wantNothing
		return Command{Verb: Read, Plan: m.passPlan()}
	case m.sampleDue(now):
		return Command{Verb: Sample, Plan: Plan{Messages: m.sampling.left, Shared: true, Brief: true, Sample: true}}
	}
	return Command{}
}

// holdDue reports whether holding was asked for, or is the only way to show arrivals at one delivery each.
func (m *Machine) holdDue(now time.Time) bool {
	if m.count.Consumers > 0 || now.Sub(m.use.consumerAt) <= visitTime {
		return false
	}

	allowed := m.want == wantRequested || m.requeuedAt.IsZero() || !m.facts.Spends
	switch m.options.Style {
	case HoldAlone, Peek:
		return allowed
	case Follow:
		blind := m.facts.Uncountable || (m.facts.Counted && m.arrivals.Bindings == 0)
		return allowed && blind && (!m.inUse() || m.scriptConsents())
	}
	return false
}

// scriptConsents reports whether starting an explorer that cannot ask stands for consent to the pass at opening.
func (m *Machine) scriptConsents() bool {
	return !m.options.Asks && m.want == wantBacklog && (m.count.Consumers > 0 || !m.use.polled)
}

func (m *Machine) passDue(now time.Time) bool {
	if m.want == wantRequested {
		return true
	}
	rested := now.Sub(m.lastAt) >= restFactor*m.last.Took
	return m.passWanted(now) && !m.mustLie(now) && rested && (m.depth.dip == 0 || m.options.SharedAccepted)
}

// passWanted reports whether an unasked pass will follow, unless the queue turns out to be in use.
func (m *Machine) passWanted(now time.Time) bool {
	if m.options.Style == Peek || m.options.Style == CopyOnly || m.facts.Refused || m.released || m.suspended {
		return false
	}
	if m.count.Ready > 0 && m.noRepeat() != "" {
		return false
	}

	if m.want == wantBacklog && (m.options.SharedAccepted || m.scriptConsents()) {
		return true
	}
	if m.count.Consumers > 0 || (m.inUse() && !m.options.SharedAccepted) {
		return false
	}

	// Nobody presses Refresh for a script.
	outdated := !m.options.Asks && m.change().Any() && now.Sub(m.lastAt) >= m.options.Cycle
	return m.want != wantNothing || outdated || (m.depth.unread() > 0 && !m.atWindow())
}

// atWindow reports whether another pass would end where the last one did.
func (m *Machine) atWindow() bool {
	return m.last.End == source.PassWindow && m.depth.unread() > 0 && m.count.Ready > m.last.Read
}

// noRepeat says why the queue is not read unasked now, as a clause. It returns "" if it may be.
func (m *Machine) noRepeat() string {
	switch {
	case m.facts.TTL < readableTTL:
		return "messages expire within a second"
	case m.requeuedAt.IsZero():
		return ""
	case m.facts.TTL < repeatableTTL:
		return "messages expire within 2 seconds"
	case m.facts.MayDelay && m.count.Consumers == 0 && m.depth.removed > 0: // requeued messages have not come back
		return "a requeue may start a retry delay"
	}
	return m.facts.NoRepeat
}

// mustLie reports whether the unread messages may yet be taken by a worker that polls.
func (m *Machine) mustLie(now time.Time) bool {
	doubt := !m.audit.latest.Collected || m.depth.removed > 0 || now.Sub(m.use.fellAt) < fallWindow
	if !m.options.Asks {
		doubt = m.want == wantBacklog && m.use.mayBePolled
	}
	alone := m.count.Consumers == 0 && !m.options.SharedAccepted
	return doubt && alone && m.depth.unread() > 0 && now.Sub(m.depth.lyingSince) < lieTime
}

func (m *Machine) passPlan() Plan {
	plan := Plan{Messages: m.count.Ready, Shared: m.count.Consumers > 0}
	plan.Brief = plan.Shared || (m.inUse() && m.facts.TTL < longTTL)
	if plan.Shared && m.depth.unread() == 0 {
		plan.Messages = 0
	}
	return plan
}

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
	m.audit.recognized(e.Read, m.arrivals)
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
	m.audit.held = e.HeldElsewhere
	m.depth.removed = 0
	m.use.replaced = false
	whole := e.End == source.PassWhole && e.HeldElsewhere == 0
	m.backlogRead = m.backlogRead || whole
	if whole && !m.use.ever {
		m.wholeAt = now
	}
	return Command{}
}
