package main

import (
	"context"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/web/browsertest"
)

// viewsAndWatches looks at a list and at what the watch acme has counted, as a person does: the
// tab's title tells of it until it was looked at, and the list is kept under a name.
func viewsAndWatches(t *testing.T, ctx context.Context, site string) {
	t.Helper()
	do(t, ctx, "open a page that stands still", navigate(site+"/inspect"), chromedp.WaitVisible(`#more [data-news]:not([data-news=""])`),
		browsertest.Click("#more summary"), chromedp.WaitVisible("#views b"))
	browsertest.Axe(t, ctx, "the count of what is new")
	do(t, ctx, "open", navigate(site+"/?q=tenant+%3D+acme&cols=tenant"), chromedp.WaitReady("#rows a"))
	until(t, ctx, "the title counts what is new", `/^\([1-9][\d,]*\) demo · headerglass$/.test(document.title) &&
		document.querySelector("#more [data-news]").dataset.news === document.title.match(/[\d,]+/)[0] + " new" &&
		document.querySelector("#views span").textContent.includes("acme")`)
	do(t, ctx, "look at the watches", browsertest.Click("#more summary"), browsertest.Click("#views"), chromedp.WaitVisible("#save input"))
	until(t, ctx, "its matches, and the title without them", `document.title === "Views · demo · headerglass" &&
		[...document.querySelectorAll("#main table tbody tr")].some((r) =>
			r.cells[0].innerText === "acme" && r.cells[1].innerText === "tenant = acme" && parseInt(r.cells[2].innerText) > 0)`)
	do(t, ctx, "save the list", browsertest.Click("#save input"), browsertest.SendKeys("#save input", "Of <acme>"+kb.Enter))
	until(t, ctx, "it is there", `document.querySelector("#own .mine a")?.innerText === "Of <acme>"`)
	browsertest.Axe(t, ctx, "the page of the views")
	do(t, ctx, "open the saved one", browsertest.Click("#own .mine a"), chromedp.WaitVisible("#rows a"))
	until(t, ctx, "it is as it was", `new URL(location).searchParams.get("q") === "tenant = acme" &&
		document.querySelector("#rows td.col") !== null`)
	do(t, ctx, "delete it", browsertest.Click("#more summary"), browsertest.Click("#views"), chromedp.WaitVisible("#own .mine button"), browsertest.Click("#own .mine button"))
	until(t, ctx, "it is gone", `document.querySelector("#own .mine") === null`)
}
