package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// A list outlasts an outage, and nothing else outlasts its list.
func TestNodeEveryEngineKeepsItsList(t *testing.T) {
	testtier.Exhaustive(t)
	for _, engine := range []webdriver.Engine{webdriver.Chromium, webdriver.Firefox, webdriver.WebKit} {
		t.Run(string(engine), func(t *testing.T) { keepList(t, engine) })
	}
}

func keepList(t *testing.T, engine webdriver.Engine) {
	j := startListJourney(t, engine)
	j.forgetOldLists()
	j.outlastOutages()
}

// listJourney is an engineJourney whose explorer can fail. Its browser is in Tokyo.
type listJourney struct {
	*engineJourney

	explorer *restartable
	proxy    *faultyProxy
}

func startListJourney(t *testing.T, engine webdriver.Engine) *listJourney {
	const backlog = 150

	j := &listJourney{engineJourney: &engineJourney{t: t, engine: engine, data: newOrdinaryData(1)}}
	j.data.now = ordinaryStart()
	j.Browser = webdriver.Start(t, engine, "TZ=Asia/Tokyo")
	j.broker = startActing(t, sharedNode.Node(t))
	j.broker.boundQueue("orders", "topic", "shop", "order.*", nil)
	j.publishOrders(backlog, nil)
	j.broker.untilWaiting(t, "orders", backlog)

	j.explorer = startRestartable(t, j.broker.url, "orders", "--management", j.broker.management, "--allow-actions", "--journal", t.TempDir())
	j.explorer.saysBadGateway.Store(true)
	awaitRead(t, j.explorer.site, backlog)
	backend, err := url.Parse(j.explorer.site)
	noError(t, err)
	j.proxy = startFaultyProxy(t, webdriver.RecordErrors(backend))
	j.site = j.proxy.site

	t.Cleanup(func() {
		if t.Failed() {
			j.picture("failed")
		}
		j.explorer.stop()
	})
	return j
}

// load is openList for any list.
func (j *listJourney) load(path string) {
	j.t.Helper()
	j.Open(j.site + path)
	j.awaitLoad()
}

func (j *listJourney) awaitLoad() {
	j.t.Helper()
	j.Await("a page is loaded", `!window.isFirstPage && document.readyState === "complete" && !!$("#keys[data-ready]") && `+
		hasScripts+` && (window.isFirstPage = true)`, true)
}

// hasScripts is true once the scripts have come that a page fetches after its start. An outage before that would fail
// their imports, which the browser reports as errors.
const hasScripts = `[
	"pulse", "drop", $("html[data-heartbeat]") && "heartbeat", $("#tracing-notice") && "tracing", $("#inspector") && "pagekeys",
	...($("#rows") ? ["columns", "alike", "exports", "facets", "ranking", "lines", "newtab", "standing", "restart", "timerange"] : []),
].every((name) => !name || performance.getEntriesByType("resource").some((r) => r.name.includes("/" + name + ".")))`

// awaitParameter waits for a list with this parameter, which must have come without a page load.
func (j *listJourney) awaitParameter(name string, want string) {
	j.t.Helper()
	j.Await("the parameter "+name, fmt.Sprintf(`$("html[data-updating]") ? "on its way" : new URL(location).searchParams.getAll(%q)`, name), want)
	j.Await("no page was loaded", `window.isFirstPage`, true)
}

// notices is all that the page says of its connection.
const notices = `$$("#news, #behind, #toast, #session, .problem").filter((e) => e.offsetWidth).map((e) => e.innerText)`

// awaitOutage expects the list as it was, readable, and one notice.
func (j *listJourney) awaitOutage(reason string) {
	j.t.Helper()
	j.Await("one notice says "+reason, fmt.Sprintf(`((all) => (all.length === 1 && all[0].includes(%q)) || all)(%s)`, reason, notices), true)
	j.Await("the list stays", `window.isFirstPage && $$("#rows [data-seq]").length`, 50)
	j.Await("it is not dimmed", `getComputedStyle($("#list")).opacity`, 1)
	j.Await("it is not called live", `$("#status").innerText.includes("Live")`, false)
}

func (j *listJourney) endOutage() {
	j.t.Helper()
	j.proxy.fail(nil)
	j.Await("the notice goes", notices, "")
}

func (j *listJourney) outlastOutages() {
	j.step("tick and open while connections are cut", func() { j.clickDuringOutage(cutConnection, "cannot be reached") })
	j.step("tick and open while a proxy answers", func() { j.clickDuringOutage(badGateway, "a proxy answers 502") })
	j.step("get no answer", j.getNoAnswer)
	j.step("leave an older page as the server ends", j.leaveOlderPage)
	j.step("leave a page before it has noticed the outage", j.leaveUnaware)
	j.step("rest on a sorted list during a restart", j.restDuringRestart)
	j.signInAgain() // last, since the browser reports the redirect to another site
}

func (j *listJourney) tick(region string) {
	j.t.Helper()
	j.Click(fmt.Sprintf(`%s.check[aria-label=%q]`, sidebarName("region"), region), "")
}

func (j *listJourney) clickDuringOutage(fault http.HandlerFunc, reason string) {
	j.load("/?facet=region")
	j.proxy.fail(fault)
	j.tick("eu-west-1")
	j.awaitOutage(reason)
	j.picture("outage")

	j.Click("#sections a", "Breakdown")
	j.awaitOutage("repeat your click")
	j.PointAt(".rows thead a", "") // which loads a script
	j.tick("us-east-1")
	j.endOutage()
	j.awaitList(j.countWith("region", "eu-west-1", "us-east-1"))
	j.Await("the script has come", `!!$(".rows thead .edge")`, true)

	j.proxy.fail(fault)
	seq := webdriver.Eval[string](j.Browser, `$("#rows [data-seq]").dataset.seq`)
	j.Click("#rows [data-seq] .time a", "")
	j.awaitOutage(reason)
	j.endOutage()
	j.Await("the message opens", `window.isFirstPage && $("#inspector article").dataset.seq`, seq)
	j.CheckErrors()
}

func (j *listJourney) getNoAnswer() {
	// The timeouts of outage.js would take half a minute.
	const hurry = `((set) => !!(window.setTimeout = (run, ms, ...rest) => set(run, ms >= 8000 && ms % 1000 === 0 ? ms / 20 : ms, ...rest)))(setTimeout)`

	j.load("/?facet=region")
	webdriver.Eval[bool](j.Browser, hurry)
	j.proxy.fail(neverAnswer(j.t))
	j.tick("eu-west-1")
	j.awaitOutage("does not answer")
	j.endOutage()
	j.awaitList(j.countWith("region", "eu-west-1"))
}

func (j *listJourney) leaveOlderPage() {
	j.load("/?view=list")
	j.Click(".pager [rel=next]", "")
	j.Await("the older page is shown", `!$("#live[data-url]")`, true)
	j.PointAt("#sections a", "Breakdown")
	j.proxy.fail(cutConnection)
	j.Click("#sections a", "Breakdown")
	j.awaitOutage("repeat your click")

	j.endOutage()
	j.Await("it is live again", `window.isFirstPage && $("#status").innerText.includes("Live")`, true)
	j.Click("#sections a", "Breakdown")
	j.Await("the link leads on", `!window.isFirstPage && $("#sections [aria-current]").innerText.trim()`, "Breakdown")
}

func (j *listJourney) leaveUnaware() {
	for _, c := range []struct{ path, control string }{
		{"/?view=list", "#kinds"},
		{"/kinds", "#messages"},
		{"/actions", "[value=delete]"},
	} {
		j.Open(j.site + c.path)
		j.Await("the scripts have started", hasScripts+` && (window.isFirstPage = true)`, true)
		j.PointAt(c.control, "")
		j.proxy.fail(badGateway)
		j.Click(c.control, "")
		j.Await("the page stays", `window.isFirstPage && $("#news").innerText.includes("repeat your click")`, true)
		j.endOutage()
	}
}

func (j *listJourney) restDuringRestart() {
	j.load("/?sort=amount")
	j.Click(".pager [rel=next]", "") // a restart forgets such a page's cursor
	j.Await("the second page is shown", `!$("html[data-updating]") && /before=|after=/.test(location.search)`, true)
	run := webdriver.Eval[string](j.Browser, `$("#live").dataset.run`)
	j.explorer.stop()
	j.awaitOutage("cannot be reached")

	j.Click("#rows .pick input", "")
	j.Click("#choice [value=delete]", "")
	j.awaitOutage("repeat your click")

	j.explorer.start()
	j.Await("the list is of the new run", fmt.Sprintf(`$("#live").dataset.run !== %q && location.search.includes("sort=amount")`, run), true)
	j.Await("it has all messages", shownTotal, len(j.sent))
	j.Await("the restart is said", notices+`.join().startsWith("headerglass restarted at")`, true)
}

func (j *listJourney) signInAgain() {
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "<html><h1>Sign in</h1></html>")
	}))
	j.t.Cleanup(provider.Close)

	for _, control := range []string{sidebarName("region") + ".check", "#rows [data-seq] .time a", "#sections a:not([aria-current])"} {
		j.t.Log("sign in after a click on", control)
		j.proxy.fail(nil)
		j.load("/?facet=region")
		j.proxy.fail(func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, provider.URL, http.StatusFound) })
		if strings.HasPrefix(control, "#sections") {
			j.Await("the feed has ended", notices+".length", 1)
		}
		j.Click(control, "")
		j.Await("the provider asks", `location.origin + " " + $("h1").innerText`, provider.URL+" Sign in")
	}
}
