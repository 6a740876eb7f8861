package main

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// unknownDelay is the quorum queue "orders" with waitingJobs, for a user without the management API.
type unknownDelay struct {
	*actingOn
	env environment
}

func (a *actingOn) withUnknownDelay(delays bool, change ...func(*amqp.Publishing)) unknownDelay {
	if delays {
		a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/retry", delayedRetryPolicy())
	}
	a.filled("orders", amqp.Table{"x-queue-type": "quorum"}, waitingJobs, change...)
	return unknownDelay{a, environment{"XDG_STATE_HOME=" + a.t.TempDir(), "HEADERGLASS_MANAGEMENT=off"}}
}

func (u unknownDelay) run(want int, command string, flags ...string) (out, errs string) {
	u.t.Helper()
	code, out, errs := runCLIWith(u.t, u.env, "", slices.Concat([]string{command, u.url, "orders"}, flags)...)
	if code != want {
		u.t.Fatalf("%s %q: exit code %d, want %d:\n%s%s", command, flags, code, want, out, errs)
	}
	return out, errs
}

func (u unknownDelay) refused(ready int, command string, flags ...string) {
	u.t.Helper()
	out, errs := u.run(exitFailed, command, flags...)
	wantSaid(u.t, errs, "has stayed away", "--accept delayed-retry")
	if got := u.waitingIn(u.t, "orders"); got != ready || out != "" {
		u.t.Fatalf("%s: %d messages are ready, want %d, and no output:\n%s", command, got, ready, out)
	}
}

// expectUnmarked empties the queue, which must have the jobs from this one on.
func (u unknownDelay) expectUnmarked(from int) {
	u.t.Helper()
	if marked := countMarked(u.expect("orders", bodyRange(from, waitingJobs))); marked > 0 {
		u.t.Errorf("%d jobs are marked, want none", marked)
	}
}

func TestNodeCompatAnUnknownDelayHidesOneJob(t *testing.T) {
	t.Parallel()
	if a := startActing(t, sharedNode.Node(t)); !a.node.AtLeast(4, 3) { // there is no delay, so nothing is requeued twice
		out, _ := a.withUnknownDelay(false).run(exitOK, "query", "-q", "$redelivered = false", "--count",
			"--accept", "redelivery-count", "--accept", "unknown-limit")
		if want := fmt.Sprintln(waitingJobs); out != want {
			t.Errorf("got %q, want %q", out, want)
		}
		return
	}

	runAtOnce(t, map[string]func(*actingOn){
		"from cron":               delayFromCron,
		"an action":               delayStopsAnAction,
		"a page":                  func(a *actingOn) { delayOnAPage(a) },
		"a page that holds":       func(a *actingOn) { delayOnAPage(a, "--hold", "5m") },
		"Symfony's jobs":          delayOfSymfonyJobs,
		"beside a worker":         delayBesideAWorker,
		"beside a busy worker":    delayBesideABusyWorker,
		"the policy is removed":   delayIsRemoved,
		"none, commands":          noDelayKeepsTheOrder,
		"none, a page":            func(a *actingOn) { noDelayOnAPage(a) },
		"none, a page that holds": func(a *actingOn) { noDelayOnAPage(a, "--hold", "5m") },
		"dead letters":            deadLettersAreNotTried,
	})
}

func delayFromCron(a *actingOn) {
	u := a.withUnknownDelay(true)
	u.refused(waitingJobs-1, "query")
	u.refused(waitingJobs-1, "query")
	u.refused(waitingJobs-1, "export", "--out", filepath.Join(a.dir, "out.jsonl"))

	_, _, err := a.ch.Get("orders", true)
	noError(a.t, err)
	a.untilWaiting(a.t, "orders", waitingJobs-2)
	u.refused(waitingJobs-2, "query")

	out, _ := u.run(exitIncomplete, "query", "--accept", "delayed-retry", "-q", "$redelivered = false")
	if got := strings.Count(out, "\n"); got != waitingJobs-2 {
		a.t.Errorf("got %d unmarked messages after consent, want %d", got, waitingJobs-2)
	}
}

func delayStopsAnAction(a *actingOn) {
	u := a.withUnknownDelay(true)
	u.refused(waitingJobs-1, "delete", "-q", "i = 7", "--yes")
	u.refused(waitingJobs-1, "move", "--all", "--to", "q", "--dry-run")
	u.expectUnmarked(1)
}

func delayOnAPage(a *actingOn, flags ...string) {
	u := a.withUnknownDelay(true)
	for range 2 {
		site, end := startPickingWith(a.t, u.env, append([]string{a.url, "orders"}, flags...)...)
		sharedPage{t: a.t, site: site}.expectWaiting("the page")
		end()
	}
	u.refused(waitingJobs-1, "query")
	u.expectUnmarked(1)
}

func delayOfSymfonyJobs(a *actingOn) {
	u := a.withUnknownDelay(true, symfonyJob)
	u.refused(waitingJobs-1, "query")
	u.refused(waitingJobs-1, "query")
}

func delayBesideAWorker(a *actingOn) {
	u := a.withUnknownDelay(true)
	a.work("orders", 1, func(*amqp.Channel, amqp.Delivery) {})
	a.untilWaiting(a.t, "orders", waitingJobs-1)

	u.refused(waitingJobs-3, "query", "--accept", "shared-queue")
	u.refused(waitingJobs-3, "query", "--accept", "shared-queue")
}

func delayBesideABusyWorker(a *actingOn) {
	const jobs, mostHidden = 200, 5
	u := a.withUnknownDelay(true)
	a.put("", "orders", waitingJobs, jobs)
	a.untilWaiting(a.t, "orders", jobs)
	var handled atomic.Int64
	stop := a.work("orders", 1, func(ch *amqp.Channel, d amqp.Delivery) {
		time.Sleep(time.Second)
		acknowledging(ch, d)
		handled.Add(1)
	})

	for range 2 {
		_, errs := u.run(exitFailed, "query", "--accept", "shared-queue")
		wantSaid(a.t, errs, "has stayed away")
	}
	stop()
	eventual(a.t, "all but a few jobs are ready or handled", func() bool {
		return a.waitingIn(a.t, "orders")+int(handled.Load()) >= jobs-mostHidden
	})
}

func delayIsRemoved(a *actingOn) {
	u := a.withUnknownDelay(true)
	u.refused(waitingJobs-1, "query")
	a.node.Do(a.t, http.MethodDelete, "policies/"+a.vhost+"/retry", nil)

	eventual(a.t, "the API ends the refusal", func() bool {
		code, _, _ := runCLIWith(a.t, u.env, "", "query", a.url, "orders", "--management", a.management, "--count")
		return code == exitOK
	})
	u.run(exitOK, "query")
}

func noDelayKeepsTheOrder(a *actingOn) {
	u := a.withUnknownDelay(false)
	a.queue("aside", nil)
	out, _ := u.run(exitOK, "move", "-q", "i < 2", "--limit", "2", "--to", "aside", "--yes")
	wantSaid(a.t, out, "2 messages moved.")

	for range 2 {
		out, _ := u.run(exitOK, "query")
		if got := strings.Count(out, "\n"); got != waitingJobs-2 {
			a.t.Errorf("got %d messages, want %d", got, waitingJobs-2)
		}
	}
	a.expect("aside", "0 1")
	a.expect("orders", bodyRange(2, waitingJobs))
}

func noDelayOnAPage(a *actingOn, flags ...string) {
	u := a.withUnknownDelay(false)
	site, end := startPickingWith(a.t, u.env, append([]string{a.url, "orders"}, flags...)...)
	awaitRead(a.t, site, waitingJobs)
	end()
	a.expect("orders", bodyRange(0, waitingJobs))
}

func deadLettersAreNotTried(a *actingOn) {
	u := a.withUnknownDelay(false, func(m *amqp.Publishing) {
		m.Headers["x-death"] = []any{amqp.Table{"reason": "rejected", "queue": "work", "count": int64(1)}}
	})
	if out, _ := u.run(exitOK, "query", "-q", "$redelivered = false", "--count"); out != fmt.Sprintln(waitingJobs) {
		a.t.Errorf("got %q unmarked messages, want %d", out, waitingJobs)
	}
	a.expect("orders", bodyRange(0, waitingJobs))
}
