package main

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// told is where a customer's messages were found, the oldest first.
type told struct {
	Messages []struct {
		Source  string
		Columns struct{ Customer struct{ Value string } }
	}
}

func (m told) sources() (names []string) {
	for _, one := range m.Messages {
		names = append(names, one.Source)
	}
	slices.Reverse(names)
	return names
}

// awaitDead waits until an order has gone all the way, seen by every source, and returns its
// customer and the sources of its messages in order.
func awaitDead(t *testing.T, site string) (customer string, sources []string) {
	t.Helper()
	deadline := time.After(2 * time.Minute)
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		for _, m := range getJSON[told](t, site+"/s/orders.dlq/api/messages?cols=customer&limit=20").Messages {
			customer = m.Columns.Customer.Value
			sources = getJSON[told](t, site+"/api/messages?q=customer+%3D+%27"+customer+"%27").sources()
			distinct := slices.Compact(slices.Sorted(slices.Values(sources)))
			audited := len(slices.DeleteFunc(slices.Clone(sources), func(name string) bool { return name != "audit" }))
			// The dead letter is audited too, and that copy may arrive after it.
			if strings.Join(distinct, " ") == "audit events orders orders.dlq orders.retry" && audited == 2 {
				return customer, sources
			}
		}
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("no order was seen by all five sources; the last one by %v", sources)
		}
	}
}

// A person sees what is read and how it is doing, narrows the list to one source, opens a message
// of it; and has the whole story of a customer by pasting an id and Enter.
func TestDemoOfFiveInBrowser(t *testing.T) {
	testtier.Exhaustive(t)
	tab := browsertest.Start(t)
	ctx, cancel := context.WithTimeout(tab, browserTimeout)
	defer cancel()
	// A busy machine has time to find the whole story, too.
	site := demoOfFive(t, "--rate", "150", "--query-budget", "1m")
	customer, sources := awaitDead(t, site)

	var complaints browsertest.Complaints
	if err := complaints.Listen(ctx); err != nil {
		t.Fatal(err)
	}
	if err := browsertest.Viewport(ctx, 1440, 900, "light"); err != nil {
		t.Fatal(err)
	}
	do(t, ctx, "open the list", navigate(site+"/?view=list"), chromedp.WaitVisible("#rows a"))
	press(t, ctx, "Details")
	const lines = `[...document.querySelectorAll("table.sources tbody tr")]`
	until(t, ctx, "a line for each source: name, what is read, state", lines+`.map(
		(r) => [...r.cells].slice(0, 3).map((c) => c.innerText.trim()).join(", ")).join("; ") ===
		"orders, queue orders, Live; orders.retry, queue orders.retry, Live; " +
		"orders.dlq, peek at queue orders.dlq, Live; events, stream events, Live; " +
		"audit, copy of exchange audit, Live; shipping, copy of queue shipping, Live"`)
	until(t, ctx, "rate, sparkline, kept, waiting, damaged, new layouts", lines+`.every((r) =>
		/^[\d.,]+\/s$/.test(r.cells[3].innerText) && r.cells[4].offsetWidth > 50 &&
		r.querySelector(".spark path").getAttribute("d").split("L").length > 10 &&
		+r.cells[5].innerText.replace(/\D/g, "") > 0 && /^[\d,]+$/.test(r.cells[6].innerText) &&
		/^[\d,]+$/.test(r.cells[7].innerText) && /^(–|\d+)$/.test(r.cells[8].innerText))`)

	do(t, ctx, "narrow to the dead letters", browsertest.Click(`table.sources tr:nth-child(3) a`))
	until(t, ctx, "their causes", `location.pathname === "/s/orders.dlq/failures" && document.readyState === "complete"`)
	press(t, ctx, "Messages")
	until(t, ctx, "only they are listed", `location.pathname === "/s/orders.dlq/" &&
		document.querySelector("#rows tr[data-seq]") !== null && [...document.querySelectorAll("#rows tr[data-seq]")].every((r) => r.dataset.seq.startsWith("orders.dlq:"))`)
	until(t, ctx, "the scripts are there", `document.readyState === "complete"`)
	until(t, ctx, "more of them arrive", `document.querySelector("#rows tr.new") !== null`)
	do(t, ctx, "open a message", browsertest.Click("#rows tr[data-seq]"))
	until(t, ctx, "it is open", `document.querySelector("#inspector article .tree")?.innerText.includes("x-death")`)

	do(t, ctx, "back to all", navigate(site+"/?view=list"), chromedp.WaitVisible("#q"))
	until(t, ctx, "the scripts are there again", `document.readyState === "complete"`)
	do(t, ctx, "paste the id, and Enter", browsertest.Click("#q"), browsertest.SendKeys("#q", customer+kb.Enter))
	until(t, ctx, "the plain list", `document.querySelector("#steps") !== null && document.readyState === "complete" &&
		document.querySelector("#conversation") === null`)
	do(t, ctx, "ask for the steps", browsertest.Click("#steps"))
	until(t, ctx, "the page of the story", `new URL(location).searchParams.get("steps") === "1" &&
		document.querySelector("#conversation") !== null && document.readyState !== "loading"`)
	told := strings.Join(strings.Fields(eval[string](t, ctx, `document.querySelector("#rows").innerText`)), " ")
	for _, want := range append(sources, "added x-death", "x-first-death-queue", "x-death changed", "x-exception-message") {
		if !strings.Contains(told, want) {
			t.Errorf("no row says %q: %s", want, told)
		}
	}
	if rows, compared := eval[int](t, ctx, `document.querySelectorAll("#rows tr").length`), strings.Count(told, "compare"); compared != rows-1 {
		t.Errorf("%d of %d appearances are compared with the one before: %s", compared, rows, told)
	}
	last := eval[string](t, ctx, `document.querySelector("#rows tr:last-child").innerText`)
	if !strings.Contains(last, "orders.dlq") || strings.Contains(told, "x-stream-offset") {
		t.Errorf("want the dead letter last, and no stamp of a delivery among the changes: %s", told)
	}
	do(t, ctx, "compare two of them", browsertest.Click(`#rows .turn-notes a`))
	until(t, ctx, "the whole comparison", `location.pathname === "/diff" &&
		new URL(location).searchParams.getAll("m").length === 2`)

	traced := site + "/s/orders.dlq/api/messages?limit=1&q=" + url.QueryEscape("customer = '"+customer+"'")
	seq := fmt.Sprint(getJSON[struct{ Messages []struct{ Seq int } }](t, traced).Messages[0].Seq)
	// From an opened message: its message id is followed by the link beside it.
	do(t, ctx, "a dead letter", navigate(site+"/s/orders.dlq/m/"+seq+"#h-properties"), chromedp.WaitVisible(`#inspector .properties .props`))
	do(t, ctx, "follow its message id", browsertest.Click(`.props tr[data-path="$message_id"] a.follow`))
	until(t, ctx, "its story", `location.pathname === "/" &&
		document.querySelector(".conversation #rows tr + tr[data-seq='orders.dlq:`+seq+`']") !== null`)
	complaints.Check(t)
}
