package broker

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// recent remembers the last messages that drain has stored, so that one whose acknowledgement was
// lost with the connection is not stored twice: the broker delivers again what was unacknowledged,
// and after a crash also what it had not yet written down. The archive cannot tell, since it may
// keep less of a message than arrived.
//
// Messages with the same octets cannot be told apart. Those that were never acknowledged are sure
// to come again, and their number is known. A message whose acknowledgement may have been lost is expected
// again only if it is the only one with its octets, and only for a while. Any other may be a message that
// somebody else gave back, so it is stored: storing a message twice does less harm than losing one.
type recent struct {
	// unflagged says that after a crash the broker delivers messages again without a flag. It
	// delivers them before all others. replay says that no other has come on this connection yet.
	unflagged, replay bool

	// mu guards the rest, which the goroutines that store and that confirm share.
	mu   sync.Mutex
	ring []uint64 // fingerprints
	next int
	last uint64 // the highest sequence number

	// inFlight are the deliveries of this connection that a break could bring back.
	inFlight []stored
	// confirmations are the broker's recent proofs that it has received acks, oldest first.
	confirmations []confirmation
	confirmedTag  uint64

	// expected are the messages of earlier connections that may come again, by fingerprint.
	expected map[uint64][]stored
	// until is when that ends for those that are not owed.
	until time.Time
}

const (
	// soon bounds the time in which messages come again whose acknowledgements were lost. It begins
	// with the subscription. The broker puts what it takes back at the head of the
	// queue, and it notices the end of the last connection after two heartbeats at the latest.
	soon = time.Minute
	// ackWriteDelay is how long a broker may have an ack only in memory, where a crash loses it.
	ackWriteDelay = 10 * time.Second
)

type stored struct {
	print, seq, tag uint64
	// owed says that it was never acknowledged.
	owed bool
	// repeated says that it has been taken for a duplicate.
	repeated bool
}

type confirmation struct {
	tag uint64
	at  time.Time
}

func newRecent(size int) *recent { return &recent{ring: make([]uint64, 0, size)} }

// stored remembers a message of this connection.
func (r *recent) stored(print, tag, seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.remember(print, seq)
	r.track(stored{print: print, seq: seq, tag: tag})
}

// loaded remembers a message of an earlier process. disconnected must follow the last one.
func (r *recent) loaded(print, seq uint64, mayBeQueued bool) {
	r.remember(print, seq)
	if mayBeQueued {
		r.track(stored{print: print, seq: seq})
	}
}

func (r *recent) remember(print, seq uint64) {
	r.last = max(r.last, seq)
	if len(r.ring) < cap(r.ring) {
		r.ring = append(r.ring, print)
		return
	}
	r.ring[r.next] = print
	r.next = (r.next + 1) % len(r.ring)
}

// track keeps at least as many deliveries as the ring has.
func (r *recent) track(m stored) {
	if size := cap(r.ring); len(r.inFlight) > size+size/4 {
		r.inFlight = slices.Delete(r.inFlight, 0, len(r.inFlight)-size)
	}
	r.inFlight = append(r.inFlight, m)
}

// subscribed starts the time in which the expected messages come.
func (r *recent) subscribed(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.until = now.Add(soon)
}

// claim reports whether a delivery that arrives now is of a message that was stored, and counts it off.
func (r *recent) claim(print, tag uint64, redelivered bool, now time.Time) bool {
	if !redelivered && !r.replay {
		return false
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	equal := r.expected[print]
	if len(equal) == 0 || r.overdue(equal[0], now) {
		r.replay = false
		return false
	}

	r.expected[print] = equal[1:]
	r.track(stored{print: print, seq: equal[0].seq, tag: tag, repeated: true})
	return true
}

func (r *recent) overdue(m stored, now time.Time) bool { return !m.owed && !now.Before(r.until) }

// expire forgets the messages that would have come by now.
func (r *recent) expire(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.expected, func(_ uint64, equal []stored) bool { return len(equal) == 0 || r.overdue(equal[0], now) })
}

// inDoubt reports whether a break could bring back a delivery of this connection.
func (r *recent) inDoubt() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.inFlight) > 0
}

// confirmed says that the broker is alive, and has received the acks up to this delivery tag.
func (r *recent) confirmed(tag uint64, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.confirmedTag = tag
	r.confirmations = append(r.confirmations, confirmation{tag, now})

	var written uint64
	for now.Sub(r.confirmations[0].at) >= ackWriteDelay {
		written = r.confirmations[0].tag
		r.confirmations = r.confirmations[1:]
	}
	r.inFlight = slices.DeleteFunc(r.inFlight, func(m stored) bool { return m.tag <= written || (m.repeated && m.tag <= tag) })
}

// endedInOrder says that the drain has been stopped on a working connection. Nothing that is confirmed, or has stayed
// away so far, is expected any more.
func (r *recent) endedInOrder() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expected = nil
	r.inFlight = slices.DeleteFunc(r.inFlight, func(m stored) bool { return m.tag <= r.confirmedTag })
}

// disconnected is called after a connection. The deliveries with tags above attempted were not acknowledged.
func (r *recent) disconnected(attempted uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	candidates := r.inFlight
	for i := range candidates {
		candidates[i].owed = candidates[i].tag > attempted
	}
	for _, equal := range r.expected {
		candidates = append(candidates, equal...)
	}

	count := make(map[uint64]int, len(candidates))
	for _, m := range candidates {
		count[m.print] = 0
	}
	for _, print := range r.ring {
		if n, wanted := count[print]; wanted {
			count[print] = n + 1
		}
	}

	r.expected = map[uint64][]stored{}
	for _, m := range candidates {
		if n := count[m.print]; n == 1 || (n > 1 && m.owed) {
			r.expected[m.print] = append(r.expected[m.print], m)
		}
	}

	r.replay = r.unflagged
	r.inFlight = nil
	r.confirmations = nil
	r.confirmedTag = 0
}

// unremoved returns the sequence numbers, up to last, of the messages that the queue may still have if this process
// dies now.
func (r *recent) unremoved() (seqs []uint64, last uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range r.inFlight {
		if m.tag > r.confirmedTag {
			seqs = append(seqs, m.seq)
		}
	}
	for _, equal := range r.expected {
		for _, m := range equal {
			seqs = append(seqs, m.seq)
		}
	}
	return seqs, r.last
}
