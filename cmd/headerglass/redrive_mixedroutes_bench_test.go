package main

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkMixedRoutes redrives 1,000 messages of which every tenth came through the default exchange, and 1,000 that
// all came through one exchange. It compares the fastest of three runs of each.
//
// On 2 cores of an AMD EPYC, the mixed redrive takes 0.9 times as long on loopback. At a round trip of 30 ms it takes
// 1.0 times as long, which is 2.2 s.
//
//	go test -run '^$' -bench MixedRoutes -benchtime 1x ./cmd/headerglass
func BenchmarkMixedRoutes(b *testing.B) {
	const runs = 3

	keepAPIConnections()
	q := startBenchQueues(b, rabbittest.Options{})
	q.fill(b, "dlq", 0, 100)
	_, err := q.ch.QueueDeclare("work", true, false, false, false, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	noError(b, err)
	noError(b, q.ch.ExchangeDeclare("shop", "topic", true, false, false, false, nil))
	noError(b, q.ch.QueueBind("work", "placed", "shop", false, nil))

	for _, roundTrip := range []time.Duration{0, 30 * time.Millisecond} {
		broker := q.url
		api := q.node.ManagementURL()
		name := "loopback"
		if roundTrip > 0 {
			link := &distantLink{oneWay: roundTrip / 2}
			broker, _ = link.proxy(b, broker)
			api, _ = link.proxy(b, api)
			name = roundTrip.String()
		}

		b.Run(name, func(b *testing.B) {
			one := time.Hour
			mixed := time.Hour
			for b.Loop() {
				for range runs {
					one = min(one, q.timeRedrive(b, broker, api, false))
					mixed = min(mixed, q.timeRedrive(b, broker, api, true))
				}
			}
			b.ReportMetric(one.Seconds(), "s/one")
			b.ReportMetric(mixed.Seconds(), "s/mixed")
			b.ReportMetric(mixed.Seconds()/one.Seconds(), "mixed/one")
		})
	}
}

func (q *benchQueues) timeRedrive(b *testing.B, broker, api string, mixed bool) time.Duration {
	const n = 1000

	for i := range n {
		m := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: fmt.Appendf(nil, "order %04d", i)}
		if mixed && i%10 == 5 {
			noError(b, q.ch.Publish("", "work", false, false, m))
		} else {
			noError(b, q.ch.Publish("shop", "placed", false, false, m))
		}
	}
	q.awaitReady(b, "work", n)
	for range n {
		d, _, err := q.ch.Get("work", false)
		noError(b, err)
		noError(b, d.Reject(false))
	}
	q.awaitReady(b, "dlq", n)

	var said strings.Builder
	args := []string{"redrive", "--amqp", broker, "--management", api, "--queue", "dlq", "--all", "--yes", "--journal", b.TempDir()}
	start := time.Now()
	if code := run(b.Context(), args, stdio{strings.NewReader(""), io.Discard, &said, testEnv()}); code != exitOK {
		b.Fatalf("exit code %d: %s", code, &said)
	}
	took := time.Since(start)

	q.awaitReady(b, "work", n)
	_, err := q.ch.QueuePurge("work", false)
	noError(b, err)
	return took
}
