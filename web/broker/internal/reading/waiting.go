package reading

import "time"

// waitTime is how long messages must stay in a queue to show that no worker is about to take them: eight counts.
const waitTime = 4*time.Second - CountEvery/2

// waiting tells a backlog from the few messages that a busy queue has ready at every count.
type waiting struct {
	counts []unreadCount // the oldest is at least waitTime old, once there is such a count
}

type unreadCount struct {
	at             time.Time
	unread, traces int
}

func (w *waiting) add(count unreadCount) {
	w.counts = append(w.counts, count)
	for len(w.counts) > 1 && count.at.Sub(w.counts[1].at) >= waitTime {
		w.counts = w.counts[1:]
	}
}

// overdue reports whether an unread message has been ready for waitTime. Each trace is of one that has left.
func (w *waiting) overdue() bool {
	if len(w.counts) == 0 {
		return false
	}

	oldest, latest := w.counts[0], w.counts[len(w.counts)-1]
	stayed := oldest.unread - (latest.traces - oldest.traces)
	for _, count := range w.counts {
		stayed = min(stayed, count.unread)
	}
	return stayed > 0 && latest.at.Sub(oldest.at) >= waitTime
}
