package broker

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// worker is an application's consumer, on a connection of its own.
type worker struct {
	client  *client
	gate    chan struct{} // it acknowledges nothing until this is closed
	resume  func()
	kind    workerKind
	working sync.WaitGroup
	calling sync.Mutex // the library does not match replies to calls

	mu          sync.Mutex
	bodies      []string
	redelivered []string
}

// workerKind is how a worker gets its messages.
type workerKind string

const (
	plainWorker        workerKind = ""
	exclusiveWorker    workerKind = "exclusive"
	singleActiveWorker workerKind = "single-active" // by an argument of its queue
	pollingWorker      workerKind = "polling"
)

func (c *client) stalledWorker(t *testing.T, queue string, prefetch int) *worker {
	t.Helper()
	return c.stalledWorkerOfKind(t, plainWorker, queue, prefetch)
}

func (c *client) stalledWorkerOfKind(t *testing.T, kind workerKind, queue string, prefetch int) *worker {
	t.Helper()
	w := &worker{client: &client{vhost: c.vhost, node: c.node}, kind: kind, gate: make(chan struct{})}
	w.resume = sync.OnceFunc(func() { close(w.gate) })
	w.join(t, queue, prefetch)
	return w
}

// join starts the worker, also after it has left.
func (w *worker) join(t *testing.T, queue string, prefetch int) {
	t.Helper()
	w.client.connect(t)
	t.Cleanup(w.leave)
	if w.kind == pollingWorker {
		w.working.Go(func() { w.poll(queue) })
		return
	}

	must(t, w.client.Qos(prefetch, 0, false))
	deliveries, err := w.client.Consume(queue, "worker", false, w.kind == exclusiveWorker, false, false, nil)
	must(t, err)
	w.working.Go(func() {
		for d := range deliveries {
			w.handle(d)
		}
	})
}

func (w *worker) poll(queue string) {
	const idlePause = 200 * time.Millisecond
	for {
		w.calling.Lock()
		d, got, err := w.client.Get(queue, false)
		w.calling.Unlock()

		switch {
		case err != nil:
			return
		case got:
			w.handle(d)
		default:
			time.Sleep(idlePause)
		}
	}
}

func (w *worker) handle(d amqp.Delivery) {
	<-w.gate
	if d.Ack(false) == nil {
		w.record(d)
	}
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
	w.calling.Lock()
	_ = w.client.Close()
	w.calling.Unlock()

	w.resume()
	w.working.Wait()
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
