package simulation

import (
	"cmp"
	"context"
	"iter"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/ackproof"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// wiredBroker is the model of a virtual host with several queues, their consumers and the management API. It leaves
// channels and late acknowledgements to the model of one queue.
type wiredBroker struct {
	services map[string]*service // work and other
	catchAll bool
	shop     shopExchange
	// deliveryLimit is that of the dead-letter queues; 0: they are classic.
	deliveryLimit int32

	ready map[string][]letter
	// sent is all that actions have published, acked what they have acknowledged, and dropped what their requeues cost.
	sent, acked, dropped []placed
}

const catchAllQueue = "all.dlq"

type behaviour string

const (
	absent       behaviour = "no consumer"
	acknowledges behaviour = "acknowledges"
	rejects      behaviour = "rejects"
	prefetches   behaviour = "only prefetches"
)

type service struct {
	consumer behaviour
	lostDLX  bool
	room     int // 0: no limit
	stats    ackproof.Statistics
}

// failure is one rejection of a message. Its copies and its twins are the same value.
type failure struct {
	message
	redrives int32
}

type letter struct {
	failure
	deliveries int32
}

type placed struct {
	failure
	queue string
}

func (l letter) header() []byte {
	table := encode.Table(func(e *encode.Encoder) {
		e.Int64("g", int64(l.group()))
		e.Int32("x-headerglass-redrives", l.redrives)
		e.Int32("x-delivery-count", l.deliveries)
		l.encodeMisleading(e)
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Str("queue", l.origin())
				e.Str("reason", "rejected")
				l.encodeAddress(e)
			})
		})
	})
	return wire.AppendContentHeaderPayload(nil, bodyBytes, wire.Property{Name: "headers", Raw: table})
}

func (b *wiredBroker) deadLetterQueues(origin string) []string {
	if b.catchAll {
		return []string{origin + ".dlq", catchAllQueue}
	}
	return []string{origin + ".dlq"}
}

func (b *wiredBroker) deadLetter(l letter) {
	for _, queue := range b.deadLetterQueues(l.origin()) {
		b.ready[queue] = append(b.ready[queue], l)
	}
}

func (b *wiredBroker) deliver(queue string, f failure) {
	switch s := b.services[queue]; {
	case s == nil, s.consumer == absent:
		b.ready[queue] = append(b.ready[queue], letter{failure: f})
	case s.consumer == acknowledges:
		s.stats.Acked++
	case s.consumer == prefetches:
		s.stats.Unacked++
	case !s.lostDLX:
		s.stats.Acked++ // of other traffic, which hides the rejection from the statistics
		b.deadLetter(letter{failure: f})
	}
}

// wiredConnection takes what does not depend on the wiring from the model of one queue.
type wiredConnection struct {
	*modelConnection
	b *wiredBroker
}

func (c wiredConnection) alive() error {
	if c.p.dead {
		return errConnectionLost
	}
	return nil
}

func (c wiredConnection) Routing(context.Context) *routing.Model {
	var facts routing.Facts
	for name, s := range c.b.services {
		settings := routing.DeadLettering{Exchange: routing.Name{Set: !s.lostDLX, Value: name}}
		facts.Queues = append(facts.Queues, routing.Queue{Name: name, DeadLettering: []routing.DeadLettering{settings}})
		facts.Exchanges = append(facts.Exchanges, routing.Exchange{Name: name, Type: routing.Fanout})
		for _, queue := range c.b.deadLetterQueues(name) {
			facts.Queues = append(facts.Queues, routing.Queue{Name: queue})
			facts.Bindings = append(facts.Bindings, routing.Binding{Source: name, Destination: queue})
		}
	}
	return routing.New(withShop(facts, c.b.shop.subscriber == boundEarly, false))
}

func (c wiredConnection) AckStatistics(_ context.Context, queue string) (ackproof.Statistics, bool) {
	stats := c.b.services[queue].stats
	stats.Collected = true
	stats.Report = time.Now().Unix()
	return stats, true
}

func (c wiredConnection) Depth(_ context.Context, queue string) (action.Depth, error) {
	d := action.Depth{Counted: !c.p.dead, Ready: int64(len(c.b.ready[queue]))}
	if s := c.b.services[queue]; s != nil && s.consumer != absent {
		d.Consumers = 1
	}
	return d, c.alive()
}

func (c wiredConnection) Target(ctx context.Context, queue string) (t action.Target, err error) {
	t = action.Target{Room: math.MaxInt64, RoomBytes: math.MaxInt64, LimitKnown: true, ExactDepth: true}
	t.Depth, err = c.Depth(ctx, queue)
	if s := c.b.services[queue]; s != nil && s.room > 0 {
		t.Room, t.Overflow = int64(s.room)-t.Depth.Ready, "drop-head"
	}
	return t, err
}

func (c wiredConnection) Send(_ context.Context, route action.Route, messages iter.Seq[action.Message], tell func(routereport.Outcome)) error {
	index := 0
	for m := range messages {
		c.p.operate()
		outcome := routereport.Outcome{Index: index, Fate: routereport.Unsent}
		if !c.p.dead {
			table, _ := wire.ViewContentHeader(m.Header).HeaderTable()
			header, _ := fieldtable.View(table, fieldtable.RabbitMQ()).Get("x-headerglass-redrives")
			redrives, _ := header.Int64()

			f := failure{parseMessage(m.Body), int32(redrives)} // #nosec G115 -- small
			c.b.sent = append(c.b.sent, placed{f, route.Queue})
			c.b.shop.check(route, index, m)
			c.b.deliver(route.Queue, f)
			outcome.Fate = routereport.Confirmed
		}
		tell(outcome)
		index++
	}
	return c.alive()
}

func (c wiredConnection) Hold(ctx context.Context, queue string, w action.Writer, use func(context.Context, action.Held) error) error {
	if err := c.alive(); err != nil {
		return err
	}

	h := &wiredHeld{c: c, queue: queue, acked: map[uint64]bool{}}
	h.status.ObservedAt = time.Now()
	if limit := c.b.deliveryLimit; limit > 0 {
		h.status.DeliveryLimit = uint64(limit)
		h.status.Preflight.Findings = []source.Finding{{Risk: source.RiskRedeliveryCount, Known: true}}
	}

	w.Reading(h.status)
	_, err := h.ReadArrivals(ctx, w)
	h.status.Stored = uint64(len(h.letters))
	err = cmp.Or(err, w.ReadingEnded(), c.alive())

	// No program can save a message on its last delivery from a kill while it is still reading.
	defer h.requeue(!c.p.dead)
	if err != nil {
		return err
	}
	return use(ctx, h)
}

type wiredHeld struct {
	c       wiredConnection
	queue   string
	status  source.Status
	letters []letter // by tag, from 1
	acked   map[uint64]bool
}

func (*wiredHeld) YieldToWorkers() func() { return func() {} }

func (*wiredHeld) Warnings() []string      { return nil }
func (*wiredHeld) KeepFrom(uint64)         {}
func (*wiredHeld) Requeued() int           { return 0 }
func (h *wiredHeld) Status() source.Status { return h.status }
func (h *wiredHeld) Sync() error           { return h.c.alive() }

func (h *wiredHeld) ReadArrivals(_ context.Context, w action.Writer) (bool, error) {
	arrivals := h.c.b.ready[h.queue]
	h.c.b.ready[h.queue] = nil
	for _, l := range arrivals {
		h.letters = append(h.letters, l)
		w.Begin(&wire.Delivery{
			DeliveryTag: uint64(len(h.letters)), RoutingKey: []byte(l.origin()), Header: l.header(), BodySize: bodyBytes,
		}, time.Now())
		w.Body(l.body())
		w.Commit()
	}
	return true, nil
}

func (h *wiredHeld) Ack(tags []uint64) error {
	h.c.p.operate()
	if err := h.c.alive(); err != nil {
		return err
	}
	for _, tag := range tags {
		h.acked[tag] = true
		h.c.b.acked = append(h.c.b.acked, placed{h.letters[tag-1].failure, h.queue})
	}
	return nil
}

func (h *wiredHeld) requeue(answerable bool) {
	b := h.c.b
	var back []letter
	var tag uint64
	for _, l := range h.letters {
		tag++
		l.deliveries++
		switch {
		case h.acked[tag]:
		case b.deliveryLimit == 0 || l.deliveries <= b.deliveryLimit:
			back = append(back, l)
		case answerable:
			b.dropped = append(b.dropped, placed{l.failure, h.queue})
		}
	}
	b.ready[h.queue] = append(back, b.ready[h.queue]...)
}
