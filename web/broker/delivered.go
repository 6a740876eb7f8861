package broker

import (
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// delivered is what is remembered from one connection to the next: which messages were stored, and
// how far a stream was read. It belongs to one reader at a time.
type delivered struct {
	print  *fingerprint // peek and drain; with a history the recorder's
	seen   *seen        // peek
	recent *recent      // drain; with a history the recorder's
	stream *streamPosition

	// restored says that seen has fingerprints of an earlier process.
	restored bool
	// warnedUnsaved says that the last attempt to save recent has failed.
	warnedUnsaved bool

	// These are nil unless a queue is read into an archive.
	waiting *waitingMessages
	noTime  *noTimeMarker

	// storing is held while a message is stored by a queue's reader or its copy, which share print and seen.
	storing *sync.Mutex
}

func newDelivered(cfg Config) *delivered {
	m := &delivered{storing: new(sync.Mutex)}
	switch cfg.Mode {
	case source.Peek:
		m.print, m.seen = newFingerprint(), newSeen(4*MaxWindow)
		m.print.annotations = true
		if cfg.Scan != ScanNever {
			m.seen.limit = maxScan + MaxWindow
		}
		if cfg.readsOnce() {
			m.print = nil
		}
	case source.Stream:
		m.stream = &streamPosition{filter: newStreamFilter(&cfg)}
		m.stream.gaps.log = cfg.Logger
	case source.Drain:
		m.print, m.recent = newFingerprint(), newRecent(MaxWindow+1)
	}
	if cfg.Mode.Shared() && cfg.Writer == nil {
		m.waiting = &waitingMessages{drains: cfg.Mode == source.Drain}
		m.noTime = &noTimeMarker{archive: cfg.Archive, history: cfg.History, log: cfg.Logger}
	}
	if m.print != nil && cfg.History != nil {
		m.print = newLastingFingerprint(cfg.History.Key())
		m.print.annotations = cfg.Mode == source.Peek
	}
	if m.print != nil {
		m.print.shortTimestamp = cfg.Mode == source.Peek
	}
	return m
}

// finish is called after a connection: s is the sink that it had.
func (m *delivered) finish(s *sink) {
	s.store.finish()
	if m.recent != nil {
		m.recent.disconnected(s.attempted.Load())
	}
}
