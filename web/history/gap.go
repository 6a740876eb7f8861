package history

import "time"

// gap is the latest time in which the copy of an exchange, or of all traffic, has missed messages.
type gap struct {
	Ended time.Time `json:"ended,omitzero"`
	// Lasts is set while the copy leaves messages out.
	Lasts bool `json:"lasts,omitempty"`
}

// end returns a time after every range if the gap lasts.
func (g gap) end() time.Time {
	if g.Lasts {
		return time.Date(9999, time.December, 31, 0, 0, 0, 0, time.UTC)
	}
	return g.Ended
}

// RecordGap stores that a copy has missed messages until ended, which may be zero, and whether it leaves messages out
// now. It is safe for concurrent use.
func (s *History) RecordGap(ended time.Time, leavesOut bool) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if !s.begun || s.closed {
		return nil
	}

	s.mu.Lock()
	before := s.manifest.Gap
	g := gap{Ended: before.Ended, Lasts: leavesOut}
	if before.Lasts && !leavesOut && s.next > 1 { // until a message is stored, the copy has as good as just begun
		ended = s.cfg.Now()
	}
	if ended.After(g.Ended) {
		g.Ended = ended.UTC()
	}
	s.manifest.Gap = g
	s.mu.Unlock()

	s.unsaved = s.unsaved || g != before
	return s.saveManifest()
}
