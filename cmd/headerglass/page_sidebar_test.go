package main

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// valueLine is a script for the sidebar's line of a value.
func valueLine(value string) string {
	return fmt.Sprintf(`document.querySelector('[data-is]:has([aria-label=%q])')`, value)
}

// hasFilter waits for the page of a filter, with its counts and the sidebar's script, if it has scripts.
func (p *newcomer) hasFilter(want string) {
	p.t.Helper()
	p.awaitTrue("the box shows "+want, fmt.Sprintf(`document.querySelector("#q")?.defaultValue === %q &&
		!!document.querySelector("html:not(.js) #keys, #keys[data-ready]") && !document.querySelector(".facet:empty, .facet .partial")`, want))
}

// clickInLine clicks a control of a value by pointer, and expects a filter. It returns how high the line was.
func (p *newcomer) clickInLine(value, control, filter string) (top float64) {
	p.t.Helper()
	spot := fmt.Sprintf(`(() => {
		const line = %s;
		const box = line?.querySelector(%q).getBoundingClientRect();
		return box && { element: line, x: box.x + box.width / 2, y: box.y + box.height / 2 };
	})()`, valueLine(value), control)

	// The lines stand still once the pointer is on the sidebar.
	do(p.t, p.ctx, "point at "+value, browsertest.PointAtElement(spot))
	top = eval[float64](p.t, p.ctx, valueLine(value)+".getBoundingClientRect().top")
	do(p.t, p.ctx, "click "+value, browsertest.ClickElement(spot))
	p.hasFilter(filter)
	return top
}

func (p *newcomer) hasTicked(values string) {
	p.t.Helper()
	p.awaitTrue("ticked are "+values, fmt.Sprintf(
		`[...document.querySelectorAll(".facet [aria-checked=true]")].map((box) => box.ariaLabel).join() === %q`, values))
}

func TestNodeFilterByClickingWhileMessagesArrive(t *testing.T) {
	testtier.Journey(t)
	q := startBusyQueue(t, nil, nil)
	user := q.explore("orders", "--management", q.management)
	noError(t, browsertest.Viewport(user.ctx, 1280, 800, "light"))
	awaitCopy(t, user.site)

	kinds := []amqp.Table{
		{"tenant": "acme", "retries": int32(0)}, {"tenant": "acme", "retries": int32(3), "express": true},
		{"tenant": "globex", "retries": int32(3)}, {"tenant": "initech", "retries": int32(1)}, {"retries": int32(0)},
	}
	publish := func(ch *amqp.Channel) error {
		q.sent++
		return ch.Publish("shop", "order.placed", false, false, amqp.Publishing{Headers: kinds[int(q.sent)%len(kinds)]})
	}
	for range kinds {
		noError(t, publish(q.ch))
	}
	awaitStored(t, user.site, uint64(len(kinds)))
	stop := q.keepPublishing(publish)
	defer stop()

	user.open("/?view=list")
	user.reads("#names", "express")
	user.hitAmong("#names a.has", "retries")
	user.reads("#facet", "3")
	user.hitAmong("#names a.has", "tenant")
	user.reads("#facet", "not set")
	user.hasFilter("")

	// Two values of retries go from above the pointer, and the line stays under it.
	top := user.clickInLine("globex", ".has", "tenant = 'globex'")
	user.awaitTrue("globex is in its place", fmt.Sprintf(`Math.abs(%s.getBoundingClientRect().top - %v) < 2`, valueLine("globex"), top))
	user.clickInLine("acme", "bdi", "tenant = 'acme'")
	user.tick("globex", "tenant IN ('acme', 'globex')")
	user.tick("3", "tenant IN ('acme', 'globex') AND retries = 3")
	user.hasTicked("3,acme,globex")
	user.picture("sidebar")

	count := valueLine("0") + `.querySelector(".n").textContent`
	user.awaitTrue("the counts go on under the pointer", fmt.Sprintf("%s !== %q", count, eval[string](t, user.ctx, count)))

	user.runScript("history.back()")
	user.hasFilter("tenant IN ('acme', 'globex')")
	user.hitAmong("#names .clear", "Clear")
	user.hasFilter("")
	user.clickInLine("acme", ".not", "tenant != 'acme' OR tenant IS NULL")
	user.hasTicked("globex,initech,not set")
	user.picture("sidebar-not")
	browsertest.Axe(t, user.ctx, "sidebar")

	user.runScript(valueLine("globex") + `.querySelector(".has").focus()`)
	do(t, user.ctx, "choose by keyboard", chromedp.KeyEvent(kb.Enter))
	user.hasFilter("tenant = 'globex'")
	do(t, user.ctx, "add the next value", chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(" "))
	user.hasFilter("tenant IN ('globex', 'initech')")
	do(t, user.ctx, "choose only that one", chromedp.KeyEvent(kb.Enter))
	user.hasFilter("tenant = 'initech'")

	stop()
	q.expectUndisturbed()
}

func (p *newcomer) tick(value, filter string) {
	p.t.Helper()
	p.clickInLine(value, ".check", filter)
}
