package main

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// pageJob is an action in the API.
type pageJob struct {
	ID, Stage string
	Plan      []string
	Done      int
	pageCounts
}

func TestNodePartialPlanOffersTheOthersOnThePage(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(25, nil)
	w, end := a.follow(a.url, "dlq", "--window", "10")
	defer end()
	awaitReadOfWindow(t, w.site, 10, 15)
	user := visit(t, w.site)
	defer user.leave()

	user.open("/?view=list&q=i%3D99")
	user.click("Redrive…")
	user.reads("#plan", "There is nothing to redrive.")
	user.picture("partial-nothing")

	user.open("/actions?q=i%3C12")
	user.reads("#incomplete", "has not stored every message")
	user.click("Plan a delete")
	user.reads("#plan", "partial: it leaves 2 other matching messages")
	confirmDelete := func(count string) {
		user.reads("h1", "Delete "+count+" messages")
		do(t, user.ctx, "type the count", browsertest.SendKeys(`input[name=count]`, count))
		user.hitAmong("button.go", "Delete "+count+" messages")
		user.reads("#step", count+" messages deleted.")
	}
	confirmDelete("10")
	user.reads("#step", "partial: it leaves 2 other matching messages")
	user.picture("partial-result")
	user.click("Plan a delete of the other 2 messages")
	confirmDelete("2")
	awaitMatches(t, w.site, "NOT $left", 10)

	user.open("/failures")
	user.click("Rejected in orders")
	user.click("Redrive…")
	user.reads("#plan", "partial: it leaves 3 other matching messages")
	user.audit("partial-plan")
	user.click("Plan again with the other 3 messages")
	user.reads("h1", "Redrive 13 messages from dlq to orders")
	user.hit("Send all 13 without a trial")
	user.hasSent("13")

	a.expect("orders", "12 13 14 15 16 17 18 19 20 21 22 23 24")
	a.untilWaiting(t, "dlq", 0)
}

func TestNodePartialPlanCountsTheOthers(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("q", nil)
	a.queue("aside", nil)
	a.put("", "q", 0, 15, func(m *amqp.Publishing) { m.Headers["secret"] = "right" })
	a.untilWaiting(t, "q", 15)
	w, end := a.follow(a.url, "q", "--window", "10", "--redact", "secret")
	defer end()
	awaitReadOfWindow(t, w.site, 10, 5)

	for _, c := range []struct {
		filter, form string
		want         pageCounts
	}{
		{"", "do=delete", pageCounts{Count: 10, Others: 5, Partial: true}},
		{"", "do=delete&m=1", pageCounts{Count: 1}},
		{"", "do=delete&limit=4", pageCounts{Count: 4}},
		{"i < 5", "do=delete", pageCounts{Count: 5}},
		{"i > 12", "do=delete", pageCounts{Others: 2, Partial: true}},
		{"i = 0 OR secret = 'right'", "do=delete&others=true", pageCounts{Count: 1}},
		{"i = 0 OR NOT secret = 'wrong'", "do=delete", pageCounts{Count: 1}},
		{"$seq < 4", "do=delete&others=true", pageCounts{Count: 3, Partial: true, Unknown: true}},
		{"$seq < 4 AND i < 10", "do=delete", pageCounts{Count: 3}},
		{"$time > '2020-01-01T00:00:00Z'", "do=delete", pageCounts{Count: 10, Partial: true, Unknown: true}},
	} {
		w.expectPlan(c.filter, c.form, c.want)
	}

	w.carryOut(w.expectPlan("i > 7 AND i < 13", "do=move&to=aside&others=true", pageCounts{Count: 5}))
	a.expect("aside", "8 9 10 11 12")
}

func TestNodePartialPlanCountsAnArrivalWithAStoredTwin(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("q", nil)
	twin := func(secret string) func(*amqp.Publishing) {
		return func(m *amqp.Publishing) { m.Headers["secret"] = secret }
	}
	a.put("", "q", 0, 1, twin("a"))
	a.untilWaiting(t, "q", 1)
	w, end := a.follow(a.url, "q", "--window", "1", "--redact", "secret")
	defer end()
	awaitRead(t, w.site, 1)

	// The page cannot tell the arrival from the message that it has stored, which matters only if one of them is to stay.
	a.put("", "q", 0, 1, twin("b"))
	// The queue answers after it has taken the arrival. Its count depends on whether the page still holds the first message.
	_, err := a.ch.QueueDeclarePassive("q", true, false, false, false, nil)
	noError(t, err)

	w.expectPlan("", "do=delete", pageCounts{Others: 1, Partial: true})
	w.carryOut(w.expectPlan("", "do=delete&others=true", pageCounts{Count: 2}))
	a.untilWaiting(t, "q", 0)
}

func TestNodePartialPlanOfSeveralQueues(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	for _, queue := range []string{"first", "second", "aside"} {
		a.queue(queue, nil)
	}
	a.put("", "first", 10, 14)
	a.put("", "second", 0, 3)
	a.put("", "second", 20, 22)
	a.untilWaiting(t, "first", 4)
	a.untilWaiting(t, "second", 5)
	w, end := a.follow("--amqp", a.url, "--queue", "first", "--queue", "second", "--window", "3")
	defer end()
	awaitReadOfWindow(t, w.site, 6, 3)

	job := w.expectPlan("i >= 10", "do=delete", pageCounts{Count: 3, Others: 1, Partial: true, Unknown: true})
	if plan := strings.Join(job.Plan, "\n"); !strings.Contains(plan, `does not read "second"`) {
		t.Errorf("got %s, want the other queue named", plan)
	}
	w.expectPlan("i >= 10", "do=redrive&to=aside", pageCounts{Count: 3, Others: 3, Partial: true})
	w.carryOut(w.expectPlan("i >= 10", "do=redrive&to=aside&others=true", pageCounts{Count: 6}))
	a.expect("aside", "10 11 12 13 20 21")

	eventual(t, "the page has read both queues whole", func() bool { return shortfall(t, w.site) == "" })
	token := getJSON[struct{ Token string }](t, w.site+"/api/actions").Token
	for path, want := range map[string]int{"/actions": http.StatusOK, "/api/actions": http.StatusBadRequest} {
		resp, err := http.PostForm(w.site+path+"?q=missing", url.Values{"token": {token}, "do": {"redrive"}})
		noError(t, err)
		body, err := io.ReadAll(resp.Body)
		noError(t, errors.Join(err, resp.Body.Close()))
		text := string(body)
		if resp.StatusCode != want || !strings.Contains(text, "None of these messages is in the queue.") || strings.Contains(text, `.."`) {
			t.Errorf("%s without matches: got %s, want %d: %s", path, resp.Status, want, text)
		}
	}
}
