package main

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkReadAll compares --dead-letters with a consumer that discards one queue after the other, and requeues each.
//
// On 2 cores of an AMD EPYC, 100,000 messages in 30 queues take 2.4 s, 1.2 times as long as the peer.
func BenchmarkReadAll(b *testing.B) {
	const queues, each = 30, 3334
	q := startBenchQueues(b, rabbittest.Options{})
	discardAll := func() time.Duration {
		start := time.Now()
		var last time.Duration
		for i := range queues {
			last = time.Since(start) + q.discard(b, fmt.Sprint(i, ".dlq"), each)
		}
		return last
	}
	for i := range queues {
		q.fill(b, fmt.Sprint(i, ".dlq"), each, 1024)
	}
	discardAll() // both then read redeliveries
	var ours, peer time.Duration
	for b.Loop() {
		peer += discardAll()
		start := time.Now()
		site, end := q.explore(b, "--dead-letters", "--management", q.node.ManagementURL())
		for !answerHas(b, site+"api/status", fmt.Sprintf(`"stored":%d,`, queues*each)) {
			time.Sleep(50 * time.Millisecond)
		}
		ours += time.Since(start)
		end()
	}
	b.ReportMetric(ours.Seconds()/float64(b.N), "s/read")
	b.ReportMetric(peer.Seconds()/float64(b.N), "s/discard")
	b.ReportMetric(ours.Seconds()/peer.Seconds(), "read/discard")
}

// BenchmarkOverview compares the first page with the management API's lists of 5,000 queues and 50,000 bindings.
//
// On 2 cores of an AMD EPYC, it takes 4.3 s, 0.9 times as long as those lists.
func BenchmarkOverview(b *testing.B) {
	const queues, failing = 5000, 30
	const bindings, exchanges = 50_000, 500
	q := startBenchQueues(b, rabbittest.Options{})
	for i := range failing {
		noError(b, q.ch.ExchangeDeclare(fmt.Sprint("x", i), "fanout", true, false, false, false, nil))
		q.fill(b, fmt.Sprint(i, ".dlq"), 10, 100)
		noError(b, q.ch.QueueBind(fmt.Sprint(i, ".dlq"), "", fmt.Sprint("x", i), false, nil))
	}
	for i := range queues - failing {
		_, err := q.ch.QueueDeclare(fmt.Sprint("q", i), true, false, false, false, amqp.Table{"x-dead-letter-exchange": fmt.Sprint("x", i%failing)})
		noError(b, err)
	}
	for i := range bindings {
		exchange := fmt.Sprint("events", i%exchanges)
		if i < exchanges {
			noError(b, q.ch.ExchangeDeclare(exchange, "topic", false, false, false, false, nil))
		}
		noError(b, q.ch.QueueBind(fmt.Sprint("q", i%(queues-failing)), fmt.Sprint("key", i), exchange, false, nil))
	}
	time.Sleep(15 * time.Second) // until every queue has statistics
	login, err := url.Parse(q.url)
	noError(b, err)
	api, err := url.Parse(q.node.ManagementURL() + "/api/")
	noError(b, err)
	api.User = login.User
	site, end := q.explore(b, "--pick", "--management", q.node.ManagementURL())
	defer end()
	var ours, peer time.Duration
	for b.Loop() {
		start := time.Now()
		listed := answerHas(b, api.String()+"queues", `"q4000"`) &&
			answerHas(b, api.String()+"bindings", `"key49999"`) &&
			answerHas(b, api.String()+"exchanges", `"events0"`)
		peer, start = peer+time.Since(start), time.Now()
		if !listed || !answerHas(b, site+"dead-letters", "300 messages in 30 of 30") {
			b.Fatal("a list is incomplete")
		}
		ours += time.Since(start)
	}
	b.ReportMetric(ours.Seconds()/float64(b.N), "s/overview")
	b.ReportMetric(peer.Seconds()/float64(b.N), "s/list")
	b.ReportMetric(ours.Seconds()/peer.Seconds(), "overview/list")
}
