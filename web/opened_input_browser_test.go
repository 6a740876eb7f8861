package web

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

const messageScroll = `document.querySelector("#inspector").scrollTop`

// startAt1280x800 returns a browser, and a function that loads a path with its scripts.
func startAt1280x800(t *testing.T, f *fixture) (ctx context.Context, load func(path string)) {
	t.Helper()
	ctx = openOnLaptop(t, f, "/?view=list")
	if err := browsertest.Viewport(ctx, 1280, 800, "light"); err != nil {
		t.Fatal(err)
	}

	site := evaluateIn[string](t, ctx, "location.origin")
	return ctx, func(path string) {
		t.Helper()
		doIn(t, ctx, chromedp.Navigate(site+path), until(`!!document.querySelector("#rows [tabindex='0'], #tree [tabindex='0']")`))
	}
}

func wheelOverMessage(t *testing.T, ctx context.Context, pixels float64) {
	t.Helper()

	// The protocol needs both deltas, and the library leaves out a zero.
	turn := input.DispatchMouseEventParams{Type: "mouseWheel", X: 900, Y: 400, DeltaX: 0.01, DeltaY: pixels}
	if _, err := chromedp.Call(ctx, input.DispatchMouseEvent, turn); err != nil {
		t.Fatal(err)
	}
}

func TestBrowserAMessageOpensOnItsHeaders(t *testing.T) {
	testtier.Exhaustive(t)
	ctx, load := startAt1280x800(t, fixtureWith(t, messagesOfEverySize()))

	for _, leave := range []func(){
		func() { doIn(t, ctx, chromedp.KeyEvent(kb.Escape)) },
		func() { load("/?q=header-1") },
		func() {
			doIn(t, ctx, browsertest.Click("#close"))
			clickToLoad(t, ctx, ".rows thead .by")
		},
	} {
		load("/m/5")
		wheelOverMessage(t, ctx, 2000)
		awaitSection(t, ctx, 5, "body")
		doIn(t, ctx, chromedp.KeyEvent(kb.ArrowDown))
		awaitSection(t, ctx, 4, "body")
		doIn(t, ctx, chromedp.Reload())
		awaitSection(t, ctx, 4, "body")

		leave()
		doIn(t, ctx, browsertest.Click("#rows [data-seq='2'] a"))
		awaitSection(t, ctx, 2, "headers")
	}

	// The place within the headers lasts no longer than a section.
	load("/m/2")
	wheelOverMessage(t, ctx, 120)
	awaitPage(t, ctx, messageScroll, "120")
	doIn(t, ctx, chromedp.Reload())
	awaitPage(t, ctx, messageScroll, "120")
	load("/m/4")
	awaitSection(t, ctx, 4, "headers")
}

func TestBrowserKeysBesideAnOpenMessage(t *testing.T) {
	testtier.Exhaustive(t)
	ctx, load := startAt1280x800(t, fixtureWith(t, messagesOfEverySize()))

	for _, tab := range []string{"body", "properties", "raw"} {
		load("/m/5")
		doIn(t, ctx, browsertest.Click("[data-pane="+tab+"]"), chromedp.WaitReady("[data-shows="+tab+"] [data-pane]:focus"))
		doIn(t, ctx, chromedp.KeyEvent(kb.ArrowDown))
		awaitPage(t, ctx, `document.querySelector("article[data-seq='4']")?.dataset.shows`, tab)
	}

	load("/?view=list")
	doIn(t, ctx, browsertest.Click("#rows [data-seq='2'] a"))
	awaitSection(t, ctx, 2, "headers")
	awaitScript(t, ctx, "pagekeys")
	doIn(t, ctx, chromedp.KeyEvent(kb.PageDown))
	awaitPage(t, ctx, messageScroll+" > 500", "true")
	doIn(t, ctx, chromedp.KeyEvent(kb.PageUp))
	awaitPage(t, ctx, messageScroll, "0")
	doIn(t, ctx, chromedp.KeyEvent(kb.ArrowDown))
	awaitSection(t, ctx, 1, "headers")

	load("/m/2?view=full")
	awaitScript(t, ctx, "pagekeys")
	doIn(t, ctx, chromedp.KeyEvent(kb.PageDown))
	awaitPage(t, ctx, messageScroll+" > 500", "true")
}

func TestBrowserAWholeRowOpensInANewTab(t *testing.T) {
	testtier.Exhaustive(t)
	ctx, _ := startAt1280x800(t, fixtureWith(t, messagesOfEverySize()))
	awaitScript(t, ctx, "newtab")

	click := func(selector string, how chromedp.MouseOption) {
		doIn(t, ctx, browsertest.Click(selector, how))
	}
	click("[data-seq='1'] a", chromedp.ButtonMiddle)
	click("[data-seq='2'] .col", chromedp.ButtonMiddle)
	click("[data-seq='3'] .col", chromedp.ButtonModifiers(kb.ModifierCtrl))

	eventually.Equal(t, time.Minute, "the messages that have a tab", func() string {
		tabs, err := chromedp.Targets(ctx)
		if err != nil {
			return err.Error()
		}

		var numbers []string
		for _, tab := range tabs {
			if _, rest, ok := strings.Cut(tab.URL, "/m/"); ok {
				numbers = append(numbers, rest[:1])
			}
		}
		slices.Sort(numbers)
		return strings.Join(numbers, " ")
	}, "1 2 3")
	awaitPage(t, ctx, `document.documentElement.dataset.view + " " + document.visibilityState`, "list visible")
}

func TestBrowserFollowIsAmongTheToolsOfAnID(t *testing.T) {
	testtier.Exhaustive(t)
	ctx, load := startAt1280x800(t, fixtureWith(t, []message{{props: textProperty("message_id", generatedID(1))}}))
	load("/m/1")

	const row = `[data-path='$message_id']`
	awaitPage(t, ctx, `document.querySelector("`+row+`").offsetHeight < 32`, "true")
	clickToLoad(t, ctx, row+" .rowtools > .follow")
	awaitPage(t, ctx, `new URL(location).searchParams.get("steps")`, "1")
}
