package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// ordinaryCase is a queue, with the headers whose values the test clicks on.
type ordinaryCase struct {
	queue   ordinaryQueue
	headers []string
}

// ordinaryCheck is a subtest. It begins on the unfiltered list, in a window of 1280 px.
type ordinaryCheck struct {
	name string
	run  func(*newcomer, ordinaryCase)
}

// TestOrdinaryQueuesAreLegible measures the page on queues that have many, long and nested values.
func TestOrdinaryQueuesAreLegible(t *testing.T) {
	testtier.Exhaustive(t)
	cases := []ordinaryCase{
		{ordinaryOrders(), []string{"tenant", "__TypeId__"}},
		{ordinaryDeadLetters(), []string{"x-exception-message", "region"}},
		{ordinaryTasks(), []string{"task", "lang"}},
		{ordinaryFaults(), []string{"MT-Fault-ExceptionType", "MT-Host-MachineName"}},
	}
	ofEveryQueue := []ordinaryCheck{
		{"a value takes one line", checkValuesTakeOneLine},
		{"no tick is lost", checkNoTickIsLost},
		{"another value changes no column", checkColumnsStandStill},
		{"an open message takes some of the columns", checkColumnsBesideAMessage},
	}
	ofTheFirstQueue := []ordinaryCheck{
		{"a typed value changes no column", checkTypingKeepsColumns},
		{"the sidebar stays beside a message on a wide screen", checkSidebarBesideAMessage},
		{"a narrow window has a button for the sidebar", checkSidebarInANarrowWindow},
		{"the box shows that its filter goes on", checkLongFilterInTheBox},
	}

	for seed := range testtier.Pick[uint64](1, 2) {
		for i, c := range cases {
			checks := ofEveryQueue
			if i == 0 {
				checks = slices.Concat(ofEveryQueue, ofTheFirstQueue)
			}

			t.Run(fmt.Sprint(c.queue.name, " seed ", seed), func(t *testing.T) {
				site := c.queue.serve(t, seed)
				for _, check := range checks {
					t.Run(check.name, func(t *testing.T) {
						p := visit(t, site)
						p.resize(1280)
						p.loadList()
						check.run(p, c)
						p.leave()
					})
				}
			})
		}
	}
}

func TestTheDemosTenantsChangeNoColumn(t *testing.T) {
	testtier.Exhaustive(t)
	site := demo(t, "--single", "--rate", "50", "--messages", "0")
	awaitStored(t, site, 200)

	p := visit(t, site)
	p.resize(1280)
	p.loadList()
	p.openValues("tenant")
	p.clickValue(0)

	first := p.shownColumns()
	for i := range eval[int](t, p.ctx, valueLinks+".length") {
		p.clickValue(i)
		p.hasColumns(first)
		p.cutsNoShortValue()
	}
	p.leave()
}

func checkColumnsStandStill(p *newcomer, c ordinaryCase) {
	const clicks = 4

	for _, header := range c.headers {
		p.loadList()
		unfiltered := p.shownColumns()
		p.cutsNoShortValue()
		p.openValues(header)

		p.clickValue(0)
		first := p.shownColumns()
		p.hasOneMoreColumn(unfiltered, first)

		values := eval[int](p.t, p.ctx, valueLinks+".length")
		for i := 1; i < min(values, clicks); i++ {
			p.clickValue(i)
			p.hasColumns(first)
			p.cutsNoShortValue()
		}

		p.clickToLoad(`document.querySelector("#q-clear")`)
		if got, want := pathsOf(p.shownColumns()), pathsOf(unfiltered); !slices.Equal(got, want) {
			p.t.Errorf("without the filter on %s the columns are %q, want %q again", header, got, want)
		}
	}
}

func checkTypingKeepsColumns(p *newcomer, _ ordinaryCase) {
	unfiltered := p.shownColumns()
	p.typeFilter("tenant LIKE 'acme%'")
	first := p.shownColumns()
	p.hasOneMoreColumn(unfiltered, first)

	p.typeFilter("tenant LIKE 'cyberdyne%'")
	p.hasColumns(first)
	p.cutsNoShortValue()
}

func checkColumnsBesideAMessage(p *newcomer, c ordinaryCase) {
	for _, width := range []int64{1280, 1920} {
		p.resize(width)
		p.loadList()
		p.cutsNoShortValue()
		p.picture(fmt.Sprint(c.queue.name, "-", width))
		inList := pathsOf(p.shownColumns())

		p.openFirstRow()
		p.cutsNoShortValue()
		p.picture(fmt.Sprint(c.queue.name, "-", width, "-message"))

		// The times of these rows differ, so there is no reason for another column, or for a part of the body.
		beside := pathsOf(p.shownColumns())
		if len(beside) == 0 || len(without(beside, inList)) > 0 {
			p.t.Errorf("at %d px a message has the columns %q beside it, want some of %q", width, beside, inList)
		}
		if eval[bool](p.t, p.ctx, `[...document.querySelectorAll("#rows .text")].some((body) => body.innerText.startsWith("…") || body.querySelector(".lead-in"))`) {
			p.t.Errorf("at %d px the bodies have lost their start", width)
		}
	}

	// Rows of two days have their dates.
	p.resize(1280)
	p.open(fmt.Sprint("/?time=event&before=", c.queue.messages/2+10))
	p.openFirstRow()
	p.cutsNoShortValue()
}

func checkSidebarBesideAMessage(p *newcomer, c ordinaryCase) {
	const place = `(({ x, y, width }) => [x, y, width].map(Math.round))(document.querySelector("#keys").getBoundingClientRect())`
	if got := eval[[3]int](p.t, p.ctx, place)[2]; got != 260 {
		p.t.Errorf("at 1280 px the sidebar is %d px wide, want 260", got)
	}

	p.resize(1600)
	p.loadList()
	want := eval[[3]int](p.t, p.ctx, place)
	seq := p.openFirstRow()
	if got := eval[[3]int](p.t, p.ctx, place); got[0] != want[0] || got[2] != want[2] {
		p.t.Errorf("beside a message the sidebar is at %v, want %v", got, want)
	}

	columns := p.shownColumns()
	p.openValues(c.headers[0])
	p.awaitTrue("the message is still open", fmt.Sprintf(`!!document.querySelector('article[data-title="#%d"]')`, seq))
	if got, want := pathsOf(p.shownColumns()), pathsOf(columns); !slices.Equal(got, want) {
		p.t.Errorf("after a click in the sidebar the columns are %q, want %q", got, want)
	}

	// The message has one of these values at most, and stays open only while it matches.
	for i := range 2 {
		p.clickValue(i)
		p.awaitTrue("an open message is in the list", `!document.querySelector("#inspector article") || !!document.querySelector("#rows .sel")`)
	}
}

func checkSidebarInANarrowWindow(p *newcomer, c ordinaryCase) {
	const isAbove = `(() => {
		const [sidebar, list] = ["#keys", "#list"].map((part) => document.querySelector(part).getBoundingClientRect());
		return sidebar.height > 0 && sidebar.bottom <= list.top + 1 && list.top < innerHeight;
	})()`
	const button = `document.querySelector("#sidebar-toggle")`
	const isClosed = `!document.querySelector("#keys").offsetHeight`

	p.resize(800)
	p.openWithoutScripts("/?view=list")
	p.awaitTrue("the sidebar is closed", isClosed)
	p.clickToLoad(button)
	p.awaitTrue("the sidebar is above the list", isAbove)

	p.openValues(c.headers[0])
	p.clickValue(0)
	p.awaitTrue("the sidebar is still above the list", isAbove)
	p.cutsNoShortValue()
	p.picture(c.queue.name + "-800")

	p.clickToLoad(button)
	p.awaitTrue("the sidebar is closed again", isClosed)
}

func checkLongFilterInTheBox(p *newcomer, c ordinaryCase) {
	p.typeFilter("$size > 1 AND $routing_key != '" + strings.Repeat("long.", 20) + "'")
	p.pointAt(1, 1)
	p.awaitTrue("the filter ends with an ellipsis, beside the ×", `(() => {
		const [box, cross] = ["#q", "#q-clear"].map((part) => document.querySelector(part));
		const { x, y, width, height } = cross.getBoundingClientRect();
		return box.scrollWidth > box.clientWidth && getComputedStyle(box).textOverflow === "ellipsis" &&
			cross.contains(document.elementFromPoint(x + width / 2, y + height / 2));
	})()`)
	p.picture(c.queue.name + "-box")

	p.clickCross()
	p.hasParameter("q", "")
}

// shownColumn is a visible heading of the list.
type shownColumn struct {
	Path        string
	Left, Width int
}

func pathsOf(columns []shownColumn) (paths []string) {
	for _, c := range columns {
		paths = append(paths, c.Path)
	}
	return paths
}

func without(paths, others []string) []string {
	return slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return slices.Contains(others, path) })
}

// shownColumns measures the body together with the marks behind it. A label such as "damaged" takes its room from
// the body's end, which moves no text, and depends on the rows that a page happens to have.
func (p *newcomer) shownColumns() []shownColumn {
	p.t.Helper()
	return eval[[]shownColumn](p.t, p.ctx, `[...document.querySelectorAll(".rows th.col")].filter((head) => head.offsetWidth).map((head) => {
		const marks = head.matches(".text") ? document.querySelector(".rows th.marks").offsetWidth : 0;
		return { Path: head.dataset.column, Left: head.offsetLeft, Width: head.offsetWidth + marks };
	})`)
}

func (p *newcomer) hasColumns(want []shownColumn) {
	p.t.Helper()
	if got := p.shownColumns(); !slices.Equal(got, want) {
		p.t.Errorf("under %s the columns are\n%v, want\n%v", eval[string](p.t, p.ctx, `document.querySelector("#q").value`), got, want)
	}
}

// hasOneMoreColumn allows a newly filtered field one column, which stands before the body and displaces one at most.
func (p *newcomer) hasOneMoreColumn(before, after []shownColumn) {
	p.t.Helper()

	was, is := pathsOf(before), pathsOf(after)
	added, gone := without(is, was), without(was, is)
	want := slices.Concat(without(was, append(gone, "$body")), added, []string{"$body"})
	if len(added) > 1 || len(gone) > len(added) || !slices.Equal(is, want) {
		p.t.Errorf("a filter changes the columns from %q to %q", was, is)
	}
}

// cutsNoShortValue checks the times, and the values of up to 20 characters. The list must not scroll sideways either.
func (p *newcomer) cutsNoShortValue() {
	p.t.Helper()

	cut := eval[[]string](p.t, p.ctx, `[...document.querySelectorAll("#rows :is(.time, .col:not(.text))")].filter((cell) => {
		if (!cell.offsetWidth || (cell.textContent.trim().length > 20 && !cell.matches(".time"))) return false;

		const texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
		const range = new Range();
		const box = cell.getBoundingClientRect();
		const padding = parseFloat(getComputedStyle(cell).paddingRight);
		while (texts.nextNode()) {
			if (!texts.currentNode.data.trim() || !texts.currentNode.parentElement.checkVisibility()) continue;
			range.selectNodeContents(texts.currentNode);
			const { left, right, width } = range.getBoundingClientRect();
			if (!width || left < box.left || right > box.right - padding + 0.5) return true;
		}
		return false;
	}).map((cell) => cell.textContent)`)
	if len(cut) > 0 {
		p.t.Errorf("%d cells are cut, such as %q, in %v", len(cut), cut[0], p.shownColumns())
	}

	if over := eval[int](p.t, p.ctx, `((list) => list.scrollWidth - list.clientWidth)(document.querySelector("#scroll"))`); over > 0 {
		p.t.Errorf("the columns %v are %d px wider than the list", p.shownColumns(), over)
	}
}

func (p *newcomer) resize(width int64) {
	p.t.Helper()
	noError(p.t, browsertest.Viewport(p.ctx, width, 800, "light"))
}

// isSettled is true once the page's later scripts have run, if it has any.
const isSettled = `!document.body?.dataset.old && !!document.querySelector("html:not(.js) #keys, #keys[data-ready]")`

func (p *newcomer) loadList() {
	p.t.Helper()
	p.open("/?view=list")
	p.awaitTrue("the list is there", isSettled)
}

// clickToLoad scrolls to the element of a script, clicks it by pointer, and waits for the next page.
func (p *newcomer) clickToLoad(element string) {
	p.t.Helper()
	p.awaitTrue("the element is there", "!!"+element) // what takes long to count comes after the page
	p.runScript(`document.body.dataset.old = true, ` + element + `.scrollIntoView({ block: "nearest" })`)
	do(p.t, p.ctx, "click "+element, browsertest.ClickElement(element))
	p.awaitTrue("the next page is there", isSettled)
}

func (p *newcomer) typeFilter(filter string) {
	p.t.Helper()
	p.runScript(`document.body.dataset.old = true, document.querySelector("#q").value = ""`)
	do(p.t, p.ctx, "type "+filter, browsertest.Click("#q"), browsertest.SendKeys("#q", filter+kb.Enter))
	p.awaitTrue("the next page is there", isSettled)
}

// valueLinks is a script for the links of the values that were opened last.
const valueLinks = `document.querySelectorAll("#facet [data-is] > a.has")`

func (p *newcomer) openValues(header string) {
	p.t.Helper()
	p.clickToLoad(fmt.Sprintf(`[...document.querySelectorAll("#names a.has[aria-expanded]")]
		.find((name) => name.querySelector("bdi").textContent === %q)`, header))
	p.awaitTrue("the values are there", valueLinks+".length > 0")
}

func (p *newcomer) clickValue(i int) {
	p.t.Helper()
	p.clickToLoad(fmt.Sprintf("%s[%d]", valueLinks, i))
}
