package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/kit"
)

// An operator goes from the list of queues to the result of a redrive. -pictures keeps the screenshots: light ones
// by pointer, and dark ones by keyboard.
func TestNodeEveryEngineFollowsAnIncident(t *testing.T) {
	testtier.Exhaustive(t)

	for _, engine := range []webdriver.Engine{webdriver.Chromium, webdriver.Firefox, webdriver.WebKit} {
		t.Run(string(engine)+" by pointer", func(t *testing.T) { followIncident(t, engine, false) })
		t.Run(string(engine)+" by keyboard", func(t *testing.T) { followIncident(t, engine, true) })
	}
}

type incidentJourney struct {
	*engineJourney

	world      *brokenShop
	byKeyboard bool
}

func followIncident(t *testing.T, engine webdriver.Engine, byKeyboard bool) {
	j := &incidentJourney{engineJourney: &engineJourney{t: t, engine: engine}, byKeyboard: byKeyboard}
	j.Browser = webdriver.Start(t, engine)
	j.world = startIncident(t)
	j.broker = j.world.actingOn
	j.site = j.explore("127.0.0.1", "--allow-actions", "--journal", j.broker.journal)
	t.Cleanup(func() {
		if t.Failed() {
			j.picture("failed")
		}
	})

	j.step("prepare the window", j.prepareWindow)
	j.step("find the stuck queue", j.findStuckQueue)
	j.step("see what the timeouts share", j.seeWhatTimeoutsShare)
	j.step("find an order", j.findOrder)
	j.step("redrive the rejections", j.redriveRejections)
	j.step("see the result change", j.seeResultChange)

	j.world.expectOnly(j.world.expectedDepths())
	for _, queue := range []string{busyWarehouse, "emails", "orders.retry.1h"} {
		j.world.expectUnmarked(queue)
	}
	if marked := j.world.logged(func(h handledOrder) bool { return h.Redelivered }); marked > 0 {
		t.Errorf("the worker got %d redelivered orders, want none", marked)
	}
}

// press uses a link, a button or a summary.
func (j *incidentJourney) press(selector, text string) {
	j.t.Helper()
	if !j.byKeyboard {
		j.Click(selector, text)
		return
	}
	j.TabTo(selector, text)
	j.Type(webdriver.Enter)
}

// choose focuses an input, and checks it if it can be checked.
func (j *incidentJourney) choose(selector string) {
	j.t.Helper()
	if !j.byKeyboard {
		j.Click(selector, "")
		return
	}
	j.TabTo(selector, "")
	if webdriver.Eval[string](j.Browser, `document.activeElement.type`) == "checkbox" {
		j.Type(" ")
	}
}

// reads waits for a text in an element, with any white space between its words.
func (j *incidentJourney) reads(selector, text string) {
	j.t.Helper()
	shown := fmt.Sprintf(`$(%q).innerText.replace(/\s+/g, " ")`, selector)
	j.Await(selector+" has its text", fmt.Sprintf(`%s.includes(%q) ? %[2]q : %[1]s`, shown, text), text)
}

// awaitColumn compares the first cell and one more of the first rows of a table.
func (j *incidentJourney) awaitColumn(table, cell string, want ...string) {
	j.t.Helper()
	const rows = `$$(%q + " tbody tr").slice(0, %d).map((row) => row.querySelector("a, button").innerText + " " + row.querySelector(%q).innerText)`
	j.Await("the rows of "+table, fmt.Sprintf(rows, table, len(want), cell), strings.Join(want, ","))
}

func (j *incidentJourney) prepareWindow() {
	const width, height = 1280, 800

	j.Open(j.site + "/")
	outer := webdriver.Eval[[2]int](j.Browser, `[outerWidth - innerWidth, outerHeight - innerHeight]`)
	j.Resize(width+outer[0], height+outer[1])
	j.Await("the window has its size", `[innerWidth, innerHeight]`, fmt.Sprint(width, ",", height))

	if j.byKeyboard {
		j.Click("#more summary", "")
		j.Click("#more [popovertarget=display]", "")
		j.Click("#display label", "Dark")
		j.Type(webdriver.Escape)
	}
}

func (j *incidentJourney) findStuckQueue() {
	depths := j.world.expectedDepths()
	depths[busyWarehouse] += pickersAtWork
	rows := func(queues ...string) (all []string) {
		for _, queue := range queues {
			all = append(all, queue+" "+kit.Num(depths[queue]))
		}
		return all
	}

	j.awaitColumn("#dead-letters", "td:last-child", rows("orders.dlq", "payments.dlq")...)
	j.awaitColumn("#other-queues", "td:last-child", rows("emails", busyWarehouse, "invoices", "orders.retry.1h")...)
	j.Await("only these lack a worker", `$$("#other-queues tr:has(.flag) :is(a, button)").map((e) => e.innerText)`, "emails,invoices")
	j.awaitColumn("#other-queues", "time", "emails 3 h ago")
	j.picture("queues")

	j.press("#other-queues .by", "Queue")
	j.awaitColumn("#other-queues", "td:last-child", rows("audit", "emails", "invoices")...)
}

func (j *incidentJourney) failedBefore(outcome string, also func(handledOrder) bool) int {
	return j.world.logged(func(h handledOrder) bool { return !h.fixed && h.outcome == outcome && also(h) })
}

func anyOrder(handledOrder) bool { return true }

func (j *incidentJourney) seeWhatTimeoutsShare() {
	ofHooli := func(h handledOrder) bool { return h.Headers["tenant"] == "hooli" }
	timeouts := j.failedBefore(orderTimedOut, anyOrder)
	rejections := j.failedBefore(orderRejected, anyOrder)

	j.press("#dead-letters .cause", "orders.dlq")
	j.reads("#main", fmt.Sprint(timeouts+rejections, " failed messages"))
	j.picture("failures")

	j.press("#cause-list .cause", "SocketTimeoutException")
	j.reads("#cause .page-head", fmt.Sprint(timeouts, " messages"))
	j.reads("#cause .lead", "sent")
	j.Await("the counts of the first two values", `$$("#shared tbody tr").slice(0, 2).map((row) => [...row.cells].map((c) => c.title || c.innerText).join(" "))`,
		fmt.Sprintf("tenant hooli %[1]d of %[1]d %[3]d of %[2]d,app-version 2.3.1 %[1]d of %[1]d 0 of %[2]d", timeouts, rejections, j.failedBefore(orderRejected, ofHooli)))
	j.Await("five messages are in sight", `$$("#rows tr[data-seq]")[4].getBoundingClientRect().bottom <= innerHeight`, true)
	j.picture("cause")

	j.press("#copy-summary", "")
	wantSaid(j.t, j.copied("Summary"), "SocketTimeoutException", fmt.Sprint(timeouts), "tenant = hooli", "$failure.cause = ", j.site)

	j.press("#live-comparison button", "Compare with live traffic")
	j.Await("both queues of the key are offered", `$$("#live-comparison [name=queue]").map((e) => e.value).sort()`, "audit,orders")

	inNorth := j.failedBefore(orderTimedOut, func(h handledOrder) bool { return h.Headers["region"] == "eu-north" })
	j.press("#shared-same summary", "") // the region is as frequent among the rejections
	j.press("#shared-same a", "eu-north")
	j.Await("a value is a filter", shownTotal, inNorth)
}

func (j *incidentJourney) findOrder() {
	j.press(".top a", "Queues")
	j.reads("#main", "Other queues")
	j.choose("#q")
	j.Type(soughtOrder + webdriver.Enter)
	j.press("#search-messages", "")
	j.Await("the open queue is searched", shownTotal, j.world.mentions("orders.dlq"))
	j.reads("#left-out", "This leaves out 5 queues with waiting messages")
	j.reads("#left-out", busyWarehouse+" (in use)")
	j.picture("search")

	j.press("#left-out a", "Choose queues to search")
	j.Await("only dead-letter queues start checked", `$$("#free-queues label:has(:checked)").map((e) => e.innerText.trim())`, "payments.dlq")
	j.choose(`#free-queues [value$="invoices"]`)
	j.picture("choice")

	j.press("#free-queues button", "Read and search")
	j.Await("the chosen queues are searched", shownTotal, j.world.mentions("orders.dlq")+j.world.mentions("payments.dlq")+j.world.mentions("invoices"))
	j.reads("#left-out", "This leaves out 3 queues with waiting messages")
	j.Await("the search has stayed", `$("#q").value.includes("`+soughtOrder+`")`, true)
	j.picture("found")
}

// strangers are new orders that fail just as the redriven ones do.
const strangers = 4

func (j *incidentJourney) redriveRejections() {
	rejections := j.failedBefore(orderRejected, anyOrder)
	before := j.world.logged(anyOrder)

	j.press(".top a", "Queues")
	j.press("#dead-letters .cause", "orders.dlq")
	j.press("#cause-list .cause", "Rejected in orders")
	j.reads("#shared tbody tr", "2.4.0")

	j.world.fixed.Store(true)
	j.press("#redrive", "")
	j.reads("#step", fmt.Sprintf("Try 5 of %d messages", rejections))
	j.picture("plan")
	j.press("#step [value=confirm]", "Try 5")
	j.reads("#trial", "none came back")

	publisher := j.world.ownChannel(j.t)
	j.world.beforeNext.Store(new(func() {
		for i := range strangers {
			j.world.send(publisher, "shop", "order.placed", "orders", incidentOrder(1200+120*i, time.Now()))
		}
	}))
	j.press("#step [value=confirm]", fmt.Sprint("Send the other ", rejections-5))
	j.world.awaitHandled(before + rejections + strangers)
}

func (j *incidentJourney) seeResultChange() {
	cameBack := func(outcome string) int {
		return j.world.logged(func(h handledOrder) bool {
			return h.fixed && h.outcome == outcome && time.Since(h.Timestamp) > time.Hour/2
		})
	}
	returns := cameBack(orderRejected) + cameBack(orderTimedOut)
	others := j.failedBefore(orderTimedOut, anyOrder) + strangers
	sent := j.failedBefore(orderRejected, anyOrder)

	j.Await("the figures", `$$("#result .figures b").map((e) => e.innerText)`, fmt.Sprint(sent, ",", returns, ",", others))
	j.reads("#result h1", fmt.Sprint(returns, " of ", sent, " came back"))
	j.Await("the trial's verdict is not shown", `!!$("#trial")`, false)
	j.Await("the causes of those that came back", `$$("#return-causes tbody tr").map((row) => row.querySelector("a").innerText + " " + row.lastChild.innerText).sort()`,
		fmt.Sprint("Rejected in orders ", cameBack(orderRejected), ",SocketTimeoutException ", cameBack(orderTimedOut)))
	j.picture("result")

	j.world.send(j.world.ch, "shop", "order.placed", "orders", incidentOrder(2400, time.Now()))
	j.Await("a later failure is another's", `$$("#result .figures b").map((e) => e.innerText)`, fmt.Sprint(sent, ",", returns, ",", others+1))

	j.press("#copy-summary", "")
	wantSaid(j.t, j.copied("Summary"), fmt.Sprint(returns, " of ", sent), "orders.dlq", j.site)

	j.press("#show-returns", "")
	j.Await("the link leads to those that came back", shownTotal, returns)
}
