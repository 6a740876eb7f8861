package main

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// busyQueue is the queue "orders", bound to the exchange "shop", and its application.
type busyQueue struct {
	*publishing
	t                     *testing.T
	sent                  int64
	received, redelivered atomic.Int64
}

func startBusyQueue(t *testing.T, queueArgs, exchangeArgs amqp.Table) *busyQueue {
	t.Helper()
	q := &busyQueue{publishing: startPublishing(t), t: t}
	q.fill(t, "orders", false, queueArgs, 0)
	noError(t, q.ch.ExchangeDeclare("shop", "topic", true, false, false, false, exchangeArgs))
	noError(t, q.ch.QueueBind("orders", "order.*", "shop", false, nil))

	deliveries, err := q.ch.Consume("orders", "application", true, false, false, false, nil)
	noError(t, err)
	go func() {
		for d := range deliveries {
			if d.Redelivered {
				q.redelivered.Add(1)
			}
			q.received.Add(1)
		}
	}()

	return q
}

func (q *busyQueue) send(n int) { q.sendThrough("shop", "order.placed", n) }

func (q *busyQueue) keepPublishing(publish func(*amqp.Channel) error) (stop func()) {
	ch := q.ownChannel(q.t)
	ctx, cancel := context.WithCancel(q.t.Context())
	var ordering sync.WaitGroup
	ordering.Go(func() {
		for range time.Tick(3 * time.Millisecond) {
			if ctx.Err() != nil || publish(ch) != nil {
				return
			}
		}
	})
	q.t.Cleanup(ordering.Wait) // before the channel is closed

	return func() {
		cancel()
		ordering.Wait()
	}
}

func (q *busyQueue) expectUndisturbed() {
	q.t.Helper()
	q.awaitConsumed()
	if n := q.redelivered.Load(); n != 0 {
		q.t.Errorf("the application got %d redeliveries, want none", n)
	}
}

// explore opens the page of "headerglass URL ARGS".
func (q *busyQueue) explore(args ...string) *newcomer {
	q.t.Helper()
	site, end := startPicking(q.t, append([]string{q.url}, args...)...)
	q.t.Cleanup(end)
	p := visit(q.t, site)
	q.t.Cleanup(p.leave)

	return p
}
