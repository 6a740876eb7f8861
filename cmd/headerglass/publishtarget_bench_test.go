package main

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkPublishTo sends one export of 20,000 messages into a queue with --to, and through an exchange that leads only
// there. It compares the fastest of three runs of each, from the start of the command to its end.
//
//	go test -run '^$' -bench PublishTo -benchtime 1x ./cmd/headerglass
func BenchmarkPublishTo(b *testing.B) {
	const n, runs = 20_000, 3

	q := startBenchQueues(b, rabbittest.Options{})
	q.fill(b, "saved", n, 500)
	q.fill(b, "work", 0, 500)
	noError(b, q.ch.ExchangeDeclare("shop", "direct", true, false, false, false, nil))
	noError(b, q.ch.QueueBind("work", "saved", "shop", false, nil))

	timed := func(args ...string) time.Duration {
		var said strings.Builder
		start := time.Now()
		if code := run(b.Context(), append(args, "--amqp", q.url), stdio{strings.NewReader(""), io.Discard, &said, testEnv()}); code != exitOK {
			b.Fatalf("exit code %d: %s", code, &said)
		}
		return time.Since(start)
	}
	file := filepath.Join(b.TempDir(), "backup.jsonl")
	timed("export", "--queue", "saved", "--out", file)
	publish := func(flag, name string) time.Duration {
		took := timed("publish", flag, name, "--yes", file)
		q.awaitReady(b, "work", n)
		_, err := q.ch.QueuePurge("work", false)
		noError(b, err)
		return took
	}

	exchange := time.Hour
	to := time.Hour
	for b.Loop() {
		for range runs {
			exchange = min(exchange, publish("--exchange", "shop"))
			to = min(to, publish("--to", "work"))
		}
	}
	b.ReportMetric(n/exchange.Seconds(), "exchange-msgs/s")
	b.ReportMetric(n/to.Seconds(), "to-msgs/s")
	b.ReportMetric(exchange.Seconds()/to.Seconds(), "to/exchange")
}
