package broker

import (
	"sync"
	"time"
)

// waitingMessages tells the messages that were in the queue when it was first read from later arrivals.
//
// Timing cannot tell them apart: the end of a deep queue may be read an hour later, together with what has arrived
// since. Their position can. A queue delivers its oldest messages first, so those that were waiting are the first n
// of a read, where n is the broker's count from just before. A later read starts at the head again, and goes on
// counting only if the head is still a message of the earlier reads. Otherwise the queue has moved on by an unknown
// number of messages. Whatever is unknown counts as an arrival, and keeps the time of its receipt.
//
// Copies and traces are arrivals, and never get here.
type waitingMessages struct {
	// drains is set if a read starts where the one before has ended.
	drains bool

	mu sync.Mutex
	// count is n, or 0 while it is not known. Of those, unread have not been delivered yet.
	count, unread int
	// lastSeq is the highest sequence number among them.
	lastSeq uint64
	begun   bool // a message was delivered
	again   bool // a second read has begun
	ended   bool // every further message is an arrival
}

// counted takes the queue's count from before a read. shared says that other consumers will take messages while that
// read waits for arrivals, so that positions say nothing. w may be nil.
func (w *waitingMessages) counted(ready int, shared bool) {
	if w == nil {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.begun {
		return
	}

	w.ended = w.ended || ready == 0 // whoever has seen the queue empty has read all of it
	if shared {
		ready = 0
	}
	w.count = ready
	w.unread = ready
}

// end says that the queue has no message left that was not delivered, for example after a purge. w may be nil.
func (w *waitingMessages) end() {
	if w == nil {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
}

// delivery is a message in a read of the queue.
type delivery struct {
	position  int // from 1
	duplicate bool
	// storedAs is the sequence number of a duplicate, where it is known. It matters only at the head.
	storedAs uint64
}

// waited reports whether a delivery is one of the messages that were waiting, and is new.
func (w *waitingMessages) waited(d delivery) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if d.position == 1 && w.begun {
		w.again = true
		sameHead := d.storedAs != 0 && d.storedAs <= w.lastSeq
		w.ended = w.ended || (!sameHead && !w.drains)
	}
	w.begun = true

	w.ended = w.ended || w.unread <= 0 || d.position > w.count
	if w.ended || (d.duplicate && w.again) {
		return false
	}

	w.unread--
	w.lastSeq = max(w.lastSeq, d.storedAs)
	return !d.duplicate
}

// stored takes the sequence number of a message that waited has said yes to.
func (w *waitingMessages) stored(seq uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lastSeq = max(w.lastSeq, seq)
}

// allRead reports whether no further message will be one of those that were waiting.
func (w *waitingMessages) allRead() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ended || w.unread <= 0
}

// A count of 0 leaves out the deliveries that are still in flight. They have arrived when none has come for
// deliveriesPause, or under constant traffic after deliveriesInFlight.
const (
	deliveriesPause    = time.Second
	deliveriesInFlight = 10 * time.Second
)

// emptyQueue notices that a subscription will get fewer messages than were counted, as after a purge. It belongs to
// the observer.
type emptyQueue struct {
	since, quietSince time.Time // zero while the queue has ready messages
	arrived           uint64    // the latest delivery at quietSince
}

// observe takes a count of the ready messages, and reports whether all that were waiting have been stored.
func (e *emptyQueue) observe(s *sink, ready int, now time.Time) (allStored bool) {
	if ready > 0 || !s.begun.Load() {
		*e = emptyQueue{}
		return false
	}
	if e.since.IsZero() {
		e.since = now
		e.quietSince = now
	}

	caughtUp := s.stored.Load() >= e.arrived
	if arrived := s.arrived.Load(); arrived != e.arrived {
		e.arrived = arrived
		e.quietSince = now
	}
	return caughtUp && (now.Sub(e.quietSince) >= deliveriesPause || now.Sub(e.since) >= deliveriesInFlight)
}
