package broker

import (
	"bytes"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// sampleBytes is where a sample ends. Its last message may take it beyond that.
const sampleBytes = inFlightBytes

// sampleBuffer keeps the deliveries of one sample until they are requeued, so that no disk or pipe delays that.
// The connection's reader calls begin, body and end.
type sampleBuffer struct {
	arrival chan struct{} // gets a token with each delivery

	mu       sync.Mutex
	tally    sampleTally
	current  *sampledMessage // nil if the delivery in progress is not kept
	messages []*sampledMessage
}

// sampleTally sums up the deliveries that have begun.
type sampleTally struct {
	first          time.Time
	deliveries     int
	bytes, largest uint64
	counted        bool  // a redelivery had a delivery count
	deliveryCount  int64 // the highest
}

type sampledMessage struct {
	delivery wire.Delivery
	received time.Time
	body     [][]byte
}

func newSampleBuffer() *sampleBuffer { return &sampleBuffer{arrival: make(chan struct{}, 1)} }

func (b *sampleBuffer) begin(d *wire.Delivery, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	defer notify(b.arrival)

	b.current = nil
	if b.tally.bytes < sampleBytes {
		kept := *d
		kept.ConsumerTag = bytes.Clone(d.ConsumerTag)
		kept.Exchange = bytes.Clone(d.Exchange)
		kept.RoutingKey = bytes.Clone(d.RoutingKey)
		kept.Header = bytes.Clone(d.Header)
		b.current = &sampledMessage{delivery: kept, received: now}
	}
	b.tally.add(d, now)
}

func (t *sampleTally) add(d *wire.Delivery, now time.Time) {
	if t.deliveries == 0 {
		t.first = now
	}
	t.deliveries++

	size := min(d.BodySize, sampleBytes) + uint64(len(d.Header))
	t.bytes += size
	t.largest = max(t.largest, size)

	if count, ok := headerInt(d, stamps.DeliveryCount); ok && d.Redelivered {
		t.counted = true
		t.deliveryCount = max(t.deliveryCount, count)
	}
}

func (b *sampleBuffer) body(chunk []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.current != nil {
		b.current.body = append(b.current.body, bytes.Clone(chunk))
	}
}

func (b *sampleBuffer) end() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.current != nil {
		b.messages = append(b.messages, b.current)
	}
	b.current = nil
}

func (b *sampleBuffer) sum() sampleTally {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.tally
}

// storeIn stores the messages that arrived whole, as one peek cycle, and returns how many those were.
func (b *sampleBuffer) storeIn(c *Consumer) (int, *Error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	c.delivered.adoptCopied()
	c.delivered.seen.begin()
	into := newSink(c)
	for _, m := range b.messages {
		into.store.begin(&m.delivery, m.received)
		for _, chunk := range m.body {
			into.store.body(chunk)
		}
		into.store.end(m.delivery.DeliveryTag, m.delivery.Redelivered)
	}
	into.store.finish()

	select {
	case e := <-into.halt:
		return 0, e
	default:
		return len(b.messages), nil
	}
}
