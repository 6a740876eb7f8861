package main

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeBacklogBehindASingleActiveConsumer(t *testing.T) {
	t.Parallel()
	const reason = "one consumer at a time"

	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			q := &busyQueue{publishing: startPublishing(t), t: t}
			q.fill(t, "orders", false, amqp.Table{"x-queue-type": kind, "x-single-active-consumer": true}, 20)
			noError(t, q.ch.Qos(1, 0, false))
			worker, err := q.ch.Consume("orders", "worker", false, false, false, false, nil)
			noError(t, err)
			<-worker

			code, _, said := runCLI(t, "", "query", q.url, "--queue", "orders", "--count", byReading, "--management", q.management,
				"--accept", "redelivery-count,shared-queue")
			outcome := said[strings.LastIndex(said, "headerglass:")+1:]
			if code != exitIncomplete || !strings.Contains(outcome, reason) || strings.Contains(said, "window") {
				t.Errorf("query: got %d and %q, want an incomplete result that names the reason", code, said)
			}

			p := q.explore("orders", "--management", q.management)
			p.reads("#situation", reason)
			p.picture("single-active-" + kind)
			until(t, p.ctx, "nothing offers a read", `!/Show messages|Take a sample/.test(document.body.innerText)`)

			noError(t, q.ch.Cancel("worker", false))
			noError(t, q.ch.Nack(0, true, true))
			until(t, p.ctx, "a read is offered once the worker has left", `/Show messages/.test(document.body.innerText)`)
			q.untilWaiting(t, "orders", 20)
		})
	}
}
