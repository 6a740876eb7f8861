package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// incident adds failures to a queue from some time on.
type incident struct {
	queue         string
	usual, more   int // in thousandths of the backlog
	since         time.Duration
	filter, words string
	change        func(headers amqp.Table, body map[string]any)
}

func incidents() []incident {
	return []incident{
		{"invoices", 150, 200, 6 * time.Hour, "tenant = 'globex'", "globex", func(h amqp.Table, _ map[string]any) { h["tenant"] = "globex" }},
		{"shipping", 140, 150, 2 * time.Hour, "$body.currency = 'CHF'", "CHF", func(_ amqp.Table, b map[string]any) { b["currency"] = "CHF" }},
		{"orders", 125, 125, 3 * time.Hour, "type(retries) = longstr", "retries is a string, was int32", func(h amqp.Table, _ map[string]any) {
			h["retries"] = fmt.Sprint(h["retries"])
		}},
		{queue: "mail", usual: 110},
	}
}

// incidentBacklog returns n dead letters of the three days before now, the oldest first, with bodies of about size bytes.
func incidentBacklog(now time.Time, n, size int) (all []amqp.Publishing) {
	r := rand.New(rand.NewPCG(4, 7)) // #nosec G404 -- test data
	pick := func(values ...string) string { return values[r.IntN(len(values))] }
	add := func(queue string, within time.Duration, change func(amqp.Table, map[string]any)) {
		at := now.Add(-time.Duration(r.Int64N(int64(within)))).Truncate(time.Second)
		headers := amqp.Table{
			"tenant": pick("acme", "initech", "hooli", "globex", "stark", "wayne"), "retries": r.Int32N(3), "trace": fmt.Sprintf("%016x", r.Uint64()),
			"x-death": []any{amqp.Table{
				"reason": "rejected", "queue": queue, "count": int64(1), "exchange": "", "routing-keys": []any{queue}, "time": at,
			}},
		}
		body := map[string]any{"total": r.IntN(10_000), "currency": pick("EUR", "USD", "GBP", "SEK", "CHF")}
		var items []any
		for range size / 64 {
			items = append(items, map[string]any{"sku": fmt.Sprintf("SKU-%06d", r.IntN(1e6)), "unit": pick("piece", "crate"), "n": r.IntN(9), "price": r.IntN(9000) + 1000})
		}
		body["items"] = items
		if change != nil {
			change(headers, body)
		}
		encoded, _ := json.Marshal(body)
		all = append(all, amqp.Publishing{
			MessageId: fmt.Sprint("id-", len(all)), AppId: "shop", Timestamp: at, ContentType: "application/json",
			DeliveryMode: amqp.Persistent, Headers: headers, Body: encoded,
		})
	}
	for _, i := range incidents() {
		for range n * i.usual / 1000 {
			add(i.queue, 72*time.Hour, nil)
		}
		for range n * i.more / 1000 {
			add(i.queue, i.since, i.change)
		}
	}
	slices.SortStableFunc(all, func(a, b amqp.Publishing) int { return a.Timestamp.Compare(b.Timestamp) })
	return all
}

func (a *actingOn) plantIncidents(now time.Time, n int) {
	for _, i := range incidents() {
		a.queue(i.queue, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	}
	a.queue("dlq", nil)
	for _, m := range incidentBacklog(now, n, 100) {
		noError(a.t, a.ch.Publish("", "dlq", false, false, m))
	}
	a.untilWaiting(a.t, "dlq", n)
}

func TestNodeExplanationsAreTheSameHoweverAsked(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const n = 4000
	a, now := startActing(t, sharedNode.Node(t)), time.Now()
	a.plantIncidents(now, n)
	fromBroker := asked(t, "", "query", "--amqp", a.url, "--queue", "dlq", "--failures")
	for index, line := range slices.Collect(strings.Lines(fromBroker)) {
		var g struct {
			Queue        string
			Since        time.Time
			Explanations []struct{ Filter string }
		}
		noError(t, json.Unmarshal([]byte(line), &g))
		want := incidents()[index]
		if want.more == 0 && g.Since.IsZero() && len(g.Explanations) == 0 {
			continue
		}
		if g.Queue != want.queue || now.Add(-want.since).Sub(g.Since).Abs() > 15*time.Minute || len(g.Explanations) == 0 || g.Explanations[0].Filter != want.filter {
			t.Errorf("got %s want %s since %v before %v", line, want.filter, want.since, now)
		}
	}
	a.untilWaiting(t, "dlq", n)
	file := filepath.Join(t.TempDir(), "dlq.jsonl")
	asked(t, "", "export", "--amqp", a.url, "--queue", "dlq", "--out", file)
	a.untilWaiting(t, "dlq", n)
	site, end := startPicking(t, a.url, "dlq")
	defer end()
	awaitRead(t, site, n)
	awaitShortfall(t, site, "")
	for name, source := range map[string][]string{"a file": {file}, "an explorer": {"--server", site}} {
		if got := asked(t, "", append([]string{"query", "--failures"}, source...)...); got != fromBroker {
			t.Errorf("%s gives\n%s\nand the broker\n%s", name, got, fromBroker)
		}
	}
}

// TestNodeFromACauseToItsRepair is not parallel, because the page leaves out explanations that exceed its time limit.
func TestNodeFromACauseToItsRepair(t *testing.T) {
	testtier.Exhaustive(t)
	const n, mended = 20_000, 2500
	a, now := startActing(t, sharedNode.Node(t)), time.Now()
	a.plantIncidents(now, n)
	var handled atomic.Int32
	a.work("orders", 0, func(_ *amqp.Channel, d amqp.Delivery) {
		if _, sound := d.Headers["retries"].(int32); sound && d.Ack(false) == nil {
			handled.Add(1)
		} else {
			_ = d.Reject(false)
		}
	})
	eventual(t, "a new node reports its memory, without which a page reads 10,000 messages", func() bool {
		var nodes []struct {
			Used int64 `json:"mem_used"`
		}
		return a.node.API(http.MethodGet, "nodes", nil, &nodes) == nil && len(nodes) > 0 && nodes[0].Used > 0
	})
	site, end := startPicking(t, a.url, "dlq", "--management", a.management, "--allow-actions", "--journal", a.journal)
	defer end()
	awaitStored(t, site, 100) // the first page is the list until a failure has been read
	user := visit(t, site)
	defer user.leave()
	user.reads(".page-head", "20,000 failed messages, ")
	for row, i := range incidents()[:3] {
		line := fmt.Sprintf("#cause-list tbody tr:nth-child(%d)", row+1)
		user.reads(line, "ejected in "+i.queue)
		user.reads(line, i.words)
		user.reads(line+" .when", "since ")
	}
	user.sees("globex", "CHF", "int32")
	user.audit("failures")
	user.reachesByKeyboard("a.cause", 3)

	user.hitAmong("#cause-list tbody tr:nth-child(3) a", "orders")
	user.reads("#cause .lead", "retries")
	user.audit("cause")
	user.click("Redrive them as int32…")
	user.reads("#plan", "retries")
	user.audit("plan")
	user.hit("Try 5 of 2,500 messages")
	user.reads("#trial", "none came back")
	user.audit("trial")
	if got := handled.Load(); got != 5 {
		t.Errorf("the trial sent %d", got)
	}
	user.hit("Send the other 2,495")
	user.hasSent("2,500")
	user.within(4)
	eventual(t, "all are handled", func() bool { return handled.Load() == mended })

	user.open("/failures")
	user.reads(".page-head", "17,500 failed messages")
	if text := eval[string](t, user.ctx, "document.body.innerText"); strings.Contains(text, "20,000") || strings.Contains(text, "int32") {
		t.Errorf("the page still shows what has left:\n%s", text)
	}
	user.audit("afterwards")
}

// reachesByKeyboard follows the skip link, and presses Tab until an element has the focus.
func (p *newcomer) reachesByKeyboard(selector string, stops int) {
	p.t.Helper()
	do(p.t, p.ctx, "skip to the content", browsertest.Focus("a.skip"), chromedp.KeyEvent(kb.Enter))
	for range stops {
		do(p.t, p.ctx, "press Tab", chromedp.KeyEvent(kb.Tab))
		if eval[bool](p.t, p.ctx, fmt.Sprintf("document.activeElement.matches(%q)", selector)) {
			return
		}
	}
	p.t.Errorf("after %d stops the focus is on %s", stops, eval[string](p.t, p.ctx, "document.activeElement.outerHTML"))
}

func TestDemoTellsItsIncident(t *testing.T) {
	testtier.Exhaustive(t)
	site, end := startPicking(t, "demo", "--rate", "1")
	defer end()
	user := visit(t, site)
	defer user.leave()
	until(t, user.ctx, "the busy queue", `location.pathname === "/s/orders/"`)
	user.click("Queues")
	user.hitAmong("#dead-letters a", "orders.dlq")
	user.reads("#cause-list tbody tr", "retries is a string, was int32")
	user.click("ClassCastException")
	user.reads("#stack", "shop.OrderListener.onOrder")
	user.picture("cause")
	user.click("Redrive…")
	user.hitAmong("button.go", "Try 5")
	user.reads("#trial", "not passed")
	user.audit("came-back")
	user.hitAmong(".page-head a", "ClassCastException")
	user.click("Redrive them as int32…")
	user.hitAmong("button.go", "Try 5")
	user.reads("#trial", "none came back")
	user.hitAmong("button.go", "Send the other")
	user.reads("#sent", "sent, and confirmed")
	if report := eval[string](t, user.ctx, `document.querySelector("main").innerText`); strings.Contains(report, "failed,") || strings.Contains(report, "Not found") {
		t.Error(report)
	}

	user.open("/s/orders.dlq/failures")
	user.click("shop.tasks.send_invoice")
	user.click("Redrive…")
	user.reads("#plan", "3 messages cannot go: its deadline has passed")
	user.picture("demo-deadline")
	user.click("Plan again without the deadline")
	user.hitAmong("button.go", "Redrive 3 messages")
	user.hasSent("3")

	user.open("/s/orders.dlq/failures")
	user.hit("Live messages of all sources")
	user.reads("#rows", "orders")
}
