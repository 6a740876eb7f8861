package main

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

const (
	failedOrders = 360  // more than a page for each tenant
	wideWindow   = 1700 // has the sidebar beside a message
	tenantsOpen  = "/?facet=region&facet=tenant&cols=tenant&cols=i"

	sortLink  = `document.querySelector(".rows thead a[href*='sort=']")`
	olderLink = `document.querySelector(".pager [rel=next]")`
)

func nameLink(name string) string {
	return fmt.Sprintf(`document.querySelector("[data-name=%s] > .has")`, name)
}

// rowCell is a script for a cell that opens the message of a row. The first row is 0.
func rowCell(i int) string {
	return fmt.Sprintf(`document.querySelectorAll("#rows [data-seq] .time")[%d]`, i)
}

// rejectOrders dead-letters orders. Their header i has too many values for a list, so it gets a range.
func (a *actingOn) rejectOrders(from, to int, extra amqp.Table) {
	a.put("shop", "order.placed", from, to, func(m *amqp.Publishing) {
		i, _ := m.Headers["i"].(int32)
		m.Headers["tenant"] = []string{"acme", "globex", "initech"}[i%3]
		m.Headers["region"] = []string{"eu", "us"}[i%2]
		for name, value := range extra {
			m.Headers[name] = value
		}
	})
	a.take("orders", to-from, true)
}

// startFailedOrders returns a queue dlq that stands still, and the arguments that open it with actions.
func startFailedOrders(t *testing.T) (a *actingOn, args []string) {
	t.Helper()
	a = startActing(t, sharedNode.Node(t))
	a.deadLetters(0, nil)
	a.rejectOrders(0, failedOrders, nil)
	a.untilWaiting(t, "dlq", failedOrders)
	return a, []string{a.url, "dlq", "--management", a.management, "--allow-actions", "--journal", a.journal}
}

func serveFailedOrders(t *testing.T) (a *actingOn, site string) {
	t.Helper()
	a, args := startFailedOrders(t)
	site, end := startPicking(t, args...)
	t.Cleanup(end)
	awaitRead(t, site, failedOrders)
	return a, site
}

// listUser visits a site through a gate.
type listUser struct {
	*newcomer
	gate    *listGate
	backend string
}

// visitList opens the list with the values of region and tenant. script runs before each page.
func visitList(t *testing.T, site, script string) *listUser {
	t.Helper()
	gate := startListGate(t, site)
	u := &listUser{newcomer: visit(t, gate.site), gate: gate, backend: site}
	t.Cleanup(u.ignoreConsole)
	u.resize(wideWindow)

	_, err := chromedp.Call(u.ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: watchScript + script})
	noError(t, err)
	u.start(tenantsOpen)
	return u
}

func (u *listUser) ignoreConsole() {
	if u.unwatch != nil {
		u.unwatch()
		u.unwatch = nil
	}
}

// start loads a page, and counts the loads after it.
func (u *listUser) start(path string) {
	u.t.Helper()
	u.open(path)
	u.awaitTrue("the list is there", isSettled)
	u.gate.loads.Store(0)
	u.gate.takes.Store(0)
}

func (u *listUser) use(element string) {
	u.t.Helper()
	do(u.t, u.ctx, "click "+element, browsertest.ClickElement(element))
}

// useValue clicks a control in the line of a value, without waiting for the result.
func (u *listUser) useValue(value, control string) {
	u.t.Helper()
	do(u.t, u.ctx, "point at "+value, browsertest.PointAtElement(valueLine(value)))
	u.use(fmt.Sprintf("%s?.querySelector(%q)", valueLine(value), control))
}

// clickOver clicks where an element is, whether or not it takes the click.
func (u *listUser) clickOver(element string) {
	u.t.Helper()
	at := awaited[struct{ X, Y float64 }](u.t, u.ctx, element, fmt.Sprintf(
		`((box) => box.width && { x: box.x + box.width / 2, y: box.y + box.height / 2 })(%s.getBoundingClientRect())`, element))
	u.pointAt(at.X, at.Y)
	do(u.t, u.ctx, "click", chromedp.MouseClickXY(at.X, at.Y))
}

// typeOver replaces the text of a field.
func (u *listUser) typeOver(field, keys string) {
	u.t.Helper()
	do(u.t, u.ctx, "click "+field, browsertest.Click(field))
	u.press("a", "selectAll")
	do(u.t, u.ctx, "type "+keys, chromedp.KeyEvent(keys))
}

// whileHeld takes steps while no list can arrive.
func (u *listUser) whileHeld(steps func()) {
	u.gate.hold()
	defer u.gate.release()
	steps()
}

// is expects the value of a script at once.
func (u *listUser) is(script, want string) {
	u.t.Helper()
	if got := eval[string](u.t, u.ctx, "String("+script+")"); got != want {
		u.t.Fatalf("at %s, %s is %q, want %q", eval[string](u.t, u.ctx, "location.href"), script, got, want)
	}
}

// shows waits until the page is at rest and equals a fresh load of its URL, and expects a filter.
func (u *listUser) shows(filter string) {
	u.t.Helper()
	u.awaitNoContradiction("in-place", true, true)
	u.is(`document.querySelector("#q").defaultValue`, filter)
}

func (u *listUser) hasInURL(name, values string) {
	u.t.Helper()
	u.is(fmt.Sprintf("new URL(location).searchParams.getAll(%q)", name), values)
}

func (u *listUser) hasOpen(seq string) {
	u.t.Helper()
	u.is(`document.querySelector("#inspector article")?.dataset.seq ?? ""`, seq)
}

func (u *listUser) hasLoaded(want int32) {
	u.t.Helper()
	if got := u.gate.loads.Swap(0); got != want {
		u.t.Errorf("got %d page loads, want %d", got, want)
	}
}

func (u *listUser) seqOfRow(i int) string {
	u.t.Helper()
	return eval[string](u.t, u.ctx, rowCell(i)+`.closest("tr").dataset.seq`)
}

// travel goes through the history, and waits until the URL has changed.
func (u *listUser) travel(by int) {
	u.t.Helper()
	from := eval[string](u.t, u.ctx, "location.href")
	u.leaveBy(fmt.Sprintf("history.go(%d)", by))
	u.awaitTrue("the URL changes", fmt.Sprintf("location.href !== %q", from))
}

func TestNodeListIsUpdatedInPlace(t *testing.T) {
	testtier.Exhaustive(t)
	_, site := serveFailedOrders(t)
	checks := []struct {
		name  string
		check func(*listUser)
	}{
		{"no control loads a page", checkNoControlLoads},
		{"beside a message", checkNoLoadBesideAMessage},
		{"on the page of a cause", checkNoLoadForACause},
		{"the request starts at once", checkRequestStartsAtOnce},
		{"another kind of answer loads the URL", checkOtherAnswerLoads},
		{"a failed request is repeated", checkFailureIsRepeated},
		{"typed text stays", checkTypedTextStays},
		{"a row opens after a tick", checkRowAfterTick},
		{"changes add up", checkChangesAddUp},
		{"export and actions wait", checkTakersWait},
		{"a choice of rows", checkChoiceOfRows},
		{"history", checkHistoryOfLists},
	}

	for browser, script := range map[string]string{"with navigation": "", "without navigation": "delete window.navigation;"} {
		for _, c := range checks {
			t.Run(browser+"/"+c.name, func(t *testing.T) {
				u := visitList(t, site, script)
				u.is(`"navigation" in window`, fmt.Sprint(script == ""))
				c.check(u)
				u.hasLoaded(0)
			})
		}
	}
}

// useEachFilter ends without a filter. The second newest message matches every filter on the way.
func (u *listUser) useEachFilter(afterEach func()) {
	u.t.Helper()
	const notUS = "region != 'us' OR region IS NULL"

	for _, step := range []struct {
		take   func()
		filter string
	}{
		{func() { u.useValue("globex", ".has") }, "tenant = 'globex'"},
		{func() { u.useValue("acme", ".check") }, "tenant IN ('globex', 'acme')"},
		{func() { u.use(`document.querySelector("[data-name=tenant] > .clear")`) }, ""},
		{func() { u.useValue("us", ".not") }, notUS},
		{func() { u.use(nameLink("i")) }, notUS},
		{func() { u.typeOver(".between [name=min]", "100"+kb.Enter) }, "(" + notUS + ") AND i >= 100"},
		{func() { u.typeOver("#q", "i > 5"+kb.Enter) }, "i > 5"},
		{u.clickCross, ""},
	} {
		step.take()
		u.shows(step.filter)
		afterEach()
	}
}

func (u *listUser) pageAndSort() {
	u.t.Helper()
	u.use(olderLink)
	u.shows("")
	u.is(`new URL(location).searchParams.has("before")`, "true")

	u.use(sortLink)
	u.shows("")
	u.is(`new URL(location).searchParams.has("sort")`, "true")
}

func checkNoControlLoads(u *listUser) {
	u.useEachFilter(func() { u.hasOpen("") })
	u.pageAndSort()
}

func checkNoLoadBesideAMessage(u *listUser) {
	seq := u.seqOfRow(1)
	u.use(rowCell(1))
	u.shows("")
	u.use(sortLink)
	u.shows("")
	u.hasOpen(seq)

	u.use(`document.querySelector("#shown a")`)
	u.shows("")
	u.useEachFilter(func() {
		if eval[string](u.t, u.ctx, `document.querySelector("#q").value`) != "" {
			u.hasOpen(seq)
		}
	})
	u.use(rowCell(1))
	u.shows("")
	u.pageAndSort()
}

func checkNoLoadForACause(u *listUser) {
	u.open("/failures")
	cause := awaited[string](u.t, u.ctx, "a cause", `document.querySelector("a[href*='cause=']")?.search`)
	u.start("/" + cause + "&facet=region&facet=tenant")
	id := eval[string](u.t, u.ctx, `new URL(location).searchParams.get("cause")`)

	u.useEachFilter(func() { u.hasInURL("cause", id) })
	u.pageAndSort()
	u.hasInURL("cause", id)
}

func checkRequestStartsAtOnce(u *listUser) {
	const looksBusy = `getComputedStyle(document.querySelector("#list")).opacity < 1`

	// No timer can run between the click and the count.
	u.whileHeld(func() {
		u.is(`(() => {
			const original = fetch;
			let requests = 0;
			window.fetch = (...request) => (requests++, original(...request));
			`+valueLine("acme")+`.querySelector(".check").click();
			window.fetch = original;
			return requests;
		})()`, "1")
		u.hasTicked("acme")
		u.is(`document.querySelector("#list").ariaBusy`, "true")
		u.awaitTrue("the list looks busy", looksBusy)
		u.picture("list-busy")
	})

	u.shows("tenant = 'acme'")
	u.is(`document.querySelector("#list").ariaBusy === "true"`, "false")
	u.awaitTrue("the list looks ready", "!("+looksBusy+")")
}

func checkFailureIsRepeated(u *listUser) {
	u.ignoreConsole()
	for name, handler := range map[string]http.HandlerFunc{
		"a proxy's error":    badGateway,
		"a proxy's 404":      http.NotFound,
		"a cut response":     func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "1000") },
		"the server is busy": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) },
	} {
		u.t.Log(name)
		u.start(tenantsOpen)
		u.gate.replaceNext(handler)
		u.useValue("acme", ".check")
		u.shows("tenant = 'acme'")
		u.is(`document.querySelector("#news").hidden`, "true")
		u.hasLoaded(0)
	}
}

func checkOtherAnswerLoads(u *listUser) {
	u.ignoreConsole()
	changed := func(old, new string) http.HandlerFunc {
		html := string(get(u.t, u.backend+tenantsOpen, http.StatusOK))
		if !strings.Contains(html, old) {
			u.t.Fatalf("the page has no %s", old)
		}
		return func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, strings.Replace(html, old, new, 1))
		}
	}

	for name, handler := range map[string]http.HandlerFunc{
		"a refusal":     func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "Unauthorized", http.StatusUnauthorized) },
		"a login":       func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<h1>Sign in</h1>") },
		"another run":   changed(`data-run="`, `data-run="x`),
		"other scripts": changed(`</head>`, `<script src="/new.js"></script></head>`),
	} {
		u.t.Log(name)
		u.start(tenantsOpen)
		u.gate.replaceNext(handler)
		u.useValue("acme", ".check")
		u.hasFilter("tenant = 'acme'")
		u.hasLoaded(1)
	}

	u.typeOver("#q", "tenant = ("+kb.Enter)
	u.reads("#q-error", "Invalid filter")
	u.hasLoaded(1)
}

func checkTypedTextStays(u *listUser) {
	u.start(tenantsOpen + "&facet=i")
	for i, field := range []string{"#q", ".between [name=max]", "#find"} {
		u.whileHeld(func() {
			u.useValue("eu", ".check")
			u.typeOver(field, "13"+kb.ArrowLeft)
		})
		u.awaitTrue("the list is shown", `!("updating" in document.documentElement.dataset)`)

		do(u.t, u.ctx, "type on", chromedp.KeyEvent("2"))
		u.is(fmt.Sprintf("document.querySelector(%q).value", field), "123")
		u.hasInURL("q", []string{"region = 'eu'", ""}[i%2])
	}
}

func checkRowAfterTick(u *listUser) {
	seq := u.seqOfRow(1)
	u.whileHeld(func() {
		u.useValue("globex", ".check")
		u.use(rowCell(1))
	})
	u.shows("tenant = 'globex'")
	u.hasOpen(seq)

	// This row is no match of the next filter.
	seq = u.seqOfRow(2)
	u.whileHeld(func() {
		u.useValue("eu", ".check")
		u.use(rowCell(2))
	})
	u.shows("tenant = 'globex' AND region = 'eu'")
	u.hasOpen(seq)

	// The list has moved to that message, so the URLs of its rows and of the close link must name its page.
	u.use(`document.querySelector("#close")`)
	u.shows("tenant = 'globex' AND region = 'eu'")
	u.use(rowCell(1))
	u.shows("tenant = 'globex' AND region = 'eu'")

	u.whileHeld(func() {
		u.useValue("eu", ".check")
		u.use(`document.querySelector("#close")`)
	})
	u.shows("tenant = 'globex'")
	u.hasOpen("")

	seq = u.seqOfRow(0)
	u.whileHeld(func() {
		u.use(rowCell(0))
		u.useValue("eu", ".check")
		u.use(rowCell(0))
		u.useValue("acme", ".check")
	})
	u.shows("tenant IN ('globex', 'acme') AND region = 'eu'")
	u.hasOpen(seq)
}

func checkChangesAddUp(u *listUser) {
	u.whileHeld(func() {
		u.typeOver("#q", "i > 5"+kb.Enter)
		u.useValue("acme", ".check")
	})
	u.shows("i > 5 AND tenant = 'acme'")

	u.whileHeld(func() {
		u.useValue("eu", ".check")
		u.use(nameLink("i"))
	})
	u.shows("i > 5 AND tenant = 'acme' AND region = 'eu'")
	u.hasInURL("facet", "region,tenant,i")

	u.whileHeld(func() {
		u.useValue("eu", ".check")
		u.use(sortLink)
		u.use(nameLink("i"))
		u.useValue("globex", ".check")
	})
	u.shows("i > 5 AND tenant IN ('acme', 'globex')")
	u.is(`new URL(location).searchParams.has("sort")`, "true")
	u.hasInURL("facet", "region,tenant")

	// The last of these has the filter that is shown, and must still undo the others.
	u.whileHeld(func() {
		u.useValue("initech", ".check")
		u.useValue("initech", ".check")
	})
	u.shows("i > 5 AND tenant IN ('acme', 'globex')")

	u.whileHeld(func() {
		u.clickCross()
		u.useValue("eu", ".check")
	})
	u.shows("region = 'eu'")

	// Another filter begins at its newest message.
	u.start(tenantsOpen)
	u.whileHeld(func() {
		u.use(olderLink)
		u.useValue("acme", ".check")
	})
	u.shows("tenant = 'acme'")
	u.hasInURL("before", "")
}

func checkTakersWait(u *listUser) {
	const (
		export   = `document.querySelector(".files summary")`
		more     = `document.querySelector("#list-menu summary")`
		redrive  = `document.querySelector("#redrive-list")`
		delChose = `document.querySelector("#choice [value=delete]")`
	)
	tookNothing := func(filter string) {
		u.t.Helper()
		u.shows(filter)
		u.is(`document.querySelector(".files").open`, "false")
		u.is(`document.querySelectorAll("[inert]").length`, "0")
		if got := u.gate.takes.Load(); got != 0 {
			u.t.Fatalf("got %d requests for an export or an action, want none", got)
		}
	}

	u.whileHeld(func() {
		u.useValue("acme", ".check")
		u.clickOver(export)
		u.clickOver(redrive)
		u.use(more)
		u.clickOver(`document.querySelector("#list-menu :is(a, button)")`)
		u.runScript(redrive + ".focus()")
		u.is(redrive+".contains(document.activeElement)", "false")
	})
	tookNothing("tenant = 'acme'")

	u.clickBox(u.seqOfRow(0), 0)
	u.reads("#choice", "Delete 1…")
	u.whileHeld(func() {
		u.use(nameLink("i"))
		u.clickOver(export)
		u.clickOver(delChose)
	})
	tookNothing("tenant = 'acme'")

	u.hitAmong("#choice button", "Clear")
	u.use(redrive)
	u.reads("main", fmt.Sprint("Redrive ", failedOrders/3, " messages"))
	u.hit("Cancel")
	u.awaitTrue("the plan has ended", `!document.querySelector("#step [value=confirm]")`)
	u.gate.loads.Store(0)
}

func checkChoiceOfRows(u *listUser) {
	const posted = `new FormData(document.querySelector("#choice")).getAll("m").filter(Boolean)`
	hasChosen := func(filter, values string) {
		u.t.Helper()
		u.shows(filter)
		u.is(posted, values)
		u.is(`[...document.querySelectorAll("#rows .pick input")].every((box) => box.checked === `+posted+`.includes(box.value))`, "true")
	}
	chooseFirst := func() string {
		u.t.Helper()
		u.clickBox(u.seqOfRow(0), 0)
		u.reads("#chosen", "1 chosen")
		return eval[string](u.t, u.ctx, "String("+posted+")")
	}

	chosen := chooseFirst()
	for _, control := range []string{nameLink("i"), olderLink, sortLink, `document.querySelector("#shown a")`} {
		u.use(control)
		hasChosen("", chosen)
	}
	u.hasChecked(fmt.Sprint(failedOrders))

	u.useValue("initech", ".check")
	hasChosen("tenant = 'initech'", "")
	u.travel(-1)
	hasChosen("", "")

	// A row of the list that the user has turned away from is not chosen in the next one.
	u.whileHeld(func() {
		u.useValue("acme", ".check")
		u.clickBox(u.seqOfRow(3), 0)
	})
	hasChosen("tenant = 'acme'", "")

	// The bar has no time range while rows are chosen, so the choice is made while the list is on its way.
	u.whileHeld(func() {
		u.use(`document.querySelector(".bar .range:has([name=last]) summary")`)
		u.use(`document.querySelector(".bar [name=last][value='1h']")`)
		chooseFirst()
	})
	hasChosen("tenant = 'acme'", "")

	// Each request for the last hour has another start.
	chosen = chooseFirst()
	u.use(nameLink("i"))
	hasChosen("tenant = 'acme'", chosen)
}

func checkHistoryOfLists(u *listUser) {
	const acme, acmeInEU = "tenant = 'acme'", "tenant = 'acme' AND region = 'eu'"
	u.useValue("acme", ".check")
	u.shows(acme)
	seq := u.seqOfRow(1)
	u.use(rowCell(1))
	u.shows(acme)
	u.useValue("eu", ".check")
	u.shows(acmeInEU)

	visitEntry := func(by int, filter, open string) {
		u.t.Helper()
		u.travel(by)
		u.shows(filter)
		u.hasOpen(open)
	}
	visitEntry(-2, acme, "")
	visitEntry(-1, "", "")
	visitEntry(2, acme, seq)
	visitEntry(1, acmeInEU, seq)

	// Back ends a tick that is on its way, and Forward ends a Back.
	u.whileHeld(func() {
		u.useValue("globex", ".check")
		u.travel(-1)
		u.travel(1)
	})
	u.shows(acmeInEU)
	u.hasOpen(seq)
	u.hasLoaded(0)

	u.runScript("window.isOld = true")
	u.leaveBy("location.reload()")
	u.awaitTrue("the page is loaded again", "!window.isOld && "+isSettled)
	u.shows(acmeInEU)
	u.hasLoaded(1)
	visitEntry(-1, acme, seq)
	visitEntry(-2, "", "")

	// A tick during Back applies to the entry that Back has led to.
	visitEntry(1, acme, "")
	u.whileHeld(func() {
		u.travel(-1)
		u.useValue("us", ".check")
	})
	u.shows("region = 'us'")
}

func TestNodeNewValuesAppearUnderARestingPointer(t *testing.T) {
	testtier.Exhaustive(t)
	a, site := serveFailedOrders(t)
	awaitCopy(t, site)
	u := visitList(t, site, "")

	// The lower of the two open names has the line that a new value of the upper one would push down.
	line := `[...document.querySelectorAll("#names [data-is]")].at(-1)`
	do(t, u.ctx, "point at the last value", browsertest.PointAtElement(line))
	const hovered = `((line) => line?.dataset.is + " at " + Math.round(line?.getBoundingClientRect().top))(document.querySelector("[data-is]:hover"))`
	before := eval[string](t, u.ctx, hovered)
	if strings.HasPrefix(before, "undefined") {
		t.Fatal("no value is under the pointer")
	}

	// These are the most frequent values at once, so the server lists them first.
	a.rejectOrders(failedOrders, 2*failedOrders, amqp.Table{"tenant": "aardvark", "region": "ap", "app-version": "2.0"})
	for _, element := range []string{valueLine("aardvark"), valueLine("ap"), `document.querySelector("[data-name*=app-version]")`} {
		u.awaitTrue("it appears: "+element, element+"?.checkVisibility()")
	}
	u.awaitTrue("all are counted", fmt.Sprintf(`%s.querySelector(".n").textContent === "%d"`, valueLine("ap"), failedOrders))
	u.is(hovered, before)
	u.picture("new-values")

	// The tick removes lines above the pointer.
	u.clickOver(`document.querySelector("[data-is]:hover .check")`)
	u.awaitTrue("the list is filtered", `location.search.includes("q=")`)
	u.is(hovered, before)
	u.hasLoaded(0)
}
