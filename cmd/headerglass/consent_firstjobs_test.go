package main

import (
	"net/http"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

const firstJobs = 30

// openEmpty returns once a page follows the queue. It awaits the statistics, without which every arrival waits.
func (a *actingOn) openEmpty(queue string) (site string, end func()) {
	eventual(a.t, "the queue has statistics", func() bool {
		var listed struct{ Consumers *int }
		return a.node.API(http.MethodGet, "queues/"+a.vhost+"/"+queue, nil, &listed) == nil && listed.Consumers != nil
	})

	site, end = startPicking(a.t, a.url, queue, "--management", a.management)
	awaitRead(a.t, site, 0)
	return site, end
}

// poll takes the jobs as a worker does that uses basic.get, and returns how many were marked.
func (a *actingOn) poll(queue string, takes func(job int) time.Duration) (marked int) {
	for job := 0; job < firstJobs; {
		d, ok, err := a.ch.Get(queue, false)
		noError(a.t, err)
		if !ok {
			time.Sleep(10 * time.Millisecond)
			continue
		}

		if want := bodyRange(job, job+1); string(d.Body) != want {
			a.t.Errorf("got job %s, want %s", d.Body, want)
		}
		marked += countMarked([]amqp.Delivery{d})
		time.Sleep(takes(job))
		noError(a.t, d.Ack(false))
		job++
	}
	return marked
}

func TestNodeCompatAPollersFirstJobsStayUnmarked(t *testing.T) {
	t.Parallel()
	steady := func(int) time.Duration { return 200 * time.Millisecond }
	slowStart := func(job int) time.Duration { return map[int]time.Duration{0: 9 * time.Second}[job] }

	beside := func(queue, kind string, takes func(int) time.Duration, mostMarked int) func(*actingOn) {
		return func(a *actingOn) {
			a.queue(queue, amqp.Table{"x-queue-type": kind})
			if kind == "quorum" && !a.node.AtLeast(4, 3) { // it is held, or not read at all
				return
			}
			_, end := a.openEmpty(queue)
			defer end()

			a.put("", queue, 0, firstJobs)
			if marked := a.poll(queue, takes); marked > mostMarked {
				a.t.Errorf("%d of %d jobs were marked, want at most %d", marked, firstJobs, mostMarked)
			}
			a.expectOnly(nil)
		}
	}
	runAtOnce(t, map[string]func(*actingOn){
		"steady":                  beside("work", "classic", steady, 0),
		"a long first job":        beside("work", "classic", slowStart, 0),
		"quorum":                  beside("work", "quorum", steady, 0),
		"quorum, a long first":    beside("work", "quorum", slowStart, 0),
		"named like dead letters": beside("payment.failed", "classic", steady, 1),
	})
}

func TestNodeOnlyJobsWaitInAQueueThatWasEmpty(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const wait = 3500 * time.Millisecond

	shown := func(queue string, waits bool, change ...func(*amqp.Publishing)) func(*actingOn) {
		return func(a *actingOn) {
			a.queue(queue, nil)
			a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "graveyard"})
			site, end := a.openEmpty(queue)

			began := time.Now()
			a.put("", queue, 0, firstJobs, change...)
			awaitRead(a.t, site, firstJobs)
			took := time.Since(began)
			a.t.Logf("shown after %s", took)
			if (took >= wait) != waits {
				a.t.Errorf("the messages were shown after %s; want a wait of %s: %t", took, wait, waits)
			}
			end()
			a.expect(queue, bodyRange(0, firstJobs))
		}
	}
	runAtOnce(t, map[string]func(*actingOn){
		"jobs":                   shown("work", true),
		"dead letters by name":   shown("orders.dlq", false),
		"dead letters by wiring": shown("graveyard", false),
		"an error queue":         shown("orders.error", false, parkAsSpring),
	})
}
