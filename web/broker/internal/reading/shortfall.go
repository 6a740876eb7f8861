package reading

import "time"

// shortfall keeps the result of a comparison until the counters can refute it. They lag, so each message that is seen
// later seems to make up for an unseen one, until it is reported too.
type shortfall struct {
	unseen int  // by the latest comparison
	most   int  // at a call of rise
	lasts  bool // two in a row have found it, so it was no copy or trace in flight
	seen   int
	seenAt time.Time // when seen last rose
}

// observe is given how many unseen messages have left the queue.
func (s *shortfall) observe(now time.Time, unseen, seen int, caughtUp bool) {
	if seen != s.seen {
		s.seen = seen
		s.seenAt = now
	}

	switch {
	case unseen > 0:
		s.lasts = s.lasts || (s.unseen > 0 && caughtUp)
	case unseen == 0 && now.Sub(s.seenAt) >= statisticsLag: // a surplus is of copies that no worker has had
		s.lasts = false
	}
	s.unseen = unseen
}

// rise compares with the highest result, since the previous one is too low after each pass.
func (s *shortfall) rise() int {
	more := max(s.unseen-s.most, 0)
	s.most += more
	return more
}
