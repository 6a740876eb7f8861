package broker

import (
	"sync"
	"sync/atomic"
)

// counters are shared between the reader and Status.
type counters struct {
	// settling is held while deliveries go from held to acknowledged or given back, and while those
	// figures are read together, so that each delivery is in exactly one of them.
	settling sync.Mutex

	stored, known, givenBack, acknowledged atomic.Uint64
	// of the last stored message of a stream; -1: none
	offset atomic.Int64
	// Of a stream: offsets between those delivered that were not, and messages that were delivered
	// beside the filter.
	gaps, leftOut atomic.Uint64
}

// deliveries returns what has become of the deliveries, all as of one moment. s is the sink of the
// connection; nil: there is none.
func (c *counters) deliveries(s *sink) (held, acknowledged, givenBack uint64) {
	c.settling.Lock()
	defer c.settling.Unlock()
	if s != nil {
		held = s.held()
	}
	return held, c.acknowledged.Load(), c.givenBack.Load()
}
