package broker

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

// streamSeek is what seekStream keeps between connections.
type streamSeek struct {
	record streamRecord
	// start is the offset at which this run began, if startKnown.
	start      int64
	startKnown bool
	// deleted is set once the broker has said that the stream is gone.
	deleted bool
	// checked is set once the configured offset was compared with the end of the stream.
	checked bool
	// probeFailed is set if the broker failed on a message that a probe asked for. The next
	// connection then subscribes without probing, and deals with that message as with any other.
	probeFailed bool
}

// ended is told how a connection ended.
func (k *streamSeek) ended(a attempt, e *Error) {
	k.probeFailed = !a.asked && e.Kind == KindInternal
	switch e.Kind {
	case KindCancelled, KindNotFound:
		// RabbitMQ also answers 404 for a stream that exists and is not running.
		reply, replied := errors.AsType[*amqp.Error](e.Err)
		k.deleted = k.deleted || !replied || strings.Contains(reply.Reason, "no queue")
	case KindNoReplica: // the broker also cancels a consumer when its node loses its replica
		k.deleted = false
	}
}

// seekStream decides at which offset the stream is read.
func (s *session) seekStream() *Error {
	c := s.c
	k := &s.c.seek
	p := s.c.delivered.stream
	if !k.probeFailed {
		if e := s.checkRecreated(); e != nil {
			return e
		}
		if e := s.checkStart(); e != nil {
			return e
		}
	}
	next, resumes := p.resumeAt()
	if !k.startKnown && c.counts.stored.Load() == 0 {
		k.start, k.startKnown = next, resumes || c.offset.word == "first"
	}
	if c.cfg.readsOnce() {
		var e *Error
		if s.streamEnd, _, e = s.findEnd(true); e != nil {
			return e
		}
	}
	p.connect()
	return nil
}

// checkStart turns "next" into a number, so that a connection that breaks before the first message
// skips nothing. It also moves a configured offset that is past the end of the stream back to the
// end: the broker would otherwise drop everything that arrives until that offset is reached.
func (s *session) checkStart() *Error {
	c := s.c
	k := &s.c.seek
	p := s.c.delivered.stream
	next, resumes := p.resumeAt()
	switch {
	case c.offset.word == "next" && !resumes:
		end, found, e := s.findEnd(false)
		if found {
			p.moveTo(end)
		}
		return e
	case k.checked || !c.offset.isNumber || next != c.offset.number || next == 0:
		return nil
	}
	k.checked = true
	if _, exists, e := s.messageAt(next); exists || e != nil {
		return e
	}
	end, found, e := s.findEnd(true)
	if found && end < next {
		p.moveTo(end)
		c.status.streamNote(fmt.Sprintf("Offset %d is past the end of the stream. Reading starts with the next message, "+
			"at offset %d.", next, end))
	}
	return e
}

// checkRecreated reads the stream from its start if it was deleted and declared again. Its offsets
// then begin anew at 0, and resuming would skip the first messages.
func (s *session) checkRecreated() *Error {
	c, k := s.c, &s.c.seek
	recreated, e := s.recreated()
	if !recreated || e != nil {
		return e
	}
	if err := c.saveRanges(streamRecord{SinceSeq: c.cfg.Archive.Snapshot().Last() + 1}); err != nil {
		return c.historyError(err)
	}
	k.deleted = false
	k.checked = true
	k.start = 0
	k.startKnown = true
	c.delivered.stream.restart()
	c.status.streamNote("The stream was deleted and declared again. The new stream is read from its first message.")
	return nil
}

// recreated reports whether the stream is another one than was read before. AMQP gives a stream no
// identity, so unless the deletion was seen, it compares the last stored message with the one that
// now has its offset.
func (s *session) recreated() (bool, *Error) {
	c, k := s.c, &s.c.seek
	snap := c.cfg.Archive.Snapshot()
	offset, stored := offsetOf(snap, snap.Last())
	stored = stored && snap.Last() >= k.record.SinceSeq
	if k.deleted && (stored || k.startKnown) {
		return true, nil
	}
	k.deleted = false
	if !stored {
		return false, nil
	}
	now, exists, e := s.messageAt(offset)
	if e != nil {
		return false, e
	}
	if exists { // with a higher offset, retention has removed the message
		before, err := snap.Get(snap.Last())
		return err == nil && now.offset == offset && !now.same(before), nil
	}
	end, found, e := s.findEnd(true)
	return found && end <= offset, e
}

// same reports whether a stored message may be the probed one.
func (p *probed) same(m archive.Message) bool {
	if wire.ViewContentHeader(p.Header).BodySize() != m.BodySize() || !bytes.Equal(p.RoutingKey, m.RoutingKey()) {
		return false
	}
	if m.Redacted() {
		return true
	}
	sum := newFingerprint()
	sum.annotations = true
	compared := min(len(p.body), len(m.Body()))
	sum.begin(&wire.Delivery{Header: p.Header}, m.Received())
	probedSum := sum.sum()
	sum.begin(&wire.Delivery{Header: m.Header().Payload()}, m.Received())
	return probedSum == sum.sum() && bytes.Equal(p.body[:compared], m.Body()[:compared])
}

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
