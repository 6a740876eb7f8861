package web

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

const listedSeqs = `[...document.querySelectorAll("#rows tr[data-seq]")].map((row) => row.dataset.seq).sort().join(" ")`

// pressControl presses Ctrl with a capital letter. C and V use the browser's real clipboard.
func pressControl(t *testing.T, ctx context.Context, letter rune) {
	t.Helper()
	const control = 2
	key := input.DispatchKeyEventParams{Type: "rawKeyDown", Modifiers: control, Key: string(letter), WindowsVirtualKeyCode: int64(letter)}
	if _, err := chromedp.Call(ctx, input.DispatchKeyEvent, key); err != nil {
		t.Fatal(err)
	}
}

// dragAndCopy selects an element's text with the pointer, and copies it.
func dragAndCopy(t *testing.T, ctx context.Context, element string) {
	t.Helper()
	box := evaluateIn[struct{ Left, Right, Top float64 }](t, ctx,
		fmt.Sprintf(`%[1]s.scrollIntoView({ block: "center" }), %[1]s.getBoundingClientRect().toJSON()`, element))
	mouse := func(event input.DispatchMouseEventParams) {
		event.Y = box.Top + 12
		event.Button = "left"
		if _, err := chromedp.Call(ctx, input.DispatchMouseEvent, event); err != nil {
			t.Fatal(err)
		}
	}

	mouse(input.DispatchMouseEventParams{Type: "mousePressed", X: box.Left + 6, ClickCount: 1})
	mouse(input.DispatchMouseEventParams{Type: "mouseMoved", X: (box.Left + box.Right) / 2})
	mouse(input.DispatchMouseEventParams{Type: "mouseMoved", X: box.Right - 1})
	mouse(input.DispatchMouseEventParams{Type: "mouseReleased", X: box.Right - 1, ClickCount: 1})
	if evaluateIn[string](t, ctx, "String(getSelection())") == "" {
		t.Fatalf("dragging over %s at %+v selects nothing", element, box)
	}
	pressControl(t, ctx, 'C')
}

// pressEnter waits for the page that the form leads to.
func pressEnter(t *testing.T, ctx context.Context) {
	t.Helper()
	doIn(t, ctx, chromedp.Evaluate[chromedp.Void]("document.body.dataset.old = true"), chromedp.KeyEvent(kb.Enter))
	awaitPage(t, ctx, `!document.body?.dataset.old && document.readyState`, "complete")
}

func TestBrowserTakesBackWhatThePageShows(t *testing.T) {
	testtier.Exhaustive(t)
	f := fixtureWith(t, richAndPlain())
	ctx := openOnLaptop(t, f, "/m/1?each=1")
	site := evaluateIn[string](t, ctx, "location.origin")

	t.Run("rows", func(t *testing.T) {
		const rows = `[...document.querySelectorAll(":is(#tree, #properties) tr[data-path]")].filter((row) => row.checkVisibility())`
		count := evaluateIn[int](t, ctx, rows+".length")
		if count < 15 {
			t.Fatalf("got %d rows, want at least 15", count)
		}

		for i := range count {
			dragAndCopy(t, ctx, fmt.Sprintf("%s[%d]", rows, i))
			doIn(t, ctx, browsertest.Click("#q"))
			pressControl(t, ctx, 'A')
			pressControl(t, ctx, 'V')

			pasted := evaluateIn[string](t, ctx, `document.querySelector("#q").value`)
			page, _ := f.submit(f.get("/?view=list"), pasted)
			if got := f.offeredRows(page); got != "1" {
				t.Errorf("the offer for %q has the rows %q, want 1", pasted, got)
			}
			doIn(t, ctx, browsertest.Click("#h-properties"))
		}
	})

	t.Run("completion", func(t *testing.T) {
		doIn(t, ctx, chromedp.Navigate(site+"/?view=list"), browsertest.Click("#q"), chromedp.KeyEvent("typeid"))
		awaitPage(t, ctx, `document.querySelector("#q-names").innerText.split(/\s/)[0]`, "__TypeId__")
		pressEnter(t, ctx)
		awaitPage(t, ctx, `document.querySelector("#q").value`, "typeid")
	})

	pasteTime := func(t *testing.T, zone, want string) {
		t.Helper()
		doIn(t, ctx, chromedp.Navigate(site+"/m/2?time=received&tz="+zone))
		awaitPage(t, ctx, `document.querySelector(".origin time").innerText`, "Read "+want)
		dragAndCopy(t, ctx, `document.querySelector(".origin time")`)

		list := chromedp.Navigate(site + "/?time=received&tz=" + zone)
		doIn(t, ctx, list, browsertest.Click("#q"), chromedp.KeyEvent("$received >= "))
		pressControl(t, ctx, 'V')
		pressEnter(t, ctx)
		awaitPage(t, ctx, listedSeqs, "2")

		doIn(t, ctx, list, browsertest.Click(".range:has([name=to]) summary"), browsertest.Click(".range [name=to]"))
		pressControl(t, ctx, 'V')
		pressEnter(t, ctx)
		awaitPage(t, ctx, listedSeqs, "1")
	}
	t.Run("the page's zone", func(t *testing.T) { pasteTime(t, "America/Los_Angeles", "2026-03-01 04:00:01.000 UTC-08") })
	t.Run("the browser's zone", func(t *testing.T) {
		if _, err := chromedp.Call(ctx, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "America/St_Johns"}); err != nil {
			t.Fatal(err)
		}
		doIn(t, ctx, chromedp.Evaluate[chromedp.Void](`document.cookie = "headerglass-zone=America/St_Johns; path=/"`))
		pasteTime(t, "UTC", "2026-03-01 08:30:01.000 UTC-03:30")

		doIn(t, ctx, browsertest.Click(".range:has([name=to]) summary"), browsertest.Click(".range [name=from]"), chromedp.KeyEvent("2026-03-01 08:"))
		awaitPage(t, ctx, `document.activeElement.validity.patternMismatch`, "true")
		doIn(t, ctx, chromedp.KeyEvent("30"))
		pressEnter(t, ctx)
		awaitPage(t, ctx, `new URL(location).searchParams.get("from")`, "2026-03-01T12:00:00.000Z")
	})
}

func TestBrowserFocusesTheOnlyQueueFound(t *testing.T) {
	testtier.Exhaustive(t)
	f := picking(t, &fakePicker{})
	f.cfg.Overview = &largeBroker{}
	ctx := openOnLaptop(t, f, "/queues?name=q499")
	awaitPage(t, ctx, `document.querySelector("main [autofocus]")`, "null")

	doIn(t, ctx, browsertest.Click("#q"), chromedp.KeyEvent("9"))
	pressEnter(t, ctx)
	awaitPage(t, ctx, `document.activeElement.textContent.trim()`, "q4999")
}
