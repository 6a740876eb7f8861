package broker

import (
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/history"
)

// peekedBeforeRestart gives a sealed, redacted record of peek a fingerprint that is safe to store,
// and reports whether an earlier process stored that message already.
//
// The history holds the fingerprint key, so a stored fingerprint of the whole message would confirm
// a guess of a redacted value. This one covers only bytes that the history holds anyway. It cannot
// tell apart messages that differ only in redacted values, so it is used for nothing but matching
// the records of earlier processes, each of them once. Drain does not use it: a false match there
// would acknowledge a message without storing it.
func (sp *recorder) peekedBeforeRestart(r *history.Record) bool {
	m := sp.c.delivered
	if m.seen == nil || !r.Redacted() {
		return false
	}
	print, err := m.print.withWholeTimestamp(r, r.Body)
	if err != nil {
		return false // Append reports it
	}
	// Inverted, so that it differs from the full fingerprint of a value that really is 0 or "***".
	storable := ^print
	r.SetPrint(storable)
	return m.print.route != reading.ByCopy && m.seen.claim(storable)
}

// claim reports whether a message with this fingerprint was loaded from the history and has not
// been claimed yet, and counts it off.
func (s *seen) claim(h uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := s.entries[h]
	if e.Stored == 0 {
		return false
	}
	e.Stored--
	s.entries[h] = e
	return true
}
