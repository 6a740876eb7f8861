package broker

import (
	"bytes"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// deferredStore keeps the deliveries of a brief pass until they are requeued, so that no disk or pipe delays that.
type deferredStore struct {
	next store
	sink *sink

	mu       sync.Mutex
	size     int
	current  *deferredMessage // nil if the delivery in progress is not kept
	messages []*deferredMessage
}

type deferredMessage struct {
	delivery wire.Delivery
	received time.Time
	body     [][]byte
}

func (s *deferredStore) begin(d *wire.Delivery, now time.Time) {
	if s.size >= reading.BriefBytes {
		return
	}

	kept := *d
	kept.ConsumerTag = bytes.Clone(d.ConsumerTag)
	kept.Exchange = bytes.Clone(d.Exchange)
	kept.RoutingKey = bytes.Clone(d.RoutingKey)
	kept.Header = bytes.Clone(d.Header)
	s.current = &deferredMessage{delivery: kept, received: now}
	s.size += len(d.Header)
	s.sink.rouse() // the time limit runs from the first byte
}

func (s *deferredStore) body(chunk []byte) {
	if s.current != nil {
		s.current.body = append(s.current.body, bytes.Clone(chunk))
		s.size += len(chunk)
	}
}

func (s *deferredStore) end(tag uint64, _ bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current != nil {
		s.messages = append(s.messages, s.current)
		s.sink.dealt(tag)
	}
	s.current = nil
}

func (s *deferredStore) abort() { s.current = nil }

func (s *deferredStore) finish() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.sink.stored.Store(0)
	for _, m := range s.messages {
		s.next.begin(&m.delivery, m.received)
		for _, chunk := range m.body {
			s.next.body(chunk)
		}
		s.next.end(m.delivery.DeliveryTag, m.delivery.Redelivered)
	}
	s.messages = nil
	s.next.finish()
}
