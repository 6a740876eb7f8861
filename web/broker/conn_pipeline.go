package broker

import (
	"bytes"
	"cmp"
	"context"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// qosSignal is closed when the next basic.qos has been written.
type qosSignal = atomic.Pointer[chan struct{}]

func (t *transport) Write(p []byte) (int, error) {
	n, err := t.Tap.Write(p)
	if isQos(p) {
		if written := t.qosWritten.Swap(nil); written != nil {
			close(*written)
		}
	}
	return n, err
}

func isQos(frame []byte) bool {
	const (
		methodFrame = 1
		headerSize  = 7
		frameSize   = 19
		basicQos    = "\x00\x3c\x00\x0a"
	)
	return len(frame) == frameSize && frame[0] == methodFrame && bytes.HasPrefix(frame[headerSize:], []byte(basicQos))
}

// afterQos sets the prefetch count and calls send, in one round trip.
//
// basic.qos has no no-wait flag, and the library does not match replies to calls. So send runs as soon as the frame
// is on the wire, and may wait for no reply but another basic.qos-ok. Nobody else may send basic.qos on the connection
// meanwhile.
func (t *transport) afterQos(ch *amqp.Channel, prefetch int, send func() error) error {
	written := make(chan struct{})
	t.qosWritten.Store(&written)
	defer t.qosWritten.Store(nil)

	answered := make(chan error, 1)
	go func() { answered <- ch.Qos(prefetch, 0, false) }()

	select {
	case <-written:
		err := send()
		return cmp.Or(<-answered, err)
	case err := <-answered:
		if err != nil {
			return err
		}
		return send()
	}
}

// pipelines reports whether a pass sends several methods before it waits. RabbitMQ's channel has carried out each
// method at a classic queue before it takes the next. Nothing is assumed of other queues and brokers.
func (s *session) pipelines() bool {
	cfg := &s.c.cfg
	return (cfg.Snapshot || s.plan != nil) && s.lease == nil && cfg.Mode == source.Peek && s.facts.Queue.Type == "classic" && s.broker().Product == source.RabbitMQ
}

// cancelsWithClose reports whether the reply to channel.close stands for that to the last basic.cancel.
func (s *session) cancelsWithClose() bool {
	return (s.pipelines() || s.brief()) && s.leaving.Load() && s.releasing
}

// brief reports whether a worker waits for the messages. Nothing may then wait for a reply that is behind deliveries.
func (s *session) brief() bool { return s.plan != nil && s.plan.Brief }

// startConsumer returns when the broker has accepted a subscription. Where methods are pipelined, the subscription
// before it has ended in the same round trip. The caller holds subscribing.
func (s *session) startConsumer(tag string, prefetch int, args amqp.Table) error {
	hurried := s.brief() && s.tags > 1 // the first subscription has shown that this one will work
	consume := func() error {
		s.consumeSent.Store(true)
		deliveries, err := s.ch.Consume(s.queue, tag, false, false, false, s.pipelines() || hurried, args)
		if err == nil {
			go discard(deliveries)
		}
		return err
	}

	if !s.pipelines() {
		if err := s.ch.Qos(prefetch, 0, false); err != nil {
			return err
		}
		return consume()
	}

	return s.transport.afterQos(s.ch, prefetch, func() error {
		err := consume()
		if err == nil && s.reading != "" {
			err = s.ch.Cancel(s.reading, true)
			s.reading = ""
		}
		if hurried {
			return err
		}
		// This is answered after those two, so the observer counts neither too early, and a refusal shows here.
		return cmp.Or(err, s.ch.Qos(prefetch, 0, false))
	})
}

// inBackground starts f. The result waits for its value, and can be called again.
func inBackground[T any](f func() T) (result func() T) {
	var value T
	done := make(chan struct{})
	go func() {
		defer close(done)
		value = f()
	}()

	return func() T {
		<-done
		return value
	}
}

// earlyCount is a passive declare that was sent while the management API was being asked.
type earlyCount struct {
	queue amqp.Queue
	err   error
	at    time.Time
}

// earlyCountAge is how long an earlyCount is believed. A consumer may have come while the API was slow.
const earlyCountAge = 100 * time.Millisecond

// countsEarly reports whether a session connects and counts without waiting for the management API.
func (c *Consumer) countsEarly() bool {
	return c.cfg.Shared != nil && c.cfg.Mode.Shared() && c.api() != nil
}

// begin opens the session's channel, and takes in what the management API has said.
func (s *session) begin(ctx context.Context, asked func() management.Facts) *Error {
	e := s.within(ctx, s.c.dialer.Timeout(), func() *Error {
		e := s.open()
		if e == nil && s.c.countsEarly() {
			q, err := s.awaitCount(s.ch, s.queue)
			s.earlyCount = &earlyCount{queue: q, err: err, at: time.Now()}
			if err != nil && !isReply(err, amqp.AccessRefused) {
				return s.explain(err)
			}
		}
		return e
	})

	s.managed = asked() // the API has a timeout of its own
	return e
}

// firstCount returns the count that the preflight check decides on.
func (s *session) firstCount() (amqp.Queue, error) {
	if early := s.earlyCount; early != nil && (early.err != nil || time.Since(early.at) < earlyCountAge) {
		return early.queue, early.err
	}
	return s.awaitCount(s.ch, s.queue)
}

// openInBackground gives nil after an error, which reuseOrOpen then meets again.
func openInBackground(conn *amqp.Connection) func() *amqp.Channel {
	return inBackground(func() *amqp.Channel {
		ch, _ := conn.Channel()
		return ch
	})
}
