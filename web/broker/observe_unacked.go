package broker

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// AMQP counts a queue's ready messages and its consumers. A classic queue does not count a client that takes
// messages with basic.get as a consumer, so only the management API can tell that it holds a part of the queue.
// A quorum queue counts one consumer for each such message, and needs no API.

func (s *session) tellsUnacked() bool {
	b := s.broker()
	return s.facts.Queue.Type == "classic" && b.Product == source.RabbitMQ && b.AtLeast(3, 8)
}

// askUnackedEarly lets the request travel beside the passive declare that follows. The whole backlog must be held.
func (s *session) askUnackedEarly(ctx context.Context) {
	if s.tellsUnacked() && s.attempt.waiting != unknownDepth {
		s.earlyUnacked = inBackground(func() *uint64 { return s.c.api().UnackedNow(ctx, s.queue) })
	}
}

// deliveryLag is how long a message that the queue counts as unacked may take to arrive here.
const deliveryLag = time.Second

// unackedCount finds out how many messages other clients hold, from a count that includes those held here.
//
// A surplus is not believed at first sight. It may be messages in flight to this session, or messages of a
// connection that has just closed. It counts only if it lasts for deliveryLag.
type unackedCount struct {
	suspected uint64 // the lowest count since a surplus was first seen; 0: there is none to confirm
	since     time.Time

	elsewhere uint64
	known     bool
}

// pending reports whether further counts are needed.
func (u *unackedCount) pending() bool { return u.suspected > 0 }

// add takes the queue's count of unacked messages, which may be nil, and how many this session held after that.
func (u *unackedCount) add(unacked *uint64, held uint64, now time.Time) {
	if unacked == nil {
		*u = unackedCount{}
		return
	}
	lowest := *unacked
	if u.pending() {
		lowest = min(lowest, u.suspected)
	} else {
		u.since = now
	}
	switch {
	case lowest <= held:
		*u = unackedCount{known: true}
	case now.Sub(u.since) >= deliveryLag:
		*u = unackedCount{elsewhere: lowest - held, known: true}
	default:
		u.suspected = lowest
	}
}

// count asks the API at most once, and publishes the result. held returns how many messages this session holds.
func (u *unackedCount) count(ctx context.Context, s *session, others int, held func() uint64) {
	early := s.earlyUnacked
	s.earlyUnacked = nil

	switch {
	case others > 0: // the reading is known to be partial
		*u = unackedCount{}
	case s.facts.Queue.Type == "quorum": // it would have counted such a client among the others
		*u = unackedCount{known: true}
	case early != nil:
		unacked := early()
		u.add(unacked, held(), time.Now())
	case s.tellsUnacked():
		unacked := s.c.api().UnackedNow(ctx, s.queue)
		u.add(unacked, held(), time.Now())
	}
	s.c.status.heldElsewhere(u.elsewhere, u.known)
}

// await counts until the result is certain or ctx ends.
func (u *unackedCount) await(ctx context.Context, s *session, others int, held func() uint64) {
	for u.count(ctx, s, others, held); u.pending(); u.count(ctx, s, others, held) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(whileReading):
		}
	}
}

// unackedWatch keeps an unackedCount up to date while peek holds messages. It belongs to the observer.
type unackedWatch struct {
	unackedCount
	// The last count's time, and what this session saw then.
	countedAt time.Time
	ready     int
	held      uint64
}

// observe spares the API while nothing changes: another client can take only messages that were ready.
func (w *unackedWatch) observe(ctx context.Context, s *session, ready, others int) {
	held := s.sink.held()
	unchanged := w.known && w.elsewhere == 0 && ready == w.ready && held == w.held
	if w.pending() || (!unchanged && time.Since(w.countedAt) >= observeEvery-time.Second) {
		w.countedAt = time.Now()
		w.advance(ready, held)
		w.count(ctx, s, others, s.sink.held)
	}
}

// advance drops a count from the middle of the backlog: later deliveries would seem to explain its surplus.
func (w *unackedWatch) advance(ready int, held uint64) {
	if ready < w.ready && held > w.held {
		w.suspected = 0
	}
	w.ready = ready
	w.held = held
}

// surplus is how many messages others hold, also if that is only suspected.
func (w *unackedWatch) surplus() uint64 { return max(w.elsewhere, excess(w.suspected, w.held)) }
