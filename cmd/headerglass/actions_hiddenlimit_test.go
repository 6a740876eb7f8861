package main

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func (a *actingOn) limitByPolicy(queue string, definition map[string]any) {
	a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/"+queue, map[string]any{"pattern": "^" + queue + "$", "definition": definition})
}

// workSlowly handles a job in each interval. finish ends that, and returns how many it has taken off the queue.
func (a *actingOn) workSlowly(queue string, interval time.Duration) (finish func() int) {
	var mu sync.Mutex
	var handled int
	var ending bool
	stop := a.work(queue, 1, func(_ *amqp.Channel, d amqp.Delivery) {
		time.Sleep(interval)
		mu.Lock()
		defer mu.Unlock()
		if !ending && d.Ack(false) == nil {
			handled++
		}
	})
	consumers := func() int {
		q, err := a.ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		noError(a.t, err)
		return q.Consumers
	}

	return func() int {
		mu.Lock()
		defer mu.Unlock()
		ending = true
		stop()
		eventual(a.t, "the worker has left", func() bool { return consumers() == 0 })
		return handled
	}
}

func TestNodeCompatAHiddenLimitCostsATwentiethAtMost(t *testing.T) {
	t.Parallel()
	const (
		limit   = 100
		waiting = 90
		moved   = 200
		size    = 10
	)
	sized := func(m *amqp.Publishing) { m.Body = make([]byte, size) }

	for name, tt := range map[string]struct {
		kind                        string
		policy                      map[string]any
		worker, restricted, publish bool
		mostLost                    int
	}{
		"classic":           {kind: "classic", policy: map[string]any{"max-length": limit}, worker: true, mostLost: 5},
		"quorum":            {kind: "quorum", policy: map[string]any{"max-length": limit}, worker: true, mostLost: 5},
		"bytes":             {kind: "classic", policy: map[string]any{"max-length-bytes": limit * size}, worker: true, mostLost: 5},
		"no worker":         {kind: "classic", policy: map[string]any{"max-length": limit}, mostLost: 5},
		"without configure": {kind: "classic", policy: map[string]any{"max-length": limit}, worker: true, restricted: true, mostLost: 5},
		"publish --to":      {kind: "classic", policy: map[string]any{"max-length": limit}, worker: true, publish: true, mostLost: 5},
		"reject-publish":    {kind: "classic", policy: map[string]any{"max-length": limit, "overflow": "reject-publish"}, worker: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.limitByPolicy("jobs", tt.policy)
			a.filled("jobs", amqp.Table{"x-queue-type": tt.kind}, waiting, sized)
			a.filled("dlq", nil, moved, sized)

			finish := func() int { return 0 }
			if tt.worker {
				finish = a.workSlowly("jobs", 100*time.Millisecond)
			}
			flags := "|--management|off"
			if tt.restricted {
				_, flags = a.limitedUser("^$", ".*")
				flags += "|--accept|bcc"
			}

			var sent int
			if tt.publish {
				said := a.publishTo(exitFailed, "jobs", a.numberedFile(moved, "jobs")+flags, "did not grow beyond")
				sent = reportedCount(t, said, `(\d+) messages confirmed`)
			} else {
				sent = reportedCount(t, a.act(exitFailed, "move", "--queue|dlq|--all|--to|jobs"+flags), `(\d+) messages moved`)
				a.untilWaiting(t, "dlq", moved-sent)
			}

			if tt.worker { // the job that it holds goes back when it leaves, and must not overflow the queue
				eventual(t, "jobs has room", func() bool { return a.waitingIn(t, "jobs") < limit-1 })
			}
			least := waiting + sent - finish() - tt.mostLost
			eventual(t, fmt.Sprintf("jobs has at least %d messages", least), func() bool { return a.waitingIn(t, "jobs") >= least })
		})
	}
}

func reportedCount(t *testing.T, said, pattern string) (n int) {
	t.Helper()
	if _, err := fmt.Sscan(firstGroup([]byte(said), pattern), &n); err != nil {
		t.Fatalf("got %s, want %s", said, pattern)
	}
	return n
}

func TestNodeCompatATargetWithoutALimitGetsEverything(t *testing.T) {
	t.Parallel()
	const moved = 400
	for _, kind := range []string{"classic", "quorum"} {
		for worker, interval := range map[string]time.Duration{"slow": 100 * time.Millisecond, "fast": 0} {
			t.Run(kind+" "+worker, func(t *testing.T) {
				t.Parallel()
				a := startActing(t, sharedNode.Node(t))
				a.queue("jobs", amqp.Table{"x-queue-type": kind})
				a.filled("dlq", nil, moved)
				finish := a.workSlowly("jobs", interval)

				a.act(exitOK, "move", "--queue|dlq|--all|--to|jobs|--management|off", "400 messages moved")
				a.untilWaiting(t, "dlq", 0)
				a.untilWaiting(t, "jobs", moved-finish())
			})
		}
	}
}

// workInBatches takes the jobs that its prefetch allows, and acknowledges them together after a pause.
func (a *actingOn) workInBatches(queue string, size int, pause time.Duration) (stop func()) {
	var held int
	return a.work(queue, size, func(_ *amqp.Channel, d amqp.Delivery) {
		held++
		if held%size == 0 {
			time.Sleep(pause)
			_ = d.Ack(true) // it fails once the worker is stopped
		}
	})
}

func TestNodeABatchIsNotTakenForALimit(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		for _, pause := range []time.Duration{20 * time.Millisecond, 200 * time.Millisecond} {
			t.Run(kind+" "+pause.String(), func(t *testing.T) {
				t.Parallel()
				a := startActing(t, sharedNode.Node(t))
				a.filled("jobs", amqp.Table{"x-queue-type": kind}, 120)
				a.filled("dlq", nil, 600)
				defer a.workInBatches("jobs", 10, pause)()

				a.act(exitOK, "move", "--queue|dlq|--all|--to|jobs|--management|off", "600 messages moved")
				a.untilWaiting(t, "dlq", 0)
			})
		}
	}
}

// The messages run out before the budget does, and this user cannot rule out a stream.
func TestNodeAFewMessagesForAFullQueueFail(t *testing.T) {
	t.Parallel()
	const limit = 1000
	a := startActing(t, sharedNode.Node(t))
	a.limitByPolicy("jobs", map[string]any{"max-length": limit})
	a.filled("jobs", nil, limit)
	a.filled("dlq", nil, 40)

	_, flags := a.limitedUser("^$", ".*")
	a.act(exitFailed, "move", "--queue|dlq|--all|--to|jobs|--accept|bcc"+flags, "did not grow beyond 1000")
}

// A user without configure cannot tell a stream, whose count stands still for seconds, from a full queue.
func TestNodeAStreamIsNotTakenForAFullQueue(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("log", amqp.Table{"x-queue-type": "stream"}, 150)
	a.filled("dlq", nil, 300)

	_, flags := a.limitedUser("^$", ".*")
	a.act(exitOK, "move", "--queue|dlq|--all|--to|log|--accept|bcc"+flags, "300 messages moved")
	a.untilWaiting(t, "dlq", 0)
	a.untilWaiting(t, "log", 450)

	a.filled("few", nil, 3)
	a.act(exitOK, "move", "--queue|few|--all|--to|log|--accept|bcc"+flags, "3 messages moved")
}
