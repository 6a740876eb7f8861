package reading

import "time"

// Every page and command reads waiting messages unasked only if that harms nobody. Package readcost says what a read
// would cost. This file decides whether the signs show an application that would pay it.
//
// A page follows the signs of use for as long as it is open. A command has only the moment at which it starts, and
// often runs from cron on a dead-letter queue, where acks and gets are those of an earlier redrive. So for a command,
// only a subscriber that is known to be an application makes a dead-letter queue in use.

// identifyTime is how long the statistics may take to list a new consumer. They are collected every 5 seconds.
const identifyTime = 7 * time.Second

// Framework names one whose worker a mark harms.
type Framework string

// The frameworks.
const (
	// Symfony counts a redelivery as a failure, and without retries never handles the job.
	Symfony Framework = "Symfony Messenger"
	// Watermill refuses the integer header that a quorum queue adds to a requeued message.
	Watermill Framework = "Watermill"
)

// FirstMessage is what the first delivery of a read shows. A stopped worker leaves no other sign.
type FirstMessage struct {
	// Publisher is empty unless it is one of the frameworks above.
	Publisher Framework
	// Failed is set if it records a failure. AtRest is set if that was its last: a delayed job or a retry has one too.
	Failed, AtRest bool
	// Counted is set if its queue adds a delivery count to what is requeued.
	Counted bool
	// Marked is set if it came as redelivered.
	Marked bool
}

// harmedByMark returns the sign of use as a clause, or "".
func (f FirstMessage) harmedByMark(deadLetterQueue bool) string {
	fragile := f.Publisher == Symfony || (f.Publisher == Watermill && f.Counted)
	if !fragile || f.AtRest || (f.Failed && deadLetterQueue) {
		return ""
	}
	return "its first message is a job of " + string(f.Publisher) + ", whose worker may only be stopped"
}

// The answer to a FirstMessage is Interrupt if nothing more may be read.
func (f FirstMessage) apply(m *Machine, now time.Time) Command {
	m.use.job = f.harmedByMark(m.deadLetterQueue)
	if m.use.job == "" && !m.stopsForFirstJobs(now, f) {
		return Command{}
	}
	return Command{Verb: Interrupt}
}

func (m *Machine) commandOnDeadLetters() bool { return m.options.Prints && m.deadLetterQueue }

// mayHaveUnseenPoller reports whether only a wait would show a worker that polls. As for a command, a dead-letter queue
// is taken to have none until messages leave it.
func (m *Machine) mayHaveUnseenPoller() bool {
	return !m.audit.latest.Collected && !m.options.NamedForDeadLetters && !m.deadLetterQueue && !m.readMessagesStay()
}

// readMessagesStay reports whether the latest pass has read messages, and none has left since. A poller would take
// those before any later arrival, so another wait would show nothing new.
func (m *Machine) readMessagesStay() bool {
	left := m.depth.dippedAt.After(m.lastAt) || m.replaced || m.last.TakenMeanwhile
	return m.last.Read > 0 && m.last.Whole() && !left
}

// signOfUse returns a clause, or "" for an unused queue.
func (m *Machine) signOfUse() string {
	if m.commandOnDeadLetters() {
		return m.use.reasonAtRest()
	}
	return m.use.reason()
}

// awaitsConsent reports whether the waiting messages are read only on request.
func (m *Machine) awaitsConsent() bool {
	return (m.inUse() && !m.options.SharedAccepted) || m.facts.Delays
}

// readsAtOpening reports whether the backlog is read even beside a consumer.
func (m *Machine) readsAtOpening() bool {
	return m.want == wantBacklog && (m.options.SharedAccepted || (m.commandOnDeadLetters() && !m.inUse()))
}

// checksFirst reports whether the read that has just been commanded must stop at a FirstMessage that shows use. A
// click on Refresh, or one that accepts a delivery count, says nothing about a worker that the page has not named.
func (m *Machine) checksFirst() bool {
	consented := (m.served == wantRequested && m.consented) || m.options.SharedAccepted || m.options.Style == Peek
	return !consented && !m.use.vouched && !m.commandOnDeadLetters()
}

// Role is what a queue's name and wiring say of its messages.
type Role uint8

// The roles.
const (
	Work             Role = iota
	MaybeDeadLetters      // such as payment.failed
	DeadLetters
)

// Opening is what a reader knows that reads a queue once.
type Opening struct {
	Count
	// Statistics has the unacked messages of this moment.
	Statistics Statistics
	Role       Role
	// Waited is how long the consumers or the unacked messages have been there.
	Waited time.Duration
}

// Use is the decision about an Opening. The zero value lets the reader go on to the first message.
type Use struct {
	// Sign is a clause on the application that uses the queue.
	Sign string
	// Passing is set if the Sign may be another reader, which will have left or been named in a few seconds.
	Passing bool
	// UnlessFailed is set if the Sign is one that redrives leave too, so that a failure as the first message refutes it.
	UnlessFailed bool
}

// Use applies a page's signs to a single moment.
func (o Opening) Use(now time.Time) Use {
	s := o.Statistics
	s.Asked = now
	if o.Consumers > 0 { // it is judged as a visit
		s.Unacked = 0
	}

	var u use
	u.consumers(now.Add(-o.Waited), o.Consumers)
	u.statistics(now, s, Options{})
	u.consumers(now, o.Consumers)
	u.lapse(now, false)

	visitor := o.Consumers > 0 && !u.listsWorker
	present := (o.Consumers > 0 && u.listsWorker) || u.polledLately(now)
	switch {
	case o.Role == DeadLetters:
		return Use{Sign: u.reasonAtRest()}
	case u.client == nobody && (o.Consumers == 0 || u.visit.headerglass):
		return Use{}
	case present:
		return Use{Sign: u.sign}
	case o.Role == MaybeDeadLetters && visitor:
		return Use{Sign: subscribedSign, UnlessFailed: true}
	case o.Role == MaybeDeadLetters:
		return Use{Sign: u.sign, UnlessFailed: true}
	case u.client == nobody:
		return Use{Sign: subscribedSign, Passing: !u.visit.long || (s.Answered && o.Waited < identifyTime)}
	}
	return Use{Sign: u.sign, Passing: s.Unacked > 0 && o.Waited <= visitTime}
}

// After returns the sign of use once the first message is known, or "" if reading may go on.
func (u Use) After(first FirstMessage) string {
	if u.UnlessFailed && !first.Failed {
		return u.Sign + ", and its first message records no failure"
	}
	return first.harmedByMark(false)
}
