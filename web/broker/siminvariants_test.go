package broker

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
	// simLongestHold is that of a pass over the slowest channel.
	simLongestHold = 30 * time.Second
)

// simEvidence is what the invariants remember.
type simEvidence struct {
	openedAt    time.Time
	connectedAt time.Time // zero while the reader is not following
	racedAt     time.Time // when copies last overtook a count, and so hid as much growth from it
	stored      map[string]bool
	lastSeq     uint64
	status      source.Status
	coverage    sources.Coverage
	summary     string
	wasComplete bool

	knownInUse string // why the reader must know
	consents   int    // that no pass has used yet
	passes     int
}

func (s *simulation) hasStatistics() bool { return !s.broker.NoAPI && !s.broker.NoStatistics }

func (s *simulation) noteOpening() {
	s.openedAt = time.Now()
	if s.worker == nil || (s.broker.Quorum && s.worker.polls && s.worker.job == simStuck) { // which looks like a visitor
		return
	}
	if s.hasStatistics() && time.Since(s.worker.since) > 2*simStatisticsInterval {
		s.knownInUse = "the statistics showed a worker at the opening"
	}
}

// check needs mu, as the other checks do.
func (s *simulation) check(status source.Status) {
	s.status = status
	s.coverage = sources.CoverageOfReading(status)
	s.checkStoredOnce()
	s.noteStatus()
	s.noteUse()
	s.wasComplete = s.wasComplete || s.coverage.Why == ""

	for _, m := range s.broker.published {
		if m.heldByReader() && time.Since(m.heldSince) > simLongestHold {
			s.fail("message %d is not requeued", m.id)
		}
		if s.coverage.Why == "" && !s.stored[m.body()] && s.owes(m) {
			s.fail("complete without message %d, published at %.2f (gone: %t)", m.id, m.publishedAt.Sub(s.began).Seconds(), m.gone)
		}
	}
}

func (m *simMessage) heldByReader() bool { return m.holder != nil && m.holder.channel != nil }

func (s *simulation) checkStoredOnce() {
	snapshot := s.archive.Snapshot()
	for m := range snapshot.Forward(s.lastSeq) {
		body := string(m.Body())
		if s.stored[body] {
			s.fail("message %s is stored twice", body)
		}
		s.stored[body] = true
	}
	s.lastSeq = snapshot.Last()
}

func (s *simulation) noteStatus() {
	status := s.status
	summary := fmt.Sprintf("%s %s, incomplete: %q", status.Mode, status.State, s.coverage.Why)
	if f := status.Following; f != nil {
		summary += fmt.Sprintf(", in use: %q, unverified: %.40q, bypass: %t", f.InUse, f.Unverified, f.Bypass != nil)
	}
	if summary != s.summary {
		s.note("    %s; stored %d, unread %d, held elsewhere %d", summary, len(s.stored), status.Unread, status.HeldElsewhere)
	}
	s.summary = summary
}

func (s *simulation) noteUse() {
	following := s.status.Following
	if following == nil || s.status.State != source.Consuming {
		s.connectedAt = time.Time{}
		return
	}
	if s.connectedAt.IsZero() {
		s.connectedAt = time.Now()
	}

	if following.InUse != "" {
		s.knownInUse = following.InUse
	} else if s.subscribedFor(simVisit) && time.Since(s.connectedAt) > simVisit {
		s.knownInUse = "a subscriber has stayed"
	}
}

func (s *simulation) subscribedFor(d time.Duration) bool {
	return s.worker != nil && !s.worker.polls && time.Since(s.worker.since) > d
}

// owes reports whether a complete answer must have the message by now.
func (s *simulation) owes(m *simMessage) bool {
	age := time.Since(m.publishedAt)
	untouched := !slices.ContainsFunc(s.broker.published, func(m *simMessage) bool { return m.gone || m.worked })

	switch {
	case s.coverage.ReadyOnly && m.worked:
		return false
	case s.kind == simSnapshot:
		return !m.gone && m.publishedAt.Before(s.openedAt)
	case !m.gone && m.publishedAt.Before(s.openedAt) && (!m.worked || age > simStatisticsInterval):
		return true
	case untouched:
		return age > simCountLag && time.Since(s.racedAt) > simCountLag
	case !s.hasStatistics() && s.knownInUse == "":
		// One message can replace another between two counts, and nothing else would show it.
		return !m.gone && m.publishedAt.Before(s.openedAt)
	case m.gone && s.knownInUse == "" && (s.worker == nil || time.Since(s.worker.since) < simStatisticsLag):
		return false // after a short visit, the answer is about the messages that are left
	case m.gone:
		return m.worked && m.publishedAt.After(s.openedAt.Add(simCountLag)) && age > simStatisticsLag
	}
	return age > simStatisticsLag
}

// checkConsent is called for each subscription to the queue. A pass has several, and holds messages in between.
func (s *simulation) checkConsent() {
	subscribed := slices.ContainsFunc(s.broker.queue.consumers, func(c *simConsumer) bool { return c.channel != nil })
	if subscribed || slices.ContainsFunc(s.broker.published, (*simMessage).heldByReader) {
		return
	}
	s.passes++
	s.note("    a pass begins with %d ready", len(s.broker.queue.ready))

	switch {
	case s.kind != simAsking:
	case s.consents > 0:
		s.consents--
	case s.knownInUse != "":
		s.fail("read without consent, although %s", s.knownInUse)
	case s.subscribedFor(simCountLag):
		s.fail("read without consent beside a subscriber")
	}
}

// expect fails unless the condition holds, which is evaluated under mu.
func (s *simulation) expect(what string, holds func() bool) {
	s.broker.do(func() {
		if !holds() {
			s.fail("want %s; %d of %d are stored after %d passes, unseen: %+v", what, len(s.stored), len(s.broker.published), s.passes, s.status.Unseen())
		}
	})
}

func (s *simulation) expectAllStored() {
	s.expect("every message stored", func() bool { return len(s.stored) == len(s.broker.published) })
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
		marked := 0
		for _, m := range s.broker.published {
			if m.marked {
				marked++
			}
		}
		return marked == want
	})
}
