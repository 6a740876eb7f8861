package broker

import (
	"context"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// A queue and its copy deliver the same messages, and each must be stored once. Messages have no identity but
// their bytes, and a publisher may send the same bytes all day, so the copy cannot skip what looks familiar.
// Instead the copy stores everything and logs the fingerprints. What is read from the queue waits until the copy
// has caught up, and is then deduplicated as if the copy had been an earlier peek cycle.

// copyLog has the fingerprints of the copied messages that may still be in the queue, the oldest first. It is
// guarded by delivered.storing.
type copyLog struct {
	entries []copiedMessage
	ready   int // the queue's latest count
}

type copiedMessage struct{ print, seq uint64 }

func (l *copyLog) add(print, seq uint64) {
	// Beside the ready messages, consumers hold some that they may requeue.
	keep := min(l.ready+MaxWindow, maxScan)
	if len(l.entries) >= keep+MaxWindow {
		l.entries = l.entries[:copy(l.entries, l.entries[len(l.entries)-keep:])]
	}
	l.entries = append(l.entries, copiedMessage{print, seq})
}

// forCopy returns the state of a copy that stores beside m.
func (m *delivered) forCopy() *delivered {
	return &delivered{print: m.print, storing: m.storing, copied: m.copied}
}

// queueHolds tells the log how many messages are ready in the queue.
func (m *delivered) queueHolds(ready int) {
	m.storing.Lock()
	defer m.storing.Unlock()
	m.copied.ready = ready
}

// adoptCopied makes the copied messages known to the queue's reader.
func (m *delivered) adoptCopied() {
	m.storing.Lock()
	defer m.storing.Unlock()
	m.seen.adopt(m.copied.entries)
	m.copied.entries = nil
}

func (s *seen) adopt(copied []copiedMessage) {
	if len(copied) == 0 {
		return
	}
	s.mu.Lock()
	if s.adopted += len(copied); s.adopted > s.limit {
		s.adopted = len(copied)
		clear(s.entries)
		clear(s.twins)
	}
	s.mu.Unlock()

	for _, message := range copied {
		s.shown(message.print)
		s.locate(message.print, message.seq)
	}
}

// dropConsumed forgets the copied messages that are not in the queue, of which this cycle has read all. Otherwise
// later arrivals with the same bytes would pass for them.
func (s *seen) dropConsumed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.adopted == 0 {
		return
	}
	s.adopted = 0

	for print, entry := range s.entries {
		if entry.look != s.look {
			s.remove(print)
			continue
		}
		entry.shown = entry.inLook
		s.entries[print] = entry
		if twins := s.twins[print]; len(twins) > 0 {
			s.twins[print] = twins[:min(len(twins), int(entry.inLook)-1)]
		}
	}
}

// lockedStore keeps another connection from writing to the archive in the middle of a message.
type lockedStore struct {
	store
	mu     *sync.Mutex
	locked bool
}

func (l *lockedStore) begin(d *wire.Delivery, now time.Time) {
	if !l.locked {
		l.mu.Lock()
		l.locked = true
	}
	l.store.begin(d, now)
}

func (l *lockedStore) end(tag uint64, redelivered bool) {
	defer l.unlock()
	l.store.end(tag, redelivered)
}

func (l *lockedStore) abort() {
	defer l.unlock()
	l.store.abort()
}

func (l *lockedStore) unlock() {
	if l.locked {
		l.locked = false
		l.mu.Unlock()
	}
}

// awaitCopied waits until the copy has stored what was routed to it before this call. If it has to give up, a
// message may be stored twice.
func (c *Consumer) awaitCopied(ctx context.Context) {
	s := c.reading.Load()
	if s == nil || s.leaving.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, c.cfg.CloseTimeout)
	defer cancel()

	ready, err := s.copier.backlog()
	due := s.sink.arrived.Load() + ready
	for err == nil && s.sink.stored.Load() < due && pause(ctx, 10*time.Millisecond) {
		if ready > 0 { // some of them may have been counted again as arrived, or been dropped
			ready, err = s.copier.backlog()
			due = min(due, s.sink.arrived.Load()+ready)
		}
	}
}
