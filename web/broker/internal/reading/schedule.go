package reading

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/readcost"
)

const (
	// A message that expires while it is held is lost to its worker. Below readableTTL nothing is read unasked, and
	// below repeatableTTL only once.
	readableTTL   = time.Second
	repeatableTTL = 2 * time.Second

	restFactor     = 9
	shortRest      = 2 * time.Second
	restPerMessage = time.Millisecond
	// rereadEvery spaces the passes that no count calls for. Those that only find out which messages have left also
	// wait rereadPerMessage, or steady expiry would have a deep queue delivered several times a minute.
	rereadEvery      = 12 * time.Second
	rereadPerMessage = 10 * time.Millisecond
)

func (m *Machine) decide(now time.Time) Command {
	switch {
	case m.refused(), m.released:
	case m.holdDue(now):
		m.served, m.want = m.want, wantNothing
		m.consentedAhead = false
		return Command{Verb: Hold, ChecksFirst: m.checksFirst()}
	case m.passDue(now):
		m.served, m.want = m.want, wantNothing
		return Command{Verb: Read, Plan: m.passPlan(), ChecksFirst: m.checksFirst()}
	case m.sampleDue(now):
		return Command{Verb: Sample, Plan: Plan{Messages: m.sampling.left, Shared: true, Brief: true, Sample: true}}
	}
	return Command{}
}

// refused leaves a pass over an empty queue allowed. It subscribes to nothing, and shows that all messages have left.
func (m *Machine) refused() bool {
	empty := m.count.Ready == 0 && m.count.Consumers == 0 && !m.facts.Uncountable
	return m.facts.Refused && (!empty || m.options.Style != Follow)
}

// holdDue leaves a consumer that has just gone the time to return.
func (m *Machine) holdDue(now time.Time) bool {
	awaitsArrivals := m.consentedAhead && (m.count.Ready == 0 || m.mustWait(now))
	return m.holdWanted() && now.Sub(m.use.consumerAt) > visitTime && !awaitsArrivals
}

// holdWanted reports whether holding was asked for, or is the only way to show arrivals at one delivery each.
func (m *Machine) holdWanted() bool {
	if m.facts.Refused {
		return false
	}

	allowed := m.want == wantRequested || m.requeuedAt.IsZero() || !m.facts.Spends
	consented := m.want == wantRequested || !m.awaitsConsent()
	switch m.options.Style {
	case Peek:
		return allowed
	case HoldAlone:
		return allowed && consented
	case Follow:
		// After an outage the count may come before the copy. A hold would outlast that moment, and starve a poller.
		copyReturns := m.arrivals.reconnecting() && m.arrivals.Copies > 0
		blind := m.facts.Uncountable || (m.facts.Counted && m.arrivals.Bindings == 0 && !copyReturns)
		return allowed && blind && consented && (!m.inUse() || (m.readsAtOpening() && m.use.client != poller))
	}
	return false
}

func (m *Machine) passDue(now time.Time) bool {
	if m.want == wantRequested {
		// A pass in its place would show no later arrival, and the next click would cost another delivery.
		holdFollows := m.count.Consumers == 0 && m.holdWanted()
		return !m.facts.Refused && !holdFollows
	}

	steady := m.depth.dip == 0 || m.expiring(now) || m.options.SharedAccepted
	return m.passWanted(now) && !m.mustWait(now) && now.Sub(m.lastAt) >= m.rest() && steady
}

// rest keeps passes to a tenth of the time. On a distant link a pass mostly waits, and costs the broker little.
func (m *Machine) rest() time.Duration {
	return min(restFactor*m.last.Took, max(shortRest, time.Duration(m.last.Read)*restPerMessage))
}

// passWanted reports whether an unasked pass will follow, unless the queue turns out to be in use.
func (m *Machine) passWanted(now time.Time) bool {
	if m.options.Style == Peek || m.options.Style == CopyOnly || m.refused() || m.released || m.suspended {
		return false
	}
	if m.count.Ready > 0 && m.noRepeat() != "" {
		return false
	}

	if m.readsAtOpening() {
		return true
	}
	if m.count.Consumers > 0 || (m.inUse() && !m.options.SharedAccepted) {
		return false
	}

	return m.want != wantNothing || m.outdated(now) || (m.depth.unread() > 0 && !m.atWindow())
}

// outdated reports whether a pass is due because stored messages have left the queue.
func (m *Machine) outdated(now time.Time) bool {
	age := now.Sub(m.lastAt)
	if m.change().Any() && age >= m.options.Cycle && m.fallsHarmless(now) { // nobody presses Refresh for a script
		return true
	}

	wait := rereadEvery
	if !m.replaced { // nothing has arrived unseen
		wait = max(wait, time.Duration(m.count.Ready)*rereadPerMessage)
	}
	fell := m.depth.removed > 0 || m.replaced || m.last.TakenMeanwhile
	return fell && !m.options.Prints && m.fallsHarmless(now) && age >= wait && !m.atWindow()
}

// atWindow reports whether another pass would end where the last one did.
func (m *Machine) atWindow() bool {
	sameLimits := !m.wasBrief || m.passPlan().Brief
	return m.last.End == source.PassWindow && sameLimits && m.depth.unread() > 0 && m.count.Ready > m.last.Read
}

// noRepeat says why the queue is not read unasked now, as a clause. It returns "" if it may be.
func (m *Machine) noRepeat() string {
	switch {
	case m.facts.TTL < readableTTL:
		return "messages expire within a second"
	case m.facts.Delays:
		return readcost.DelayReason
	case m.requeuedAt.IsZero():
		return ""
	case m.facts.TTL < repeatableTTL:
		return "messages expire within 2 seconds"
	case m.facts.MayDelay && m.count.Consumers == 0 && m.depth.removed > 0 && !m.depth.requeueCounted:
		return "a requeue may start a retry delay"
	}
	return m.facts.NoRepeat
}

// mustWait reports whether the unread messages may yet be taken by a worker that polls.
func (m *Machine) mustWait(now time.Time) bool {
	fellLately := m.depth.removed > 0 || now.Sub(m.falls.last) < fallWindow
	doubt := m.mayHaveUnseenPoller() || (fellLately && !m.fallsHarmless(now))

	waited := now.Sub(m.depth.unreadSince)
	if !m.expiring(now) {
		waited = min(waited, now.Sub(m.depth.dippedAt))
	}
	alone := m.count.Consumers == 0 && !m.options.SharedAccepted
	waits := (doubt && waited < waitTime) || m.awaitsFirstJobs(now)
	return waits && !m.options.Prints && alone && m.depth.unread() > 0 && !m.waitSkipped()
}

// isWaiting reports whether only mustWait keeps a pass from beginning.
func (m *Machine) isWaiting(now time.Time) bool {
	return m.passWanted(now) && m.want != wantRequested && m.doing == Wait && m.mustWait(now)
}

// waitSkipped reports whether ShowNow came during the current wait. A message that leaves begins a new one.
func (m *Machine) waitSkipped() bool {
	at := m.skippedAt
	return at.After(m.lastAt) && at.After(m.depth.dippedAt) && !at.Before(m.depth.unreadSince)
}

func (m *Machine) passPlan() Plan {
	plan := Plan{Messages: m.count.Ready, Shared: m.count.Consumers > 0}
	plan.Brief = plan.Shared || (m.inUse() && m.facts.TTL < longTTL)
	// A worker can take a stored message while an unseen one arrives, which only the counters show. Without them, a
	// request has to find out.
	mayBeReplaced := m.audit.maybeMissed > 0 || (!m.audit.latest.Collected && m.served == wantRequested)
	if plan.Shared && m.depth.unread() == 0 && !mayBeReplaced {
		plan.Messages = 0
	}
	return plan
}
