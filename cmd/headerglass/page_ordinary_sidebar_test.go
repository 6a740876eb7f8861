package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// shownValues measures the lines of the name that was opened last. Visible has the characters that are not cut.
const shownValues = `[...document.querySelectorAll("#facet [data-is]:has(.mono)")].map((line) => {
	const label = line.querySelector(".has > bdi");
	const right = label.getBoundingClientRect().right - (label.scrollWidth > label.clientWidth ? 8 : 0);
	const texts = document.createTreeWalker(label, NodeFilter.SHOW_TEXT);
	const range = new Range();
	let Visible = "";
	while (texts.nextNode()) {
		[...texts.currentNode.data].forEach((letter, i) => {
			range.setStart(texts.currentNode, i);
			range.setEnd(texts.currentNode, i + 1);
			const box = range.getBoundingClientRect();
			if (box.width && box.right <= right + 0.5) Visible += letter;
		});
	}
	return { Visible, Whole: line.querySelector(".check").ariaLabel, Height: line.offsetHeight };
})`

type shownValue struct {
	Visible, Whole string
	Height         int
}

// showsWhole is true if a line has "not" in place of its count, and all of its value somewhere in the window.
const showsWhole = `((line) => {
	const [uncut, not, count] = [".uncut", ".not", ".n"].map((part) => line.querySelector(part));
	const whole = uncut ?? line.querySelector("bdi");
	const box = whole.getBoundingClientRect();
	whole.style.pointerEvents = "auto";
	const isOnTop = whole.contains(document.elementFromPoint(box.right - 4, box.bottom - 4));
	whole.style.pointerEvents = "";
	return isOnTop && whole.scrollWidth <= whole.clientWidth && whole.textContent === line.querySelector(".check").ariaLabel &&
		not.checkVisibility({ opacityProperty: true }) && !count.checkVisibility({ visibilityProperty: true });
})(document.querySelectorAll("#facet [data-is]")[%d])`

func checkValuesTakeOneLine(p *newcomer, c ordinaryCase) {
	const lineHeight = 26

	for _, header := range c.headers {
		p.openValues(header)
		var looks []string
		for _, value := range eval[[]shownValue](p.t, p.ctx, shownValues) {
			if value.Height != lineHeight || slices.Contains(looks, value.Visible) || (len(value.Whole) <= 20 && value.Visible != value.Whole) {
				p.t.Errorf("%s: got %+v after %q, want one line that differs from those", header, value, looks)
			}
			looks = append(looks, value.Visible)
		}

		do(p.t, p.ctx, "point at a value", browsertest.PointAtElement(valueLinks+"[0]"))
		p.awaitTrue("the value under the pointer is whole", fmt.Sprintf(showsWhole, 0))
		p.picture(c.queue.name + "-" + header)

		p.pointAt(1, 1)
		p.runScript(valueLinks + "[0].focus()")
		p.awaitTrue("the value with the focus is whole", fmt.Sprintf(showsWhole, 0))
	}
}

// behindGate serves a site whose pages wait while the mutex is locked.
func behindGate(t *testing.T, site string) (gated string, gate *sync.RWMutex) {
	target, err := url.Parse(site)
	noError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: target.Scheme, Host: target.Host})
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) {} // the browser cancels requests

	gate = new(sync.RWMutex)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.Header.Get("Accept"), "text/html") {
			gate.RLock()
			defer gate.RUnlock()
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL + target.Path, gate
}

// checkNoTickIsLost ticks by position and without waiting, while the first tick's page cannot arrive.
func checkNoTickIsLost(p *newcomer, c ordinaryCase) {
	site, gate := behindGate(p.t, p.site)
	p.site = site
	noError(p.t, browsertest.Viewport(p.ctx, 1280, 420, "light"))

	header := query.Name([]byte(c.headers[0]))
	p.open("/?" + url.Values{"facet": {"$routing_key", header}}.Encode())
	p.awaitTrue("the values are there", isSettled+" && "+valueLinks+`.length > 0 && !document.querySelector(".partial")`)
	p.runScript(`document.querySelector("#keys").scrollTop += document.querySelector("#facet").getBoundingClientRect().top - 120, sessionStorage.shown = "",
		addEventListener("click", (event) => (sessionStorage.shown += event.target.ariaChecked + " "))`)

	type box struct {
		X, Y  float64
		Label string
	}
	const boxes = `[...document.querySelectorAll("#facet .check")].slice(0, 6).map((box) => {
		const { x, y } = box.getBoundingClientRect();
		return { X: x + 12, Y: y + 12, Label: box.ariaLabel };
	})`
	before := eval[[]box](p.t, p.ctx, boxes)
	top := eval[float64](p.t, p.ctx, `document.querySelector("#keys").scrollTop`)
	if len(before) < 2 || top == 0 {
		p.t.Fatalf("got the boxes %v at %v, want several in a scrolled sidebar", before, top)
	}

	var want []string
	func() {
		gate.Lock()
		defer gate.Unlock()
		for _, b := range append(slices.Clone(before), before[0]) {
			do(p.t, p.ctx, "tick "+b.Label, chromedp.MouseClickXY(b.X, b.Y))
			want = append(want, b.Label)
			if len(want) < 3 {
				p.pointAt(900, 300) // leaving the sidebar loses no tick either
			}
		}
	}()

	p.awaitTrue("the page of all ticks is there", fmt.Sprintf(
		`%s && location.search.includes("q=") && document.querySelectorAll("#facet [aria-checked=true]").length === %d`, isSettled, len(before)-1))
	p.hasTicked(strings.Join(want[1:len(before)], ","))
	if got, want := eval[string](p.t, p.ctx, "sessionStorage.shown"), strings.Repeat("true ", len(before))+"false "; got != want {
		p.t.Errorf("at once the boxes were %q, want %q", got, want)
	}
	if got := eval[[]box](p.t, p.ctx, boxes); !slices.Equal(got, before) {
		p.t.Errorf("the boxes have moved from %v to %v", before, got)
	}
}

// linkOfName is a script for the link that opens or closes a name.
func linkOfName(name string) string {
	return fmt.Sprintf(`[...document.querySelectorAll("#names [aria-expanded]")].find((link) => link.querySelector("bdi").textContent === %q)`, name)
}

// chooseATenantInTheBody begins on a list of messages without headers.
func chooseATenantInTheBody(p *newcomer) {
	p.clickToLoad(linkOfName("data"))
	p.clickToLoad(linkOfName("tenant"))
	p.hasFilter("")
	tenant := eval[string](p.t, p.ctx, `document.querySelector("#facet .check").ariaLabel`)
	count := eval[int](p.t, p.ctx, `Number(document.querySelector("#facet [data-is] > .n").textContent)`)

	p.clickValue(0)
	p.hasFilter("$body.data.tenant = '" + tenant + "'")
	if rows := eval[int](p.t, p.ctx, `document.querySelectorAll("#rows [data-seq]").length`); rows != count || rows == 0 {
		p.t.Errorf("got %d rows of %s, want its count %d", rows, tenant, count)
	}
}

func checkBodyCloses(p *newcomer) {
	p.clickToLoad(linkOfName("Body"))
	p.awaitTrue("Body is closed", linkOfName("Body")+`.ariaExpanded === "false" && !document.querySelector(".facet")`)
	p.clickToLoad(linkOfName("Body"))
	p.awaitTrue("Body is open again", "!!"+linkOfName("data"))
}

func TestNodeTheFirstBodiesOpenTheirFields(t *testing.T) {
	testtier.Exhaustive(t)
	q := startBusyQueue(t, nil, nil)
	p := q.explore("orders", "--management", q.management)
	p.resize(1280)
	awaitCopy(t, p.site)
	p.loadList()

	const messages = 60
	data := newOrdinaryData(0)
	for i := range messages {
		noError(t, q.ch.Publish("shop", "order.placed", false, false, amqp.Publishing{Body: []byte(data.contactEvent(i).body)}))
	}
	awaitStored(t, p.site, messages)

	p.reads("#body-names", "pattern")
	do(t, p.ctx, "find a field", browsertest.Click("#find"), browsertest.SendKeys("#find", "dat"))
	p.awaitTrue("only that field is left", linkOfName("data")+".checkVisibility() && !"+linkOfName("pattern")+".checkVisibility()")
	chooseATenantInTheBody(p)
	checkBodyCloses(p)
}

func TestEveryValueCanBeReached(t *testing.T) {
	testtier.Exhaustive(t)
	site := ordinaryOrders().serve(t, 0)
	contacts := ordinaryContacts().serve(t, 0)

	for name, hasScripts := range map[string]bool{"with scripts": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			site, contacts := site, contacts
			if !hasScripts {
				site, contacts = withoutScripts(t, site), withoutScripts(t, contacts)
			}
			open := func(p *newcomer, path string) {
				p.awaitTrue("the last page had scripts, or none", fmt.Sprintf(`document.documentElement.matches(".js") === %t`, hasScripts))
				p.open(path)
			}
			p := visit(t, site)
			defer p.leave()
			p.resize(1280)
			submit := func(field, keys string) {
				p.runScript("document.body.dataset.old = true")
				do(t, p.ctx, "type "+keys, browsertest.Click(field), browsertest.SendKeys(field, keys+kb.Enter))
				p.awaitTrue("the next page is there", isSettled)
			}

			open(p, "/?facet=tenant")
			submit(".among input[type=search]", "NITECH-EU-17")
			p.clickToLoad(valueLine("initech-eu-17") + `.querySelector(".check")`)
			p.hasFilter("tenant = 'initech-eu-17'")

			open(p, "/?facet=amount")
			submit(".between [name=min]", "100")
			p.hasFilter("amount >= 100")
			submit(".between [name=max]", "250.5")
			p.hasFilter("amount BETWEEN 100 AND 250.5")

			for _, name := range []string{"context", "user", "locale"} {
				p.clickToLoad(fmt.Sprintf(`[...document.querySelectorAll("[aria-expanded=false]")].find((name) => name.innerText.trim() === %q)`, name))
			}
			p.clickValue(0)
			p.hasFilter(`amount BETWEEN 100 AND 250.5 AND "context".user.locale = 'de-DE'`)
			browsertest.Axe(t, p.ctx, "a range and a nested field")

			p.site = contacts
			open(p, "/?view=list")
			chooseATenantInTheBody(p)
			browsertest.Axe(t, p.ctx, "a field of the body")
			checkBodyCloses(p)
		})
	}

	t.Run("the focus and a draft outlast an update", func(t *testing.T) {
		p := visit(t, site)
		defer p.leave()
		p.resize(1280)
		p.open("/?facet=tenant")
		p.awaitTrue("the sidebar is ready", isSettled)

		p.runScript(`document.body.dataset.old = true, document.querySelector("[data-name=region] > .has").focus()`)
		do(t, p.ctx, "open a name", chromedp.KeyEvent(kb.Enter))
		p.awaitTrue("the name has the focus", isSettled+` && document.readyState === "complete" &&
			document.activeElement.matches("[data-name=region].open > .has")`)

		// A script does this within one task, so that the next list cannot come in between.
		const field = `document.querySelector("[data-name=tenant] [name=contain]")`
		p.runScript(valueLine("eu-west-1") + `.querySelector(".check").click(), ` + field + `.focus(), document.execCommand("insertText", false, "wonka")`)
		p.hasFilter("region = 'eu-west-1'")
		p.awaitTrue("the draft has its hits", `document.activeElement === `+field+` && document.activeElement.value === "wonka" &&
			[...document.querySelectorAll("[data-name=tenant] .check")].every((box) => box.ariaLabel.startsWith("wonka"))`)
	})

	t.Run("the order holds, and hits come while typing", func(t *testing.T) {
		const order = `[...document.querySelectorAll('[data-name=tenant] .check')].map((box) => box.ariaLabel)`
		const isByCount = `[...document.querySelectorAll('[data-name=tenant] [data-is]:has(.mono) .n')]
			.map((count) => Number(count.textContent)).every((count, i, all) => !i || count <= all[i - 1])`

		p := visit(t, site)
		defer p.leave()
		p.resize(1280)
		p.open("/?facet=tenant&facet=region")
		p.awaitTrue("the sidebar is ready", isSettled)
		before := eval[[]string](t, p.ctx, order)

		p.tick("eu-west-1", "region = 'eu-west-1'")
		after := eval[[]string](t, p.ctx, order)
		if kept := without(before, without(before, after)); !slices.Equal(after[:len(kept)], kept) || eval[bool](t, p.ctx, isByCount) {
			t.Errorf("got %q, want the order of %q, which the new counts do not have", after, before)
		}
		p.pointAt(900, 400)
		p.awaitTrue("the values are sorted once the pointer has left", isByCount)

		const field = "[data-name=tenant] [name=contain]"
		do(t, p.ctx, "type", browsertest.Click(field), browsertest.SendKeys(field, "stark-"))
		p.awaitTrue("only hits are listed", order+`.every((value) => value.startsWith("stark-"))`)
		hit := eval[[]string](t, p.ctx, order)[0]
		do(t, p.ctx, "tick the first hit", chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(" "))
		p.hasFilter("region = 'eu-west-1' AND tenant = '" + hit + "'")
		browsertest.Axe(t, p.ctx, "a search among values")
	})

	t.Run("the focus outlasts late hits", func(t *testing.T) {
		const field = `document.querySelector("[data-name=tenant] [name=contain]")`
		const lines = `document.querySelectorAll("[data-name=tenant] [data-is]:has(.mono)")`
		const focused = `document.activeElement.closest("[data-is]")?.querySelector(".check").ariaLabel`

		p := visit(t, site)
		defer p.leave()
		p.resize(1280)
		p.open("/?facet=tenant")
		p.awaitTrue("the sidebar is ready", isSettled)

		// A script does this within one task, so that the hits come afterwards.
		typeAndFocus := func(text string, line int, control string) string {
			return eval[string](t, p.ctx, fmt.Sprintf(`%s.focus(), document.execCommand("insertText", false, %q),
				window.old = %s[%d], old.querySelector(%q).focus(), %s`, field, text, lines, line, control, focused))
		}

		typeAndFocus("stark", 0, "a.has")
		p.awaitTrue("a hit has the focus", `!old.isConnected && `+focused+`?.startsWith("stark")`)

		second := typeAndFocus("-", 1, "a.has")
		p.awaitTrue("the second hit keeps the focus", fmt.Sprintf(`!old.isConnected && %s === %q`, focused, second))

		// On another link of the line, Enter would choose a value that the user wants to exclude.
		for _, control := range []string{"a.not", "a.check"} {
			p.runScript(field + `.value = "stark"`)
			value := typeAndFocus("-", 1, control)
			p.awaitTrue("the hits are there", `!old.isConnected`)
			if !eval[bool](t, p.ctx, fmt.Sprintf(`document.activeElement.matches(%q) && %s === %q`, control, focused, value)) {
				t.Errorf("got the focus on %q, want it on %s of %s", eval[string](t, p.ctx, `document.activeElement.outerHTML`), control, value)
			}
		}

		typeAndFocus("nobody", 0, "a.has")
		p.awaitTrue("without hits, the field has the focus", `!old.isConnected && document.activeElement === `+field)
	})
}
