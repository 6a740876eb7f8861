package broker

import (
	"sync"
	"sync/atomic"

	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// seen tells the messages of a look that an earlier look has shown from those that are new. It
// counts: of k messages with the same bytes, k are shown.
//
// A look that is cut off says nothing about what it did not reach, so only looks that ran their
// course age what is remembered: a message that two of them in a row have not met is forgotten, and
// would be shown again. The number of entries is bounded.
type seen struct {
	limit int
	// partial is set if the latest read has missed a part of the queue, so that end must forget nothing.
	partial atomic.Bool

	mu       sync.Mutex // the observer reads what the store writes
	look     uint32     // number of the current look
	ended    uint32     // looks that ran their course
	entries  map[uint64]seenEntry
	twins    map[uint64][]uint64 // the sequence numbers of the copies after the first
	arrivals arrivalLog
}

type seenEntry struct {
	seq           uint64 // of the first copy; 0: not known
	reading.Twins        // InPass is of look
	copied        uint32 // new copies during look
	look          uint32
	ended         uint32 // of seen when met last
}

func newSeen(limit int) *seen {
	return &seen{limit: limit, entries: map[uint64]seenEntry{}, twins: map[uint64][]uint64{}}
}

// begin starts a look.
func (s *seen) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.look++
}

// end ends a look that ran its course and forgets what was not met for long.
func (s *seen) end() {
	if s.partial.Load() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended++
	for h, e := range s.entries {
		if s.ended-e.ended > 2 {
			s.remove(h)
		}
	}
}

// known counts a message and reports whether it was shown before.
func (s *seen) meet(h uint64, route reading.Route, first bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if route != reading.ByPass {
		s.forgetOldArrivals()
	}
	e, ok := s.entries[h]
	if e.look != s.look {
		e.look, e.InPass = s.look, 0
		e.copied = 0
	}
	e.ended = s.ended
	known := !e.Add(route, first)
	s.arrivals.note(h, &e, route, first, known)
	if !ok && len(s.entries) >= s.limit {
		s.makeRoom()
	}
	s.entries[h] = e
	return known
}

// shown remembers a message that an earlier process has shown.
func (s *seen) shown(h uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := s.entries[h]
	e.Stored++
	e.Copies++
	e.ended = s.ended
	s.entries[h] = e
}

// forget has a message shown when it is met next.
func (s *seen) forget(h uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(h)
}

func (s *seen) remove(h uint64) {
	delete(s.entries, h)
	delete(s.twins, h)
}

// makeRoom forgets what the current look has not met, or else anything: showing a message twice is
// the lesser harm.
func (s *seen) makeRoom() {
	for h, e := range s.entries {
		if e.look != s.look {
			s.remove(h)
		}
	}
	if len(s.entries) >= s.limit {
		clear(s.entries)
		clear(s.twins)
	}
}
