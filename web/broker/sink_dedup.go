package broker

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/history"
)

// deduplicator tells one connection's new deliveries from those that peek or drain stored before.
// Both stores use it, from the goroutine that stores.
type deduplicator struct {
	before *delivered
	sink   *sink
	cycles uint32 // peek cycles whose end before.seen has been told of

	// position counts the deliveries of the peek cycle positionIn, or of the connection.
	position   int
	positionIn uint32
}

// waited is called for each delivery, after duplicate. It reports whether the message is new, and was waiting when the
// queue was first read.
func (d *deduplicator) waited(print uint64, cycle uint32, duplicate bool) bool {
	if d.before.waiting == nil || d.before.print.route != reading.ByPass {
		return false
	}

	if d.positionIn != cycle {
		d.positionIn = cycle
		d.position = 0
	}
	d.position++

	next := delivery{position: d.position, duplicate: duplicate}
	if duplicate && d.position == 1 && d.before.seen != nil {
		next.storedAs = d.before.seen.seqOf(print)
	}
	return d.before.waiting.waited(next)
}

// storedWaiting is given the sequence number of such a message, once the archive has it.
func (d *deduplicator) storedWaiting(seq uint64) {
	d.before.waiting.stored(seq)
	d.before.noTime.mark(seq)
}

// duplicate reports whether the message with this fingerprint was stored before. cycle is the
// number of peek cycles that had ended when it arrived.
func (d *deduplicator) duplicate(print, tag uint64, cycle uint32, redelivered bool, arrived time.Time) bool {
	if d.before.recent != nil {
		return d.before.recent.claim(print, tag, redelivered, arrived)
	}
	for ; d.cycles != cycle; d.cycles++ {
		d.before.seen.end()
		d.before.seen.begin()
	}
	return d.before.seen.meet(print, d.before.print.route, d.sink.countsFirst && !redelivered)
}

// stored records that a message which was no duplicate is now stored.
func (d *deduplicator) stored(print, tag, seq uint64) {
	switch {
	case d.before.recent != nil:
		d.before.recent.stored(print, tag, seq)
	case d.before.seen != nil:
		d.before.seen.locate(print, seq)
	}
}

// failed records that such a message could not be stored, so that its next delivery is.
func (d *deduplicator) failed(print uint64) {
	if d.before.seen != nil {
		d.before.seen.forget(print)
	}
}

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
	print, err := m.print.withWholeTimestamp(r.Delivery(), r.Received(), r.Body)
	if err != nil {
		return false // Append reports it
	}
	// Inverted, so that it differs from the full fingerprint of a value that really is 0 or "***".
	storable := ^print
	r.SetPrint(storable)
	return m.print.route != reading.ByCopy && m.seen.claim(storable)
}

// peekedByOlderRelease is peekedBeforeRestart for the records of releases that left more repeats of a redacted value.
// Their fingerprints cover those repeats, so r must not be sealed yet, and the result is never stored.
func (sp *recorder) peekedByOlderRelease(r *history.Record) bool {
	m := sp.c.delivered
	if !m.restored || m.print.route == reading.ByCopy || len(sp.formers) == 0 {
		return false
	}

	claim := func(d wire.Delivery, withBody *history.Record) bool {
		print, err := m.print.withWholeTimestamp(d, r.Received(), withBody.Body)
		return err == nil && m.seen.claim(^print)
	}

	d := r.Delivery()
	if d.Header = sp.formers[len(sp.formers)-1].KeepingRepeats(d.Header); d.Header != nil && claim(d, r) {
		return true
	}

	return slices.ContainsFunc(sp.formers, func(redactor *archive.Redactor) bool {
		former := r.SealedCopy(redactor)
		return former.Redacted() && claim(former.Delivery(), former)
	})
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
