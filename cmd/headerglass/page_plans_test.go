package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// withDeadLetters opens the dead-letter queue from the page, so that it can be closed.
func withDeadLetters(t *testing.T, n int) (*staleWorld, *newcomer) {
	t.Helper()
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(n, nil)

	w := &staleWorld{changingWorld: &changingWorld{actingOn: a}, queued: make([]string, n)}
	w.start()
	t.Cleanup(func() { w.end() }) // that of the latest start
	user := visit(t, w.site)
	t.Cleanup(user.leave)
	return w, user
}

func TestNodeAPlanTakesWhatItsButtonStoodBeside(t *testing.T) {
	w, user := withDeadLetters(t, 10)
	user.open("/s/dlq/failures")
	user.hitAmong("a", "Rejected in orders")
	user.reads("#cause", "Move or delete…")
	cause := eval[string](t, user.ctx, `location.pathname + location.search`)

	user.open(cause + "&q=" + url.QueryEscape("i < 2"))
	user.picture("filtered-cause")
	user.hitAmong("a", "Move or delete…")
	user.hitAmong("button", "Plan a delete")
	user.reads("h1", "Delete 2 messages")
	w.untilWaiting(t, "dlq", 0)
	plan := eval[string](t, user.ctx, `location.pathname + location.search`)

	user.open("/s/dlq/?view=list")
	user.reads(".hold", "A plan holds the messages of dlq.")
	user.picture("held")
	if strings.Contains(eval[string](t, user.ctx, `document.body.textContent`), "No message is held") {
		t.Error("the status says that no message is held")
	}
	user.hitAmong(".hold a", "Delete 2 messages from dlq:")
	user.reads("h1", "Delete 2 messages")
	user.picture("plan")

	user.hitAmong("#close", "Rejected in orders")
	user.reads("#cause", "Rejected in orders")
	user.awaitRows(2)
	if strings.Contains(w.request("/s/dlq/?view=list", nil).text, "holds the messages") {
		t.Error("the plan still holds the queue after it was left")
	}
	w.untilWaiting(t, "dlq", 10)

	user.open("/s/dlq/actions")
	user.hitAmong("button", "Plan a delete")
	user.reads("h1", "Delete 10 messages")
	user.openWithoutScripts(eval[string](t, user.ctx, `location.pathname + location.search`))
	user.picture("plan-without-scripts")
	user.hitAmong(".page-head button", "Messages")
	w.untilWaiting(t, "dlq", 10)

	// A second tab still has the plan, perhaps of an earlier run.
	for _, then := range []string{"//elsewhere.invalid/s/dlq/kinds", "/s/dlq/kinds"} {
		left := w.request(plan, url.Values{"do": {"leave"}, "token": {"earlier"}, "then": {then}})
		if got, want := left.Request.URL.String(), w.site+"/s/dlq/kinds"; got != want {
			t.Errorf("leaving for %s leads to %s, want %s", then, got, want)
		}
	}
}

func TestNodeAnActionsPageOutlastsADoubleClickAndItsQueue(t *testing.T) {
	w, user := withDeadLetters(t, 10)
	w.queue("parked", nil)
	user.open("/s/dlq/actions")
	do(t, user.ctx, "fill in the form",
		browsertest.SendKeys(`[aria-label=Move] [name=to]`, "parked"), browsertest.SendKeys(`[aria-label=Move] [name=rate]`, "0.02"))
	user.hitAmong("button", "Plan a move")
	user.reads("h1", "Move 10 messages")
	plan := eval[string](t, user.ctx, `location.pathname + location.search`)

	showsProgress := func(when string, page answered) {
		if page.StatusCode != http.StatusOK || !strings.Contains(page.text, "<progress") {
			t.Fatalf("%s: got the status %d and %q, want the progress", when, page.StatusCode, inPage(page.text, `<main(.*)</main>`))
		}
	}

	// The browser drops the response to the first click, and shows that to the second.
	confirmation := url.Values{"do": {"confirm"}, "tried": {"0"}}
	w.post(plan, confirmation, nil)
	showsProgress("after a double click", w.request(plan, confirmation))

	w.post(plan, url.Values{"do": {"leave"}}, nil) // from a second tab, which must not stop it
	w.post("/queues", url.Values{"do": {"end"}, "source": {"dlq"}}, nil)
	showsProgress("after the queue was closed", w.request(plan, nil))

	w.post(plan, url.Values{"do": {"stop"}}, nil)
	user.open(plan)
	user.reads("h1", "of 10 moved")
	user.picture("closed-queue")
	eventually.Equal(t, hangTimeout, "no message is lost", func() int { return w.waitingIn(t, "dlq") + w.waitingIn(t, "parked") }, 10)
}

func TestNodeAnActionThatFailsForEveryMessageIsAnAlert(t *testing.T) {
	testtier.Journey(t)
	w, user := withDeadLetters(t, 3)
	w.queue("parked", amqp.Table{})
	user.open("/s/dlq/actions")
	do(t, user.ctx, "fill in the form", browsertest.SendKeys(`[aria-label=Move] [name=to]`, "parked"))
	user.hitAmong("button", "Plan a move")
	user.reads("h1", "Move 3 messages")

	_, err := w.ch.QueueDelete("parked", false, false, false)
	noError(t, err)
	user.hitAmong("button.go", "Move 3 messages")
	user.reads("#failed[role=alert]", "The move has failed for every message.")
	user.picture("all-failed")
	w.untilWaiting(t, "dlq", 3)
}
