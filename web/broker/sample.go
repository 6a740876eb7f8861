package broker

import (
	"context"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

const (
	// sampleHold is how long a sample is held, the round trip included. The rest of the promised 250 ms is for a
	// busy machine.
	sampleHold = 150 * time.Millisecond
	// backlogHold is how long the ready messages beside a copy may take to arrive.
	backlogHold = 3 * time.Second
	// backlogLull is the silence after which the queue is asked whether its consumers have taken the rest.
	backlogLull = 50 * time.Millisecond
)

// sample takes messages on a channel of its own, and requeues them.
type sample struct {
	s    *session
	most int // deliveries
	// backlog says that only ready messages are wanted, and the consumers go first.
	backlog bool
	// worthWaiting is asked while nothing arrives, with the number of the sample's subscriptions.
	worthWaiting func(subscriptions int) bool

	ch        *amqp.Channel
	buffer    *sampleBuffer
	tags      []string
	credit    int // of all subscriptions together
	roundTrip time.Duration
}

// take returns the deliveries, all of them requeued. previous is the sample before, which tells the sizes to expect.
func (t *sample) take(ctx context.Context, previous sampleTally) (*sampleBuffer, *Error) {
	s := t.s
	t.buffer = newSampleBuffer()
	s.sink.sample.Store(t.buffer)

	if e := t.call(ctx, func() (err error) { t.ch, err = openRegistered(s.conn); return err }); e != nil {
		return t.buffer, e
	}
	first := 1
	if !s.facts.peekCounts() { // where it counts, one message is judged before the others
		first = t.step(previous)
	}
	e := t.subscribe(ctx, first)
	if e == nil {
		e = t.receive(ctx)
	}

	failed := t.call(ctx, t.requeue)
	if e == nil {
		e = failed
	}
	return t.buffer, e
}

func (t *sample) call(ctx context.Context, f func() error) *Error {
	return t.s.within(ctx, t.s.c.dialer.Timeout(), func() *Error {
		if err := f(); err != nil {
			return t.s.explainAsIs(err)
		}
		return nil
	})
}

// step returns how many more messages may be asked for.
func (t *sample) step(seen sampleTally) int {
	return min(t.most-t.credit, nextStep(seen.deliveries, seen.largest))
}

// subscribe adds a consumer, because RabbitMQ applies a prefetch count only to later ones.
func (t *sample) subscribe(ctx context.Context, prefetch int) *Error {
	args := amqp.Table{}
	if (t.backlog || t.s.facts.queue.SingleActive) && t.s.broker().Product == source.RabbitMQ {
		args["x-priority"] = int32(-1)
	}
	// Up to RabbitMQ 3.13 a quorum queue requeues subscriptions in the order of their tags.
	tag := fmt.Sprintf("%s sample %02d", consumerTag, len(t.tags))

	return t.call(ctx, func() error {
		start := time.Now()
		if err := t.ch.Qos(prefetch, 0, false); err != nil {
			return err
		}
		t.roundTrip = time.Since(start)

		noWait := len(t.tags) > 0 // messages are held, and the first subscription has shown that this one will work
		deliveries, err := t.ch.Consume(t.s.queue, tag, false, false, false, noWait, args)
		if err != nil {
			return err
		}
		go discard(deliveries)
		t.tags = append(t.tags, tag)
		t.credit += prefetch
		return nil
	})
}

// receive returns when it is time to requeue.
func (t *sample) receive(ctx context.Context) *Error {
	for {
		seen := t.buffer.sum()
		if e := t.judge(seen); e != nil {
			return e
		}

		wait := consumerPoll
		if t.backlog {
			wait = backlogLull + 2*t.roundTrip
		}
		if seen.deliveries > 0 {
			left := t.holdLimit() - t.roundTrip - time.Since(seen.first)
			if left <= 0 || seen.deliveries >= t.most || seen.bytes >= sampleBytes {
				return nil
			}
			wait = min(wait, left)
		}
		if seen.deliveries >= t.credit {
			if len(t.tags) == unacked.OrderedSubscriptions {
				return nil
			}
			if e := t.subscribe(ctx, t.step(seen)); e != nil {
				return e
			}
			continue
		}

		select {
		case <-ctx.Done():
			return nil
		case <-t.buffer.arrival:
		case <-time.After(wait):
			mayAsk := seen.deliveries == 0 || t.holdLimit() == backlogHold
			if mayAsk && (t.ch.IsClosed() || !t.worthWaiting(len(t.tags))) {
				return nil
			}
		}
	}
}

// judge runs the preflight check on the highest delivery count, where the queue may count.
func (t *sample) judge(seen sampleTally) *Error {
	if q := t.s.facts.queue; seen.counted && (q.counts() || q.Type == "") {
		return t.s.judge(seen.deliveryCount)
	}
	return nil
}

func (t *sample) holdLimit() time.Duration {
	const longTTL = time.Minute
	switch ttl := t.s.c.expiry.shortest(); {
	case ttl < sampledTTL:
		return 0
	case t.backlog && ttl >= longTTL:
		return backlogHold
	}
	return sampleHold
}

// requeue returns everything with the first frames that it sends, without waiting for what is in flight. Closing
// the channel does that, but counts as a delivery on a quorum queue of RabbitMQ 4.3, where a nack does not.
func (t *sample) requeue() error {
	if t.ch.IsClosed() {
		return nil
	}
	if !t.s.facts.queue.FreeRequeue {
		return t.ch.Close()
	}

	for _, tag := range t.tags {
		if err := t.ch.Cancel(tag, true); err != nil {
			return err
		}
	}
	// The second round covers deliveries that were between the queue and the channel during the first.
	for range 2 {
		if err := t.ch.Nack(0, true, true); err != nil {
			return err
		}
		if err := t.ch.Qos(1, 0, false); err != nil {
			return err
		}
	}
	return t.ch.Close()
}
