package broker

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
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
		s.earlyUnacked = inBackground(func() management.Counts { return s.c.api().CountsNow(ctx, s.queue) })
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
	// listedReady is from the same answer as the latest count, or 0. A passive declare is a separate request, so messages
	// that another client requeues between the two would be counted neither as ready nor as unacked.
	listedReady int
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
	ask := s.earlyUnacked
	s.earlyUnacked = nil
	if ask == nil {
		ask = func() management.Counts { return s.c.api().CountsNow(ctx, s.queue) }
	}

	switch {
	case others > 0: // the reading is known to be partial
		*u = unackedCount{}
	case s.facts.Queue.Type == "quorum": // it would have counted such a client among the others
		*u = unackedCount{known: true}
	default:
		var counts management.Counts
		if s.tellsUnacked() {
			counts = ask()
		}
		own := held()
		if counts.Unacked == nil {
			counts = s.countLocally(ctx, own)
		}
		u.add(counts.Unacked, own, time.Now())
		u.listedReady = counts.Ready
	}
	s.c.status.heldElsewhere(u.elsewhere, u.known, s.takenMeanwhile(u.known))
}

// takenMeanwhile is false where the unacked messages were counted: what others have taken and do not hold has left the queue.
func (s *session) takenMeanwhile(unackedKnown bool) bool {
	return !unackedKnown && s.sink.ready.othersTook()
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

// consumerCounts is what the statistics of the management API say about a queue's consumers.
type consumerCounts struct {
	// explorers counts the subscriptions of headerglass, this one's included.
	explorers, applications int
	unacked                 uint64
	ready                   int
	answered                bool
}

// listConsumers returns zeros if the management API cannot be asked.
func (s *session) listConsumers(ctx context.Context) (n consumerCounts) {
	c := s.c
	var listed struct {
		Unacked   uint64 `json:"messages_unacknowledged"`
		Ready     int    `json:"messages_ready"`
		Consumers []struct {
			Tag string `json:"consumer_tag"`
		} `json:"consumer_details"`
	}
	if c.api() == nil || c.api().Get(ctx, nil, &listed, c.target(), "queues", c.dialer.VHost(), s.queue) != nil {
		return n
	}
	for _, consumer := range listed.Consumers {
		if strings.HasPrefix(consumer.Tag, consumerTag) {
			n.explorers++
		} else {
			n.applications++
		}
	}
	n.unacked = listed.Unacked
	n.ready = listed.Ready
	n.answered = true
	return n
}

// waitingConsumers returns how many other consumers the management API lists for a quorum queue
// with a single active consumer, and 0 for any other. A passive declare does
// not count those that wait their turn.
func (s *session) waitingConsumers(ctx context.Context) int {
	if q := s.facts.Queue; !q.SingleActive || q.Type != "quorum" {
		return 0
	}
	// If it fails, the other consumers wait until the hold ends, as the preflight warning says.
	return s.listConsumers(ctx).applications
}

// heldElsewhere explains a queue that looks empty, or shorter than it is, because others hold its
// messages. It returns "" if there is nothing to explain.
func (s *session) heldElsewhere(ctx context.Context, ready, others int) string {
	if others == 0 || ready > 0 {
		return ""
	}
	held, listed := s.sink.held(), s.listConsumers(ctx)
	switch {
	case listed.applications == 0 && listed.explorers > 1 && listed.unacked > held:
		return otherExplorerNote(listed.unacked - held)
	case held > 0 || (listed.explorers > 0 && listed.unacked == 0):
		return ""
	}
	return fmt.Sprintf("No message is ready, but the queue has %s. Messages that a consumer or another headerglass "+
		"holds unacked cannot be seen here.", plural.Of(others, "other consumer"))
}

func otherExplorerNote(held uint64) string {
	return fmt.Sprintf("Another headerglass holds %s of this queue unacked. Press Release there to see all of it here.",
		plural.Of(held, "message"))
}

func heldElsewhereNote(held uint64) string {
	return fmt.Sprintf("Another client holds %s of this queue unacked, which cannot be seen here.", plural.Of(held, "message"))
}
