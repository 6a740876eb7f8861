package reading

import "time"

// answerTime is how long a pass waits for a management API that does not say who holds messages.
const answerTime = 2 * waitTime

// filling follows the first arrivals into an empty queue, until a pass has read them.
//
// A worker that polls may start with its first jobs, and the statistics show its gets only many seconds later. Each job
// that it takes lowers the depth, so a wait shows it. But it may take the first before any count has seen that one, and
// work on it for long. Only the queue's unacked messages show that, so they are asked for at the end of the wait.
type filling struct {
	since time.Time // zero unless there are such arrivals
	// askedAt is when the latest statistics were requested. answered and held are what they said.
	askedAt        time.Time
	answered, held bool

	// empty is set if the latest count has found neither a message nor a consumer, and everEmpty if any has.
	empty, everEmpty bool
	// hadJob is set once the first of such arrivals has recorded no failure.
	hadJob bool
}

// count is given the depth without what only seems to have left.
func (f *filling) count(now time.Time, depth, consumers int) {
	switch {
	case depth == 0:
		f.since = time.Time{}
	case f.empty:
		f.since = now
	}

	f.empty = depth == 0 && consumers == 0
	f.everEmpty = f.everEmpty || f.empty
}

// read takes in the depth that a pass has found.
func (f *filling) read(now time.Time, depth int) {
	f.count(now, depth, 0)
	f.since = time.Time{}
}

func (f *filling) statistics(s Statistics) {
	f.askedAt = s.Asked
	f.answered = s.Answered
	f.held = s.Unacked > 0
}

// askAt leaves the answer the time of one count.
func (f *filling) askAt() time.Time { return f.since.Add(waitTime - CountEvery) }

func (f *filling) wantsStatistics(now time.Time) bool {
	due := !f.since.IsZero() && !now.Before(f.askAt()) && now.Sub(f.since) < answerTime
	return due && f.answered && f.askedAt.Before(f.askAt())
}

// unsettled reports whether a worker may yet turn out to take the arrivals.
func (f *filling) unsettled(now time.Time) bool {
	return !f.since.IsZero() && (now.Sub(f.since) < waitTime || f.held || f.wantsStatistics(now))
}

// awaitsFirstJobs reports whether a pass must wait because the queue has just been filled. Dead letters do not
// wait, since no worker does for them.
//
// A name such as orders.error or payment.failed may be that of dead letters or of jobs. Such a queue is read at once,
// and the pass stops if its first message records no failure.
func (m *Machine) awaitsFirstJobs(now time.Time) bool {
	named := m.options.NamedForDeadLetters || (m.options.NamedForFailures && !m.filling.hadJob)
	return m.filling.unsettled(now) && !m.deadLetterQueue && !m.errorQueue && !named
}

// stopsForFirstJobs takes in the first message of a pass. Where no second pass could follow, the first goes on.
func (m *Machine) stopsForFirstJobs(now time.Time, first FirstMessage) bool {
	unasked := m.doing == Read && m.served != wantRequested
	if !unasked || first.Failed || m.facts.NoRepeat != "" || !m.filling.unsettled(now) {
		return false
	}

	m.filling.hadJob = true
	return m.mustWait(now)
}
