package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// The invariants would let a reader show nothing for ever. Liveness is the other half: a minute after the last
// disturbance the archive agrees with the queue, or the status gives a reason that is still true, and following its
// advice ends that reason.

const (
	simRecovery = time.Minute
	// simShowsWithin is how long an arrival may take to be stored when nothing else happens.
	simShowsWithin = 7 * time.Second

	// simDeadLetterUse is how long a dead-letter queue stays in use after the last sign.
	simDeadLetterUse = 30 * time.Second
)

// simUse is what a reader may take for an application's use of the queue.
type simUse struct {
	subscriberLeftAt, pollerLeftAt time.Time
	subscriberSeenAt               time.Time // by the reader, for certain
	consentAt                      time.Time
	gets                           simCounter // by a person
	redrives                       int        // by another process
}

func (s *simulation) noteDeparture() {
	if s.worker.polls {
		s.pollerLeftAt = time.Now()
	} else {
		s.subscriberLeftAt = time.Now()
	}
	s.worker = nil

	if !s.followed { // it may have left before the first request
		s.knownInUse = ""
		s.workerKnown = false
	}
}

// expectLive ends a history. exchange is where the last arrivals are published.
func (s *simulation) expectLive(exchange string) {
	s.slow(simFaults{})
	s.awaitRest()
	s.wait(simRecovery)
	if s.refusedAtOpening() || s.gaveUp() {
		return
	}

	s.broker.do(s.checkReasons)
	s.followAdvice(exchange)
	s.expectArrivalsShown(exchange)
}

// awaitRest waits for the disturbances that are still to come: a worker's jobs, and expiry.
func (s *simulation) awaitRest() {
	b := s.broker
	for moving := true; moving && !s.t.Failed(); s.wait(time.Second) {
		b.do(func() {
			working := s.worker != nil && s.worker.job != simStuck && len(s.worker.pending) > 0
			moving = b.down || working || (b.TTL > 0 && len(b.queue.ready) > 0)
		})
	}
}

// refusedReads reports whether only a flag, and no click, accepts what a read costs.
func (s *simulation) refusedReads() bool {
	b := s.broker
	return b.requeueCounts() && (b.NoAPI || (s.kind != simAsking && !b.CountAccepted))
}

func (s *simulation) refusedAtOpening() bool { return s.refusedReads() && !s.followed }

// gaveUp reports whether the reader has rightly stopped, because each of several lost connections has cost a delivery.
func (s *simulation) gaveUp() bool {
	const mostCutReads = 2 // patienceBarren in web/broker
	return s.cutReads >= mostCutReads && s.status.Kind == broker.KindUndeliverable
}

func (s *simulation) readsAreCostly() bool {
	// Without the API, messages that leave right after a pass look like those that wait for a retry delay.
	b := s.broker
	mayDelay := b.Quorum && b.NoAPI && b.removals.before(s.passAt.Add(simLongestHold/3)) > b.removals.before(s.passAt)
	return b.requeueCounts() || s.counted || mayDelay
}

func (m *simMessage) waits() bool { return !m.gone && (m.holder == nil || m.heldByReader()) }

// checkReasons needs mu, as do the functions that it calls.
func (s *simulation) checkReasons() {
	status := s.status
	following := s.following()
	unshown := s.firstMissing((*simMessage).waits)
	subscribed := s.worker != nil && !s.worker.polls
	polls := s.worker != nil && s.worker.job != simStuck && s.broker.hasCounters()

	switch {
	case !status.State.Ready() && status.State != source.Paused && (status.State != source.AwaitingConsent || !status.Scan.Asking):
		s.fail("still %s: %s", status.State, status.Error)
	case following.InUse != "" && !s.mayBeInUse():
		s.fail("still in use, because %s", following.InUse)
	case following.Worker && s.worker == nil:
		s.fail("a worker is reported that has left")
	case !following.Worker && (subscribed || polls):
		s.fail("the worker is not reported")
	case following.Bypass != nil && s.worker == nil:
		s.fail("a warning of unseen traffic without a worker")
	case following.Reading || following.Waiting || (following.JustArrived && status.Unread > 0):
		s.fail("still about to read: %+v", following)
	case status.HeldElsewhere > 0 && s.worker == nil:
		s.fail("%d messages are reported as held by a client that has left", status.HeldElsewhere)
	case status.Scan.Asking && unshown == nil && !s.wasCutOff && !s.broker.touched && len(s.broker.removals) == 0:
		s.fail("a question, although every message is stored")
	}

	difference := s.difference()
	mayAsk := status.Refreshable() && !s.fallsAreHarmless()
	if difference != "" && following.InUse == "" && !mayAsk && !s.readsAreCostly() {
		s.fail("without a reason, %s", difference)
	}
	if unshown != nil && s.coverage.Why == "" {
		s.fail("still complete without %s", s.describe(unshown))
	}
}

// fallsAreHarmless reports whether the reader can know that rereading marks no worker's jobs.
func (s *simulation) fallsAreHarmless() bool {
	worked := !s.subscriberLeftAt.IsZero() || !s.pollerLeftAt.IsZero() || len(s.gets) > 0
	return s.broker.DeadLetters || (s.broker.hasCounters() && !worked)
}

// following is empty while the reader holds the messages.
func (s *simulation) following() source.Following {
	if s.status.Following == nil {
		return source.Following{}
	}
	return *s.status.Following
}

// mayBeInUse is the rule of how long a sign of use lasts, a minute or more after the last one.
func (s *simulation) mayBeInUse() bool {
	b := s.broker
	knownAsDeadLetters := b.DeadLetters && (!b.NoAPI || s.storedCount > 0)
	if s.worker != nil || knownAsDeadLetters {
		return s.worker != nil
	}

	// Statistics that come after the click may still show what happened before it.
	vouched := s.consentAt.Add(-simStatisticsLag)
	polled := s.pollerLeftAt.After(vouched) || twiceInAMinute(s.gets, vouched)
	subscribed := s.subscriberLeftAt.After(vouched)
	if !b.hasCounters() { // a fall is all that a poller leaves behind
		polled = polled || twiceInAMinute(b.removals, vouched) || (s.redrives > 0 && len(b.removals) > 0)
	}
	if b.NoAPI || b.NoStatistics { // consumers have no tags
		subscribed = subscribed || s.redrives > 0
	}

	return polled || subscribed
}

// twiceInAMinute needs only the second event to be after since: a click does not end the sign that it has just given.
func twiceInAMinute(events simCounter, since time.Time) bool {
	events = slices.CompactFunc(slices.Clone(events), time.Time.Equal)
	for i := 1; i < len(events); i++ {
		if !events[i].Before(since) && events[i].Sub(events[i-1]) < time.Minute+simStatisticsLag {
			return true
		}
	}
	return false
}

// difference says how the archive differs from the queue, or returns "".
func (s *simulation) difference() string {
	if m := s.firstMissing((*simMessage).waits); m != nil {
		return "the archive lacks " + s.describe(m)
	}

	surplus := map[string]int{}
	for stored := range s.archive.Snapshot().Forward(0) {
		if !stored.Left() {
			surplus[string(stored.Body())]++
		}
	}
	for _, m := range s.broker.published {
		if !m.gone {
			surplus[m.body]--
		}
	}

	for _, m := range s.broker.published {
		switch {
		case surplus[m.body] > 0 && s.worker == nil:
			return fmt.Sprint(s.describe(m), " is not marked as left")
		case surplus[m.body] < 0 && m.waits() && s.worker == nil:
			return fmt.Sprint(s.describe(m), " is marked as left")
		}
	}
	return ""
}

func (s *simulation) followAdvice(exchange string) {
	var differs bool
	s.broker.do(func() { differs = s.difference() != "" || (s.following().InUse != "" && s.worker == nil) })

	switch {
	case !differs, s.refusedReads():
	case s.consent():
		s.wait(simRecovery / 4)
		s.broker.do(s.checkAgreement)
		s.expect("an unused queue", func() bool { return s.worker != nil || s.following().InUse == "" })
	default:
		s.expect("a button that shows what waits", func() bool { return s.firstMissing((*simMessage).waits) == nil })
	}

	warned := s.following().Bypass != nil
	// Without the API only a trace shows that tracing is on, and a stuck worker causes none.
	if warned && (!s.broker.NoAPI || s.worker.job != simStuck) {
		s.trace(true)
		s.trickle(exchange, 15, 2*time.Second)
		s.expect("no warning once tracing is on", func() bool { return s.following().Bypass == nil })
	}
}

func (s *simulation) checkAgreement() {
	if difference := s.difference(); difference != "" {
		s.fail("%s", difference)
	}
}

// expectArrivalsShown catches a reader that agrees with the queue only because nothing has arrived.
func (s *simulation) expectArrivalsShown(exchange string) {
	first := len(s.broker.published)
	s.publish(exchange, 3)
	s.wait(simShowsWithin + s.openingTime())

	s.expect("new arrivals to be stored", func() bool {
		copied := exchange != "" && !s.broker.NoAPI
		traced := s.broker.tracing && s.worker != nil && s.worker.job != simStuck && s.worker.job < time.Second
		read := s.worker == nil && s.following().InUse == "" && !s.readsAreCostly()
		if !copied && !traced && !read {
			return true
		}
		return s.firstMissing(func(m *simMessage) bool { return m.id >= first }) == nil
	})
}
