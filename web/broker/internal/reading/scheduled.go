package reading

import "time"

// nextReport is the least time between two answers that have different statistics, less the jitter of the requests.
const nextReport = 5*time.Second - CountEvery

const scheduledSign = "a worker subscribes briefly from time to time"

// shortVisits looks for a scheduled worker, which subscribes, takes its jobs and leaves within visitTime.
//
// A count may miss such a visit altogether, but its acks reach the statistics. One visit proves nothing, since a delete
// from a terminal looks the same. A second one does, however much later it comes.
type shortVisits struct {
	// takenAt is when a visit was first known to have taken messages.
	takenAt time.Time
	// otherClientAt is when a client was last there that explains acks: one that fetches, stays, or is known by name.
	otherClientAt time.Time
}

// counted takes in a count that has a consumer.
func (v *shortVisits) counted(now time.Time, current visit, listsWorker bool) {
	if current.long || current.headerglass || listsWorker {
		v.otherClientAt = now
	}
}

// reported takes in statistics. An action holds its messages after it has cancelled, and may ack them for minutes.
func (v *shortVisits) reported(now time.Time, before, s Statistics) {
	fetched := s.Gets > before.Gets && (before.Collected || s.SinceGet < reportTime)
	if fetched || s.OwnAction || (s.Unacked > 0 && before.Unacked > 0) {
		v.otherClientAt = now
	}
}

// took notes that a visit has taken messages at some time after since, and reports whether an earlier one had too. The
// acks of one visit can be spread over two reports.
func (v *shortVisits) took(now, since time.Time) (again bool) {
	again = !v.takenAt.IsZero()
	if again && since.Sub(v.takenAt) < nextReport {
		return false
	}

	v.takenAt = now
	return again
}

// visitTook takes in acks, or a fall that stands for them. On a dead-letter or error queue they are those of a redrive.
func (m *Machine) visitTook(now, since time.Time) {
	u := &m.use
	explained := u.visit.headerglass || now.Sub(u.shortVisits.otherClientAt) < reportTime
	if m.deadLetterQueue || m.errorQueue || m.options.Style == CopyOnly || explained {
		return
	}

	if u.shortVisits.took(now, since) {
		u.note(now, subscriber, scheduledSign)
	}
}
