package views

import (
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// What a reader sets with the pointer is kept in the browser: the width of a column,
// and a moment to look back to.
func TestSettingsOfThePointerAreKept(t *testing.T) {
	testtier.Exhaustive(t)
	b := newTab(t, 1440, 900)
	server := fixtureServer(t, silent, nil)
	b.do(chromedp.Navigate(server.URL+"/list"), chromedp.WaitReady("#rows a[tabindex='0']"))

	x, y := b.middle(".rows thead .route")
	b.mouse(input.DispatchMouseEventTypeMouseMoved, x, y, 0)
	b.do(chromedp.WaitReady(".rows thead .route .edge"))
	width := `document.querySelector(".rows thead .route").offsetWidth`
	before := b.text(width)
	x, y = b.middle(".rows thead .route .edge")
	b.mouse(input.DispatchMouseEventTypeMousePressed, x, y, 1)
	b.mouse(input.DispatchMouseEventTypeMouseMoved, x-60, y, 1)
	b.mouse(input.DispatchMouseEventTypeMouseReleased, x-60, y, 0)
	b.wait(width + ` === ` + before + ` - 60`)
	b.do(chromedp.Reload(), chromedp.WaitReady(".rows thead .edge"))
	b.wait(width + ` === ` + before + ` - 60`)
	x, y = b.middle(".rows thead .route .edge")
	for _, kind := range []input.DispatchMouseEventType{
		input.DispatchMouseEventTypeMousePressed, input.DispatchMouseEventTypeMouseReleased,
	} {
		p := input.DispatchMouseEventParams{Type: kind, X: x, Y: y, Button: input.MouseButtonLeft, ClickCount: 2}
		if _, err := chromedp.Call(b.ctx, input.DispatchMouseEvent, p); err != nil {
			t.Fatal(err)
		}
	}
	b.wait(width + ` === ` + before)

	b.do(browsertest.Click(".range:not(.menu) summary"), chromedp.WaitVisible("#moment"), browsertest.Click("#moment"))
	b.do(chromedp.WaitVisible("#since"), browsertest.Click("#since"))
	b.waitAcross(`new URL(location).searchParams.get("from") === JSON.parse(localStorage.headerglass).marked`)
}
