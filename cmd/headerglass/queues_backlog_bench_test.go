package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// benchQueues is a virtual host on a node of its own, of the version that HEADERGLASS_BROKER names.
type benchQueues struct {
	node       *rabbittest.Node
	vhost, url string
	conn       *amqp.Connection
	ch         *amqp.Channel
}

func startBenchQueues(tb testing.TB, o rabbittest.Options) *benchQueues {
	lazy := rabbittest.NewLazy(o)
	tb.Cleanup(lazy.Stop)
	q := &benchQueues{node: lazy.Node(tb)}
	q.vhost = q.node.VHost(tb)
	q.url = q.node.URL(q.vhost)
	var err error
	q.conn, err = amqp.Dial(q.url)
	noError(tb, err)
	tb.Cleanup(func() { _ = q.conn.Close() })
	q.ch, err = q.conn.Channel()
	noError(tb, err)
	return q
}

// fill declares a queue and adds n persistent messages with a JSON body of size bytes.
func (q *benchQueues) fill(tb testing.TB, queue string, n, size int) {
	_, err := q.ch.QueueDeclare(queue, true, false, false, false, nil)
	noError(tb, err)
	body := fmt.Appendf(nil, `{"text":%q}`, bytes.Repeat([]byte("x"), size-len(`{"text":""}`)))
	for i := range n {
		noError(tb, q.ch.Publish("", queue, false, false, amqp.Publishing{
			DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint("id-", i), Body: body,
			Headers: amqp.Table{"tenant": fmt.Sprint("t", i%4)},
		}))
	}
	q.awaitReady(tb, queue, n)
}

func (q *benchQueues) awaitReady(tb testing.TB, queue string, n int) {
	for {
		declared, err := q.ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		noError(tb, err)
		if declared.Messages == n {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// discard receives n messages without acknowledging them, as a scan must, and requeues them.
func (q *benchQueues) discard(tb testing.TB, queue string, n int) time.Duration {
	start := time.Now()
	ch, err := q.conn.Channel()
	noError(tb, err)
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	noError(tb, err)
	for range n {
		<-deliveries
	}
	took := time.Since(start)
	noError(tb, ch.Close())
	q.awaitReady(tb, queue, n)
	return took
}

// scan runs an explorer until n messages are searchable.
func (q *benchQueues) scan(tb testing.TB, queue string, n int) (first, all time.Duration) {
	start := time.Now()
	site, end := q.explore(tb, "--queue", queue, "--window", "all")
	for status := new(struct{ Stored int }); status.Stored < n; time.Sleep(20 * time.Millisecond) {
		resp, err := http.Get(site + "api/status") // #nosec G107 -- the benchmark's own explorer
		noError(tb, err)
		noError(tb, json.NewDecoder(resp.Body).Decode(status))
		_ = resp.Body.Close()
		all = time.Since(start)
		if first == 0 && status.Stored >= 50 {
			first = all
		}
	}
	end()
	q.awaitReady(tb, queue, n)
	return first, all
}

// BenchmarkBacklogScan compares --window all with a consumer that discards what it receives.
func BenchmarkBacklogScan(b *testing.B) {
	const n = 100_000
	q := startBenchQueues(b, rabbittest.Options{})
	q.fill(b, "q", n, 1024)
	q.discard(b, "q", n) // both then read redeliveries
	var peer, first, all time.Duration
	for b.Loop() {
		peer += q.discard(b, "q", n)
		f, a := q.scan(b, "q", n)
		first, all = max(first, f), all+a
	}
	b.ReportMetric(all.Seconds()/float64(b.N), "s/scan")
	b.ReportMetric(peer.Seconds()/float64(b.N), "s/discard")
	b.ReportMetric(all.Seconds()/peer.Seconds(), "scan/discard")
	b.ReportMetric(first.Seconds(), "s/first-rows")
}
