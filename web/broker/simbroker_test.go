package broker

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
)

// simSetup is what stays the same during a history.
type simSetup struct {
	Quorum       bool // read through a follower
	Unbound      bool
	NoAPI        bool
	NoStatistics bool
	// PublishPhase and DeliverPhase shift the times at which the channels of publishers and workers emit statistics.
	PublishPhase, DeliverPhase time.Duration
}

// simFaults are the delays of the broker. Replies take no time: the reader holds a mutex across some round trips,
// and synctest's clock stands still while a goroutine waits for a mutex.
type simFaults struct {
	// Transit and CopyTransit are how long a delivery is in flight, from the queue and from a private queue.
	Transit, CopyTransit time.Duration
	// Stall is how long the queue gives a channel nothing, after every StallAfter messages.
	Stall      time.Duration
	StallAfter int
	// Requeue is how long a quorum queue's count lacks what was requeued.
	Requeue time.Duration
}

// simBroker is a model of one virtual host of RabbitMQ 4.3. Its methods need mu, except where they say otherwise.
type simBroker struct {
	simSetup
	mu      sync.Mutex
	faults  simFaults
	tracing bool
	down    bool
	ended   bool

	queue     *simQueue
	private   []*simQueue
	declared  int
	conns     []*simConn
	published []*simMessage
	elsewhere simCounter // publishes through the default exchange to other queues

	// duringCount, if set, runs once between a count of the queue and its reply.
	duringCount func()
	// onRead is called when the reader subscribes to the queue.
	onRead func()
	// fail reports a broken invariant.
	fail func(format string, args ...any)
}

type simMessage struct {
	id            int // the body
	exchange, key string
	trace         []byte // the headers of a trace
	deliveries    int
	publishedAt   time.Time
	holder        *simConsumer // nil unless it is unacked
	heldSince     time.Time
	marked        bool // the reader has had it delivered
	worked        bool // an application has had it delivered
	gone          bool
}

func (m *simMessage) body() string { return strconv.Itoa(m.id) }

type simQueue struct {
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
	channel      *simChannel // nil for an application
	prefetch     int
	held         int
	stalledUntil time.Time
	deliver      func(*simMessage)
}

func newSimQueue(name string, owner *simConn) *simQueue {
	return &simQueue{name: name, owner: owner, bindings: map[simBinding]bool{}, counters: map[string]simCounter{}}
}

// do runs f under mu, and then delivers what can be delivered.
func (b *simBroker) do(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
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
		m := &simMessage{id: len(b.published), exchange: exchange, key: simKey, publishedAt: time.Now()}
		if exchange == "" {
			m.key = simQueueName
		}
		b.published = append(b.published, m)
		b.queue.ready = append(b.queue.ready, m)
		b.queue.count("publish")

		for _, q := range b.route(*m) {
			q.count("publish")
		}
	}
}

// route copies a message to the private queues that are bound for it.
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
	m.release().count("ack")
	m.gone = true
}

func (m *simMessage) requeue() {
	q := m.release()
	at, _ := slices.BinarySearchFunc(q.ready, m, func(a, b *simMessage) int { return a.id - b.id })
	q.ready = slices.Insert(q.ready, at, m)
}

func (b *simBroker) purge() {
	for _, m := range b.queue.ready {
		m.gone = true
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
	e.Str("order", m.body())
	if b.Quorum && m.deliveries > 1 {
		e.Int64("x-acquired-count", int64(m.deliveries-1))
	}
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
	b.route(simMessage{id: m.id, exchange: "amq.rabbitmq.trace", key: "deliver." + simQueueName, trace: encode.Table(func(e *encode.Encoder) {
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
