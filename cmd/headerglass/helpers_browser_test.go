package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// browserTimeout limits a whole test in a browser. It only detects a hang: each wait has a shorter limit of its own.
const browserTimeout = 15 * time.Minute

// navigate is chromedp.Navigate for a tab whose page may be navigating itself, as after a click or on a page that
// reloads. The browser then aborts one of the two navigations. If that is ours, it is sent again.
func navigate(url string) chromedp.Action[chromedp.Void] {
	const attempts = 10

	return func(ctx context.Context, target *chromedp.Target) (result chromedp.Void, err error) {
		for range attempts {
			result, err = chromedp.Navigate(url)(ctx, target)
			if failure, ok := errors.AsType[*chromedp.LoadError](err); !ok || failure.ErrorText != "net::ERR_ABORTED" {
				break
			}
		}
		return result, err
	}
}

func TestNavigateLeavesAPageThatNavigatesItself(t *testing.T) {
	testtier.Exhaustive(t)
	ctx := sharedBrowser.Tab(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		fmt.Fprint(w, `<script>onload = () => setTimeout(() => location.reload(), 20 * Math.random())</script>`)
	}))
	defer server.Close()

	for range 30 {
		do(t, ctx, "open", navigate(server.URL))
		do(t, ctx, "leave", navigate("about:blank"))
	}
}

// visit starts a browser at a site's first page. The test fails if the browser complains, or if it
// ends the server before the visitor has left.
func visit(t *testing.T, site string) *newcomer {
	t.Helper()
	return visitIn(t, &sharedBrowser, site)
}

func visitIn(t *testing.T, browser *browsertest.Lazy, site string) *newcomer {
	t.Helper()
	ctx, cancel := context.WithTimeout(browser.Tab(t), browserTimeout)
	t.Cleanup(cancel)
	if err := browsertest.Viewport(ctx, 1440, 900, "light"); err != nil {
		t.Fatal(err)
	}
	p := &newcomer{t: t, ctx: ctx, site: site, unwatch: browsertest.Watch(t, ctx)}
	t.Cleanup(func() {
		if p.unwatch == nil || t.Failed() {
			return
		}
		resp, err := http.Get(site + "/healthz") // #nosec G107 -- the test's own server
		if err != nil {
			t.Fatalf("call leave before ending the server, or a poll of the page may fail the test: %v", err)
		}
		_ = resp.Body.Close()
	})
	p.open("/")
	return p
}

// visitOnLaptop is visit at 1280 × 800. It does not check the console, where each refused form leaves an error.
func visitOnLaptop(t *testing.T, site string) *newcomer {
	t.Helper()
	p := visit(t, site)
	p.unwatch()
	p.unwatch = nil
	noError(t, browsertest.Viewport(p.ctx, 1280, 800, "light"))
	return p
}

// leave closes the page, so that the server can be ended.
func (p *newcomer) leave() {
	p.t.Helper()
	p.unwatch()
	p.unwatch = nil
	do(p.t, p.ctx, "leave", navigate("about:blank"))
}

func (p *newcomer) open(path string) {
	p.t.Helper()
	p.steps = 0
	do(p.t, p.ctx, "open "+path, navigate(p.site+path))
}

func (p *newcomer) openWithoutScripts(path string) {
	p.t.Helper()
	allowScripts := func(allowed bool) {
		_, err := chromedp.Call(p.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !allowed})
		noError(p.t, err)
	}

	do(p.t, p.ctx, "leave", navigate("about:blank")) // or the imports that the last page has in flight would fail
	allowScripts(false)
	p.open(path)
	allowScripts(true) // for the test's own waits; the page's scripts have not run
	p.awaitTrue("the page has no scripts", `!document.documentElement.matches(".js")`)
}

// reads waits until an element has a text, on a page that is not about to reload.
func (p *newcomer) reads(selector, text string) {
	p.t.Helper()
	until(p.t, p.ctx, selector+" says "+text, fmt.Sprintf(`document.readyState === "complete" &&
		!("reload" in document.documentElement.dataset) && document.querySelector(%q)?.innerText.includes(%q)`, selector, text))
}

// audit runs axe in both themes, and checks that a phone shows the page's whole width. -pictures keeps the screenshots.
func (p *newcomer) audit(name string) {
	p.t.Helper()
	for _, screen := range []struct {
		width  int64
		scheme string
	}{{390, "dark"}, {390, "light"}, {1440, "dark"}, {1440, "light"}} {
		if err := browsertest.Viewport(p.ctx, screen.width, 900, screen.scheme); err != nil {
			p.t.Fatal(err)
		}
		const nextFrame = `new Promise((done) => requestAnimationFrame(() => setTimeout(done)))`
		do(p.t, p.ctx, "let the page adapt", chromedp.Evaluate[chromedp.Void](nextFrame, chromedp.EvalAwaitPromise))

		switch {
		case screen.width == 390:
			const overflow = `Math.max(...[...document.querySelectorAll("html, main.page, .cause-head")].map((e) => e.scrollWidth - e.clientWidth))`
			if over := eval[int](p.t, p.ctx, overflow); over > 0 {
				p.t.Errorf("%s is %d px wider than a phone", name, over)
			}
		case screen.scheme == "dark": // only the colors differ from light
			browsertest.AxeColors(p.t, p.ctx, name)
		default:
			browsertest.Axe(p.t, p.ctx, name)
		}
		p.picture(fmt.Sprintf("%s-%d-%s", name, screen.width, screen.scheme))
	}
}

// find types a text into the search box, which is one click, and presses Enter.
func (p *newcomer) find(text string) {
	p.t.Helper()
	p.steps++
	do(p.t, p.ctx, "search for "+text, browsertest.Click("#q"), browsertest.SendKeys("#q", text+kb.Enter))
}

func (p *newcomer) awaitTrue(what, expression string) {
	p.t.Helper()
	until(p.t, p.ctx, what, `document.readyState === "complete" && `+expression)
}

func (p *newcomer) awaitRows(n int) {
	p.t.Helper()
	until(p.t, p.ctx, fmt.Sprint(n, " rows"), fmt.Sprintf(`document.querySelectorAll("#rows tr[data-seq]").length === %d`, n))
}

func (p *newcomer) runScript(script string) {
	p.t.Helper()
	do(p.t, p.ctx, script, chromedp.Evaluate[chromedp.Void](script+", undefined"))
}

func (p *newcomer) pointAt(x, y float64) {
	p.t.Helper()
	do(p.t, p.ctx, "move the mouse", chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, x, y))
}

// clickBox clicks the checkbox of a row with the pointer. The key may lack its queue.
func (p *newcomer) clickBox(key string, modifiers int64) {
	p.t.Helper()
	box := fmt.Sprintf(`document.querySelector("#chosen")?.textContent &&
		document.querySelector('#rows :is([data-seq="%[1]s"], [data-seq$=":%[1]s"]) .pick input')`, key)
	withKeys := func(event *input.DispatchMouseEventParams) { event.Modifiers = modifiers }
	do(p.t, p.ctx, "click the checkbox of "+key, browsertest.ClickElement(box, withKeys))
}
