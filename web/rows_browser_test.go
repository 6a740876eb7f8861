package web

import (
	"fmt"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

type browserStep = chromedp.Action[chromedp.Void]

// columnsInView lists the visible columns, provided that every row has a cell under each.
const columnsInView = `(() => {
	const visible = (row) => [...row.querySelectorAll(".col")].filter((cell) => cell.offsetWidth > 40);
	const heads = visible(document.querySelector(".rows thead"));
	const aligned = [...document.querySelectorAll("#rows [data-seq]")].every((row) => visible(row).length === heads.length);
	return aligned && heads.map((head) => head.dataset.column).join(" ");
})()`

func TestBrowserColumnsFollowTheFirstArrivals(t *testing.T) {
	testtier.Exhaustive(t)
	f := newFixture(t, func(c *Config, _ *archive.Config) { c.Now = time.Now })
	site := httptest.NewServer(f)
	defer site.Close()
	ctx := browsertest.Start(t)

	do := func(actions ...browserStep) {
		t.Helper()
		if err := chromedp.Do(ctx, actions...); err != nil {
			got, _ := chromedp.Run(ctx, chromedp.Evaluate[any](columnsInView))
			t.Fatalf("%v; the columns are %v", err, got)
		}
	}
	columns := func(want string) browserStep {
		return browsertest.Until[chromedp.Void](fmt.Sprintf("%s === %q", columnsInView, want))
	}
	rows := func(want int) browserStep {
		return browsertest.Until[chromedp.Void](fmt.Sprintf(`document.querySelectorAll("#rows [data-seq]").length === %d`, want))
	}
	resize := func(width int64) {
		if err := browsertest.Viewport(ctx, width, 720, "light"); err != nil {
			t.Fatal(err)
		}
	}

	resize(1280)
	do(chromedp.Navigate(site.URL))
	f.add(springMessage(0))
	do(columns("__TypeId__ $routing_key region $body"), chromedp.MouseEvent("mouseMoved", 500, 95))

	for i := 1; i < 20; i++ {
		f.add(springMessage(i))
	}
	do(rows(20), columns("__TypeId__ $routing_key region $body"))

	const settled = "__TypeId__ $routing_key tenant app-version $body"
	do(chromedp.MouseEvent("mouseMoved", 5, 5), columns(settled))
	f.add(springMessage(20))
	do(rows(21), columns(settled))
	browsertest.Axe(t, ctx, "the list")

	resize(390)
	do(columns("__TypeId__ tenant"))

	resize(1280)
	do(chromedp.WaitReady("#keys [href*='cols=region']"))
	do(browsertest.PointAtElement(`document.querySelector("#keys li:has([href*='cols=region']) > .has")`))
	do(browsertest.Click("#keys [href*='cols=region']"))
	do(chromedp.WaitVisible("[data-column=region]"), chromedp.WaitReady(".pager"))
	do(columns("__TypeId__ $routing_key tenant app-version region $body"))
}

func TestBrowserOpenRowStaysWhenAColumnIsAdded(t *testing.T) {
	testtier.Exhaustive(t)
	f := newFixture(t)
	for i := range 50 {
		f.add(springMessage(i))
	}
	site := httptest.NewServer(f)
	defer site.Close()

	ctx := browsertest.Start(t)
	if err := browsertest.Viewport(ctx, 1280, 720, "light"); err != nil {
		t.Fatal(err)
	}

	err := chromedp.Do(ctx,
		chromedp.Navigate(site.URL),
		chromedp.Evaluate[chromedp.Void](`document.getElementById("scroll").scrollTo(0, 400)`),
		browsertest.ClickElement(`{ element: document.querySelector("#rows"), x: 300, y: 310 }`),
		chromedp.WaitVisible("#tree"),
		browsertest.PointAtElement(`document.querySelector("#tree [data-path=region]")`),
		browsertest.Click("#tree [href*='cols=region']"),
		chromedp.WaitVisible("[data-column=region]"),
		browsertest.Until[chromedp.Void](`document.elementFromPoint(300, 310).matches(".sel *")`),
	)
	if err != nil {
		t.Fatal(err)
	}
}
