package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

func TestNodeEveryEngineKeepsAStandingListCurrent(t *testing.T) {
	testtier.Exhaustive(t)
	for _, engine := range []webdriver.Engine{webdriver.Chromium, webdriver.Firefox, webdriver.WebKit} {
		t.Run(string(engine), func(t *testing.T) { startStandingJourney(t, engine, true).travel() })
	}
	t.Run("without websockets", func(t *testing.T) { startStandingJourney(t, webdriver.Chromium, false).travel() })
}

// standingJourney has a queue whose message i has the header i. Its explorer's first read stalls until the test lets it go on.
type standingJourney struct {
	*listJourney

	link      *stallingLink
	published int
}

// stallingLink is the network between an explorer and its broker.
type stallingLink struct {
	flows chan struct{} // closed to end the stall
	down  atomic.Bool
	conns sync.Map
}

func (l *stallingLink) serve(client, server net.Conn) {
	const beforeStall = 30 << 10

	if l.down.Load() {
		return
	}
	l.conns.Store(client, nil)

	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	if _, err := io.CopyN(client, server, beforeStall); err == nil {
		<-l.flows
		_, _ = io.Copy(client, server)
	}
}

func (l *stallingLink) cut() {
	l.down.Store(true)
	for conn := range l.conns.Range {
		if client, ok := conn.(net.Conn); ok {
			_ = client.Close()
		}
	}
}

func startStandingJourney(t *testing.T, engine webdriver.Engine, passesWebsockets bool) *standingJourney {
	const backlog = 3000

	j := &standingJourney{listJourney: &listJourney{engineJourney: &engineJourney{t: t, engine: engine}}}
	j.Browser = webdriver.Start(t, engine)
	j.broker = startActing(t, sharedNode.Node(t))
	j.broker.boundQueue("orders", "topic", "shop", "order.*", nil)
	j.publishMore(backlog)
	j.broker.untilWaiting(t, "orders", backlog)

	j.link = &stallingLink{flows: make(chan struct{})}
	j.broker.proxyFrames(j.link.serve)
	j.explorer = startRestartable(t, j.broker.url, "orders", "--management", j.broker.management, "--accept", "shared-queue")
	j.explorer.saysBadGateway.Store(true)

	backend, err := url.Parse(j.explorer.site)
	noError(t, err)
	recorded := webdriver.RecordErrors(backend)
	j.proxy = startFaultyProxy(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !passesWebsockets {
			r.Header.Del("Upgrade")
		}
		recorded.ServeHTTP(w, r)
	}))
	j.site = j.proxy.site

	t.Cleanup(func() {
		if t.Failed() {
			j.picture("failed")
		}
		j.link.cut()
		j.explorer.stop()
	})
	return j
}

func (j *standingJourney) publishMore(n int) {
	j.broker.put("shop", "order.placed", j.published, j.published+n)
	j.published += n
}

func (j *standingJourney) travel() {
	j.step("sort during the first read", j.sortDuringRead)
	j.step("get new matches offered", j.getOffers)
	j.step("give bad times", j.giveBadTimes)
	j.step("type during a restart", j.typeDuringRestart)
	j.step("lose the broker", j.loseBroker)
	j.step("lose the open message in a restart", j.loseOpenMessage)
}

const (
	firstValue  = `$("#rows [data-seq] .col").innerText`
	shownOffer  = `$("#pill").hidden ? "" : $("#pill").innerText`
	storedTotal = `$("#total").innerText.match(/([\d,]+) messages/)[1].replace(",", "")`
	rowPlaces   = `$$("#rows [data-seq]").map((row) => row.dataset.seq + "@" + row.getBoundingClientRect().top).join()`
)

func (j *standingJourney) sortDuringRead() {
	stored := func() int { return getJSON[struct{ Stored int }](j.t, j.explorer.site+"/api/status").Stored }
	eventually.Value(j.t, hangTimeout, "a part is read", stored, func(n int) bool { return n > 100 })

	j.load("/?cols=i&sort=i")
	j.Click(".rows thead .col a.by", "")
	j.awaitParameter("sort", "i:desc")
	j.Await("the list has a part", fmt.Sprintf("%s < %d", storedTotal, j.published), true)

	close(j.link.flows)
	j.Await("the list is loaded again", firstValue, j.published-1)
	j.Await("it has all messages", storedTotal, j.published)
	j.Await("nothing is left to offer", shownOffer, "")
	j.awaitParameter("sort", "i:desc")
}

func (j *standingJourney) getOffers() {
	until := url.QueryEscape(time.Now().Add(time.Hour).Format(time.RFC3339))
	for _, list := range []string{"sort=i:desc", "before=100", "to=" + until} {
		j.load("/?cols=i&q=i>%3D0&" + list)
		if strings.HasPrefix(list, "sort") { // beside a message, the bar has no room for the offer
			j.Click("#rows [data-seq] .time a", "")
			j.Await("the message is open", `!!$("#inspector article")`, true)
			j.Resize(1000, 800)
		}
		j.Await("arrivals are copied", `$("#status").innerText.includes("Live")`, true)
		before := webdriver.Eval[string](j.Browser, rowPlaces)

		j.publishMore(70)
		j.Await("the new matches are offered", shownOffer, "Show 70 new")
		j.Await("the total is current", `$("#total strong").innerText.replace(",", "") + " " + `+storedTotal, fmt.Sprint(j.published, j.published))
		j.Await("no row has moved", rowPlaces, before)
		j.picture("offer-" + list[:2])

		j.Click("#pill button", "")
		j.Await("they are shown", firstValue, j.published-1)
		j.Await("the offer has gone", shownOffer, "")
		j.Resize(1440, 1000)
	}
}

func (j *standingJourney) giveBadTimes() {
	const menu = ".range:has(.presets) "

	for _, page := range []string{"/?cols=i", "/failures"} {
		j.Open(j.site + page)
		j.Await("the scripts have started", hasScripts+` && performance.getEntriesByType("resource").some((r) => r.name.includes("/timerange.")) &&
			(window.isFirstPage = true)`, true)
		j.Click(menu+"summary", "")
		j.Click(menu+"[name=from]", "")
		j.Type("2027-02-30" + webdriver.Enter)
		j.Await("the reason is beside From", `$("label:has([name=from]) + #bad-time").innerText`, "February 2027 has 28 days.")

		j.TypeWith(webdriver.Control, "a")
		j.Type("2020-02-03")
		j.Click(menu+"[name=to]", "")
		j.Type("2020-02-01")
		j.Click(menu+"button:not([name], [id])", "Show")
		j.Await("the reason is beside Until", `$("label:has([name=to]) + #bad-time").innerText.includes("swap them")`, true)
		j.Await("the page and the times stay", `window.isFirstPage && [$(".range [name=from]").value, $(".range [name=to]").value]`, "2020-02-03,2020-02-01")
		j.picture("bad-time")

		j.TypeWith(webdriver.Control, "a")
		j.Type("2020-02-04" + webdriver.Enter)
		j.Await("the range applies", `location.search.includes("to=2020-02-04") && !$("#bad-time") && document.readyState === "complete" && `+hasScripts, true)
	}
}

func (j *standingJourney) typeDuringRestart() {
	for _, list := range []string{"/?cols=i", "/?cols=i&sort=i"} {
		j.load(list)
		j.Click("#q", "")
		j.Type("i > 29")
		j.explorer.stop()
		j.explorer.start()

		j.Await("the restart is said", `!window.isFirstPage && $("#news").innerText.startsWith("headerglass restarted at")`, true)
		j.Await("the text and the focus stay", `document.activeElement.value`, "i > 29")
		j.Await("the list has all messages", storedTotal, j.published)
		j.Type("99" + webdriver.Enter)
		j.Await("the filter applies", shownTotal, j.published-3000)
	}
}

func (j *standingJourney) loseOpenMessage() {
	for _, leave := range []string{"#close", ".rows thead .col a.by"} {
		j.load("/?cols=i&sort=i")
		j.Click("#rows [data-seq] .time a", "")
		j.Await("the oldest message is open", `!!$("#inspector article")`, true)
		oldest := webdriver.Eval[string](j.Browser, firstValue)

		j.explorer.stop()
		_, took, err := j.broker.ch.Get("orders", true)
		if !took || err != nil {
			j.t.Fatalf("the oldest message was not taken: %v", err)
		}
		j.explorer.start()

		j.Await("the notice says so", `$("#news").innerText.includes("does not have the open message")`, true)
		j.Await("the list and the message stay", `window.isFirstPage && !!$("#inspector article") && `+firstValue, oldest)
		j.picture("gone")

		j.Click(leave, "")
		j.Await("the list of the new run is shown", `!window.isFirstPage && $("html").dataset.view === "list" && $$("#rows [data-seq]").length`, 50)
		j.Await("the restart is said", `$("#news").innerText.startsWith("headerglass restarted at")`, true)
	}
}

func (j *standingJourney) loseBroker() {
	j.load("/?cols=i&sort=i")
	j.Await("it is live", `$("#status").innerText.includes("Live")`, true)

	j.link.cut()
	j.Await("the broker is missed", `/reconnecting/i.test($("#broker").innerText) && !$("#status").innerText.includes("Live")`, true)
	j.picture("no-broker")

	j.link.down.Store(false)
	j.Await("it is live again", `window.isFirstPage && $("#status").innerText.includes("Live")`, true)
}
