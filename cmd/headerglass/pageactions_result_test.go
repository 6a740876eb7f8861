package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

func (w *staleWorld) closeQueue() {
	w.post("/queues", url.Values{"do": {"end"}, "source": {"dlq"}}, nil)
}

// reopenWith opens the queue, which has n messages.
func (w *staleWorld) reopenWith(n int) {
	w.queued = make([]string, n)
	w.openQueue()
}

// ignoreConsole is for a test that gets error pages, each of which the browser logs.
func (p *newcomer) ignoreConsole() {
	p.unwatch()
	p.unwatch = func() {}
}

func TestNodeTheCountOfARedriveNeverFalls(t *testing.T) {
	testtier.Exhaustive(t)
	w, user := withDeadLetters(t, 50)
	user.ignoreConsole()
	result := "/s/dlq/actions?id=" + w.redrive("", "")
	user.open(result)
	w.failAgain(4, 0)
	user.reads("h1", "Redrive: 4 of 50 came back")
	user.click("Show the 4")
	user.awaitRows(4)
	listed := user.currentPath()
	user.open("/help")

	w.closeQueue()
	w.reopenWith(4)
	user.open(result)
	user.reads("h1", "Redrive: 4 of 50 came back")
	user.open(listed)
	user.reads("h1", "This link has ended")

	w.closeQueue()
	w.take("dlq", 4, false)
	w.reopenWith(0)
	user.click("Show the result of the redrive")
	user.reads("h1", "Redrive: at least 4 of 50 came back")
	user.picture("reopened-result")
	user.open("/help")

	w.end()
	w.changingWorld, w.end = w.follow(w.url, "--management", w.management)
	user.site = w.site
	user.open(listed)
	user.reads("h1", "This link has ended")
	user.picture("ended-link")
	user.click("Show the result of the redrive")
	user.reads("#activity", "4 of 50 came back as of 20")
	user.open(result)
	user.reads("#activity", "4 of 50 came back as of 20")
	user.audit("kept-figure")

	user.click("Open its queue")
	user.reads("h1", "is not open")
	user.hitAmong("a", "Open dlq")
	user.click("Open queue")
	user.reads("body", "Messages that arrive in dlq")
	user.open(result)
	user.reads("#activity", "Restore…")
	w.expectOnly(map[string]int{"orders": 46})
}

func TestNodeActivityHasWhatACommandSawComeBack(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(20, nil)
	_, said := a.disturbAfter(11, "orders", "redrive", "--queue|dlq|--all|--rate|200", func() { a.failAgain(3, 3) })
	wantSaid(t, said, "3 of the 20 redriven messages came back")

	w, end := a.follow(a.url, "dlq", "--management", a.management)
	defer end()
	wantSaid(t, string(get(t, w.site+"/activity", http.StatusOK)), "3 of 20 came back")
}

func TestNodeACauseKnowsWhatWasTakenOfIt(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(5, nil)
	a.put("", "dlq", 100, 103, parkAsSpring)
	a.untilWaiting(t, "dlq", 8)
	w := &staleWorld{changingWorld: &changingWorld{actingOn: a}, queued: make([]string, 8)}
	w.start()
	defer w.end()

	groups := getJSON[struct{ Groups []struct{ Cause string } }](t, w.site+"/s/dlq/api/failures").Groups
	rejected := groups[0].Cause
	w.carryOut(w.step("/s/dlq/api/actions", "do=delete&m=1&m=2"))
	w.carryOut(w.step("/s/dlq/api/actions?q="+url.QueryEscape("NOT $failure.cause = '"+rejected+"'"), "do=delete"))

	for cause, want := range map[string]string{rejected: "delete of 2 messages", groups[1].Cause: "delete of 3 messages"} {
		taken := inPage(w.request("/s/dlq/?cause="+cause, nil).text, `id="taken"(.*?)</ul>`)
		if !strings.Contains(taken, want) || strings.Count(taken, "<li>") != 1 {
			t.Errorf("got %s, want only the %s", taken, want)
		}
	}
}

func TestNodeARefusedOptionComesBackInItsForm(t *testing.T) {
	testtier.Exhaustive(t)
	w, user := withDeadLetters(t, 3)
	user.ignoreConsole()
	fillIn := func(name, keys string) {
		do(t, user.ctx, "fill in "+name, browsertest.SendKeys("[aria-label=Redrive] [name="+name+"]", keys))
	}
	w.queue("park", nil)

	for _, c := range []struct{ field, typed, reason string }{
		{"trial_wait", "30", "such as 30s"},
		{"trial_wait", "1h", "waits for up to"},
		{"limit", "0", "at least 1"},
		{"rate", "-1", "must not be negative"},
		{"unset", "$nothing", "not a property"},
	} {
		user.open("/s/dlq/actions?q=" + url.QueryEscape("i < 2"))
		user.hitAmong("label", "Try 5")
		fillIn(c.field, c.typed)
		user.hitAmong("button", "Plan a redrive")
		user.reads("label:has([name="+c.field+"]) + #refusal", c.reason)
		user.reads(".page-head", "2 messages of queue dlq")
		user.awaitTrue("the field has the focus, and what was typed", `document.activeElement.value === "`+c.typed+`"`)
		user.picture("refused-" + c.field)
	}
	user.audit("refused-option")

	user.runScript(`document.querySelector("[name=unset]").value = ""`)
	fillIn("to", "park ")
	user.hitAmong("button", "Plan a redrive")
	user.reads("#plan", "the name has a space at its start or end")

	refused := w.request("/s/dlq/actions", url.Values{"do": {"stop"}, "q": {"i = 1"}, "token": {tokenOf(t, w.site)}})
	if got := linkIn(refused, `href="([^"]*)"[^>]*>Start over`); got != "/s/dlq/" {
		t.Errorf("Start over leads to %q, want the queue", got)
	}
	w.expectOnly(map[string]int{"dlq": 3})
}

func tokenOf(t *testing.T, site string) string {
	return getJSON[struct{ Token string }](t, site+"/api/actions").Token
}

func TestNodeAStoppedActionOffersItsRest(t *testing.T) {
	testtier.Exhaustive(t)
	w, user := withDeadLetters(t, 40)
	plan := w.step("/s/dlq/api/actions", "do=redrive&rate=0.02")
	w.post("/api/actions?id="+plan.ID, url.Values{"do": {"confirm"}}, nil)
	w.untilWaiting(t, "orders", 1)
	w.step("/api/actions?id="+plan.ID, "do=stop")

	user.open("/s/dlq/actions?id=" + plan.ID)
	user.reads("#step", "Plan a redrive of the other 39 messages")
	user.picture("stopped")
	user.click("Restore…")
	user.reads("#plan", "also remain where they were sent")
	if got := eval[string](t, user.ctx, `document.querySelector("#plan").textContent`); strings.Contains(got, "may still be") {
		t.Errorf("the restore warns after an orderly stop: %s", got)
	}

	user.hitAmong("button", "Cancel")
	user.reads("#step", "Run it again")
	user.picture("cancelled-restore")
	user.hitAmong("button", "Plan again")
	user.reads("#step", "Restore 1 message")
	user.hitAmong("button.go", "Restore 1 message")
	user.reads("#step", "1 message restored.")
	user.awaitTrue("nothing is left to plan", `!document.querySelector("#restore-again")`)

	user.open("/s/dlq/actions?id=" + plan.ID)
	user.hitAmong("button", "Plan a redrive of the other 39")
	user.reads("h1", "Redrive 39 messages")
	user.hitAmong("button", "Cancel")
	w.expectOnly(map[string]int{"orders": 1, "dlq": 40})
}

func TestNodeAPlanThatAWorkerEndsSaysSo(t *testing.T) {
	testtier.Exhaustive(t)
	w, user := withDeadLetters(t, 10)
	user.open("/s/dlq/actions")
	user.hitAmong("button", "Plan a delete")
	user.reads("h1", "Delete 10 messages")

	handled := make(chan struct{}, 10)
	w.work("dlq", 1, func(_ *amqp.Channel, d amqp.Delivery) {
		_ = d.Ack(false)
		handled <- struct{}{}
	})
	user.reads("#step", "This plan has ended.")
	user.awaitTrue("its buttons are gone", `!document.querySelector("[value=confirm], [value=stop], [name=count]")`)
	user.audit("ended-plan")
	user.hit("Show why")
	user.reads("#step", yieldedToWorker)
	eventually.Equal(t, hangTimeout, "the worker has its messages", func() int { return len(handled) }, 10)
}

func TestNodeWhatACommandHasLeftOfACauseIsNotNew(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders", nil)
	began := time.Now().Add(-7 * time.Hour)
	a.filled("dlq", nil, 360, parkAsSpring, func(m *amqp.Publishing) {
		i, _ := m.Headers["i"].(int32)
		m.Timestamp = began.Add(time.Duration(i) * time.Minute)
		m.Headers["app-version"] = []string{"2.3", "2.4"}[i/300]
		if i%2 == 1 {
			m.Headers["x-exception-stacktrace"] = "java.net.ConnectException: refused"
		}
	})
	a.act(exitOK, "redrive", "--queue|dlq|--to|orders|-q|i < 300 AND i % 2 = 0", "150 messages redriven.")

	w, end := a.follow(a.url, "dlq", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 210)
	causes := inPage(string(get(t, w.site+"/failures", http.StatusOK)), `<tbody(.*?)</tbody>`)
	if !strings.Contains(causes, "SocketTimeoutException") || strings.Contains(causes, "new since") || strings.Contains(causes, "app-version") {
		t.Errorf("got %s, want the timeouts as neither new nor of a release", causes)
	}
}
