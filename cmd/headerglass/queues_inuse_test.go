package main

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/history"
)

// startStuckQueue has a consumer that holds one message, and a backlog after it.
func startStuckQueue(t *testing.T, backlog int) *busyQueue {
	t.Helper()
	q := &busyQueue{publishing: startPublishing(t), t: t}
	q.fill(t, "orders", false, nil, 1+backlog)
	noError(t, q.ch.QueueBind("orders", "k", "amq.direct", false, nil))
	noError(t, q.ch.Qos(1, 0, false))
	stuck, err := q.ch.Consume("orders", "stuck", false, false, false, false, nil)
	noError(t, err)
	<-stuck

	return q
}

func (q *busyQueue) sendThrough(exchange, key string, n int) {
	for range n {
		q.sent++
		noError(q.t, q.ch.Publish(exchange, key, false, false, amqp.Publishing{Headers: amqp.Table{"tenant": "acme", "order": q.sent}}))
	}
}

func (q *busyQueue) awaitConsumed() {
	q.t.Helper()
	eventual(q.t, "the application has every message", func() bool { return q.received.Load() == q.sent })
	q.untilWaiting(q.t, "orders", 0)
}

// fitsPhoneAndDesktop checks that the page does not scroll sideways.
func (p *newcomer) fitsPhoneAndDesktop(name string) {
	p.t.Helper()
	for _, width := range []int64{390, 1440} {
		noError(p.t, browsertest.Viewport(p.ctx, width, 900, "light"))
		until(p.t, p.ctx, name+" fits", `document.documentElement.scrollWidth <= innerWidth`)
		p.picture(fmt.Sprint(name, "-", width))
	}
}

func expectShortfall(t *testing.T, site, want string) {
	t.Helper()
	if got := shortfall(t, site); got != want {
		t.Errorf("coverage.why is %q, want %q", got, want)
	}
}

func TestNodeBusyQueueInBrowser(t *testing.T) {
	testtier.Exhaustive(t)
	t.Run("tracing shows the default exchange", tracingShowsTheDefaultExchange)
	t.Run("a backlog is read only after a click", backlogWaitsForAClick)
	t.Run("Hello World gets one line and one button", helloWorldAfterItsConsumer)
	t.Run("a sample says that it is one", sampleSaysSo)
	t.Run("a risky copy waits for consent", riskyCopyWaitsForConsent)
	t.Run("a quorum queue opens without a question", busyQuorumQueueOpens)
}

func TestNodeACopyShowsEveryArrival(t *testing.T) {
	testtier.Journey(t)
	q := startBusyQueue(t, nil, nil)
	p := q.explore("orders", "--allow-actions", "--journal", t.TempDir())
	awaitCopy(t, p.site)

	q.send(20)
	p.awaitRows(20)
	p.reads("#status", "Live")
	p.reads(".top .queue", "orders")
	p.reads("#total", "20 messages")
	p.within(0)
	until(t, p.ctx, "there is no warning", `document.querySelector("#broker .trouble") === null`)
	p.fitsPhoneAndDesktop("copy")

	p.hitAmong("#rows tr[data-seq]", "20")
	until(t, p.ctx, "the headers", `document.querySelector("#inspector .tree")?.innerText.includes("tenant")`)
	p.within(1)
	p.hitAmong("#inspector a", "Raw")
	until(t, p.ctx, "the bytes of the name tenant", `document.querySelector("#h-bytes").closest("section").checkVisibility() &&
		/74\s*65\s*6e\s*61\s*6e\s*74/.test(document.querySelector("#inspector").innerText)`)
	p.within(2)
	p.picture("copy-bytes")

	q.expectUndisturbed()
	eventually.Equal(t, hangTimeout, "the statistics confirm the copy", func() string { return shortfall(t, p.site) }, "")
	p.open("/actions")
	p.sees("A copy offers no action")
}

func tracingShowsTheDefaultExchange(t *testing.T) {
	q := startBusyQueue(t, nil, nil)
	uri, err := amqp.ParseURI(q.url)
	noError(t, err)
	a := &actingOn{publishing: q.publishing, t: t, node: sharedNode.Node(t), vhost: uri.Vhost}
	q.url = a.user("watcher", "secret", "monitoring", true) // an administrator would get a button

	p := q.explore("orders", "--management", q.management)
	awaitCopy(t, p.site)
	p.open("/")
	eval[any](t, p.ctx, `Object.defineProperty(navigator, "clipboard", {value: {writeText: async (s) => { window.copied = s; }}}); null`)

	eventual(t, "the page notices the traffic", func() bool {
		q.sendThrough("", "orders", 1)
		return eval[bool](t, p.ctx, `document.querySelector("#status").innerText === "Not seeing arrivals"`)
	})
	q.awaitConsumed()
	p.sees("unseen", "default exchange", "trace_on", "trace_off", "Take a sample")
	until(t, p.ctx, "no warning repeats it", `!document.querySelector("#broker .trouble")`)
	p.fitsPhoneAndDesktop("unseen")
	browsertest.Axe(t, p.ctx, "the offer of tracing")

	p.hit("Copy the command")
	command := awaited[string](t, p.ctx, "the command is copied", `window.copied`)
	if !strings.HasPrefix(command, "rabbitmqctl ") || !strings.Contains(command, "trace_on") || !strings.Contains(command, uri.Vhost) {
		t.Errorf("copied %q, want trace_on for %s", command, uri.Vhost)
	}

	p.hitAmong("summary", "Why?")
	p.hit("Copy the request")
	until(t, p.ctx, "the request is copied", `/^curl .*"tracing":true/.test(window.copied)`)
	p.fitsPhoneAndDesktop("request")

	sharedNode.Node(t).TraceOn(t, uri.Vhost)
	q.sendThrough("", "orders", 20)
	p.awaitRows(20)
	until(t, p.ctx, "the offer goes, without a reload", `window.copied && !document.querySelector("#situation")`)
	p.reads("#status", "Live")
	p.reads("#total", "20 messages")
	p.hitAmong("#rows tr[data-seq]", fmt.Sprint(q.sent))
	p.reads("#traced", "32 bits")
	p.picture("traced")

	q.expectUndisturbed()
	expectShortfall(t, p.site, "gap")
}

func backlogWaitsForAClick(t *testing.T) {
	q := startStuckQueue(t, 30)
	p := q.explore("orders", "--management", q.management)

	p.reads("#situation", "30 messages are waiting in orders")
	p.hitAmong("summary", "Why?")
	p.reads("#situation", "in use")
	p.reads("#situation", "1 message that another client holds")
	until(t, p.ctx, "no warning repeats it", `!document.querySelector("#broker .trouble")`)
	p.fitsPhoneAndDesktop("unread")
	browsertest.Axe(t, p.ctx, "the offer of the backlog")
	first, found, err := q.ch.Get("orders", true)
	if err != nil || !found || first.Redelivered {
		t.Fatalf("before the click: found %t, redelivered %t, error %v; want an unmarked message", found, first.Redelivered, err)
	}

	p.hit("Show messages")
	p.awaitRows(29)
	q.untilWaiting(t, "orders", 29)
}

func helloWorldAfterItsConsumer(t *testing.T) {
	q := startBusyQueue(t, nil, nil)
	noError(t, q.ch.QueueUnbind("orders", "order.*", "shop", nil))
	p := q.explore("orders", "--management", q.management)
	p.reads("#status", "Not seeing arrivals")

	noError(t, q.ch.Cancel("application", false))
	q.sendThrough("", "orders", 3)
	eventually.Equal(t, hangTimeout, "all that the page says below its bar", func() string {
		return eval[string](t, p.ctx, `[...document.querySelectorAll(".trouble, #empty")]
			.filter((part) => part.checkVisibility()).map((part) => part.innerText).join(" ").replace(/\s+/g, " ")`)
	}, "3 messages are waiting in orders The queue is in use: a consumer has subscribed. "+
		"Show messages They stay in the queue, marked as redelivered. Why?")
	until(t, p.ctx, "there is one button, and it is the main one",
		`[...document.querySelectorAll("#broker button:not(#status), #empty button")].map((b) => b.matches(".go")).join() === "true"`)
	p.audit("waiting")

	do(t, p.ctx, "open Why? by keyboard", browsertest.SendKeys("#why summary", "\r"))
	p.sees("in use", "count as a failure")
	eval[any](t, p.ctx, `document.querySelector("#situation").prepend("a part that the next status lacks");
		window.offered = document.querySelector("#situation button"); null`)
	q.sendThrough("", "orders", 1)
	p.reads("#situation", "4 messages are waiting in orders")
	until(t, p.ctx, "Why? stays open, with the focus", `document.activeElement.matches("#why[open] summary")`)
	until(t, p.ctx, "the button was not replaced", `window.offered.isConnected`)
	p.fitsPhoneAndDesktop("why")

	p.hit("Show messages")
	p.awaitRows(4)

	q.sendThrough("", "orders", 1)
	p.awaitRows(5)
	p.reads("#status", "Live")
	q.untilWaiting(t, "orders", 5)
	p.picture("unused")
}

func sampleSaysSo(t *testing.T) {
	q := startBusyQueue(t, nil, nil)
	p := q.explore("orders", "--management", "off")

	p.reads("#status", "Not seeing arrivals")
	q.send(20)
	q.expectUndisturbed()

	p.hit("Take a sample")
	p.reads("#status", "Sampled")
	q.send(20)
	q.awaitConsumed()

	until(t, p.ctx, "no green status, and what would show more", `document.querySelector("#status.good") === null &&
		document.querySelector("#situation").textContent.includes("--management URL")`)
	expectShortfall(t, p.site, "sample")
	p.fitsPhoneAndDesktop("sample")

	p.hit("Stop sampling")
	p.reads("#status", "Not seeing arrivals")
	q.redelivered.Store(0)
	q.send(20)
	q.expectUndisturbed()
}

func riskyCopyWaitsForConsent(t *testing.T) {
	q := startBusyQueue(t, nil, amqp.Table{"alternate-exchange": "amq.fanout"})
	p := q.explore("orders", "--management", q.management)

	p.sees("Copy anyway")
	until(t, p.ctx, "the risk is named once", `document.body.innerText.split("has an alternate exchange").length === 2`)
	p.fitsPhoneAndDesktop("question")
	browsertest.Axe(t, p.ctx, "the question")
	p.hit("Copy anyway")
	awaitCopy(t, p.site)

	q.send(5)
	p.awaitRows(5)
	q.expectUndisturbed()
}

func busyQuorumQueueOpens(t *testing.T) {
	q := startBusyQueue(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}, nil)
	p := q.explore("--management", q.management)

	p.open("/queues?look=orders")
	dialog := awaited[string](t, p.ctx, "the dialog", `document.querySelector(".ask")?.innerText`)
	if !strings.Contains(dialog, "arrivals are copied") || strings.Contains(dialog, "None is lost") || strings.Contains(dialog, "Read once") {
		t.Fatalf("the dialog does not describe a copy: %s", dialog)
	}
	p.click("Open queue")
	awaitCopy(t, p.site)

	q.send(5)
	p.awaitRows(5)
	q.expectUndisturbed()
}

func TestNodeCopyOfAPatternSaysWhatItMissed(t *testing.T) {
	t.Parallel()
	q := startBusyQueue(t, nil, nil)
	dir := t.TempDir()
	site, end := startPicking(t, "--amqp", q.url, "--queue", "ord*", "--mode", "copy", "--history", dir)
	defer end()

	name := awaitCopy(t, site).Name
	q.send(5)
	awaitStored(t, site, 5)
	if name != "orders" || !history.Is(filepath.Join(dir, "orders")) {
		t.Errorf("the source is %q, want orders with a history of that name", name)
	}

	sourcesWhen(t, site, "the default exchange is noticed", func(s checkedSource) bool {
		q.sendThrough("", "orders", 2)
		return s.Copying != nil && s.Copying.Missed > 0
	})
	expectShortfall(t, site, "gap")
	bar, _, _ := strings.Cut(string(get(t, site+"/s/orders/", http.StatusOK)), `id="safety"`)
	if !strings.Contains(bar, "Take a sample") || !strings.Contains(bar, ">Partial<") {
		t.Errorf("want a partial feed and the offer of a sample: %s", bar)
	}
	q.expectUndisturbed()
}

func TestNodeQueryFollowsABusyQueue(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{"default": nil, "copy": {"--mode", "copy"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := startBusyQueue(t, nil, nil)
			printed := make(chan string, 1)
			go func() {
				args := []string{"query", "--amqp", q.url, "--queue", "orders", "--follow", "--limit", "5"}
				_, out, errs := runCLI(t, "", append(args, flags...)...)
				printed <- out + errs
			}()

			eventual(t, "query has ended", func() bool {
				q.send(1)
				return len(printed) > 0
			})

			out := <-printed
			if got := strings.Count(out, `"acme"`); got != 5 {
				t.Errorf("got %d messages, want 5: %s", got, out)
			}
			q.expectUndisturbed()
		})
	}
}

func TestNodeActionBesideACopyFindsTheCopiedArrivals(t *testing.T) {
	const backlog, copied = 3, 2
	q := startStuckQueue(t, backlog)

	p := q.explore("orders", "--accept", "shared-queue", "--allow-actions", "--journal", t.TempDir())
	awaitCopy(t, p.site)
	awaitRead(t, p.site, backlog)
	q.untilWaiting(t, "orders", backlog)
	q.sendThrough("amq.direct", "k", copied)
	awaitStored(t, p.site, backlog+copied)

	p.open("/")
	p.picture("backlog")
	if got := eval[int](t, p.ctx, `document.querySelectorAll('.pick input:not([value=""])').length`); got != backlog {
		t.Errorf("an action can take %d rows, want %d", got, backlog)
	}
	p.hitAmong("#list-menu summary", "⋯")
	p.click("Move or delete…")
	p.click("Plan a delete")
	do(t, p.ctx, "type the number", browsertest.SendKeys("input[name=count]", fmt.Sprint(backlog+copied)))
	p.hitAmong("button", "Delete 5")
	eventual(t, "the action has ended", func() bool {
		jobs := getJSON[struct{ Actions []struct{ Stage string } }](t, p.site+"/api/actions").Actions
		return jobs[0].Stage == string(action.Ended)
	})
	q.untilWaiting(t, "orders", 0)

	awaitCopy(t, p.site)
	q.sendThrough("amq.direct", "k", 1)
	awaitStored(t, p.site, backlog+copied+1)
}
