package main

import (
	"bytes"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// What the worker of an incident does with an order.
const (
	orderShipped  = "shipped"
	orderRejected = "rejected"
	orderTimedOut = "timed out"
)

const (
	incidentQueues = 40
	soughtOrder    = "ORD-1042"
	busyWarehouse  = "warehouse.picking.requests"
	pickersAtWork  = 5
)

// brokenShop is a broker on which a release has broken the worker of "orders". Every figure that a page shows can be
// derived from its two logs.
type brokenShop struct {
	*actingOn

	fixed atomic.Bool
	// beforeNext runs once, when the worker gets its next order.
	beforeNext atomic.Pointer[func()]

	mu        sync.Mutex
	published map[string][]amqp.Publishing // the publishers' log, by queue
	handled   []handledOrder               // the worker's log
}

type handledOrder struct {
	amqp.Delivery

	outcome string
	fixed   bool
}

func startIncident(t *testing.T) *brokenShop {
	const orders = 400

	w := &brokenShop{actingOn: startActing(t, sharedNode.Node(t)), published: map[string][]amqp.Publishing{}}
	w.declareQueues()
	w.work("audit", 0, acknowledging)
	w.work("orders", 1, w.handle)
	w.work(busyWarehouse, pickersAtWork, func(*amqp.Channel, amqp.Delivery) {})

	start := time.Now().Add(-3 * time.Hour)
	for i := range orders {
		w.send(w.ch, "shop", "order.placed", "orders", incidentOrder(i, start.Add(time.Duration(i)*20*time.Second)))
	}
	w.backlogOf("emails", 900, start)
	w.backlogOf(busyWarehouse, 600, start.Add(2*time.Hour))
	w.backlogOf("invoices", 60, start)
	w.backlogOf("orders.retry.1h", 27, start)
	w.backlogOf("payments.dlq", 45, start)

	w.awaitHandled(orders)
	w.expectOnly(w.expectedDepths())
	return w
}

func (w *brokenShop) declareQueues() {
	w.queue("orders.dlq", nil)
	for _, name := range []string{"orders", "audit"} { // so the headers of a timeout fit both
		w.queue(name, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"})
	}
	w.queue("orders.retry.1h", amqp.Table{
		"x-message-ttl": int32(3_600_000), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders",
	})
	w.queue("payments.dlq", nil)
	w.queue("payments", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "payments.dlq"})
	for _, name := range []string{"emails", "invoices", busyWarehouse} {
		w.queue(name, nil)
	}
	w.exchange("shop", "topic", "orders", "order.*", "audit", "#")

	const declared = 10 // with "q", which every virtual host of these tests has
	for i := range incidentQueues - declared {
		w.queue(fmt.Sprintf("service-%02d.commands", i), nil)
	}
}

// incidentOrder has two defects. Release 2.4.0 reaches a part of the publishers, and a few of its orders also lack their
// currency. The payment provider of one tenant is slow.
func incidentOrder(i int, sent time.Time) amqp.Publishing {
	version := "2.3.1"
	if i >= 30 && i%3 == 0 {
		version = "2.4.0"
	}
	tenant := []string{"acme", "globex", "initech", "umbrella"}[i%4]
	if i%11 == 1 {
		tenant = "hooli"
	}
	currency := `,"currency":"EUR"`
	if version == "2.4.0" && i%120 == 0 {
		currency = ""
	}

	return amqp.Publishing{
		AppId: "checkout", Type: "OrderPlaced", MessageId: fmt.Sprint("m-", i), ContentType: "application/json", Timestamp: sent,
		Headers: amqp.Table{
			"app-version": version, "tenant": tenant, "locale": "en", "region": []string{"eu-north", "eu-north", "us-east"}[i/5%3],
			"traceparent": fmt.Sprintf("00-%032x-%016x-01", i*7919, i*104729),
		},
		Body: fmt.Appendf(nil, `{"order":"ORD-%d","total":"%d.50"%s}`, 1000+i, 10+i%90, currency),
	}
}

func (w *brokenShop) backlogOf(queue string, n int, start time.Time) {
	for i := range n {
		m := amqp.Publishing{
			ContentType: "application/json", Timestamp: start.Add(time.Duration(i) * time.Second),
			Body: fmt.Appendf(nil, `{"order":"ORD-%d"}`, 1000+i),
		}
		w.send(w.ch, "", queue, queue, m)
	}
}

func (w *brokenShop) send(ch *amqp.Channel, exchange, key, queue string, m amqp.Publishing) {
	w.mu.Lock()
	w.published[queue] = append(w.published[queue], m)
	w.mu.Unlock()

	if err := ch.Publish(exchange, key, false, false, m); err != nil {
		w.t.Error(err)
	}
}

func (w *brokenShop) outcomeOf(d *amqp.Delivery) string {
	switch {
	case d.Headers["app-version"] == "2.4.0" && !w.fixed.Load(), !bytes.Contains(d.Body, []byte("currency")):
		return orderRejected
	case d.Headers["tenant"] == "hooli" && (!w.fixed.Load() || d.Headers["region"] == "us-east"):
		return orderTimedOut
	}
	return orderShipped
}

func (w *brokenShop) handle(ch *amqp.Channel, d amqp.Delivery) {
	if before := w.beforeNext.Swap(nil); before != nil {
		(*before)()
	}

	outcome := w.outcomeOf(&d)
	switch outcome {
	case orderRejected:
		_ = d.Reject(false) // these fail only when the test ends
	case orderTimedOut:
		_ = ch.Publish("", "orders.dlq", false, false, republishedAsBySpring(&d))
		_ = d.Ack(false)
	default:
		_ = d.Ack(false)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.handled = append(w.handled, handledOrder{d, outcome, w.fixed.Load()})
}

// republishedAsBySpring records no time of failure.
func republishedAsBySpring(d *amqp.Delivery) amqp.Publishing {
	const text = "Read timed out after 3000 ms"

	headers := maps.Clone(d.Headers)
	headers["x-exception-message"] = text
	headers["x-exception-stacktrace"] = "java.net.SocketTimeoutException: " + text + "\n" +
		"\tat java.base/sun.nio.ch.NioSocketImpl.timedRead(NioSocketImpl.java:278)\n" +
		"\tat java.base/sun.nio.ch.NioSocketImpl.read(NioSocketImpl.java:346)\n" +
		"\tat com.shop.PaymentClient.charge(PaymentClient.java:88)\n" +
		"\tat com.shop.OrderListener.onOrder(OrderListener.java:41)\n"
	headers["x-original-exchange"] = d.Exchange
	headers["x-original-routingKey"] = d.RoutingKey

	return amqp.Publishing{
		AppId: d.AppId, Type: d.Type, MessageId: d.MessageId, ContentType: d.ContentType, Timestamp: d.Timestamp, Headers: headers, Body: d.Body,
	}
}

// logged counts the lines of the worker's log that are selected.
func (w *brokenShop) logged(selects func(handledOrder) bool) (n int) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, h := range w.handled {
		if selects(h) {
			n++
		}
	}
	return n
}

func (w *brokenShop) awaitHandled(n int) {
	w.t.Helper()
	count := func() int { return w.logged(func(handledOrder) bool { return true }) }
	eventually.Equal(w.t, hangTimeout, "the worker has handled the orders", count, n)
}

// expectedDepths is what the logs leave waiting in each queue. Every order beyond those published was redriven.
func (w *brokenShop) expectedDepths() map[string]int {
	failed := w.logged(func(h handledOrder) bool { return h.outcome != orderShipped })

	w.mu.Lock()
	defer w.mu.Unlock()
	depths := map[string]int{}
	for queue, messages := range w.published {
		depths[queue] = len(messages)
	}

	redriven := len(w.handled) - depths["orders"]
	delete(depths, "orders")
	depths["orders.dlq"] = failed - redriven
	depths[busyWarehouse] -= pickersAtWork
	return depths
}

// mentions counts the waiting messages of a queue that are about the sought order.
func (w *brokenShop) mentions(queue string) (n int) {
	if queue == "orders.dlq" {
		return w.logged(func(h handledOrder) bool {
			return h.outcome != orderShipped && bytes.Contains(h.Body, []byte(soughtOrder))
		})
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, m := range w.published[queue] {
		if bytes.Contains(m.Body, []byte(soughtOrder)) {
			n++
		}
	}
	return n
}

// expectUnmarked empties a queue.
func (w *brokenShop) expectUnmarked(queue string) {
	w.t.Helper()
	for i, d := range w.take(queue, w.expectedDepths()[queue], false) {
		if d.Redelivered {
			w.t.Errorf("message %d of %s is marked as redelivered", i+1, queue)
			return
		}
	}
}
