package reading

import "time"

// fallWindow is the time in which two falls of the depth belong to one series.
const fallWindow = time.Minute

// falls has the times at which messages have left the queue.
//
// A count cannot tell a poller from expiry, a purge or a redrive, and reading a poller's queue marks its jobs. The
// statistics can, since only the poller sends basic.get, but they lag. So a fall is harmless once statistics from
// statisticsLag later have given no sign of use.
type falls struct {
	first, last time.Time // of the latest series
	// reportedUntil is the time up to which the statistics have reported every get.
	reportedUntil time.Time
}

// add reports whether the fall continues a series.
func (f *falls) add(now time.Time) (again bool) {
	again = now.Sub(f.last) < fallWindow
	if !again {
		f.first = now
	}
	f.last = now
	return again
}

// fell takes in a fall that a count has shown. Without statistics, a fall after a visit has to stand for acks, and
// a second one of any other kind for a poller.
func (m *Machine) fell(now time.Time) {
	again := m.falls.add(now)
	byConsumer := now.Sub(m.use.consumerAt) <= visitTime
	inOutage := now.Sub(m.use.resumedAt) <= visitTime

	switch {
	case m.audit.latest.Collected, m.expiring(now):
	case inOutage: // no new sign, but a client that is already known may have taken unseen messages
		m.use.everWorked = m.use.everWorked || m.use.client != nobody
	case byConsumer:
		m.visitTook(now, now)
	case m.errorQueue && m.count.Ready == 0: // a redrive between two counts; a poller would have no job left to mark
	case again:
		m.use.note(now, poller, fallsSign)
	}
}

// expiring reports whether falls are put down to the TTL without waiting for statistics. Under steady expiry there is
// always a fall that they have not covered yet.
func (m *Machine) expiring(now time.Time) bool {
	if m.facts.TTL == NoTTL {
		return false
	}

	f := m.falls
	seriesCleared := now.Sub(f.last) < fallWindow && m.clearedByStatistics(f.first)
	return m.deadLetterQueue || seriesCleared
}

func (m *Machine) clearedByStatistics(fall time.Time) bool {
	return !m.falls.reportedUntil.Before(fall) && m.use.signAt.Before(fall.Add(-visitTime))
}

// fallsHarmless reports whether no application is behind the latest fall, if there was one.
func (m *Machine) fallsHarmless(now time.Time) bool {
	last := m.falls.last
	quietDeadLetters := m.deadLetterQueue && now.Sub(last) >= quietTime
	return last.IsZero() || quietDeadLetters || m.expiring(now) || m.clearedByStatistics(last)
}
