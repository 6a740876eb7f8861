package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// expectCoverage asks every front end of an explorer whether its answer is complete. why is empty if it must be.
func expectCoverage(t *testing.T, site, why string) {
	t.Helper()
	const nothing = "no_such_header = 1"
	filter := "?q=" + url.QueryEscape(nothing)
	complete := why == ""

	for _, path := range []string{"/api/status", "/api/messages", "/api/count", "/api/failures"} {
		got := getJSON[struct{ Coverage coverageAnswer }](t, site+path+filter).Coverage
		if got.Why != why || got.Complete != complete {
			t.Errorf("%s has the coverage %+v, want %q", path, got, why)
		}
	}

	page := func(path string) string { return string(get(t, site+path, http.StatusOK)) }
	code, _, _ := runCLI(t, "", "query", "--server", site, "--q", nothing, "--count")
	for name, saysComplete := range map[string]bool{
		"the list":       strings.Contains(page("/"+filter), "Nothing matches"),
		"Failures":       !strings.Contains(page("/failures"), "in what was read"),
		"the status":     strings.Contains(page("/failures"), `popovertarget="safety" class="good`),
		"an export":      !strings.Contains(page("/export.jsonl"), "incomplete"),
		"query --server": code != exitIncomplete,
	} {
		if saysComplete != complete {
			t.Errorf("%s says complete: %t, but the reason is %q", name, saysComplete, why)
		}
	}
}

func TestNodeEveryFrontEndGivesTheSameCoverage(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for name, c := range map[string]struct {
		flags         []string
		before, after func(a *actingOn)
		why, status   string
	}{
		"all is read":          {status: "Live"},
		"all is held":          {flags: []string{"--hold", "15m"}, status: "Live · holding 100"},
		"a stuck worker":       {flags: []string{"--accept", "shared-queue"}, before: holdSixty, why: "held", status: "Partial"},
		"a small window, held": {flags: []string{"--window", "10", "--hold", "15m"}, why: "window", status: "Partial · holding 10"},
		"a small window":       {flags: []string{"--window", "10"}, why: "window", status: "Partial"},
		"another consumer":     {flags: []string{"--mode", "peek"}, before: holdSixty, why: "window", status: "Partial · holding 40"},
		"arrivals after a snapshot": {
			flags: []string{"--mode", "snapshot"}, after: func(a *actingOn) { a.put("", "q", 100, 300) }, why: "stale", status: "200 new",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			noError(t, a.ch.QueueBind("q", "k", "amq.direct", false, nil))
			a.put("", "q", 0, 100)
			a.untilWaiting(t, "q", 100)
			if c.before != nil {
				c.before(a)
			}

			site, end := startPicking(t, append(c.flags, "--amqp", a.url, "--queue", "q")...)
			defer end()
			if c.after != nil {
				awaitStatus(t, site, "Read ")
				c.after(a)
			}
			awaitStatus(t, site, c.status)
			awaitShortfall(t, site, c.why)
			expectCoverage(t, site, c.why)
		})
	}
}

func holdSixty(a *actingOn) {
	noError(a.t, a.ch.Qos(60, 0, false))
	_, err := a.ch.Consume("q", "holder", false, false, false, false, nil)
	noError(a.t, err)
	a.untilWaiting(a.t, "q", 40)
}

func TestNodeCompatQueuesAreReadAgainWhereThatIsHarmless(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	quorum := amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}
	a.service("a", "classic.dlq", nil, 1, 0)
	a.service("b", "quorum.dlq", quorum, 1, 0)
	a.service("c", "purged.dlq", quorum, 1, 0)
	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--dead-letters", "--accept", "redelivery-count", "--hold", "8s")
	defer end()
	awaitRead(t, site, 3)
	for _, queue := range []string{"classic.dlq", "quorum.dlq", "purged.dlq"} {
		a.untilWaiting(t, queue, 1) // a reader that still holds its queue would get the arrivals
	}

	a.put("", "quorum.dlq", 1, 11)
	a.put("", "classic.dlq", 1, 101)
	_, err := a.ch.QueuePurge("purged.dlq", false)
	noError(t, err)

	want := 102
	if a.freeRequeue {
		want += 10
	}
	eventual(t, "the queues are read again", func() bool {
		return getJSON[struct{ Count int }](t, site+"/api/count?q=NOT+$left").Count == want &&
			getJSON[struct{ Count int }](t, site+"/api/count?q=$left").Count == 1
	})
	if !a.freeRequeue {
		awaitStatus(t, site, "10 new")
		if page := string(get(t, site+"/failures", http.StatusOK)); !strings.Contains(page, "Refresh (uses a delivery)") {
			t.Errorf("the cost is not named: %s", page)
		}
	}
}

func TestNodeAQueueFromThePageResumesAfterItsTime(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 3)
	site, end := startPicking(t, a.url, "--management", a.management, "--hold", "8s", "--allow-actions", "--journal", a.journal)
	defer end()
	w := changingWorld{actingOn: a, site: site}
	w.post("/queues", url.Values{"do": {"open"}, "queue": {"q"}}, nil)
	sourcesWhen(t, site, "its time is over", func(s checkedSource) bool { return s.State == "ended" })

	a.put("", "q", 3, 5)
	awaitStatus(t, site, "Stopped · 2 new")
	w.refresh()
	awaitStatus(t, site, "Live · holding 5")
	awaitRead(t, site, 5)
}
