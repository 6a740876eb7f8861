package views

import (
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// A warning in the top bar pushes the page down. The browser then reports that the pointer has entered another element,
// although nobody has moved it.
func TestSelectionStaysDescribedWhenThePageShifts(t *testing.T) {
	testtier.Exhaustive(t)
	server := fixtureServer(t, silent, nil)
	b := newTab(t, 1440, 900)

	// From the first row the pointer leaves the bytes, and from the fourth it gets onto other bytes.
	for _, row := range []string{"1", "4"} {
		b.do(chromedp.Navigate(server.URL + "/m/12338?tab=raw"))
		b.wait(`document.querySelector("#tree tr[tabindex='0']") !== null`)
		b.text(`document.querySelector("#hex").scrollIntoView()`)

		x, y := b.middle("#hex .hr:nth-child(" + row + ") .ha")
		b.mouse(input.DispatchMouseEventTypeMousePressed, x-30, y, 1)
		b.mouse(input.DispatchMouseEventTypeMouseMoved, x, y, 1)
		b.mouse(input.DispatchMouseEventTypeMouseMoved, x, y+1, 1)
		b.mouse(input.DispatchMouseEventTypeMouseReleased, x, y+1, 0)
		const description = `document.querySelector("#where").textContent`
		want := b.text(description)

		b.text(`addEventListener("pointerover", () => { window.shifted = true; })`)
		b.text(`document.querySelector("#bytes").style.translate = "0 24px"`)
		b.wait(`window.shifted === true`)
		if got := b.text(description); got != want || !strings.HasPrefix(want, "bytes ") {
			t.Errorf("row %s: got %q, want the selection: %q", row, got, want)
		}
	}
}

func TestHighlightFollowsTheWheel(t *testing.T) {
	testtier.Exhaustive(t)
	b := newTab(t, 1440, 500)
	b.do(chromedp.Navigate(fixtureServer(t, silent, nil).URL + "/m/12338?tab=raw"))
	b.wait(`document.querySelector("#tree tr[tabindex='0']") !== null`)
	b.text(`document.querySelector("#hex").scrollIntoView()`)

	x, y := b.middle("#hex .hr:nth-child(4) .ha")
	b.mouse(input.DispatchMouseEventTypeMouseMoved, x, y, 0)
	for range 2 {
		const hovered = `document.querySelector("#hex b:hover")?.dataset.o`
		before := b.text(hovered)
		wheel := input.DispatchMouseEventParams{Type: input.DispatchMouseEventTypeMouseWheel, X: x, Y: y, DeltaX: 1, DeltaY: 40} // a delta of 0 is not sent
		if _, err := chromedp.Call(b.ctx, input.DispatchMouseEvent, wheel); err != nil {
			t.Fatal(err)
		}
		b.wait(hovered + ` > ` + before + ` && document.querySelector("#where").textContent.startsWith("byte " + ` + hovered + ` + " ")`)
	}
}
