package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp/kb"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// offeredQueues returns the checkboxes of the page of unopened queues, the checked ones with a plus.
func offeredQueues(page string) string {
	var names []string
	for _, box := range regexp.MustCompile(`name="queue" value="[^"/]*/([^"]*)"( checked)?`).FindAllStringSubmatch(page, -1) {
		names = append(names, box[1]+strings.Replace(box[2], " checked", "+", 1))
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

// subscribeIdly returns once a consumer holds one message of the queue, of which n wait.
func (a *actingOn) subscribeIdly(queue string, n int) (stop func()) {
	stop = a.work(queue, 1, func(*amqp.Channel, amqp.Delivery) {})
	a.untilWaiting(a.t, queue, n-1)
	return stop
}

func TestNodeCompatSearchReadsOnlyQueuesThatNeedNoConsent(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	const each = 3
	for _, queue := range []string{"orders.dlq", "late.dlq", "invoices", "unchosen", "busy", "late", "secret"} {
		a.fill(t, queue, false, nil, each)
	}
	a.fill(t, "retry", false, amqp.Table{"x-message-ttl": 3600000, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "busy"}, each)
	a.fill(t, "counted.dlq", false, amqp.Table{"x-queue-type": "quorum"}, each)
	a.subscribeIdly("busy", each)

	address := a.user("-searcher", "made-up", "management", false)
	a.permit(a.vhost+"-searcher", ".*", ".*", "^(?!secret)")
	site, end := startPicking(t, address, "--management", a.management)
	const search = "?q=i+%3D+2"

	offer := "invoices late late.dlq+ orders.dlq+ unchosen"
	if a.freeRequeue {
		offer = "counted.dlq+ " + offer
	}
	var page string
	eventually.Equal(t, hangTimeout, "the offer", func() string {
		page = string(get(t, site+"/queues/unopened"+search, http.StatusOK))
		return offeredQueues(page)
	}, offer)
	token := regexp.MustCompile(`name="token" value="([^"]+)"`).FindStringSubmatch(page)[1]

	list := string(get(t, site+"/"+search, http.StatusOK))
	for _, text := range []string{"busy</bdi></a> (in use)", "retry</bdi></a> (a delay queue)", "1 of them cannot be opened"} {
		if !strings.Contains(list, text) {
			t.Errorf("the search does not say %q: %s", text, list)
		}
	}
	if strings.Contains(list+page, "secret") {
		t.Error("a queue is named that the user may not read")
	}

	// Two queues gain a consumer. The form comes twice, and has more than was offered.
	a.subscribeIdly("late", each)
	a.subscribeIdly("late.dlq", each)
	form := url.Values{"token": {token}}
	for _, queue := range []string{"orders.dlq", "invoices", "late", "late.dlq", "busy", "retry", "secret", "missing"} {
		form.Add("queue", url.PathEscape(a.vhost)+"/"+queue)
	}
	var clicks sync.WaitGroup
	for range 2 {
		clicks.Go(func() { postForm(t, site+"/queues/unopened"+search, form) })
	}
	clicks.Wait()

	eventually.Equal(t, hangTimeout, "the matches", func() int {
		list = string(get(t, site+"/"+search, http.StatusOK))
		if strings.Contains(list, "data-reload") {
			return 0
		}
		return strings.Count(list, " data-seq=")
	}, 2)
	for _, text := range []string{"late</bdi></a> (in use)", "late.dlq</bdi></a> (in use)"} {
		if !strings.Contains(list, text) {
			t.Errorf("after the choice, the search does not say %q: %s", text, list)
		}
	}
	if open := getJSON[struct{ Sources []struct{ Name string } }](t, site+"/api/sources").Sources; len(open) != 2 {
		t.Errorf("got the sources %v, want orders.dlq and invoices", open)
	}

	end()
	for queue, want := range map[string][2]int{ // waiting, and marked
		"orders.dlq": {each, each}, "invoices": {each, each},
		"unchosen": {each, 0}, "secret": {each, 0}, "retry": {each, 0}, "counted.dlq": {each, 0},
		"busy": {each - 1, 0}, "late": {each - 1, 0}, "late.dlq": {each - 1, 0},
	} {
		if marked := a.markedIn(queue, want[0]); marked != want[1] {
			t.Errorf("%s has %d marked messages, want %d", queue, marked, want[1])
		}
	}
}

func TestNodeOrderIsFoundInQueuesThatWereNotOpen(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	ofOrder := func(m *amqp.Publishing) { m.Body = fmt.Appendf(nil, `{"order":"ORD-104%s"}`, m.MessageId) }
	depths := map[string]int{"orders.dlq": 5, "invoices": 4, "emails": 9, "busy": 6, "w0": 3, "w1": 3, "w2": 3, "w3": 3}
	for queue, n := range depths {
		a.queue(queue, nil)
		a.put("", queue, 0, n, ofOrder)
		a.untilWaiting(t, queue, n)
	}
	a.subscribeIdly("busy", depths["busy"])
	site, end := startPicking(t, a.url, "--management", a.management)
	eventual(t, "the statistics have every queue", func() bool {
		page := string(get(t, site+"/queues", http.StatusOK))
		return strings.Contains(page, "1 consumer") && strings.Count(page, "no consumer") == 6
	})

	user := visit(t, site)
	user.open("/queues")
	user.reads("#other-queues tbody tr", "emails")
	user.audit("queues-sorted")

	// The pointer rests on a figure, beside any link, while the last queue becomes the fullest.
	do(t, user.ctx, "point at a row", browsertest.PointAtElement(`document.querySelector("#other-queues tbody td:last-child")`))
	a.put("", "w3", 30, 40, ofOrder)
	depths["w3"] += 10
	user.reads("#other-queues tbody tr:nth-child(7) td:last-child", "13")
	user.pointAt(1, 300)
	user.reads("#other-queues tbody tr", "w3")

	user.hitAmong("#other-queues a", "Queue")
	user.reads("#other-queues tbody tr", "busy")
	user.awaitTrue("the heading keeps the focus", `document.activeElement.id === "other-queues-name"`)

	for _, queue := range []string{"w0", "w1", "w2", "w3"} {
		user.click(queue)
		user.awaitRows(depths[queue])
		user.click("Queues")
	}
	do(t, user.ctx, "search", browsertest.Click("#q"), browsertest.SendKeys("#q", "ORD-1042"+kb.Enter))
	user.click("Search for messages")
	user.awaitRows(4)
	user.reads("#left-out", "This leaves out 4 queues with waiting messages. 3 of them seem unused, and have 18 messages.")
	user.audit("search-left-out")

	user.click("Choose queues to search…")
	user.audit("search-choice")
	user.hitAmong("label", "invoices")
	user.click("Read and search")
	user.awaitRows(6)
	user.reads("#left-out", "This leaves out 2 queues")

	user.hitAmong("#left-out a", "busy")
	user.click("Open queue")
	user.hitAmong(".picker summary", "busy")
	user.click("All queues")
	user.awaitRows(6)
	user.reads("#left-out", "Searched only in part: busy (5 not read")
	user.audit("search-in-part")

	user.leave()
	end()
	for queue, n := range map[string]int{"emails": depths["emails"], "busy": depths["busy"] - 1} {
		if marked := a.markedIn(queue, n); marked > 0 {
			t.Errorf("%s has %d marked messages", queue, marked)
		}
	}
}

// A worker takes one message and another arrives, so the depth is as it was read.
func TestNodeSearchNamesAQueueThatHasChangedSinceItsRead(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	const each = 3
	a.fill(t, "invoices", false, nil, each)
	// Otherwise the second read asks first if the statistics have shown the worker by then.
	site, end := startPicking(t, a.url, "--management", a.management, "--accept", "shared-queue")
	const search = "?q=i+%3E%3D+0"

	var page string
	eventually.Equal(t, hangTimeout, "the offer", func() string {
		page = string(get(t, site+"/queues/unopened"+search, http.StatusOK))
		return offeredQueues(page)
	}, "invoices")
	token := regexp.MustCompile(`name="token" value="([^"]+)"`).FindStringSubmatch(page)[1]

	awaitSearch := func(want string) {
		t.Helper()
		eventually.Equal(t, hangTimeout, "the search", func() string {
			page = string(get(t, site+"/"+search, http.StatusOK))
			why := getJSON[struct{ Coverage struct{ Why string } }](t, site+"/api/count"+search).Coverage.Why
			named := regexp.MustCompile(`invoices</bdi></a> (\([^)]*\))`).FindStringSubmatch(page + "invoices</bdi></a> ()")[1]
			return fmt.Sprintf("%d rows %s %q", strings.Count(page, " data-seq="), named, why)
		}, want)
	}
	postForm(t, site+"/queues/unopened"+search, url.Values{"token": {token}, "queue": {url.PathEscape(a.vhost) + "/invoices"}})
	awaitSearch(`3 rows () ""`)

	a.untilWaiting(t, "invoices", each)
	_, _, err := a.ch.Get("invoices", true)
	noError(t, err)
	awaitSearch(`3 rows (changed since it was read) "stale"`)
	a.put("", "invoices", each, each+1)
	a.untilWaiting(t, "invoices", each)
	awaitSearch(`3 rows (changed since it was read) "stale"`)

	wantSaid(t, page, "Choose queues to search")
	wantSaid(t, string(get(t, site+"/queues/unopened"+search, http.StatusOK)), `name="again" value="invoices">`, "changed since it was read")

	var clicks sync.WaitGroup
	for range 2 {
		clicks.Go(func() {
			postForm(t, site+"/queues/unopened"+search, url.Values{"token": {token}, "again": {"invoices"}})
		})
	}
	clicks.Wait()
	awaitSearch(`3 rows () ""`)
	wantSaid(t, page, `data-seq="invoices:4"`)

	end()
	a.untilWaiting(t, "invoices", each)
}
