package main

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	shopTimeouts = 60
	shopBadCasts = 120
	shopArrivals = 40
)

// startShop builds the broker of the guides: orders has a consumer, billing has a binding that matches nothing, and
// orders.dlq has a steady cause and a new one.
func startShop(t *testing.T) *publishing {
	p := startPublishing(t)
	_, err := p.ch.QueueDelete("q", false, false, false)
	noError(t, err)

	p.fill(t, "orders.dlq", false, nil, 0)
	p.fill(t, "orders", false, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}, 0)
	p.fill(t, "billing", false, nil, 0)
	noError(t, p.ch.ExchangeDeclare("events", "headers", true, false, false, false, nil))
	noError(t, p.ch.QueueBind("orders", "", "events", false, amqp.Table{"x-match": "all", "event": "order.placed"}))
	noError(t, p.ch.QueueBind("billing", "", "events", false, amqp.Table{"x-match": "all", "event": "order.placed", "event-version": "2"}))

	deliveries, err := p.ch.Consume("orders", "application", true, false, false, false, nil)
	noError(t, err)
	go func() {
		for open := true; open; {
			_, open = <-deliveries
		}
	}()

	release := time.Date(2026, time.March, 2, 14, 0, 0, 0, time.UTC)
	for i := range shopTimeouts {
		m := shopOrder(i, release.Add(time.Duration(i-50)*6*time.Minute))
		p.deadLetter(t, m, "java.net.SocketTimeoutException", "Read timed out", "shop.StockClient.reserve(StockClient.java:88)")
	}
	for i := range shopBadCasts {
		m := shopOrder(shopTimeouts+i, release.Add(time.Duration(i)*30*time.Second))
		m.AppId = "checkout"
		m.Headers["retries"] = fmt.Sprint(m.Headers["retries"])
		p.deadLetter(t, m, "java.lang.ClassCastException", "String cannot be cast to Integer", "shop.OrderListener.onOrder(OrderListener.java:42)")
	}
	p.untilWaiting(t, "orders.dlq", shopTimeouts+shopBadCasts)
	return p
}

func shopOrder(i int, sent time.Time) amqp.Publishing {
	return amqp.Publishing{
		AppId: []string{"checkout", "marketplace"}[i%2], CorrelationId: fmt.Sprint("c-", i), ContentType: "application/json", Timestamp: sent,
		Headers: amqp.Table{
			"event": "order.placed", "event-version": int32(2), "express": i%5 == 0,
			"retries":  []int32{0, 0, 1, 0, 2, 0, 3}[i%7],
			"tenant":   []string{"acme", "globex", "initech"}[i%3],
			"total":    amqp.Decimal{Scale: 2, Value: []int32{1999, 4250, 750, 12900}[i%4]},
			"shipping": amqp.Table{"country": "DE", "weight": 1.25},
		},
		Body: fmt.Appendf(nil, `{"order":"ORD-%d","items":%d}`, 1000+i, 1+i%4),
	}
}

func (p *publishing) deadLetter(t *testing.T, m amqp.Publishing, exception, text, frame string) {
	m.Headers["x-exception-message"] = text
	m.Headers["x-exception-stacktrace"] = fmt.Sprintf("%s: %s\n\tat %s\n", exception, text, frame)
	m.Headers["x-death"] = []any{amqp.Table{
		"reason": "rejected", "queue": "orders", "count": int64(1), "exchange": "events", "routing-keys": []any{"order.placed"}, "time": m.Timestamp,
	}}
	noError(t, p.ch.Publish("", "orders.dlq", false, false, m))
}
