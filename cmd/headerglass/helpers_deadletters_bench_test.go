//go:build linux

package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// brokerHeaders is how many headers RabbitMQ 4 adds to a dead letter.
const brokerHeaders = 7

// parcelEvent has a JSON body of about 1 KB. A tenth belongs to the tenant "t3".
func parcelEvent(r *rand.Rand, i, headers int, sent time.Time) amqp.Publishing {
	fields := []struct {
		name  string
		value any
	}{
		{"tenant", fmt.Sprint("t", i%10)},
		{"traceparent", fmt.Sprintf("00-%016x%016x-%016x-01", r.Uint64(), r.Uint64(), r.Uint64())},
		{"app-version", []string{"7.1.0", "7.1.0", "7.2.3"}[r.IntN(3)]},
		{"depot", fmt.Sprint("depot-", r.IntN(300))},
		{"attempt", r.Int32N(4)},
		{"express", r.IntN(5) == 0},
		{"__TypeId__", "com.example.logistics.events.Parcel" + []string{"Scanned", "Loaded", "Delivered"}[r.IntN(3)]},
		{"weight-grams", r.Int64N(30_000)},
		{"context", amqp.Table{"channel": []string{"app", "web", "scanner"}[r.IntN(3)], "locale": "de-DE"}},
	}
	table := amqp.Table{}
	for _, f := range fields[:headers] {
		table[f.name] = f.value
	}

	scans := make([]string, 10)
	for s := range scans {
		scans[s] = fmt.Sprintf(`{"at":%q,"hub":"HUB-%03d","device":"%016x","ok":%t}`,
			sent.Add(-time.Duration(r.IntN(90_000))*time.Second).UTC().Format(time.RFC3339), r.IntN(400), r.Uint64(), r.IntN(9) > 0)
	}
	body := fmt.Appendf(nil, `{"parcel":"PCL-%d","price":%.2f,"recipient":{"city":"Köln","zip":"%05d"},"scans":[%s]}`,
		i, 200*r.Float64(), r.IntN(100_000), strings.Join(scans, ","))

	return amqp.Publishing{
		DeliveryMode: amqp.Persistent, ContentType: "application/json", AppId: "tracking", MessageId: fmt.Sprintf("%016x-%d", r.Uint64(), i),
		Timestamp: sent, Headers: table, Body: body,
	}
}

// fillDeadLetters has a worker of "parcels" reject n messages into "parcels.dlq". Each then has so many headers.
func (q *benchQueues) fillDeadLetters(b *testing.B, n, headers int) {
	const window = 2000

	q.fill(b, "parcels.dlq", 0, 100)
	_, err := q.ch.QueueDeclare("parcels", true, false, false, false, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "parcels.dlq"})
	noError(b, err)
	worker, err := q.conn.Channel()
	noError(b, err)
	deliveries, err := worker.Consume("parcels", "", false, false, false, false, nil)
	noError(b, err)

	r := rand.New(rand.NewPCG(1, uint64(n))) // #nosec G404 G115 -- seeded data
	start := time.Now().Add(-2 * time.Hour)
	for from := 0; from < n; from += window {
		count := min(window, n-from)
		for i := from; i < from+count; i++ {
			sent := start.Add(time.Hour * time.Duration(i) / time.Duration(n))
			noError(b, q.ch.Publish("", "parcels", false, false, parcelEvent(r, i, headers-brokerHeaders, sent)))
		}

		var last amqp.Delivery
		for range count {
			last = <-deliveries
		}
		noError(b, last.Nack(true, false))
	}
	q.awaitReady(b, "parcels.dlq", n)
	noError(b, worker.Close())
}
