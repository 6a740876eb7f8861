package main

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/browsertest"
)

// listPosition is an expression for the rows of the list and their position on the screen.
const listPosition = `[...document.querySelectorAll("#rows [data-seq]")].map((row) => row.dataset.seq) + " at " +
	document.querySelector("#rows").getBoundingClientRect().top`

// watchDemo opens a demo's live list once it has some rows.
func watchDemo(t *testing.T, rate string, width int64, rows uint64) *newcomer {
	t.Helper()
	site := demo(t, "--rate", rate)
	awaitStored(t, site, rows)

	p := visit(t, site)
	if err := browsertest.Viewport(p.ctx, width, 720, "light"); err != nil {
		t.Fatal(err)
	}
	p.open("/?view=list")
	return p
}

// openFirstRow clicks the first row in sight and returns its sequence number.
func (p *newcomer) openFirstRow() int {
	p.t.Helper()
	p.hitAmong("#rows [data-seq] a", "Message")
	return awaited[int](p.t, p.ctx, "a message opens", `+document.querySelector("#inspector article")?.dataset.seq.split(":").at(-1) || null`)
}

func (p *newcomer) showsMessage(seq int, tab string) {
	p.t.Helper()
	p.awaitTrue(fmt.Sprintf("message %d shows its %s", seq, tab),
		fmt.Sprintf(`!!document.querySelector('article[data-title="#%d"][data-shows=%q]')`, seq, tab))
}

// standsStillAt waits for more arrivals, and checks that they have not moved the list.
func (p *newcomer) standsStillAt(want string) {
	p.t.Helper()
	const offer = `document.querySelector("#pill:not([hidden])")?.textContent`
	before := awaited[string](p.t, p.ctx, "new messages are offered", offer)
	p.awaitTrue("more messages arrive", fmt.Sprintf(`%s !== %q`, offer, before))

	if got := eval[string](p.t, p.ctx, listPosition); got != want {
		p.t.Fatalf("the list is %s, want %s", got, want)
	}
}

func TestPlaceIsKeptBesideAMessage(t *testing.T) {
	testtier.Exhaustive(t)
	for _, rate := range []string{"1", "500"} {
		t.Run(rate+" a second", func(t *testing.T) {
			p := watchDemo(t, rate, 1280, 5)
			seq := p.openFirstRow()
			position := eval[string](t, p.ctx, listPosition)

			p.runScript("history.back()")
			p.awaitTrue("the list is back", `document.documentElement.dataset.view === "list"`)
			p.standsStillAt(position)
			p.runScript("history.forward()")
			p.showsMessage(seq, "headers")

			p.hitAmong("#inspector a", "Body")
			p.showsMessage(seq, "body")
			p.standsStillAt(position)
			p.awaitTrue("the message has two thirds below the top bar, and nothing covers a row", `(() => {
				const [message, list, pill] = ["inspector", "list", "pill"].map((id) => document.getElementById(id).getBoundingClientRect());
				return message.top === 44 && message.width >= innerWidth * 2 / 3 && list.top === 84 && pill.bottom <= list.top;
			})()`)

			p.hitAmong("#inspector a", "Older")
			p.showsMessage(seq-1, "body")
			p.runScript("history.back()")
			p.showsMessage(seq, "body")
			do(t, p.ctx, "go down three rows", chromedp.KeyEvent("jjj"))
			p.showsMessage(seq-3, "body")
			do(t, p.ctx, "go up beyond the first row", chromedp.KeyEvent("kkkk"))
			p.showsMessage(seq+1, "body")
			do(t, p.ctx, "return to the rows", chromedp.KeyEvent("j"))
			p.showsMessage(seq, "body")

			p.find("$seq > 0")
			p.reads("#total", " of ")
			p.runScript("history.back()")
			p.showsMessage(seq, "body")
			p.standsStillAt(position)

			p.hitAmong("#pill button", "Show")
			p.awaitTrue("newer rows are shown", fmt.Sprintf(`%s !== %q`, listPosition, position))
			do(t, p.ctx, "go down a row", chromedp.KeyEvent("j"))
			p.showsMessage(seq-1, "body")
		})
	}
}

func TestPlaceIsKeptWhilePaused(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "500", 1280, 100)
	p.hitAmong("#live", "Pause")
	p.reads("#live", "Resume")
	p.runScript(`document.querySelector("#scroll").scrollTop = 100`)
	position := eval[string](t, p.ctx, listPosition)

	p.hitAmong("#names a.has", "Values")
	p.awaitTrue("the values are listed", `!!document.querySelector("#facet li")`)
	p.standsStillAt(position)

	p.find("$seq > 0")
	p.reads("#total", " of ")
	p.reads("#live", "Resume")
	p.runScript("history.back()")
	p.awaitTrue("the filter is gone", `!location.search.includes("q=")`)
	p.standsStillAt(position)

	p.hitAmong("#live", "Resume")
	p.awaitTrue("the list runs", `!document.querySelector("#live").dataset.paused`)
}

func TestPlaceIsKeptOnAPhone(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "500", 390, 100)
	p.runScript("scrollTo(0, 400)")
	p.reads("#pill", "new")
	position := eval[string](t, p.ctx, listPosition)

	p.openFirstRow()
	p.runScript("history.back()")
	p.awaitTrue("the list is back", `document.documentElement.dataset.view === "list"`)
	p.standsStillAt(position)
}

// hasParameter waits for a page whose URL has these values of a parameter, separated by commas.
func (p *newcomer) hasParameter(name, values string) {
	p.t.Helper()
	p.awaitTrue(fmt.Sprintf("%s is %q", name, values),
		fmt.Sprintf(`!document.documentElement.hidden && new URL(location).searchParams.getAll(%q).join() === %q`, name, values))
}

// leaveBy runs a script that leaves the page. It is deferred, because Chromium fails an evaluation whose page has gone.
func (p *newcomer) leaveBy(script string) {
	p.t.Helper()
	p.runScript("setTimeout(() => " + script + ")")
}

func TestTheBoxShowsTheFilterThatIsOn(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "200", 1280, 50)
	p.find("tenant = acme")
	p.reads("#total", " of ")

	do(t, p.ctx, "type on", browsertest.Click("#q"), chromedp.KeyEvent("x"))
	p.awaitTrue("a draft is marked", `!!document.querySelector(".q.draft")`)
	p.picture("draft")
	do(t, p.ctx, "give up", chromedp.KeyEvent(kb.Escape+kb.Escape))
	p.awaitTrue("the filter is back", `document.querySelector(".q:not(.draft) #q")?.value === "tenant = acme"`)

	p.clickCross()
	p.hasParameter("q", "")
	p.awaitTrue("all are listed", `document.querySelector("#rows tr") && !document.querySelector("#total").innerText.includes(" of ")`)
}

func TestTheBoxKeepsItsWidthWhileTheRateChanges(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "200", 1280, 5)
	p.reads("#status .rate", "/s")

	widthAt := func(rate float64) float64 {
		return eval[float64](t, p.ctx, fmt.Sprintf(`(() => {
			document.querySelector("#status .rate").textContent = " · " + %q;
			return document.querySelector("#q").getBoundingClientRect().width;
		})()`, kit.Rate(rate)))
	}
	idle := widthAt(0)
	p.picture("idle")
	for _, rate := range []float64{0.2, 9.9, 10, 99, 100, 999} {
		if got := widthAt(rate); got != idle {
			t.Errorf("the box is %v px wide at %s, and %v px without arrivals", got, kit.Rate(rate), idle)
		}
	}
}

func TestAnInvalidFilterGoesWithItsError(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "200", 1280, 5)
	for _, link := range []string{"Back to the list", "Raw"} {
		p.open("/m/3?q=tenant+%3D+%28")
		p.hit(link)
		p.hasParameter("q", "")
		p.awaitTrue("the box is empty after "+link, `!document.querySelector("#q").value && !document.querySelector("#q-error")`)
	}
}

func TestTheListStaysAfterAMessageIsClosed(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "200", 1280, 50)
	p.openFirstRow()
	position := eval[string](t, p.ctx, listPosition)

	p.hitAmong("#close", "Back")
	do(t, p.ctx, "click into the box", browsertest.Click("#q"))
	p.standsStillAt(position)

	p.hitAmong("#live", "Resume")
	p.awaitTrue("the list runs", fmt.Sprintf(`%s !== %q`, listPosition, position))
}

func TestARowThatComesAfterItsMessageIsMarked(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "1", 1280, 2)
	seq := p.openFirstRow()
	p.reads("#pill:not([hidden])", "new")
	// As the arrow to a newer message does.
	p.runScript(fmt.Sprintf(`(() => { const link = document.createElement("a"); link.dataset.inPlace = "/m/%d";
		document.querySelector("#inspector").append(link); link.click() })()`, seq+1))
	p.showsMessage(seq+1, "headers")

	p.hitAmong("#pill button", "Show")
	p.awaitTrue("its row is marked", fmt.Sprintf(`document.querySelector("#rows .sel")?.dataset.seq === "%d"`, seq+1))
}

func TestBackReopensTheMessageThatAPageCameWith(t *testing.T) {
	testtier.Exhaustive(t)
	p := watchDemo(t, "200", 1280, 5)
	p.open("/m/3")
	p.hitAmong("#close", "Back")
	p.awaitTrue("it is closed", `document.documentElement.dataset.view === "list"`)
	p.runScript("history.back()")
	p.showsMessage(3, "headers")
}

// A browser restores the fields of a page that it loads again. The next search would send a clock that nobody sees.
func TestBackRestoresNoClockInAClosedMenu(t *testing.T) {
	testtier.Exhaustive(t)
	const isLoaded = `document.readyState === "complete" && !document.body.dataset.old`

	p := watchDemo(t, "20", 1280, 5)
	p.open("/failures?time=event")
	p.runScript(`navigator.locks.request("no back-forward cache", () => new Promise(() => {})), null`)
	do(t, p.ctx, "open the menu", browsertest.Click(".range:has(.presets) summary"))
	do(t, p.ctx, "choose another clock", browsertest.SendKeys(".range [name=time]", "p"))
	p.runScript(`document.body.dataset.old = true`)
	do(t, p.ctx, "show it", browsertest.Click(".range .presets ~ button"))
	p.awaitTrue("the next page is there", isLoaded)
	p.hasParameter("time", "sent")

	p.leaveBy("history.back()")
	p.hasParameter("time", "event")
	p.awaitTrue("the page is loaded again", isLoaded)
	if got := awaited[string](t, p.ctx, "the clock", `document.querySelector(".range [name=time]").value`); got != "event" {
		t.Errorf("the closed menu has the clock %q, want that of the address", got)
	}
}

func TestTheNextMessageKeepsOrderAndScroll(t *testing.T) {
	testtier.Exhaustive(t)
	p := visitRestartable(t, startQueuesToOpen(t))
	p.click("errors")
	p.open("/s/errors/?q=rbs2-msg-id")
	p.awaitRows(7)
	p.runScript(`document.querySelector("#main").style.maxHeight = "400px"`)
	seq := p.openFirstRow()

	p.hitAmong("#inspector .summary nav > details:last-of-type summary", "More")
	p.hit("A–Z")
	p.hasParameter("order", "az")
	p.runScript(`document.querySelector("#inspector").scrollTop = 40`)
	do(t, p.ctx, "go down a row", chromedp.KeyEvent("j"))
	p.showsMessage(seq-1, "headers")
	p.hasParameter("order", "az")
	p.awaitTrue("it is scrolled as far", `document.querySelector("#inspector").scrollTop === 40`)
}

func TestAnOpenedQueueOutlivesARestart(t *testing.T) {
	testtier.Exhaustive(t)
	x := startQueuesToOpen(t)
	p := visitRestartable(t, x)
	p.click("orders")
	p.open("/s/orders/?q=tenant")
	p.awaitRows(50)
	seq := p.openFirstRow()
	p.reads(".origin", "First failed 2026-11-02 07:50:10")
	p.reads("#rows .sel", "07:50:10")

	x.stop()
	p.reads("#news", "No updates since")
	p.hitAmong("#rows tr:not(.sel) a", "Message")
	p.reads("#news", "shows what you have asked for")
	p.awaitTrue("the open message's row is marked", fmt.Sprintf(`document.querySelector("#rows .sel").dataset.seq === "orders:%d"`, seq))
	p.picture("outage")

	seq = eval[int](t, p.ctx, `Number(document.querySelector("#rows tr:focus-within").dataset.seq.split(":")[1])`) // the row that was clicked
	x.start()
	p.reads("h1", "orders is not open")
	p.click("Open orders…")
	p.click("Open queue")
	p.reads(".origin", fmt.Sprint("message ", seq))
	p.hasParameter("q", "tenant")

	p.leaveBy("history.back()")
	p.reads("#ask", "orders")
	p.click("Open queue")
	p.reads(".origin", fmt.Sprint("message ", seq))
}

func TestEachQueueKeepsItsColumns(t *testing.T) {
	testtier.Exhaustive(t)
	p := visitRestartable(t, startQueuesToOpen(t))
	p.click("errors")
	p.click("Queues")
	p.click("orders")
	p.open("/s/orders/?cols=tenant&cols=%24exchange&q=tenant")
	p.hitAmong("th[data-column=tenant] a", "Remove")
	p.hasParameter("cols", "$exchange")
	p.picture("columns")

	p.click("Queues")
	p.reads(".picker", "orders")
	p.click("Messages")
	p.awaitTrue("the queue is back", `location.pathname === "/s/orders/"`)
	p.hasParameter("cols", "$exchange")
	p.hasParameter("q", "tenant")

	for _, visit := range [][2]string{
		{"/s/orders/?cols=retries", "retries"},
		{"/s/errors/?view=list", ""},
		{"/s/orders/?view=list", "$exchange"},
	} {
		p.runScript("window.left = true")
		p.leaveBy(fmt.Sprintf("location.assign(%q)", visit[0]))
		p.awaitTrue("the next page", "!window.left")
		p.hasParameter("cols", visit[1])
	}

	p.click("Reset columns")
	p.hasParameter("cols", "")
	p.open("/s/orders/?q=tenant")
	p.hasParameter("cols", "")
}

func TestAListThatOpensEmptyFitsTheTimesOfItsFirstMessages(t *testing.T) {
	testtier.Exhaustive(t)
	x := startQueuesToOpen(t)
	p := visitRestartable(t, x)
	p.open("/queues?look=empty")
	p.click("Open queue")
	p.reads("thead .time", "Read")

	publishDotnet(t, x.broker, "empty")
	p.awaitRows(12)
	p.reads("thead .time", "Time")
	p.awaitTrue("the times fit", `[...document.querySelectorAll(".rows .time")].every((cell) => cell.scrollWidth <= cell.clientWidth)`)
}

func TestAQueueThatIsClosedElsewhereOffersToOpenAgain(t *testing.T) {
	testtier.Exhaustive(t)
	x := startQueuesToOpen(t)
	p := visitRestartable(t, x)
	p.click("orders")
	p.awaitRows(50)

	p.runScript(`fetch("/queues", {method: "POST", body: new URLSearchParams({
		do: "end", source: "orders", token: document.querySelector("[name=token]").value})})`)
	p.reads("h1", "orders is not open")
}

func TestTheDemosMenuIsQuiet(t *testing.T) {
	testtier.Exhaustive(t)
	p := visit(t, demoOfFive(t))
	eventual(t, "a built-in watch counts", func() bool {
		counts := getJSON[struct{ Watches []struct{ Matches int } }](t, p.site+"/api/watches").Watches
		return counts[len(counts)-1].Matches > 0
	})

	p.open("/")
	p.awaitTrue("the count is shown in the menu alone", `document.querySelector("#views b") && !document.querySelector("#more .above")`)
}
