package main

import (
	"fmt"
	"net/http"
	"strings"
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

func TestNodeCompatAHiddenLimitLosesNothingBesideAWorker(t *testing.T) {
	t.Parallel()
	const (
		limit   = 100
		waiting = 90
		moved   = 200
		size    = 10
	)
	sized := func(m *amqp.Publishing) { m.Body = make([]byte, size) }

	for name, tt := range map[string]struct {
		kind                string
		policy              map[string]any
		restricted, publish bool
	}{
		"classic":           {kind: "classic", policy: map[string]any{"max-length": limit}},
		"quorum":            {kind: "quorum", policy: map[string]any{"max-length": limit}},
		"bytes":             {kind: "classic", policy: map[string]any{"max-length-bytes": limit * size}},
		"without configure": {kind: "classic", policy: map[string]any{"max-length": limit}, restricted: true},
		"publish --to":      {kind: "classic", policy: map[string]any{"max-length": limit}, publish: true},
		"reject-publish":    {kind: "classic", policy: map[string]any{"max-length": limit, "overflow": "reject-publish"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.limitByPolicy("jobs", tt.policy)
			a.filled("jobs", amqp.Table{"x-queue-type": tt.kind}, waiting, sized)
			a.filled("dlq", nil, moved, sized)

			flags := "|--management|off"
			if tt.restricted {
				_, flags = a.limitedUser("^$", ".*")
				flags += "|--accept|bcc"
			}
			finish := a.workSlowly("jobs", 20*time.Millisecond)

			if tt.publish {
				a.publishTo(exitOK, "jobs", a.numberedFile(moved, "jobs")+flags, "200 messages confirmed", "at the worker's pace")
			} else {
				a.act(exitOK, "move", "--queue|dlq|--all|--to|jobs"+flags, "200 messages moved", "at the worker's pace", "--accept loss")
				a.untilWaiting(t, "dlq", 0)
			}
			a.untilWaiting(t, "jobs", waiting+moved-finish())
		})
	}
}

func TestNodeLimitsBesideWorkersOfEveryRhythm(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for _, limit := range []int{30, 100, 1000} {
		for name, w := range map[string]struct {
			batch int
			pause time.Duration
		}{"fast": {1, 0}, "slow": {1, 10 * time.Millisecond}, "batching": {10, 50 * time.Millisecond}} {
			t.Run(fmt.Sprint(name, limit), func(t *testing.T) {
				t.Parallel()
				const moved = 200
				waiting := limit - 10
				a := startActing(t, sharedNode.Node(t))
				a.limitByPolicy("jobs", map[string]any{"max-length": limit, "dead-letter-exchange": "", "dead-letter-routing-key": "dropped"})
				a.queue("dropped", nil)
				a.filled("jobs", nil, waiting)
				a.filled("dlq", nil, moved)
				a.workInBatches("jobs", w.batch, w.pause)

				a.act(exitOK, "move", "--queue|dlq|--all|--to|jobs|--management|off", "200 messages moved")
				a.untilWaiting(t, "dlq", 0)
				if dropped := a.waitingIn(t, "dropped"); dropped > 0 {
					t.Errorf("%d jobs were dropped", dropped)
				}
			})
		}
	}
}

func TestNodeCompatAHiddenLimitWithoutAWorkerEndsAtTheFirstDrop(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		limit, waiting, moved, mostLost int
		restricted                      bool
	}{
		"nearly full":                   {limit: 100, waiting: 90, moved: 200, mostLost: 3},
		"a low limit":                   {limit: 10, moved: 30, mostLost: 6},
		"a low limit without configure": {limit: 10, moved: 30, mostLost: 6, restricted: true},
		"with the last message":         {limit: 10, moved: 11, mostLost: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.limitByPolicy("jobs", map[string]any{"max-length": tt.limit})
			a.filled("jobs", nil, tt.waiting)
			a.filled("dlq", nil, tt.moved)
			flags := "|--management|off"
			if tt.restricted {
				_, flags = a.limitedUser("^$", ".*")
				flags += "|--accept|bcc"
			}

			said := a.act(exitFailed, "move", "--queue|dlq|--all|--to|jobs"+flags, "may have dropped them")
			sent := reportedCount(t, said, `(\d+) messages moved`)
			a.untilWaiting(t, "dlq", tt.moved-sent)
			if lost := tt.waiting + sent - a.waitingIn(t, "jobs"); lost > tt.mostLost {
				t.Errorf("%d messages were dropped, want %d at most", lost, tt.mostLost)
			}
		})
	}
}

func TestNodeAStuckWorkerEndsTheSending(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("jobs", nil, 1)
	a.filled("dlq", nil, 50)
	a.work("jobs", 1, func(*amqp.Channel, amqp.Delivery) {})
	a.untilWaiting(t, "jobs", 0)

	const move = "--queue|dlq|--all|--to|jobs|--management|off"
	a.act(exitIncomplete, "move", move, "20 messages moved", "made no room for 30s", "--accept loss")
	a.untilWaiting(t, "dlq", 30)

	if said := a.act(exitOK, "move", move+"|--accept|loss", "30 messages moved"); strings.Contains(said, "pace") {
		t.Errorf("got %s", said)
	}
	a.untilWaiting(t, "jobs", 50)
}

func TestNodeARedriveOutrunsAWorkerUntilADeadLetterArrives(t *testing.T) {
	t.Parallel()
	const failed = 300
	for name, limit := range map[string]int{"no limit": 0, "a limit": 100} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.queue("dlq", nil)
			a.filled("jobs", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"}, failed)
			a.take("jobs", failed, true)
			a.untilWaiting(t, "dlq", failed)

			interval := 300 * time.Millisecond
			if limit > 0 {
				a.limitByPolicy("jobs", map[string]any{"max-length": limit})
				interval = 20 * time.Millisecond
			}
			finish := a.workSlowly("jobs", interval)

			said := a.act(exitOK, "redrive", "--queue|dlq|--all|--management|off", "300 messages redriven")
			handled := finish()
			if strings.Contains(said, "went at the pace") != (limit > 0) || (limit == 0 && handled > failed/2) {
				t.Errorf("the worker has handled %d jobs meanwhile: %s", handled, said)
			}
			eventual(t, "every job is somewhere", func() bool { return a.waitingIn(t, "jobs")+a.waitingIn(t, "dlq")+handled == failed })
			if back := a.waitingIn(t, "dlq"); back > limit/10 {
				t.Errorf("%d jobs were dead-lettered", back)
			}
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
		for worker, interval := range map[string]time.Duration{"slow": 10 * time.Millisecond, "fast": 0} {
			t.Run(kind+" "+worker, func(t *testing.T) {
				t.Parallel()
				a := startActing(t, sharedNode.Node(t))
				a.queue("jobs", amqp.Table{"x-queue-type": kind})
				a.filled("dlq", nil, moved)
				finish := a.workSlowly("jobs", interval)

				if said := a.act(exitOK, "move", "--queue|dlq|--all|--to|jobs|--management|off", "400 messages moved"); strings.Contains(said, "dropped") {
					t.Errorf("got %s", said)
				}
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

// This user cannot rule out a stream.
func TestNodeAFewMessagesForAFullQueueFail(t *testing.T) {
	t.Parallel()
	const limit = 1000
	a := startActing(t, sharedNode.Node(t))
	a.limitByPolicy("jobs", map[string]any{"max-length": limit})
	a.filled("jobs", nil, limit)
	a.filled("dlq", nil, 40)

	_, flags := a.limitedUser("^$", ".*")
	a.act(exitFailed, "move", "--queue|dlq|--all|--to|jobs|--accept|bcc"+flags, "may have dropped them")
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
