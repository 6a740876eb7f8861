package broker

import (
	"bytes"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

// probedBodyBytes is how much of a probed message's body is kept for comparison.
const probedBodyBytes = 64 << 10

// probed is a message that a probe received.
type probed struct {
	wire.Delivery
	offset int64
	body   []byte
}

// streamProbe takes the deliveries of the probe's consumer, which no store sees.
type streamProbe struct {
	mu       sync.Mutex
	first    *probed
	complete bool  // first has arrived whole
	highest  int64 // offset; valid if first is set
}

func (p *streamProbe) begin(d *wire.Delivery) {
	offset, ok := headerInt(d, streamOffsetKey)
	p.mu.Lock()
	defer p.mu.Unlock()
	if ok && p.first == nil {
		p.first = &probed{offset: offset}
		p.first.Header, p.first.RoutingKey = bytes.Clone(d.Header), bytes.Clone(d.RoutingKey)
	}
	p.highest = max(p.highest, offset)
}

func (p *streamProbe) body(chunk []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.first != nil && !p.complete {
		p.first.body = append(p.first.body, chunk[:min(len(chunk), probedBodyBytes-len(p.first.body))]...)
	}
}

func (p *streamProbe) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.complete = p.first != nil
}

// result returns the first message and the highest offset so far, or nil and -1.
func (p *streamProbe) result() (*probed, int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.complete {
		return nil, -1
	}
	return p.first, p.highest
}

func (p *streamProbe) reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.first = nil
	p.complete = false
	p.highest = 0
}

// probeStream consumes from an offset on a channel of its own until done is true or a time limit
// passes. The broker never says that it has nothing to deliver, so silence is the only "no".
func (s *session) probeStream(from any, prefetch int, done func(highest int64) bool) *Error {
	s.sink.probe.reset()
	ch, err := channels.Open(s.conn)
	if err != nil {
		return s.explain(err)
	}
	if err := ch.Qos(prefetch, 0, false); err != nil {
		return s.explain(err)
	}
	deliveries, err := ch.Consume(s.queue, probeTag, false, false, false, false, amqp.Table{"x-stream-offset": from})
	if err != nil {
		if _, found := typeInReply(err); found {
			return s.c.refuseNoStream()
		}
		return s.explain(err)
	}
	go discard(deliveries)
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for deadline := s.c.now().Add(s.c.dialer.Timeout() / 6); ; <-tick.C {
		// The reply comes after the deliveries of a chunk, so these have all arrived by then.
		if err := ch.Qos(prefetch, 0, false); err != nil {
			return s.explain(err)
		}
		if _, highest := s.sink.probe.result(); done(highest) || s.c.now().After(deadline) {
			break
		}
	}
	// No nack: RabbitMQ 3 answers one for a stream by closing the connection.
	_ = ch.Cancel(probeTag, false)
	_ = ch.Close()
	return nil
}

// messageAt returns the first message at or after an offset.
func (s *session) messageAt(offset int64) (m *probed, exists bool, e *Error) {
	e = s.probeStream(offset, 1, func(highest int64) bool { return highest >= 0 })
	m, _ = s.sink.probe.result()
	return m, m != nil && m.offset >= offset, e
}

// findEnd returns the offset that the next message will have, by consuming the last chunk. The
// broker's count of a stream's messages lags by seconds, so with sure set, a count of 0 does not
// end the wait for that chunk.
func (s *session) findEnd(sure bool) (end int64, found bool, e *Error) {
	empty, before := s.attempt.waiting == 0, int64(-2)
	e = s.probeStream("last", MaxWindow, func(highest int64) bool {
		settled := highest == before && (highest >= 0 || (empty && !sure))
		before = highest
		return settled
	})
	_, highest := s.sink.probe.result()
	return highest + 1, e == nil && (highest >= 0 || empty), e
}
