package lake

import (
	"maps"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// formerFingerprints recognizes the messages of which an older release has written a row with more repeats of redacted
// values. Such a fingerprint would confirm a guess of those values, so no new one is stored.
type formerFingerprints struct {
	earlier map[uint64]int32 // those of the checkpoint; it does not change

	mu    sync.Mutex
	bySeq map[uint64]uint64 // of the messages that are not committed yet
}

// note is called by the archive's writer.
func (f *formerFingerprints) note(m *archive.FormerMessage) {
	parts := fingerprintParts{delivery: m.Delivery, body: m.Body, received: m.Received.UnixNano()}
	for _, withTime := range []bool{false, true} { // only the keeper knows whether a file is read
		if print := parts.sum(withTime); f.earlier[print] > 0 || f.earlier[print^undelivered] > 0 {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.bySeq[m.Seq] = print
			return
		}
	}
}

// of returns the fingerprint that the checkpoint has for a message, or else its current one.
func (f *formerFingerprints) of(seq, current uint64) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if print, ok := f.bySeq[seq]; ok {
		return print
	}
	return current
}

func (f *formerFingerprints) forgetUpTo(last uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.bySeq, func(seq, _ uint64) bool { return seq <= last })
}
