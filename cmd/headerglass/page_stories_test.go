package main

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

func (p *newcomer) firstRowIsInTheTopThird() {
	p.t.Helper()
	if y := awaited[float64](p.t, p.ctx, "a row", `document.querySelector("#rows tr")?.getBoundingClientRect().bottom`); y > 300 {
		p.t.Errorf("the first row ends at %.0f px", y)
	}
}

// TestDemoTellsItsStories follows common tasks on the demo.
func TestDemoTellsItsStories(t *testing.T) {
	testtier.Exhaustive(t)
	began := time.Now().UTC().Truncate(time.Hour).Add(-time.Hour)
	p := visit(t, demoOfFive(t, "--query-budget", "1m"))
	p.open("/s/orders.dlq/")
	p.reads("#cause-list", "was int32")
	p.sees("ClassCastException")
	p.click("Breakdown")
	p.click(began.Format("15:04"))
	p.sees("retries", "appeared")
	p.reads("#changes", "longstr")
	p.audit("breakdown")

	p.open("/?view=list")
	p.firstRowIsInTheTopThird()
	// Names are listed by frequency, so after a few seconds of the demo's traffic this one is below the fold.
	do(t, p.ctx, "look for the name", browsertest.Click("#find"), chromedp.KeyEvent("retr"))
	p.click("retries")
	p.sees("retries") // not under the search box
	p.clickType("longstr")
	do(t, p.ctx, "look for the property", browsertest.SendKeys("#find", "app_id")) // the sidebar has stayed at retries
	p.click("app_id")
	p.sees("checkout")

	p.open("/?view=list")
	p.click("Show the damaged messages")
	p.reads("#rows", "damaged")

	p.open("/s/orders.dlq/m/1")
	p.sees("Stack trace", "int32")
	eval[any](t, p.ctx, `Object.defineProperty(navigator, "clipboard", {value: {writeText: async (s) => { window.copied = s; }}}); null`)
	const trace = `document.querySelector("tr[data-path='x-exception-stacktrace']")`
	do(t, p.ctx, "copy the trace", browsertest.PointAtElement(trace), browsertest.ClickElement(trace+`.querySelector(".copy")`))
	until(t, p.ctx, "the real value is copied", `window.copied?.endsWith("\n\tat shop.OrderListener.onOrder(OrderListener.java:42)\n")`)
	p.hit("Body")
	p.sees("orderId")
	p.hitAmong("#inspector a", "Newer")
	p.reads("#inspector", "message 2")
	p.hit("Properties")
	p.sees("message_id")
	p.hit("Raw")
	p.sees("Bytes")
	p.audit("raw")
}

// backlogFromURL counts the clicks from a broker's URL to the answers about the backlog in orders.dlq.
func (p *publishing) backlogFromURL(t *testing.T, quorum bool) {
	site, end := startPicking(t, p.url)
	untilOverviewSays(t, site, "20,200 messages")
	user := visit(t, site)
	user.reads("#dead-letters tbody tr", "orders.dlq")
	user.audit("dead-letters")
	user.click("orders.dlq")
	if quorum && !p.freeRequeue {
		user.sees("is a quorum queue", "Read once")
		user.audit("queues")
		user.click("Read once")
	}
	user.reads(".page-head", "20,200 failed messages, ")
	for _, text := range []string{"Expired in mail", "16,800", "Rejected in orders", "3,200"} {
		user.reads("#cause-list", text)
	}
	user.within(2)
	user.audit("failures")

	user.find("id-15778")
	user.reads("#rows mark", "id-15778")
	user.within(3)
	user.firstRowIsInTheTopThird()
	user.audit("found")

	user.open("/s/orders.dlq/")
	user.steps = 2
	user.click("Breakdown")
	user.click("10 minutes ago")
	user.sees("tenant", "appeared")
	user.within(4)
	if n := getJSON[struct {
		N int `json:"full_decodes"`
	}](t, site+"/api/status").N; n > 0 {
		t.Errorf("%d tables were decoded", n)
	}
	user.leave()
	end()
	p.untilWaiting(t, "orders.dlq", backlogSize)
}

func TestNodeBacklogFromTheBrokersURL(t *testing.T) {
	testtier.Exhaustive(t)
	for kind, args := range deadLetterQueueKinds() {
		t.Run(kind, func(t *testing.T) {
			p := startPublishing(t)
			if kind == "quorum" { // without a limit, the page would not ask
				args["x-delivery-limit"] = int32(20)
			}
			p.makeBacklog(t, args)
			p.backlogFromURL(t, kind == "quorum")
		})
	}
}

func TestNodeCompatPageAsksBeforeItCounts(t *testing.T) {
	p := startPublishing(t)
	p.fill(t, "counted", false, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}, 5)
	site, end := startPicking(t, p.url, "counted")
	user := visit(t, site)
	if p.freeRequeue { // nothing is counted, so there is nothing to ask
		user.awaitRows(5)
		user.reads("#status", "Live")
		user.leave()
		end()
		p.untilWaiting(t, "counted", 5)
		if m, ok, err := p.ch.Get("counted", true); !ok || err != nil || m.Headers["x-delivery-count"] != nil {
			t.Errorf("got a message: %v, with the headers %v, error %v; want one without x-delivery-count", ok, m.Headers, err)
		}
		return
	}
	user.reads("#situation", "delivery limit of 20")
	user.audit("question")
	p.untilWaiting(t, "counted", 5)
	user.hit("Show messages")
	user.reads("#broker", "delivery 1 of 20")
	user.hit("Release")
	user.reads("#broker", "Refresh")
	p.untilWaiting(t, "counted", 5)
	if _, ok, err := p.ch.Get("counted", true); !ok || err != nil {
		t.Fatal(err)
	}
	user.hit("Refresh")
	user.reads("#broker", "delivery 2 of 20")
	// An open dialog is not renewed, and the read may not have ended yet.
	eventual(t, "the read has ended", func() bool {
		return strings.Contains(string(get(t, site+"/?view=list", http.StatusOK)), `id="left"`)
	})
	user.open("/?view=list")
	user.hit("delivery 2 of 20")
	user.reads("#left", "1 stored message left the queue")
	user.click("show")
	user.reads("#rows tr.left", "left")
	user.reads("#total", "1 of ")
	user.audit("left")
	user.leave()
	end()
	p.untilWaiting(t, "counted", 4)
}

func TestNodeQueueIsNamedWithoutTheManagementAPI(t *testing.T) {
	testtier.Exhaustive(t)
	p := startPublishing(t)
	p.fill(t, "named", false, nil, 3)
	site, end := startPicking(t, p.url, "--management", "off")
	user := visit(t, site)
	do(t, user.ctx, "name it", browsertest.SendKeys(`[name="look"]`, "named"+kb.Enter))
	user.click("Open queue")
	user.awaitRows(3)
	user.reads("#status", "Live")
	user.leave()
	end()
	p.untilWaiting(t, "named", 3)
}
