package main

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/watch"
)

// rejectMore adds to the dead letters of deadLetters.
func (a *actingOn) rejectMore(from, to int) {
	a.put("shop", "order.placed", from, to)
	a.take("orders", to-from, true)
}

const (
	isCopied = "$consumer_tag LIKE 'headerglass copy%'"
	isTraced = "$consumer_tag = 'headerglass trace'"
)

func TestNodeCompatActionsTakeCopiedDeadLetters(t *testing.T) {
	t.Parallel()
	for kind, dlq := range deadLetterQueueKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.deadLetters(2, dlq)
			w, end := a.follow(a.url, "dlq", "--management", a.management, "--accept", "redelivery-count")
			defer end()
			awaitRead(t, w.site, 2)
			a.untilWaiting(t, "dlq", 2)
			a.rejectMore(2, 6)
			awaitMatches(t, w.site, isCopied, 4)

			w.actOnPage("i = 1 OR i = 3", url.Values{"do": {"redrive"}}, 2)
			a.expect("orders", "1 3")
			w.actOnPage("", url.Values{"do": {"delete"}, "m": {"5"}}, 1)
			awaitMatches(t, w.site, "$left", 3)

			a.rejectMore(6, 7)
			awaitMatches(t, w.site, "i = 6", 1)
			awaitMatches(t, w.site, "NOT $left", 4)
			w.actOnPage("i = 6", url.Values{"do": {"delete"}}, 1)
			a.untilWaiting(t, "dlq", 3)
			awaitMatches(t, w.site, "NOT $left AND i IN (0, 2, 5)", 3)
		})
	}
}

func TestNodeActionsTakeCopiesOfAQueueInUseAfterAPass(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(0, nil)
	noError(t, a.ch.Qos(1, 0, false))
	_, err := a.ch.Consume("dlq", "stuck", false, false, false, false, nil)
	noError(t, err)

	w, end := a.follow(a.url, "dlq", "--management", a.management)
	defer end()
	sourcesWhen(t, w.site, "it is in use", func(s checkedSource) bool { return s.Mode == "copy" && s.Copying != nil })
	a.rejectMore(0, 3)
	awaitMatches(t, w.site, isCopied, 3)

	w.post("/queues", url.Values{"do": {"read"}}, nil)
	eventually.Contains(t, hangTimeout, "the copies can be chosen", func() string { return string(get(t, w.site+"/?view=list", 200)) }, `1@`)
	// The plan needs consent too, once the statistics list the consumer.
	w.actOnPage("i = 2", url.Values{"do": {"delete"}, "accept": {"shared-queue"}}, 1)
	a.untilWaiting(t, "dlq", 1)
}

func TestNodeARestartWritesNoCopyToTheLakeAgain(t *testing.T) {
	testtier.Journey(t)
	t.Parallel()
	for name, flags := range map[string][]string{"alone": nil, "with a history": {"--history", t.TempDir() + "/h"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.deadLetters(0, nil)
			dir := t.TempDir()

			for n := 0; n < 12; n += 4 {
				a.rejectMore(n, n+1)
				a.untilWaiting(t, "dlq", n+1)
				w, end := a.follow(append(flags, "--amqp", a.url, "--queue", "dlq", "--management", a.management, "--lake", dir)...)
				awaitMatches(t, w.site, fmt.Sprint("i = ", n), 1)
				a.untilWaiting(t, "dlq", n+1)
				a.rejectMore(n+1, n+4)
				awaitMatches(t, w.site, fmt.Sprint(isCopied, " AND i > ", n), 3)
				end()

				if rows, distinct := lakeRows(t, dir); rows != n+4 || distinct != n+4 {
					t.Fatalf("the lake has %d rows of %d messages, want %d", rows, distinct, n+4)
				}
			}
		})
	}
}

func failedIn(queue string) func(*amqp.Publishing) {
	return func(m *amqp.Publishing) { m.Headers["NServiceBus.FailedQ"] = queue }
}

// expectNewCauses waits until so many messages of new causes are counted, and fails if there are more.
func expectNewCauses(t *testing.T, site string, want int) {
	t.Helper()
	type count struct {
		Name    string
		Matches int
	}

	var got int
	eventual(t, "the new cause is announced", func() bool {
		all := getJSON[struct{ Watches []count }](t, site+"/api/watches").Watches
		got = all[slices.IndexFunc(all, func(c count) bool { return c.Name == watch.NewCauses })].Matches
		return got >= want
	})
	if got != want {
		t.Fatalf("%d messages have a new cause, want %d", got, want)
	}
}

func TestNodeABacklogHasNoNewCause(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	start := func(t *testing.T) *actingOn {
		t.Parallel()
		a := startActing(t, sharedNode.Node(t))
		noError(t, a.ch.QueueBind("q", "k", "amq.direct", false, nil))
		a.put("amq.direct", "k", 0, 60, failedIn("head"))
		a.put("amq.direct", "k", 60, 100, failedIn("tail"))
		a.untilWaiting(t, "q", 100)
		return a
	}

	t.Run("after the wait for a poller", func(t *testing.T) {
		a := start(t)
		w, end := a.follow(a.url, "q", "--management", "off")
		defer end()
		awaitRead(t, w.site, 100)
		a.untilWaiting(t, "q", 100)

		a.put("amq.direct", "k", 100, 101, failedIn("new"))
		expectNewCauses(t, w.site, 1)
	})

	t.Run("beside a consumer", func(t *testing.T) {
		a := start(t)
		holdSixty(a)
		w, end := a.follow("--amqp", a.url, "--queue", "q", "--management", a.management, "--accept", "shared-queue")
		defer end()
		awaitRead(t, w.site, 40)
		a.untilWaiting(t, "q", 40)

		a.put("amq.direct", "k", 100, 101, failedIn("new"))
		expectNewCauses(t, w.site, 1)

		// The consumer stops, and requeues what it has held since before the opening.
		noError(t, a.ch.Cancel("holder", false))
		noError(t, a.ch.Nack(0, true, true))
		a.untilWaiting(t, "q", 101)
		w.post("/queues", url.Values{"do": {"read"}}, nil)
		awaitRead(t, w.site, 101)
		a.put("amq.direct", "k", 101, 102, failedIn("newer"))
		expectNewCauses(t, w.site, 2)
	})

	t.Run("after a click", func(t *testing.T) {
		a := start(t)
		holdSixty(a)
		w, end := a.follow(a.url, "q", "--management", a.management)
		defer end()
		awaitCopy(t, w.site)
		a.put("amq.direct", "k", 100, 101, failedIn("new"))
		expectNewCauses(t, w.site, 1)

		w.post("/queues", url.Values{"do": {"read"}}, nil)
		awaitRead(t, w.site, 41)
		a.untilWaiting(t, "q", 41)
		a.put("amq.direct", "k", 101, 102, failedIn("newer"))
		expectNewCauses(t, w.site, 2)
	})
}

func TestNodeCompatCommandsUseTheTraceWithoutTheManagementAPI(t *testing.T) {
	t.Parallel()
	q := startBusyQueue(t, nil, nil)
	q.rejectedIn("orders", 20)
	q.startTracing(t)
	stop := q.keepOrdering()

	out, errs := q.compareLive("off")
	if !strings.Contains(out, "$body.currency") || !strings.Contains(errs, `healthy messages of "orders"`) {
		t.Errorf("the currency is not the explanation: %s%s", out, errs)
	}
	stop()
	q.expectUndisturbed()

	defer q.keepOrdering()()
	out = asked(t, "", "query", "--amqp", q.url, "--management", "off", "--queue", "orders", "--follow", "--limit", "5",
		"--q", isTraced, "--format", "jsonl")
	if strings.Count(out, `"routing_key":"order.placed"`) != 5 || strings.Contains(out, "routed_queues") {
		t.Errorf("want 5 unwrapped messages: %s", out)
	}
}

func TestNodeQueuesFromThePageAreNotHeld(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	w, end := a.follow(a.url, "--management", a.management)
	defer end()

	for i := range 5 {
		queue := fmt.Sprint("work", i)
		a.fill(t, queue, false, nil, 2)
		w.post("/queues", url.Values{"do": {"open"}, "queue": {queue}}, nil)
		awaitMatches(t, w.site+"/s/"+queue, "i", 2)
		a.untilWaiting(t, queue, 2)
	}

	open := getJSON[struct{ Sources []checkedSource }](t, w.site+"/api/sources").Sources
	if len(open) != 5 {
		t.Errorf("got %+v, want all five, since each has just been read", open)
	}
}
