package simulation

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/declare"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

const (
	simConnectionClass = 10
	simChannelClass    = 20
	simExchangeClass   = 40
	simQueueClass      = 50
	simBasicClass      = 60
)

// The consumer tags of headerglass, as a broker sees them.
const (
	consumerTag = "headerglass"
	probeTag    = consumerTag + " probe"
)

// simConn is a connection of the reader to a simBroker.
type simConn struct {
	net.Conn
	out      chan []byte // frames for writeDelayed; nil closes the connection
	broker   *simBroker
	channels map[uint16]*simChannel
	closed   bool
}

type simChannel struct {
	conn      *simConn
	id        uint16
	prefetch  int
	consumers map[string]*simConsumer
	taken     int
	inFlight  []*simMessage
	lastTag   uint64
	unacked   map[uint64]*simMessage
}

// dial is Dialer.Reach. It takes mu.
func (b *simBroker) dial(context.Context, string, string) (net.Conn, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.down {
		return nil, errors.New("the network is down")
	}

	client, server := net.Pipe()
	c := &simConn{Conn: server, out: make(chan []byte, 1<<11), broker: b, channels: map[uint16]*simChannel{}}
	b.conns = append(b.conns, c)
	go c.serve()
	go c.writeDelayed()
	return client, nil
}

// writeDelayed puts the whole round trip on the way back. The reader cannot tell that from half of it each way.
func (c *simConn) writeDelayed() {
	type frame struct {
		bytes []byte // nil closes the connection
		due   time.Time
	}
	inFlight := make(chan frame, cap(c.out))
	go func() {
		defer close(inFlight)
		for bytes := range c.out {
			inFlight <- frame{bytes, time.Now().Add(c.broker.ReplyTime)}
		}
	}()

	for f := range inFlight {
		time.Sleep(time.Until(f.due))
		if f.bytes == nil {
			_ = c.Close()
		} else {
			_, _ = c.Write(f.bytes)
		}
	}
}

func (c *simConn) method(channel, class, method uint16, args []byte) {
	c.out <- wire.AppendMethod(nil, channel, class, method, args)
}

func (c *simConn) serve() {
	defer c.broker.do(c.drop)
	r := bufio.NewReader(c)
	if _, err := r.Discard(len("AMQP0091")); err != nil {
		return
	}
	c.broker.do(c.greet)

	for {
		var head [7]byte
		if _, err := io.ReadFull(r, head[:]); err != nil {
			return
		}
		payload := make([]byte, binary.BigEndian.Uint32(head[3:])+1)
		if _, err := io.ReadFull(r, payload); err != nil {
			return
		}

		c.broker.do(func() {
			if !c.closed && head[0] == wire.FrameMethod {
				c.handle(binary.BigEndian.Uint16(head[1:]), new(wire.ReadArguments(payload)))
			}
		})
	}
}

func (c *simConn) greet() {
	if c.closed {
		return
	}
	properties := encode.Table(func(e *encode.Encoder) {
		e.Str("product", "RabbitMQ")
		e.Str("version", c.broker.version())
	})
	c.method(0, simConnectionClass, 10, slices.Concat([]byte{0, 9}, properties, []byte("\x00\x00\x00\x05PLAIN\x00\x00\x00\x05en_US")))
	c.beat()
}

func (c *simConn) beat() {
	c.broker.after(dial.DefaultHeartbeat/2, func() {
		if !c.closed {
			c.out <- wire.AppendHeartbeat(nil)
			c.beat()
		}
	})
}

func (c *simConn) drop() {
	if c.closed {
		return
	}
	for _, ch := range c.channels {
		ch.end()
	}
	c.broker.private = slices.DeleteFunc(c.broker.private, func(q *simQueue) bool { return q.owner == c })

	c.closed = true
	c.out <- nil
	close(c.out)
}

func (c *simConn) handle(channel uint16, args *wire.Arguments) {
	class, method := args.Uint16(), args.Uint16()
	reply := func(fields ...byte) { c.method(channel, class, method+1, fields) }

	switch ch := c.channels[channel]; {
	case class == simConnectionClass && method == 11: // start-ok
		c.method(0, class, 30, []byte{0, 100, 0, 2, 0, 0, 0, 0})
	case class == simConnectionClass && method == 40: // open
		reply(0)
	case class == simConnectionClass && method == 50: // close
		reply()
		c.drop()
	case class == simChannelClass && method == 10: // open
		c.channels[channel] = &simChannel{conn: c, id: channel, consumers: map[string]*simConsumer{}, unacked: map[uint64]*simMessage{}}
		reply(0, 0, 0, 0)
	case ch == nil:
	case class == simChannelClass && method == 40: // close
		ch.end()
		reply()
	case class == simExchangeClass:
		reply()
	case class == simQueueClass:
		ch.handleQueue(method, args, reply)
	case class == simBasicClass:
		ch.handleBasic(method, args, reply)
	}
}

func (ch *simChannel) handleQueue(method uint16, args *wire.Arguments, reply func(...byte)) {
	b := ch.conn.broker
	args.Uint16()
	name := string(args.ShortStr())

	switch q := b.find(name); {
	case name == "":
		b.declared++
		q = b.newQueue(fmt.Sprint("amq.gen-", b.declared), ch.conn)
		b.private = append(b.private, q)
		ch.count(q, reply)
	case q == nil:
		ch.refuse(amqp.NotFound, "NOT_FOUND - no queue")
	case q.owner != nil && q.owner != ch.conn:
		ch.refuse(amqp.ResourceLocked, "RESOURCE_LOCKED - exclusive queue")
	case method == 10 && args.Uint8()&1 != 0: // passive declare
		ch.count(q, reply)
	case method == 10:
		ch.refuseDeclare(args.Table())
	case q == b.queue:
		b.fail("the reader has changed the queue with method %d", method)
	case method == 20: // bind
		q.bindings[simBinding{string(args.ShortStr()), string(args.ShortStr())}] = true
		reply()
	case method == 50: // unbind
		delete(q.bindings, simBinding{string(args.ShortStr()), string(args.ShortStr())})
		reply()
	case method == 40: // delete
		b.private = slices.DeleteFunc(b.private, func(other *simQueue) bool { return other == q })
		reply(0, 0, 0, 0)
	default:
		b.fail("the model lacks method %d of class queue", method)
	}
}

// refuseDeclare answers an argumentWalk for a queue that has no argument but its TTL.
func (ch *simChannel) refuseDeclare(table []byte) {
	name := declare.CreationGuard
	for _, asked := range []string{"x-message-ttl", "x-max-length", "x-max-length-bytes", "x-delayed-retry-type", "x-single-active-consumer"} {
		if bytes.Contains(table, simShortString(asked)) {
			name = asked
		}
	}

	current := "none"
	if ttl := ch.conn.broker.TTL; ttl > 0 && name == "x-message-ttl" {
		current = fmt.Sprintf("'%d'", ttl.Milliseconds())
	}
	ch.refuse(amqp.PreconditionFailed, "PRECONDITION_FAILED - inequivalent arg '"+name+"' for queue 'q': received '-1' but current is "+current)
}

// count lets its reply overtake the deliveries in flight. Those of a classic queue are ahead of the channel's next reply.
func (ch *simChannel) count(q *simQueue, reply func(...byte)) {
	b := ch.conn.broker
	fields := simShortString(q.name)
	for _, n := range []int{len(q.ready), b.consumerCount(q)} {
		fields = binary.BigEndian.AppendUint32(fields, uint32(n)) // #nosec G115 -- a few hundred
	}

	if meanwhile := b.duringCount; meanwhile != nil && q == b.queue {
		b.duringCount = nil
		meanwhile()
		for _, other := range b.queues() {
			b.dispatch(other)
		}
	}

	reply(fields...)
	if !b.isQuorum(q) {
		ch.flush(len(ch.inFlight))
	}
}

func (b *simBroker) isQuorum(q *simQueue) bool { return b.Quorum && q == b.queue }

func (b *simBroker) typeOf(q *simQueue) string {
	if b.isQuorum(q) {
		return "quorum"
	}
	return "classic"
}

func (ch *simChannel) handleBasic(method uint16, args *wire.Arguments, reply func(...byte)) {
	const consumeNoWait = 8
	b := ch.conn.broker
	switch method {
	case 10: // qos
		args.Uint32()
		if ch.conn.broker.dropsAtQos {
			ch.conn.drop()
			return
		}
		ch.prefetch = int(args.Uint16())
		reply()
	case 20: // consume
		args.Uint16()
		q, tag := b.find(string(args.ShortStr())), string(args.ShortStr())
		if ch.consume(q, tag) && args.Uint8()&consumeNoWait == 0 {
			reply(simShortString(tag)...)
		}
	case 30: // cancel
		tag := string(args.ShortStr())
		ch.cancel(tag)
		if args.Uint8() == 0 {
			reply(simShortString(tag)...)
		}
	case 80: // ack
		ch.settle(args.Uint64(), args.Uint8()&1 != 0, false)
	case 120: // nack
		tag, flags := args.Uint64(), args.Uint8()
		ch.settle(tag, flags&1 != 0, flags&2 != 0)
	default:
		b.fail("the model lacks method %d of class basic", method)
	}
}

// awaitsConsume reports whether a channel's first basic.qos has been answered, and its basic.consume has not arrived. If
// the connection ends now, the reader cannot tell that it has spent no delivery.
func (b *simBroker) awaitsConsume() bool {
	for _, c := range b.conns {
		for _, ch := range c.channels {
			if !c.closed && ch.prefetch > 0 && len(ch.consumers) == 0 && ch.lastTag == 0 {
				return true
			}
		}
	}
	return false
}

func (ch *simChannel) consume(q *simQueue, tag string) bool {
	b := ch.conn.broker
	switch {
	case q == nil:
		ch.refuse(amqp.NotFound, "NOT_FOUND - no queue")
		return false
	case tag == probeTag:
		ch.refuse(amqp.PreconditionFailed, "PRECONDITION_FAILED - invalid arg 'x-stream-offset' of queue type rabbit_"+b.typeOf(q)+"_queue")
		return false
	case q == b.queue:
		b.onRead()
	}

	ch.consumers[tag] = &simConsumer{tag: tag, queue: q, channel: ch, prefetch: ch.prefetch, deliver: ch.deliver}
	q.consumers = append(q.consumers, ch.consumers[tag])
	return true
}

// cancel sends a classic queue's deliveries first. Those of a quorum queue never arrive.
func (ch *simChannel) cancel(tag string) {
	c := ch.consumers[tag]
	if c == nil {
		return
	}
	c.unsubscribe()
	if !ch.conn.broker.isQuorum(c.queue) {
		ch.flush(len(ch.inFlight))
	}

	ch.inFlight = slices.DeleteFunc(ch.inFlight, func(m *simMessage) bool {
		if m.holder != c {
			return false
		}
		m.requeue()
		return true
	})
}

func (ch *simChannel) deliver(m *simMessage) {
	b := ch.conn.broker
	transit := b.faults.CopyTransit
	if m.holder.queue == b.queue {
		transit = b.faults.Transit
		m.reads++
		ch.taken++
		if b.faults.Stall > 0 && ch.taken%b.faults.StallAfter == 0 {
			m.holder.stalledUntil = time.Now().Add(b.faults.Stall)
			b.after(b.faults.Stall, func() {})
		}
	}

	ch.inFlight = append(ch.inFlight, m)
	if transit == 0 {
		ch.flush(len(ch.inFlight))
		return
	}
	b.after(transit, func() { ch.flush(slices.Index(ch.inFlight, m) + 1) })
}

// flush sends the first n of the deliveries in flight.
func (ch *simChannel) flush(n int) {
	b := ch.conn.broker
	for _, m := range ch.inFlight[:n] {
		ch.lastTag++
		ch.unacked[ch.lastTag] = m
		headers := m.trace
		if headers == nil {
			headers = encode.Table(func(e *encode.Encoder) { b.writeHeaders(e, m) })
		}

		frames := wire.AppendDeliver(nil, &wire.Delivery{
			Channel: ch.id, ConsumerTag: []byte(m.holder.tag), DeliveryTag: ch.lastTag, Redelivered: m.deliveries > 1,
			Exchange: []byte(m.exchange), RoutingKey: []byte(m.key),
		})
		content := wire.AppendContentHeaderPayload(nil, uint64(len(m.body)), wire.Property{Name: "headers", Raw: headers})
		frames = wire.AppendContentHeader(frames, ch.id, content)
		ch.conn.out <- wire.AppendFrame(frames, wire.FrameBody, ch.id, []byte(m.body))

		if m.holder.queue == b.queue {
			m.received++
			b.traceDelivery(m)
		}
	}
	ch.inFlight = ch.inFlight[n:]
}

func (ch *simChannel) settle(last uint64, multiple, requeue bool) {
	b := ch.conn.broker
	var late []*simMessage
	for _, tag := range slices.Sorted(maps.Keys(ch.unacked)) {
		covered := tag == last || (multiple && (last == 0 || tag < last))
		if !covered {
			continue
		}
		m := ch.unacked[tag]
		delete(ch.unacked, tag)

		switch {
		case requeue && b.isQuorum(m.holder.queue) && b.faults.Requeue > 0:
			late = append(late, m)
		case requeue:
			m.requeue()
		case m.holder.queue == b.queue:
			b.fail("the reader has removed message %d", m.id)
		default:
			m.ack()
		}
	}

	if len(late) > 0 {
		b.after(b.faults.Requeue, func() {
			for _, m := range late {
				m.requeue()
			}
		})
	}
}

func (ch *simChannel) refuse(code uint16, text string) {
	ch.end()

	cause := []byte{0, simBasicClass, 0, 20} // basic.consume
	args := slices.Concat(binary.BigEndian.AppendUint16(nil, code), simShortString(text), cause)
	ch.conn.method(ch.id, simChannelClass, 40, args) // close
}

func (ch *simChannel) end() {
	for _, c := range ch.consumers {
		c.unsubscribe()
	}
	for _, m := range ch.inFlight {
		m.requeue()
	}
	ch.inFlight = nil
	ch.settle(0, true, true)
	delete(ch.conn.channels, ch.id)
}

func simShortString(s string) []byte { return append([]byte{byte(len(s))}, s...) } // #nosec G115 -- short names
