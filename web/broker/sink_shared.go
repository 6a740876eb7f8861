package broker

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/history"
)

// A queue and its temporary queue deliver the same messages into one archive. reading.Twins decides which are new.

func routeOf(d *wire.Delivery) reading.Route {
	switch {
	case source.Copied(d.ConsumerTag):
		return reading.ByCopy
	case archive.IsTraceTag(d.ConsumerTag):
		return reading.ByTrace
	}
	return reading.ByPass
}

// arrivalLog has what came through the temporary queue. It is guarded by seen.mu.
type arrivalLog struct {
	totals reading.Arrivals
	prints []uint64 // of the stored arrivals that may still be in the queue, the oldest first
	ready  int      // the queue's latest count
}

func (l *arrivalLog) note(print uint64, e *seenEntry, route reading.Route, first, known bool) {
	switch route {
	case reading.ByPass:
		if !first && !known {
			l.totals.Redelivered++
		}
		return
	case reading.ByTrace:
		l.totals.Traces++
	case reading.ByCopy:
		l.totals.Copies++
	}
	if known {
		return
	}

	l.prints = append(l.prints, print)
	if route == reading.ByCopy {
		l.totals.Copied++
		e.copied++
	}
}

// forgetOldArrivals bounds the fingerprints of endless traffic. The caller holds mu.
func (s *seen) forgetOldArrivals() {
	// Beside the ready messages, consumers hold some that they may requeue.
	for l := &s.arrivals; len(l.prints) > min(l.ready+MaxWindow, maxScan); l.prints = l.prints[1:] {
		print := l.prints[0]
		if e := s.entries[print]; e.Stored > e.InPass { // otherwise a pass has found it since
			s.dropOldest(print)
		}
	}
}

// dropOldest forgets the first message that has this fingerprint. The caller holds mu.
func (s *seen) dropOldest(print uint64) {
	e, twins := s.entries[print], s.twins[print]
	if len(twins) == 0 {
		s.remove(print)
		return
	}

	e.DropOldest()
	e.seq = twins[0]
	s.entries[print] = e
	s.twins[print] = twins[1:]
}

// storedUpTo counts the messages with this fingerprint and a sequence number up to last. The caller holds mu.
func (s *seen) storedUpTo(print, last uint64) uint32 {
	e := s.entries[print]
	if e.seq == 0 || e.seq > last {
		return 0
	}
	later, _ := slices.BinarySearch(s.twins[print], last+1)
	return min(1+uint32(later), e.Stored) // #nosec G115 -- a uint32 counts them
}

// noneReadyUpTo notes that none of the messages up to this sequence number waits for its first delivery. They are not
// forgotten, because another client may hold some of them, and requeue those.
func (s *seen) noneReadyUpTo(last uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for print, e := range s.entries {
		if min(e.Copies, e.Firsts) < e.Stored || e.Unmarked > 0 {
			e.Delivered(s.storedUpTo(print, last))
			s.entries[print] = e
		}
	}
}

// doubtMarks keeps the messages of a restarted broker from passing for twins of themselves. Beside those that the
// latest read has had, the queue held at most inQueue.
func (s *seen) doubtMarks(inQueue int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for print, e := range s.entries {
		most := uint32(min(inQueue, maxScan)) // #nosec G115 -- limited
		if e.look == s.look {
			most = max(most, e.InPass)
		}
		e.DoubtMarks(most)
		s.entries[print] = e
	}
}

// keepsMarks reports whether a message that was delivered before a restart of this broker is redelivered after it.
func keepsMarks(b source.Broker) bool { return b.Product == source.RabbitMQ && !b.AtLeast(4, 3) }

// trustMarks undoes doubtMarks. Only the next connection tells which version has come back from an outage.
func (s *seen) trustMarks() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for print, e := range s.entries {
		e.Unmarked = 0
		s.entries[print] = e
	}
}

// cannotReturn limits the doubt of doubtMarks to the messages that an action has not taken. taken is sorted.
func (s *seen) cannotReturn(taken []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for print, e := range s.entries {
		if e.Unmarked == 0 {
			continue
		}

		remaining := e.Stored
		for _, seq := range append([]uint64{e.seq}, s.twins[print]...) {
			if _, found := slices.BinarySearch(taken, seq); found && remaining > 0 {
				remaining--
			}
		}
		e.Unmarked = min(e.Unmarked, remaining)
		s.entries[print] = e
	}
}

// forgetUpTo forgets the messages up to this sequence number, which were deleted with their queue.
func (s *seen) forgetUpTo(last uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for print := range s.entries {
		for range s.storedUpTo(print, last) {
			s.dropOldest(print)
		}
	}
}

// forgetDeleted is called when a session has ended with e, which may be nil.
func (s *session) forgetDeleted(ctx context.Context, e *Error) {
	if e == nil || s.c.follower == nil {
		return
	}
	if reply, refused := errors.AsType[*amqp.Error](e.Err); refused && saysNoQueue(reply) && s.c.follower.catchUp(ctx) {
		s.c.delivered.seen.forgetUpTo(s.storedAtCount)
	}
}

func (s *seen) queueHolds(ready int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.arrivals.ready = ready
}

func (s *seen) arrivalTotals() reading.Arrivals {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.arrivals.totals
}

// settle ends a follower's read, and returns how many of its messages were also copied during it.
func (s *seen) settle(caughtUp bool) (alsoCopied int) {
	s.end()
	s.partial.Store(true)

	s.mu.Lock()
	defer s.mu.Unlock()
	for print, e := range s.entries {
		if e.look != s.look || e.InPass == 0 {
			continue
		}
		alsoCopied += int(min(e.copied, e.InPass))
		if caughtUp {
			e.Settle()
			s.entries[print] = e
		}
	}
	return alsoCopied
}

// upgradePrint recognizes a message that a history has under a fingerprint of its whole timestamp.
func (m *delivered) upgradePrint(r *history.Record, print uint64) {
	if len(m.print.shortened) == 0 || m.print.route != reading.ByPass {
		return
	}
	older, err := m.print.withWholeTimestamp(r.Delivery(), r.Received(), r.BodyOrDigest)

	s := m.seen
	s.mu.Lock()
	defer s.mu.Unlock()
	if e, found := s.entries[older]; found && err == nil {
		if newer := s.entries[print]; newer.seq != 0 {
			e.Stored += newer.Stored
			e.Copies += newer.Copies
			s.twins[older] = append(append(s.twins[older], newer.seq), s.twins[print]...)
		}
		s.entries[print] = e
		s.twins[print] = s.twins[older]
		s.remove(older)
	}
}

func (f *fingerprint) withWholeTimestamp(d wire.Delivery, received time.Time, body func(func([]byte)) error) (uint64, error) {
	f.shortTimestamp = false
	defer func() { f.shortTimestamp = true }()

	f.begin(&d, received)
	err := body(f.body)
	return f.sum(), err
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
