package traffic

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/web/demoserver"
)

// The queues of an estate, its stream, and the exchange that everything passes.
const (
	Orders = "orders"
	Retry  = "orders.retry"
	Dead   = "orders.dlq"
	Events = "events"
	Audit  = "audit"
	// Shipping gets the orders that are paid at the first attempt, once DeclareShipping has created it.
	Shipping = "shipping"
)

const (
	shop      = "shop"       // the exchange that orders are published to
	retryWait = "shop.retry" // the dead-letter exchange of the queue of orders
	paidKey   = "order.paid"
	waits     = 3 * time.Second
)

// MaxDeadLetters is the length limit of the dead-letter queue with Config.Today. Nothing empties that queue,
// and a full one would stop the feed.
const MaxDeadLetters = 9000

// DeclareEstate creates the queues and the exchanges that an estate's messages go to.
func DeclareEstate(s *demoserver.Server) {
	for _, queue := range []string{Orders, Retry, Dead, Events} {
		s.Declare(queue)
	}
	s.ListDeadLetterQueue(Orders, Dead)
	s.DeclareExchange(Audit, "topic")

	s.DeclareExchange(shop, "topic")
	for _, key := range []string{"order.placed", "order.changed"} {
		s.Bind(Orders, shop, key)
		s.Bind(Events, shop, key)
	}
	s.DeclareExchange(retryWait, "fanout")
	s.Bind(Retry, retryWait, "")

	// Billing gets no order: it was bound with a string, and the shop sends an integer.
	const billing, versions = "billing", "shop.versions"
	s.Declare(billing)
	s.DeclareExchange(versions, "headers")
	s.BindExchange(versions, shop, "order.*")
	s.BindHeader(billing, versions, "event-version", "2")
}

// DeclareShipping creates and binds the queue Shipping. It needs a consumer: a full queue stops the feed.
func DeclareShipping(s *demoserver.Server) {
	s.Declare(Shipping)
	s.DeclareExchange(shop, "topic")
	s.Bind(Shipping, shop, paidKey)
}

// FeedEstate is Feed for an estate. cfg.Count counts deliveries' causes: publishes and deaths.
func FeedEstate(ctx context.Context, s *demoserver.Server, cfg Config) error {
	DeclareEstate(s)
	e := NewEstate(cfg.Seed)
	var waiting []Delivery
	if cfg.Today {
		e.g.now = time.Now
		waiting = e.backlog(time.Now())
		s.OnPublish(Orders, func(m demoserver.Message) { consume(ctx, s, m) })
	}
	for _, d := range waiting {
		if err := s.Publish(ctx, d.Queue, d.Message); err != nil {
			return err
		}
	}
	return feed(ctx, cfg, func() error {
		p := e.Next()
		if cfg.Today && time.Since(e.lastIncident) >= incidentEvery {
			published, dead := e.deadLetter(time.Now().UTC(), false)
			p.Deliveries = append(p.Deliveries, published, dead)
		}
		for _, d := range p.Deliveries {
			if q, _ := s.Queue(d.Queue); cfg.Today && d.Queue == Dead && q.Ready+q.Unsettled >= MaxDeadLetters {
				continue
			}
			if err := s.Publish(ctx, d.Queue, d.Message); err != nil {
				return err
			}
		}
		if err := route(ctx, s, shop, p.Paid); err != nil {
			return err
		}
		return route(ctx, s, Audit, p.Audited)
	})
}

// route sends m through an exchange, unless it is nil.
func route(ctx context.Context, s *demoserver.Server, exchange string, m *demoserver.Message) error {
	if m == nil {
		return nil
	}

	err := s.Route(ctx, exchange, m.RoutingKey, *m)
	if errors.Is(err, demoserver.ErrNoQueue) {
		return nil // whoever listened has left
	}
	return err
}

// Parcel is one event of an estate: a message on its way.
type Parcel struct {
	Deliveries []Delivery
	Audited    *demoserver.Message // what was published; nil: the broker moved it by itself
	Paid       *demoserver.Message // what is routed to Shipping; nil: nothing
}

// Delivery is a message in a queue.
type Delivery struct {
	Queue   string
	Message demoserver.Message
}

// Estate makes the messages of a shop and of the services around it. Orders go into a queue and a
// stream. A worker rejects some; they wait in the retry queue and come back, once or twice, and
// what fails for the third time the worker moves to the dead-letter queue. Each keeps its ids and
// gets x-death as RabbitMQ writes it. It is for one goroutine; the same seed gives the same
// messages.
type Estate struct {
	g      *Generator
	orders int
	offset int64 // of the next message of the stream
	trips  []trip
	// lastIncident is when an order of the backlog's incident last failed. It is zero without a backlog.
	lastIncident time.Time
}

// trip is what happens to an order at a time of the senders' clock. trips are in this order.
type trip struct {
	at time.Time
	do func() Parcel
}

// NewEstate returns an estate for a seed.
func NewEstate(seed uint64) *Estate { return &Estate{g: New(seed)} }

// orderEvery is how many new messages one of is an order.
const orderEvery = 5

// Next returns what happens next.
func (e *Estate) Next() Parcel {
	if len(e.trips) > 0 && !e.trips[0].at.After(e.g.clock) {
		next := e.trips[0]
		e.trips = e.trips[1:]
		return next.do()
	}
	if e.g.r.IntN(orderEvery) > 0 {
		m := e.g.Next()
		return Parcel{Audited: &m}
	}
	return e.place()
}

// later has something happen to an order after a while.
func (e *Estate) later(after time.Duration, do func() Parcel) {
	at := e.g.clock.Add(after)
	i, _ := slices.BinarySearchFunc(e.trips, at, func(t trip, at time.Time) int {
		if t.at.After(at) {
			return 1
		}
		return -1 // behind those of the same time
	})
	e.trips = slices.Insert(e.trips, i, trip{at, do})
}

// place publishes an order.
func (e *Estate) place() Parcel {
	d := e.g.tick()
	o := newOrder(d)
	e.orders++
	fate := d.IntN(20)
	if fate < 3 && !e.lastIncident.IsZero() && e.orders%60 > 0 {
		fate = 3 // as few die as in the backlog, or every cause would be rising
	}
	if e.orders == 2 {
		fate = 0 // whoever looks at the first page sees one that dies
	}
	rejects := 0
	switch {
	case fate < 3:
		rejects = 3
	case fate < 6:
		rejects = 1
	}
	if rejects > 0 {
		e.later(e.work(), func() Parcel { return e.reject(o, rejects) })
	}
	m := o.message(shop, o.key, nil)
	offset := e.offset
	e.offset++
	p := Parcel{
		Deliveries: []Delivery{{Orders, m}, {Events, o.message(shop, o.key, &offset)}},
		Audited:    &m,
	}
	if rejects == 0 {
		p.Paid = new(o.message(shop, paidKey, nil))
	}
	return p
}

// work is how long the worker takes until it fails.
func (e *Estate) work() time.Duration { return time.Duration(200+e.g.r.IntN(600)) * time.Millisecond }

// reject is the worker's doing: the broker moves the order to the retry queue, or, the last time,
// the worker moves it to the dead-letter queue.
func (e *Estate) reject(o *order, left int) Parcel {
	d := e.g.tick()
	if left == 1 && len(o.deaths) > 0 {
		o.fail(d)
		m := o.message("", Dead, nil)
		return Parcel{Deliveries: []Delivery{{Dead, m}}, Audited: &m}
	}
	exchange, key := shop, o.key
	if len(o.deaths) > 0 {
		exchange, key = "", Orders // where it came back through
	}
	o.die(death{reason: "rejected", queue: Orders, exchange: exchange, key: key, time: d.now})
	e.later(waits, func() Parcel { return e.expire(o, key, left-1) })
	return Parcel{Deliveries: []Delivery{{Retry, o.message(retryWait, key, nil)}}}
}

// expire ends an order's stay in the retry queue, where it went with a routing key.
func (e *Estate) expire(o *order, key string, left int) Parcel {
	d := e.g.tick()
	o.die(death{reason: "expired", queue: Retry, exchange: retryWait, key: key, time: d.now})
	if left > 0 {
		e.later(e.work(), func() Parcel { return e.reject(o, left) })
	}
	return Parcel{Deliveries: []Delivery{{Orders, o.message("", Orders, nil)}}}
}

// order is one order on its way.
type order struct {
	number, cents                             int
	customer, tenant, trace, id, session, key string
	placed                                    time.Time
	deaths                                    []death // the last one first
	first                                     death
	exception, failure, frames                string
	ofIncident                                bool // it is from the release that sends retries as text
}

func newOrder(d *draw) *order {
	return &order{
		number: d.order(), customer: "C-" + d.hex(6), tenant: d.tenant(), trace: d.traceparent(), id: d.uuid(),
		session: d.uuid(), placed: d.now, cents: d.cents(), key: "order." + d.of("placed", "placed", "changed"),
	}
}

// fail has the worker give up for one of the usual reasons.
func (o *order) fail(d *draw) {
	o.exception, o.failure, _ = strings.Cut(d.of(
		"java.net.SocketTimeoutException: timeout calling payments after 30s",
		"shop.PaymentException: card expired",
		fmt.Sprint("shop.NotFoundException: no such article: ", 40_000+o.number%1000),
	), ": ")
}

// death is an entry of x-death.
type death struct {
	count                        int64
	reason, queue, exchange, key string
	time                         time.Time
}

// die records a death. One of the same queue and reason is counted and comes first;
// what else it says stays.
func (o *order) die(d death) {
	d.count = 1
	i := slices.IndexFunc(o.deaths, func(was death) bool { return was.queue == d.queue && was.reason == d.reason })
	if i >= 0 {
		d = o.deaths[i]
		d.count++
		o.deaths = slices.Delete(o.deaths, i, i+1)
	}
	if o.first.count == 0 {
		o.first = d
	}
	o.deaths = slices.Insert(o.deaths, 0, d)
}

// header is a header by name.
type header struct {
	name  string
	write func(e *encoder, name string)
}

func text(name, v string) header {
	return header{name, func(e *encoder, name string) { e.Str(name, v) }}
}

// headers are those of the order now. RabbitMQ puts them in the order of their names when it
// dead-letters.
func (o *order) headers(offset *int64) []byte {
	list := []header{
		text("tenant", o.tenant),
		text("customer", o.customer),
		{"order", func(e *encoder, name string) { e.Int32(name, int32(o.number)) }},
		text("traceparent", o.trace),
		{"event-version", func(e *encoder, name string) { e.Int32(name, 2) }},
	}
	list = append(list, o.frameworkHeaders()...)
	if offset != nil {
		list = append(list, header{"x-stream-offset", func(e *encoder, name string) { e.Int64(name, *offset) }})
	}
	if len(o.deaths) > 0 {
		last := o.deaths[0]
		list = append(
			list,
			header{"x-death", o.writeDeaths},
			text("x-first-death-exchange", o.first.exchange),
			text("x-first-death-queue", o.first.queue),
			text("x-first-death-reason", o.first.reason),
			text("x-last-death-exchange", last.exchange),
			text("x-last-death-queue", last.queue),
			text("x-last-death-reason", last.reason),
		)
		slices.SortFunc(list, func(a, b header) int { return strings.Compare(a.name, b.name) })
	}
	if o.failure != "" {
		list = append(list, o.exceptionHeaders()...)
	}
	return encode.Table(func(e *encoder) {
		for _, h := range list {
			h.write(e, h.name)
		}
	})
}

func (o *order) exceptionHeaders() []header {
	return []header{text("x-exception-message", o.failure), text("x-exception-stacktrace",
		o.exception+": "+o.failure+"\n\tat shop.OrderListener.onOrder(OrderListener.java:42)\n"+o.frames)}
}

func (o *order) writeDeaths(e *encoder, name string) {
	e.Array(name, func(e *encoder) {
		for _, d := range o.deaths {
			e.Nested("", func(e *encoder) {
				e.Int64("count", d.count)
				e.Str("reason", d.reason)
				e.Str("queue", d.queue)
				e.Timestamp("time", d.time.Unix())
				e.Str("exchange", d.exchange)
				e.Array("routing-keys", func(e *encoder) { e.Str("", d.key) })
			})
		}
	})
}

// message is the order as it is delivered now.
func (o *order) message(exchange, key string, offset *int64) demoserver.Message {
	return message{
		exchange: exchange, routingKey: key, contentType: "application/json", headers: o.headers(offset),
		deliveryMode: 2, messageID: o.id, correlationID: o.session, timestamp: o.placed.Unix(),
		kind: o.eventType(), appID: "checkout",
		body: asJSON(object{
			"orderId": o.number, "customer": o.customer, "tenant": o.tenant,
			"amount": object{"cents": o.cents, "currency": "EUR"},
		}),
	}.encode(false)
}
