package main

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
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

func (p *newcomer) awaitTrue(what, expression string) {
	p.t.Helper()
	until(p.t, p.ctx, what, `document.readyState === "complete" && `+expression)
}

func (p *newcomer) runScript(script string) {
	p.t.Helper()
	do(p.t, p.ctx, script, chromedp.Evaluate[chromedp.Void](script+", undefined"))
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
	testtier.Long(t)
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
	testtier.Long(t)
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
	testtier.Long(t)
	p := watchDemo(t, "500", 390, 100)
	p.runScript("scrollTo(0, 400)")
	p.reads("#pill", "new")
	position := eval[string](t, p.ctx, listPosition)

	p.openFirstRow()
	p.runScript("history.back()")
	p.awaitTrue("the list is back", `document.documentElement.dataset.view === "list"`)
	p.standsStillAt(position)
}
