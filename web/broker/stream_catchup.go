package broker

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// streamCountLag is how long the broker's count of a stream may miss new messages.
const streamCountLag = 5 * time.Second

// catchUp notices when a stream has been read to its end for the first time. The broker's count of a
// stream's messages lags and says nothing of offsets, so a pause in the deliveries has to confirm it.
type catchUp struct {
	arrived  uint64
	received uint64
	lulls    int // observations in a row with hardly any delivery
}

// observe reports whether the stream is still being caught up with.
func (u *catchUp) observe(s *session, depth int) bool {
	const fewDeliveries = 200
	if s.c.cfg.Mode != source.Stream || !s.c.Status().Behind {
		return false
	}
	arrived := s.sink.arrived.Load()
	u.lulls++
	if arrived-u.arrived > min(fewDeliveries, s.sink.batch.Load()) {
		u.lulls = 0
	}
	u.arrived = arrived
	next, _ := s.c.delivered.stream.resumeAt()
	received := s.sink.received.Load()
	if received != u.received && next < max(s.streamEnd, int64(depth)) { // a slow link is no pause
		u.lulls = 0
	}
	u.received = received
	if u.lulls >= s.lullsNeeded(next, int64(depth)) {
		s.c.status.caughtUp()
		return false
	}
	return true
}

// lullsNeeded returns how long a pause must be to mean the end, when next is the offset to come.
func (s *session) lullsNeeded(next, depth int64) int {
	const (
		brief   = 2
		long    = 10
		longest = 50
	)
	fromFirst := s.c.offset.word == "first" && len(s.c.cfg.StreamFilters) == 0
	countHasBacklog := s.c.now().Sub(s.attempt.consumed) >= streamCountLag

	switch {
	case s.streamEnd > 0 && next >= s.streamEnd:
		return 0
	case s.streamEnd > 0 && (fromFirst || s.sink.arrived.Load() > 0):
		return longest // the last offsets never arrive if the broker cannot convert them
	case s.streamEnd > 0, next < depth:
		return long // a filter or a time may select nothing
	case s.c.cfg.readsOnce(): // findEnd has found no message
		return brief
	case countHasBacklog, next == depth && depth > 0:
		return brief
	}
	return long
}
