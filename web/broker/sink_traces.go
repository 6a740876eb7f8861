package broker

import (
	"encoding/binary"
	"hash/maphash"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// skippingStore is a store that can pass over a delivery which it has begun.
type skippingStore interface {
	store
	// skip takes the place of end.
	skip(tag uint64)
}

// traceDeduplicator stores a message once that reaches the temporary queue both as a trace and as a copy.
//
// The publisher's channel traces a message before it delivers it, so the trace arrives first. Its routed_queues names
// the temporary queue exactly if a copy follows. Equal messages therefore stay as many as were published.
type traceDeduplicator struct {
	skippingStore
	// queue is the name of the temporary queue. It is set before the subscription.
	queue atomic.Pointer[string]

	// awaited counts the copies that are due, by their hash. A rolled-back transaction has traces without copies, so
	// entries move to older and then expire.
	awaited, older map[uint64]int
	agedAt         time.Time

	trace     wire.Delivery // see takeOwnQueue
	unwrapper archive.Unwrapper
	hash      maphash.Hash
	// The delivery in progress is at most one of these.
	announces, mayRepeat bool
}

// copyDelay is how long after its trace a copy is still recognized, at least.
const copyDelay = 30 * time.Second

func (t *traceDeduplicator) begin(d *wire.Delivery, now time.Time) {
	if now.Sub(t.agedAt) > copyDelay {
		t.older = t.awaited
		t.awaited = map[uint64]int{}
		t.agedAt = now
	}

	isTrace := string(d.Exchange) == archive.TraceExchange
	t.announces = isTrace && t.takeOwnQueue(d)
	t.mayRepeat = !isTrace && len(t.awaited)+len(t.older) > 0
	if t.announces {
		d = &t.trace
		original, _ := t.unwrapper.Delivery(d)
		t.beginHash(&original)
	} else if t.mayRepeat {
		t.beginHash(d)
	}

	t.skippingStore.begin(d, now)
}

// takeOwnQueue reports whether the routed_queues of a trace name the temporary queue. If so, t.trace is the trace without
// that name: where the server has chosen it, no later reader could tell it from an application's queue.
func (t *traceDeduplicator) takeOwnQueue(trace *wire.Delivery) bool {
	header := wire.ViewContentHeader(trace.Header)
	table, _ := header.HeaderTable()
	routed, _ := fieldtable.View(table, fieldtable.Lenient()).Get("routed_queues")
	queues, _ := routed.Array()

	own := *t.queue.Load()
	for scan := queues.Scan(); scan.Next(); {
		queue := scan.Value()
		if name, _ := queue.Text(); string(name) != own {
			continue
		}

		base := header.HeaderTableOffset()
		shorter := append(t.trace.Header[:0], trace.Header[:base+queue.Offset()]...)
		shorter = append(shorter, trace.Header[base+queue.End():]...)
		removed := uint32(len(queue.Encoded())) // #nosec G115 -- a queue's name
		for _, length := range [...][]byte{shorter[base:], shorter[base+routed.PayloadOffset():]} {
			binary.BigEndian.PutUint32(length, binary.BigEndian.Uint32(length)-removed)
		}

		t.trace = *trace
		t.trace.Header = shorter
		return true
	}
	return false
}

// beginHash leaves out the headers and the timestamp, which a trace does not have as they are delivered.
func (t *traceDeduplicator) beginHash(d *wire.Delivery) {
	t.hash.Reset()
	for _, name := range [...][]byte{d.Exchange, d.RoutingKey} {
		maphash.WriteComparable(&t.hash, len(name))
		_, _ = t.hash.Write(name)
	}

	header := wire.ViewContentHeader(d.Header)
	for _, name := range [...]string{"message_id", "correlation_id"} {
		if from, to, ok := header.PropertyExtent(wire.FlagOf(name)); ok {
			_, _ = t.hash.Write(d.Header[from:to])
		}
	}
}

func (t *traceDeduplicator) body(chunk []byte) {
	if t.announces || t.mayRepeat {
		_, _ = t.hash.Write(chunk)
	}
	t.skippingStore.body(chunk)
}

func (t *traceDeduplicator) end(tag uint64, redelivered bool) {
	if t.announces {
		t.awaited[t.hash.Sum64()]++
	}

	if t.mayRepeat && (t.take(t.older) || t.take(t.awaited)) {
		t.skip(tag)
	} else {
		t.skippingStore.end(tag, redelivered)
	}
}

// take counts the delivery in progress off, if it is due.
func (t *traceDeduplicator) take(due map[uint64]int) bool {
	sum := t.hash.Sum64()
	count := due[sum]
	if count > 1 {
		due[sum]--
	} else {
		delete(due, sum)
	}
	return count > 0
}
