//go:build workers

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// TestWorkersEveryWayOfStarting is TestNodeCompatEveryWayOfStarting with RabbitMQ's own interval of statistics, and with
// a Symfony worker that has no retries. Each job that is marked is one that it never handles.
//
// Of 10 waiting jobs, none is lost if the management API shows that the worker polls. Without the API, or if the worker
// is stopped and has left no sign, the first is. This is what a read with consent costs Symfony Messenger 5.4, with 11
// waiting jobs of which one always fails, in a queue with a dead-letter exchange:
//
//	retries   read   good jobs handled   attempts of the failing job   dead letters
//	three     no     10                  4                             4
//	three     yes    10                  3                             14
//	none      no     10                  1                             1
//	none      yes    0                   0                             11
func TestWorkersEveryWayOfStarting(t *testing.T) {
	lazy := rabbittest.NewLazy(rabbittest.Options{Config: rabbittest.DefaultStatistics})
	t.Cleanup(lazy.Stop)

	seenOnlyByItsJob := func(withAPI bool) int {
		if withAPI {
			return 0
		}
		return 1
	}
	crossWaysOfStarting(t, lazy.Node(t), append(situations(),
		situation{name: "Symfony running", queue: "work", inUse: true, firstMarked: seenOnlyByItsJob, prepare: busySymfony},
		situation{name: "Symfony stopped", queue: "work", inUse: true, firstMarked: func(bool) int { return 1 }, prepare: stoppedSymfony},
	))
}

func startSymfony(a *actingOn) *worker {
	return startWorker(a.t, []string{"php", "testdata/workers/symfony_bystander.php"}, a.url, nil)
}

func (w *worker) publish(t *testing.T, names string) {
	_, err := fmt.Fprintln(w.input, names+strings.Repeat(" order", waitingJobs))
	noError(t, err)
}

// discarded returns how many of the waiting jobs the worker does not handle.
func (w *worker) discarded(t *testing.T) (n int) {
	for range waitingJobs {
		if w.next(t, "order") != "order" {
			n++
		}
	}
	w.stop(t)
	return n
}

// busySymfony has polled for a while, and is now at a job that takes until the count.
func busySymfony(a *actingOn) (marked func() int) {
	w := startSymfony(a)
	eventual(a.t, "the statistics show the poller", func() bool { return a.node.Counters(a.t, a.vhost, "work").EmptyGets >= 10 })
	w.publish(a.t, "slow")
	w.expect(a.t, "slow", 1)

	return func() int {
		w.fix(a.t)
		return w.discarded(a.t)
	}
}

// stoppedSymfony has left no sign in the statistics.
func stoppedSymfony(a *actingOn) (marked func() int) {
	publisher := startSymfony(a)
	publisher.publish(a.t, "exit")
	publisher.expect(a.t, "", 1)
	return func() int { return startSymfony(a).discarded(a.t) }
}
