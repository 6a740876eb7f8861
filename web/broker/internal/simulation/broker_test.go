package simulation

import (
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

// The queue of the simulation is bound to simExchange with simKey, unless simSetup says otherwise.
const (
	simQueueName = "q"
	simExchange  = "orders"
	simKey       = "order.new"
	simNode      = "rabbit@model"
	// simFeeder is the queue whose dead letters a dead-letter queue gets.
	simFeeder = "work"
	// simDeliveryLimit is RabbitMQ's default for a quorum queue.
	simDeliveryLimit = 20
)

// simSetup is what stays the same during a history.
type simSetup struct {
	Quorum  bool // read through a follower
	Unbound bool
	// DeadLetters makes every message a rejected one of simFeeder. Those move no publish counter.
	DeadLetters bool
	TTL         time.Duration // of the queue; 0: none
	// Before43 is RabbitMQ 4.2, where each requeue counts toward a quorum queue's delivery limit.
	// CountAccepted starts the reader with consent to one such read.
	Before43, CountAccepted bool

	NoAPI        bool
	NoStatistics bool // the metrics collector is off
	NoRates      bool // rates_mode = none: there are totals and consumers, but no message counters
	// ReplyTime is that of AMQP, and ResponseTime that of the management API.
	ReplyTime, ResponseTime time.Duration
	// PublishPhase and DeliverPhase shift the times at which the channels of publishers and workers emit statistics.
	PublishPhase, DeliverPhase time.Duration
}

func (s simSetup) hasCounters() bool { return !s.NoAPI && !s.NoStatistics && !s.NoRates }

func (s simSetup) requeueCounts() bool { return s.Quorum && s.Before43 }

func (s simSetup) version() string {
	if s.Before43 {
		return "4.2.1"
	}
	return "4.3.1"
}

// simFaults are the delays of the broker.
type simFaults struct {
	// Transit and CopyTransit are how long a delivery is in flight, from the queue and from a temporary queue.
	Transit, CopyTransit time.Duration
	// Stall is how long the queue gives a channel nothing, after every StallAfter messages.
	Stall      time.Duration
	StallAfter int
	// Requeue is how long a quorum queue's count lacks what was requeued.
	Requeue time.Duration
}

// simBroker is a model of one virtual host of RabbitMQ. Its methods need mu, except where they say otherwise.
type simBroker struct {
	simSetup
	mu         sync.Mutex
	faults     simFaults
	tracing    bool
	down       bool
	dropsAtQos bool
	ended      bool
	// While amqp10 is set, messages come from an AMQP 1.0 publisher, which moves no publish counter.
	// While identical is set, they have the same bytes.
	amqp10, identical bool

	queue     *simQueue
	private   []*simQueue
	declared  int
	conns     []*simConn
	published []*simMessage
	elsewhere simCounter // publishes through the default exchange to other queues
	removals  simCounter
	touched   bool // another client has had a message

	// duringCount, if set, runs once between a count of the queue and its reply.
	duringCount func()
	// onRead is called when the reader subscribes to the queue.
	onRead func()
	// fail reports a broken invariant.
	fail func(format string, args ...any)
}

type simMessage struct {
	id            int
	body          string
	exchange, key string
	trace         []byte // the headers of a trace
	twin          bool   // others may have the same bytes
	counted       bool   // by the publish counters
	deliveries    int
	reads         int // deliveries to the reader
	received      int // those of them that have not been lost in flight
	publishedAt   time.Time
	enqueuedAt    time.Time    // by the broker's clock, which also runs while the reader sleeps
	holder        *simConsumer // nil unless it is unacked
	heldSince     time.Time
	worked        bool // an application has had it delivered
	gone          bool
}

type simQueue struct {
	broker    *simBroker
	name      string
	owner     *simConn
	bindings  map[simBinding]bool
	ready     []*simMessage
	unacked   int
	consumers []*simConsumer
	counters  map[string]simCounter
	totals    []simTotals
}

type simBinding struct{ exchange, key string }

// simConsumer is a subscription, or a client that polls.
type simConsumer struct {
	tag          string
	queue        *simQueue
	channel      *simChannel // nil unless it is the reader
	prefetch     int
	held         int
	stalledUntil time.Time
	deliver      func(*simMessage)
}

func (b *simBroker) newQueue(name string, owner *simConn) *simQueue {
	return &simQueue{broker: b, name: name, owner: owner, bindings: map[simBinding]bool{}, counters: map[string]simCounter{}}
}

// do runs f under mu, and then delivers what can be delivered.
func (b *simBroker) do(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
	b.expire()
	for _, q := range b.queues() {
		b.dispatch(q)
		q.recordTotals()
	}
}

func (b *simBroker) after(delay time.Duration, f func()) {
	time.AfterFunc(delay, func() {
		b.do(func() {
			if !b.ended {
				f()
			}
		})
	})
}

func (b *simBroker) queues() []*simQueue { return append([]*simQueue{b.queue}, b.private...) }

func (b *simBroker) find(name string) *simQueue {
	for _, q := range b.queues() {
		if q.name == name {
			return q
		}
	}
	return nil
}

func (b *simBroker) publish(exchange string, n int) {
	for range n {
		m := &simMessage{id: len(b.published), exchange: exchange, key: simKey, publishedAt: time.Now(), enqueuedAt: time.Now()}
		m.counted = !b.amqp10 && !b.DeadLetters
		m.body = strconv.Itoa(m.id)
		if b.identical {
			m.twin = true
			m.body = "twin through " + strconv.Quote(exchange)
		}
		if exchange == "" {
			m.key = simQueueName
		}
		b.published = append(b.published, m)
		b.queue.ready = append(b.queue.ready, m)

		for _, q := range append(b.route(*m), b.queue) {
			if m.counted {
				q.count("publish")
			}
		}
	}

	if b.TTL > 0 {
		b.after(b.TTL, func() {})
	}
}

func (b *simBroker) countOf(matches func(*simMessage) bool) (n int) {
	for _, m := range b.published {
		if matches(m) {
			n++
		}
	}
	return n
}

// expire spares unacked messages until they are requeued.
func (b *simBroker) expire() {
	q := b.queue
	for b.TTL > 0 && len(q.ready) > 0 && time.Since(q.ready[0].enqueuedAt) >= b.TTL {
		q.remove(q.ready[0])
		q.ready = q.ready[1:]
	}
}

func (q *simQueue) remove(m *simMessage) {
	m.gone = true
	if q == q.broker.queue {
		q.broker.removals = append(q.broker.removals, time.Now())
	}
}

func (b *simBroker) copies() bool {
	return slices.ContainsFunc(b.private, func(q *simQueue) bool { return q.bindings[simBinding{simExchange, simKey}] })
}

// route copies a message to the temporary queues that are bound for it.
func (b *simBroker) route(m simMessage) (reached []*simQueue) {
	for _, q := range b.private {
		if q.bindings[simBinding{m.exchange, m.key}] {
			q.ready = append(q.ready, new(m))
			reached = append(reached, q)
		}
	}
	return reached
}

// dispatch prefers applications, because the reader subscribes with a negative priority.
func (b *simBroker) dispatch(q *simQueue) {
	for _, applications := range []bool{true, false} {
		for _, c := range q.consumers {
			for (c.channel == nil) == applications && len(q.ready) > 0 && c.hasCredit() {
				q.count("deliver", "deliver_get")
				c.deliver(c.take())
			}
		}
	}
}

func (c *simConsumer) hasCredit() bool {
	return (c.prefetch == 0 || c.held < c.prefetch) && !time.Now().Before(c.stalledUntil)
}

func (c *simConsumer) take() *simMessage {
	q := c.queue
	m := q.ready[0]
	q.ready = q.ready[1:]
	q.unacked++
	c.held++

	q.broker.touched = q.broker.touched || c.channel == nil
	m.holder = c
	m.heldSince = time.Now()
	m.deliveries++
	if m.deliveries > 1 {
		q.count("redeliver")
	}
	return m
}

func (c *simConsumer) unsubscribe() {
	c.queue.consumers = slices.DeleteFunc(c.queue.consumers, func(other *simConsumer) bool { return other == c })
}

func (m *simMessage) release() *simQueue {
	c := m.holder
	m.holder = nil
	c.held--
	c.queue.unacked--
	return c.queue
}

func (m *simMessage) ack() {
	q := m.release()
	q.count("ack")
	q.remove(m)
}

func (m *simMessage) requeue() {
	q := m.release()
	if b := q.broker; q == b.queue && b.requeueCounts() && m.deliveries > simDeliveryLimit {
		q.remove(m)
		if m.reads > 0 {
			b.fail("the delivery limit has dropped message %d, which the reader has had %d times", m.id, m.reads)
		}
		return
	}

	at, _ := slices.BinarySearchFunc(q.ready, m, func(a, b *simMessage) int { return a.id - b.id })
	q.ready = slices.Insert(q.ready, at, m)
}

func (b *simBroker) purge() {
	for _, m := range b.queue.ready {
		b.queue.remove(m)
	}
	b.queue.ready = nil
}

// consumerCount is that of a passive declare. A quorum queue counts everybody who holds a message.
func (b *simBroker) consumerCount(q *simQueue) int {
	counted := slices.Clone(q.consumers)
	if q == b.queue && b.Quorum && q.unacked > 0 {
		for _, m := range b.published {
			if m.holder != nil && !slices.Contains(counted, m.holder) {
				counted = append(counted, m.holder)
			}
		}
	}
	return len(counted)
}

func (b *simBroker) writeHeaders(e *encode.Encoder, m *simMessage) {
	e.Str("order", m.body)
	switch {
	case !b.Quorum || m.deliveries <= 1:
	case b.Before43:
		e.Int64("x-delivery-count", int64(m.deliveries-1))
	default:
		e.Int64("x-acquired-count", int64(m.deliveries-1))
	}

	if b.DeadLetters {
		e.Array("x-death", func(e *encode.Encoder) { e.Nested("", writeRejection) })
	}
}

func writeRejection(e *encode.Encoder) {
	e.Int64("count", 1)
	e.Str("exchange", "")
	e.Str("queue", simFeeder)
	e.Str("reason", "rejected")
	e.Array("routing-keys", func(e *encode.Encoder) { e.Str("", simFeeder) })
	e.Timestamp("time", 946684800)
}

// traceDelivery publishes a delivery of the queue to the firehose. No statistics count that.
func (b *simBroker) traceDelivery(m *simMessage) {
	if !b.tracing {
		return
	}

	var redelivered int32
	if m.deliveries > 1 {
		redelivered = 1
	}
	b.route(simMessage{id: m.id, body: m.body, exchange: "amq.rabbitmq.trace", key: "deliver." + simQueueName, trace: encode.Table(func(e *encode.Encoder) {
		e.Int32("channel", 1)
		e.Str("connection", "client -> broker")
		e.Str("exchange_name", m.exchange)
		e.Str("node", simNode)
		e.Nested("properties", func(e *encode.Encoder) {
			e.Nested("headers", func(e *encode.Encoder) { b.writeHeaders(e, m) })
		})
		e.Int32("redelivered", redelivered)
		e.Array("routing_keys", func(e *encode.Encoder) { e.Str("", m.key) })
		e.Str("user", "guest")
		e.Str("vhost", "/")
	})})
}
