package main

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkRoundTrips counts the round trips and AMQP connections of commands whose broker is 40 ms away.
//
// It counts the round trips that happen one after the other, including TCP handshakes and requests to the management API.
// These are the counts for classic queues on RabbitMQ 4.2. Quorum queues need more, and so does a redrive that has to
// declare an exchange to reach its target.
//
//	redrive 12 queues of 20 messages each              306
//	query those 12 queues                              79
//	move one message out of 10,000                     59
//	redrive 500 messages with different routing keys   53, or 75 without the management API
//
//	go test -run '^$' -bench RoundTrips -benchtime 1x ./cmd/headerglass
func BenchmarkRoundTrips(b *testing.B) {
	keepAPIConnections()
	q := startBenchQueues(b, rabbittest.Options{})
	noError(b, q.ch.ExchangeDeclare("dlx", "direct", true, false, false, false, nil))

	twelve := func(tb testing.TB, name string) (flags []string) {
		for i := range 12 {
			flags = append(flags, "--queue", q.rejected(tb, fmt.Sprint(name, i), 20, 1))
		}
		return flags
	}
	distinctKeys := func(tb testing.TB, name string) []string { return []string{"--queue", q.rejected(tb, name, 500, 500)} }
	backlog := func(tb testing.TB, name string) []string {
		q.fill(tb, name, 10_000, 100)
		q.fill(tb, name+".to", 0, 100)
		return []string{"--queue", name, "--to", name + ".to"}
	}

	runs := 0
	for _, job := range []struct {
		name, command, says string
		prepare             func(testing.TB, string) []string
	}{
		{"redrive-12", "redrive --all", "240 messages", twelve},
		{"query-12", "query --count " + byReading, "240", twelve},
		{"move-one", "move --q $message_id=id-5000", "1 message moved", backlog},
		{"distinct-keys", "redrive --all", "500 messages", distinctKeys},
		{"keys-without-api", "redrive --all --management off", "500 messages", distinctKeys},
	} {
		b.Run(job.name, func(b *testing.B) {
			for b.Loop() {
				runs++
				q.countTrips(b, append(strings.Fields(job.command), job.prepare(b, fmt.Sprintf("run%d.q", runs))...), job.says)
			}
		})
	}
}

func (q *benchQueues) countTrips(b *testing.B, command []string, says string) {
	link := &distantLink{oneWay: 20 * time.Millisecond}
	broker, connections := link.proxy(b, q.url)
	api, _ := link.proxy(b, q.node.ManagementURL())

	args := append([]string{command[0], "--amqp", broker, "--management", api}, command[1:]...)
	if command[0] != "query" {
		args = append(args, "--yes", "--journal", b.TempDir())
	}

	var out, errs bytes.Buffer
	code := run(b.Context(), args, stdio{strings.NewReader(""), &out, &errs, testEnv()})
	if code != exitOK || !strings.Contains(out.String(), says) {
		b.Fatalf("exit code %d, want 0 and %q:\n%s%s", code, says, &out, &errs)
	}

	b.ReportMetric(float64(link.reach(0)), "trips")
	b.ReportMetric(float64(connections.Load()), "connections")
}

// rejected declares a work queue, rejects n messages with so many routing keys in it, and returns its dead-letter queue.
func (q *benchQueues) rejected(tb testing.TB, work string, n, keys int) (dlq string) {
	dlq = work + ".dlq"
	q.fill(tb, dlq, 0, 100)
	noError(tb, q.ch.QueueBind(dlq, dlq, "dlx", false, nil))

	_, err := q.ch.QueueDeclare(work, true, false, false, false, amqp.Table{"x-dead-letter-exchange": "dlx", "x-dead-letter-routing-key": dlq})
	noError(tb, err)
	noError(tb, q.ch.ExchangeDeclare(work, "fanout", true, false, false, false, nil))
	noError(tb, q.ch.QueueBind(work, "", work, false, nil))

	for i := range n {
		noError(tb, q.ch.Publish(work, fmt.Sprint("order.", i%keys), false, false, amqp.Publishing{Body: fmt.Appendf(nil, "%s %04d", work, i)}))
	}
	q.awaitReady(tb, work, n)

	for range n {
		d, _, err := q.ch.Get(work, false)
		noError(tb, err)
		noError(tb, d.Reject(false))
	}
	q.awaitReady(tb, dlq, n)
	return dlq
}
