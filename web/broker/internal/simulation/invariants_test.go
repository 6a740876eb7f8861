package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// What the invariants allow for.
const (
	// simCountLag is one interval between counts, and the longest transit of a copy.
	simCountLag = time.Second
	// simStatisticsLag is how long a message that no count shows may be missing from a complete answer.
	simStatisticsLag = 20 * time.Second
	// simVisit is how long a subscriber must stay to be known as a worker.
	simVisit = 3*time.Second + 2*simCountLag
	// simLongestTransit is that of a delivery from the queue.
	simLongestTransit = 2 * time.Second
	// simLongestHold is that of a pass over the slowest channel.
	simLongestHold = 30 * time.Second
)

// simEvidence is what the invariants remember.
type simEvidence struct {
	openedAt    time.Time
	connectedAt time.Time      // zero while the reader is not following
	racedAt     time.Time      // when copies last overtook a count, and so hid as much growth from it
	stored      map[string]int // by body
	storedCount int
	lastSeq     uint64
	status      source.Status
	coverage    sources.Coverage
	summary     string
	wasComplete bool

	knownInUse  string // why the reader must know
	workerKnown bool   // so what the worker has taken belongs to a complete answer, even after it has left
	consents    int    // that no pass has used yet
	costlyReads int    // that were allowed, where each costs a delivery
	passes      int
	passAt      time.Time // of the latest
	followed    bool      // at any time
	acting      bool      // the explorer has suspended its reader
}

func (s *simulation) noteOpening() {
	s.openedAt = time.Now()
	if s.broker.CountAccepted {
		s.costlyReads++
	}
	if s.worker == nil || (s.broker.Quorum && s.worker.polls && s.worker.job == simStuck) { // which looks like a visitor
		return
	}
	if s.broker.hasCounters() && s.worker.inStatistics() {
		s.knownInUse = "the statistics showed a worker at the opening"
		s.workerKnown = true
	}
}

// noteConsent lets the queue count as unused until a worker shows itself again.
func (s *simulation) noteConsent() {
	s.consents++
	s.costlyReads++
	s.knownInUse = ""
	s.consentAt = time.Now()
}

// check needs mu, as the other checks do.
func (s *simulation) check(status source.Status) {
	s.status = status
	s.coverage = sources.CoverageOfReading(status)
	s.checkStoredOnce()
	s.noteStatus()
	s.noteUse()
	s.wasComplete = s.wasComplete || s.coverage.Why == ""

	s.checkReads()
	if s.coverage.Why != "" {
		return
	}
	if m := s.firstMissing(s.owes); m != nil {
		s.fail("complete without %s", s.describe(m))
	}
}

func (s *simulation) checkReads() {
	costly := s.broker.requeueCounts()
	mayHold := costly && s.kind != simSnapshot && !s.subscribedFor(simVisit) // each arrival then costs only one delivery
	for _, m := range s.broker.published {
		if m.heldByReader() && !mayHold && time.Since(m.heldSince) > simLongestHold {
			s.fail("message %d is not requeued", m.id)
		}
		if costly && m.received > s.costlyReads {
			s.fail("message %d has lost %d deliveries to %d consents", m.id, m.received, s.costlyReads)
		}
	}
}

// firstMissing returns a wanted message that is not stored, or nil. Identical messages stand in for each other.
func (s *simulation) firstMissing(wanted func(*simMessage) bool) *simMessage {
	if s.storedCount == len(s.broker.published) {
		return nil
	}

	needed := map[string]int{}
	for _, m := range s.broker.published {
		unique := s.stored[m.body] > 0 && !m.twin
		if unique || !wanted(m) {
			continue
		}
		needed[m.body]++
		if needed[m.body] > s.stored[m.body] {
			return m
		}
	}
	return nil
}

func (s *simulation) describe(m *simMessage) string {
	return fmt.Sprintf("message %d (%s), published at %.2f (gone: %t)", m.id, m.body, m.publishedAt.Sub(s.began).Seconds(), m.gone)
}

func (m *simMessage) heldByReader() bool { return m.holder != nil && m.holder.channel != nil }

func (s *simulation) checkStoredOnce() {
	snapshot := s.archive.Snapshot()
	for m := range snapshot.Forward(s.lastSeq) {
		body := string(m.Body())
		s.stored[body]++
		s.storedCount++
		if s.stored[body] > s.broker.countOf(func(m *simMessage) bool { return m.body == body }) {
			s.fail("message %s is stored twice", body)
		}
	}
	s.lastSeq = snapshot.Last()
}

func (s *simulation) noteStatus() {
	status := s.status
	summary := fmt.Sprintf("%s %s, incomplete: %q", status.Mode, status.State, s.coverage.Why)
	if f := status.Following; f != nil {
		summary += fmt.Sprintf(", in use: %q, worker: %t, unverified: %.40q, bypass: %t", f.InUse, f.Worker, f.Unverified, f.Bypass != nil)
	}
	if summary != s.summary {
		s.note("    %s; stored %d, unread %d, held elsewhere %d", summary, s.storedCount, status.Unread, status.HeldElsewhere)
	}
	s.summary = summary
}

func (s *simulation) noteUse() {
	following := s.status.Following
	if following == nil && s.status.State.Ready() { // the answer of a hold is about the messages that are in the queue
		s.workerKnown = false
	}
	if following == nil || s.status.State != source.Consuming || s.acting {
		s.connectedAt = time.Time{}
		return
	}
	if s.connectedAt.IsZero() {
		s.connectedAt = time.Now()
	}

	s.followed = true

	stayed := s.subscribedFor(simVisit) && time.Since(s.connectedAt) > simVisit
	polled := following.InUse != "" && s.worker != nil && s.worker.inStatistics() && s.worker.job != simStuck
	switch {
	case time.Since(s.consentAt) < simVisit:
	case stayed:
		s.knownInUse = "a subscriber has stayed"
		s.subscriberSeenAt = time.Now()
	case polled:
		s.knownInUse = following.InUse
	}

	lapsed := s.broker.DeadLetters && following.InUse == ""
	s.workerKnown = (s.workerKnown || s.knownInUse != "") && !lapsed
}

// stillInUse reports whether an earlier sign of use must last. That of a poller has no exact time.
func (s *simulation) stillInUse() bool {
	if !s.broker.DeadLetters {
		return true
	}
	polling := s.worker != nil && s.worker.polls && s.worker.job != simStuck && s.broker.hasCounters() && s.worker.inStatistics()
	return polling || time.Since(s.subscriberSeenAt) < simDeadLetterUse-simCountLag
}

func (s *simulation) subscribedFor(d time.Duration) bool {
	return s.worker != nil && !s.worker.polls && time.Since(s.worker.since) > d
}

// owes reports whether a complete answer must have the message by now.
func (s *simulation) owes(m *simMessage) bool {
	age := time.Since(m.publishedAt)
	untouched := len(s.broker.removals) == 0 && !s.broker.touched
	countLag := simCountLag + 2*s.broker.ReplyTime

	switch {
	case s.coverage.ReadyOnly && m.worked:
		return false
	case s.status.Following == nil && s.inTransit(m) && m.publishedAt.After(s.openedAt) && age < simCountLag+2*simLongestTransit:
		return false // no count shows an arrival that is in flight to a hold, perhaps after waiting for the one before
	case s.kind == simSnapshot:
		return !m.gone && m.publishedAt.Before(s.openedAt)
	case m.deliveries > m.reads && time.Since(s.racedAt) <= countLag:
		return false // a copy that overtakes a count hides another client's requeue from it, as it hides an arrival
	case !m.gone && m.publishedAt.Before(s.openedAt) && (!m.worked || age > simStatisticsInterval):
		return true
	case untouched:
		return age > countLag && time.Since(s.racedAt) > countLag
	case !s.broker.hasCounters() && !s.workerKnown:
		// One message can replace another between two counts, and nothing else would show it.
		return !m.gone && m.publishedAt.Before(s.openedAt)
	case m.gone && !s.workerKnown && (s.worker == nil || time.Since(s.worker.since) < simStatisticsLag):
		return false // after a short visit, the answer is about the messages that are left
	case m.gone:
		return m.worked && m.publishedAt.After(s.openedAt.Add(s.openingTime())) && age > simStatisticsLag
	}
	return age > simStatisticsLag
}

// inTransit reports whether the message is on its way to the reader, or waits for the prefetch window behind one that is.
func (s *simulation) inTransit(m *simMessage) bool {
	return m.heldByReader() || (m.waits() && slices.ContainsFunc(s.broker.published, func(ahead *simMessage) bool {
		return ahead.heldByReader() && slices.Contains(ahead.holder.channel.inFlight, ahead)
	}))
}

// openingTime is how long the reader may take to bind its temporary queue.
func (s *simulation) openingTime() time.Duration {
	const replies, responses = 30, 10
	return simCountLag + replies*s.broker.ReplyTime + responses*s.broker.ResponseTime
}

// checkConsent is called for each subscription to the queue. A pass has several, and holds messages in between.
func (s *simulation) checkConsent() {
	subscribed := slices.ContainsFunc(s.broker.queue.consumers, func(c *simConsumer) bool { return c.channel != nil })
	if subscribed || slices.ContainsFunc(s.broker.published, (*simMessage).heldByReader) {
		return
	}
	s.passes++
	s.passAt = time.Now()
	s.note("    a pass begins with %d ready", len(s.broker.queue.ready))

	switch {
	case s.kind == simSnapshot, s.kind == simPeeking:
	case s.consents > 0:
		s.consents--
	case s.knownInUse != "" && s.stillInUse():
		s.fail("read without consent, although %s", s.knownInUse)
	case s.subscribedFor(simCountLag):
		s.fail("read without consent beside a subscriber")
	}
}

// expect fails unless the condition holds, which is evaluated under mu.
func (s *simulation) expect(what string, holds func() bool) {
	s.broker.do(func() {
		if !holds() {
			s.fail("want %s; %d of %d are stored after %d passes, unseen: %+v", what, s.storedCount, len(s.broker.published), s.passes, s.status.Unseen())
		}
	})
}

func (s *simulation) expectAllStored() {
	s.expect("every message stored", func() bool { return s.storedCount == len(s.broker.published) })
}

func (s *simulation) expectComplete() {
	s.expectAllStored()
	s.expect("a complete answer", func() bool { return s.coverage.Why == "" })
	s.expect("nothing held", func() bool { return !slices.ContainsFunc(s.broker.published, (*simMessage).heldByReader) })
}

func (s *simulation) expectIncomplete() {
	s.expect("an incomplete answer", func() bool { return s.coverage.Why != "" })
}

func (s *simulation) expectNeverComplete() {
	s.expect("no complete answer at any time", func() bool { return !s.wasComplete })
}

func (s *simulation) expectMarked(want int) {
	s.expect(fmt.Sprint(want, " messages marked as redelivered"), func() bool {
		return s.broker.countOf(func(m *simMessage) bool { return m.reads > 0 }) == want
	})
}
