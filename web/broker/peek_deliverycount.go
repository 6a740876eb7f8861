package broker

import (
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// recount is peek's last guard: it notices that x-delivery-count rises from one peek cycle to the next.
//
// The preflight check knows the ways of requeueing that count, but a lost connection, a timeout or a
// future release can add others, and a loop of automatic peeks then drops messages at the delivery limit.
// So this compares what the messages themselves say. It compares each message with itself: the highest
// count in a queue can stand still while the others rise toward the limit.
type recount struct {
	// raised is never cleared. Once it is set, peek reads only on request.
	raised atomic.Bool

	// The rest belongs to the reader goroutine of the open connection.
	headers           *fingerprint
	previous, current map[uint64]deliveryCounts
}

// deliveryCounts sums up the messages of one cycle that have the same fingerprint.
type deliveryCounts struct{ messages, sum int64 }

// newRecount returns a recount whose fingerprints leave out bodies, since a count is judged before its
// body arrives.
func newRecount() *recount {
	r := &recount{headers: newFingerprint()}
	r.headers.annotations = true
	return r
}

// observe takes in a delivery. first is set for the first one of a peek cycle.
func (r *recount) observe(d *wire.Delivery, now time.Time, first bool) {
	if first || r.current == nil {
		r.previous, r.current = r.current, map[uint64]deliveryCounts{}
	}
	// A count that a publisher has copied is taken too: RabbitMQ 4.3 leaves it on a redelivery, where it
	// would otherwise look like a rise from 0.
	count, _ := headerInt(d, stamps.DeliveryCount)
	r.headers.begin(d, now)
	key := r.headers.sum()
	counts, before := r.current[key], r.previous[key]
	counts.messages++
	counts.sum += count
	r.current[key] = counts
	if d.Redelivered && counts.messages <= before.messages && counts.sum > before.sum {
		r.raised.Store(true)
	}
}
