package main

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

func TestNodeAnOpenPageKeepsItselfCurrent(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	t.Run("followed", func(t *testing.T) { pageKeepsItselfCurrent(t, false) })
	t.Run("held", func(t *testing.T) { pageKeepsItselfCurrent(t, true) })
}

func pageKeepsItselfCurrent(t *testing.T, holds bool) {
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders.dlq", nil)
	sent := 0
	fail := func(reason string, n int) {
		a.put("", "orders.dlq", sent, sent+n, func(m *amqp.Publishing) { m.Headers["x-exception-message"] = reason })
		sent += n
	}
	fail("no stock", 5)
	fail("card declined", 3)
	a.untilWaiting(t, "orders.dlq", 8)

	args := []string{a.url, "orders.dlq", "--management", a.management}
	status := "Live"
	if holds {
		args = append(args, "--hold", "15m")
		status = "Live · holding 8"
	}
	site, end := startPicking(t, args...)
	defer end()
	awaitRead(t, site, 8)
	user := visit(t, site)
	defer user.leave()
	user.open("/failures")
	user.reads("#status", status)

	const firstCause = "#cause-list tbody tr"
	at := eval[[]float64](t, user.ctx, `{ const r = document.querySelector("a.cause").getBoundingClientRect(); [r.x + 5, r.y + 5] }`)
	user.pointAt(at[0], at[1])
	fail("card declined", 4)
	user.reads("#summary", "12 failed messages")
	user.reads(firstCause, "no stock")
	user.pointAt(2, 800)
	user.reads(firstCause, "card declined")

	if holds {
		user.hit("Release")
		user.reads("#status", "Read ")
		user.pointAt(2, 800)
		fail("no stock", 200)
		until(t, user.ctx, "the details count them", `document.querySelector("#status-details")?.textContent.includes("200 new")`)
		user.audit("stale")
		user.hit("Refresh")
	} else {
		fail("no stock", 200)
	}
	user.reads("#summary", "212 failed messages.") // no days, since the first 8 have no time

	user.click("no stock")
	user.reads("#cause", "205 ")
	user.pointAt(2, 2)
	fail("no stock", 1)
	user.reads("#cause", "206 ")
	user.audit("cause")

	user.click("Queues")
	user.reads("#queue-lists", "213")
	user.pointAt(2, 2)
	a.queue("newcomer", nil)
	user.reads("#queue-lists", "newcomer")
}

func TestAPhoneShowsHeadersFirst(t *testing.T) {
	testtier.Exhaustive(t)
	user := visit(t, demoOfFive(t))
	for name, path := range map[string]string{"all": "/?view=list", "dead": "/s/orders.dlq/?view=list"} {
		user.open(path)
		user.audit(name)
		noError(t, browsertest.Viewport(user.ctx, 390, 844, "light"))
		until(t, user.ctx, "header values near the top of "+path, `[...document.querySelectorAll("#rows td.col")].some((cell) => cell.checkVisibility() && cell.innerText) &&
			document.querySelector("#rows").getBoundingClientRect().top < 300 &&
			![...document.querySelectorAll("#rows :is(.count, .bytes, .body)")].some((cell) => cell.checkVisibility())`)
	}
}
