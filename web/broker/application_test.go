package broker

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// worker is an application's consumer, on a connection of its own.
type worker struct {
	client *client
	gate   chan struct{} // it acknowledges nothing until this is closed
	resume func()
	done   chan struct{}

	mu          sync.Mutex
	bodies      []string
	redelivered []string
}

func (c *client) stalledWorker(t *testing.T, queue string, prefetch int) *worker {
	t.Helper()
	w := &worker{client: &client{vhost: c.vhost, node: c.node}, gate: make(chan struct{}), done: make(chan struct{})}
	w.resume = sync.OnceFunc(func() { close(w.gate) })
	w.client.connect(t)
	must(t, w.client.Qos(prefetch, 0, false))
	deliveries, err := w.client.Consume(queue, "worker", false, false, false, false, nil)
	must(t, err)

	go func() {
		defer close(w.done)
		for d := range deliveries {
			<-w.gate
			if d.Ack(false) == nil {
				w.record(d)
			}
		}
	}()
	t.Cleanup(w.leave)
	return w
}

func (c *client) worker(t *testing.T, queue string, prefetch int) *worker {
	t.Helper()
	w := c.stalledWorker(t, queue, prefetch)
	w.resume()
	return w
}

func (w *worker) record(d amqp.Delivery) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.bodies = append(w.bodies, string(d.Body))
	if d.Redelivered {
		w.redelivered = append(w.redelivered, string(d.Body))
	}
}

// leave requeues what the worker has not acknowledged.
func (w *worker) leave() {
	_ = w.client.Close()
	w.resume()
	<-w.done
}

// handled waits for n messages, and returns all bodies and those of the redelivered messages.
func (w *worker) handled(t *testing.T, n int) (bodies, redelivered []string) {
	t.Helper()
	until(t, fmt.Sprintf("the worker has handled %d messages", n), func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		bodies = slices.Clone(w.bodies)
		redelivered = slices.Clone(w.redelivered)
		return len(bodies) >= n
	})
	return bodies, redelivered
}

func sameMessages(t *testing.T, what string, got, want []string) {
	t.Helper()
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("%s: got %d: %v\nwant %d in any order: %v", what, len(got), got, len(want), want)
	}
}
