package main

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// putEvenTraffic publishes the messages of the hour that has just ended. Every second one is from a publisher that
// sets no timestamp.
func (a *actingOn) putEvenTraffic(n int, change ...func(*amqp.Publishing)) {
	start := time.Now().Add(-time.Hour)
	for i := range n {
		a.put("", "q", i, i+1, append(change, func(m *amqp.Publishing) {
			m.Body = nil // the length of a number would change
			m.AppId = "payments"
			if i%2 == 0 {
				m.AppId = "checkout"
				m.Timestamp = start.Add(time.Hour * time.Duration(i) / time.Duration(n))
			}
		})...)
	}
	a.untilWaiting(a.t, "q", n)
}

func pageText(t *testing.T, address string) string {
	t.Helper()
	return html.UnescapeString(string(get(t, address, http.StatusOK)))
}

const listTotal = `id="total".*?<strong>\s*(\d+)`

// awaitInPage returns the matches of a pattern in a list's counts or chart, which a busy machine leaves to a second request.
func awaitInPage(t *testing.T, address, pattern string) (matches [][]string) {
	t.Helper()
	eventual(t, address+" has "+pattern, func() bool {
		matches = regexp.MustCompile("(?s)"+pattern).FindAllStringSubmatch(pageText(t, address), -1)
		return matches != nil
	})
	return matches
}

// inPage returns the first group of a pattern, or "".
func inPage(page, pattern string) string {
	if found := regexp.MustCompile("(?s)" + pattern).FindStringSubmatch(page); found != nil {
		return found[1]
	}
	return ""
}

// expectNoTime checks that a page counts so many messages without a time, and that its link leads to as many.
func expectNoTime(t *testing.T, site, path string, want int) (page string) {
	t.Helper()
	says := func() string {
		page = pageText(t, site+path)
		return strings.TrimSpace(inPage(page, `class="no-time"[^>]*>(.*?)</a>`))
	}
	eventually.Value(t, hangTimeout, fmt.Sprint(path, " has ", want, " without a time"), says, func(text string) bool {
		return text == fmt.Sprint(want, " have no time but that of reading")
	})

	if got := awaitInPage(t, site+inPage(page, `class="no-time" href="(.*?)"`), listTotal)[0][1]; got != fmt.Sprint(want) {
		t.Errorf("the link of %s leads to %q messages, want %d", path, got, want)
	}
	return page
}

func TestNodeABacklogWithoutTimesHasNoRise(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.putEvenTraffic(1200)
	w, end := a.follow(a.url, "q", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 1200)

	list := expectNoTime(t, w.site, "/?view=list", 600)
	if got := inPage(list, `<svg[^>]*aria-label="(\d+) arrivals`); got != "600" {
		t.Errorf("the chart has %q messages, want 600", got)
	}
	if rows, marked := strings.Count(list, "data-seq="), strings.Count(list, `class="read"`); rows == 0 || marked != (rows+1)/2 {
		t.Errorf("%d of %d rows are marked as read, want every second one", marked, rows)
	}
	expectNoTime(t, w.site, "/?time=received&facet=%24app_id", 600)
	expectNoTime(t, w.site, "/?q=i+%3C+100", 50)

	if rise := inPage(expectNoTime(t, w.site, "/kinds", 600), `id="rise"(.*?)</a>`); rise != "" {
		t.Errorf("even traffic has a rise: %s", rise)
	}
	since := url.QueryEscape(time.Now().Add(-20 * time.Minute).Format(time.RFC3339))
	if changes := inPage(expectNoTime(t, w.site, "/kinds?since="+since, 600), `id="changes"(.*?)</section>`); !strings.Contains(changes, "Nothing changed") {
		t.Errorf("even traffic has changed: %s", changes)
	}

	var counted uint64
	for _, n := range getJSON[struct{ Counts []uint64 }](t, w.site+"/api/histogram?time=event").Counts {
		counted += n
	}
	if counted != 1200 {
		t.Errorf("the API's histogram has %d messages, want all 1200", counted)
	}

	// Only a pass can read these, as it has read the backlog.
	arrived := time.Now()
	a.put("", "q", 1200, 1600)
	awaitRead(t, w.site, 1600)
	breakdown := expectNoTime(t, w.site, "/kinds?time=event", 600)
	rise, err := time.Parse(time.RFC3339, inPage(breakdown, `id="rise".*?datetime="(.*?)"`))
	if err != nil || rise.Sub(arrived).Abs() > 2*time.Minute {
		t.Errorf("the rise is at %v (%v), want about %v", rise, err, arrived)
	}

	// The last bar may cover the first read too.
	bar := awaitInPage(t, w.site+"/?time=event", `<a href="([^"]*)" tabindex="-1"><title>(\d+) in`)
	for _, b := range bar[len(bar)-3:] {
		if got := awaitInPage(t, w.site+b[1], listTotal)[0][1]; got != b[2] {
			t.Errorf("a bar of %s leads to %q messages: %s", b[2], got, b[1])
		}
	}
}

func TestNodeOnlyWaitingMessagesHaveNoTime(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	start := func(t *testing.T, args amqp.Table, n int) *actingOn {
		t.Parallel()
		a := startActing(t, sharedNode.Node(t))
		a.queue("plain", args)
		a.put("", "plain", 0, n)
		a.untilWaiting(t, "plain", n)
		return a
	}
	expect := func(t *testing.T, site string, waited, firstArrival, all int) {
		t.Helper()
		awaitMatches(t, site, "", all)
		awaitMatches(t, site, "$no_time = true", waited)
		awaitMatches(t, site, fmt.Sprint("$no_time = true AND i >= ", firstArrival), 0)
	}

	for name, flags := range map[string][]string{
		"followed": nil,
		"held":     {"--mode", "peek"},
		"drained":  {"--mode", "drain", "--history", t.TempDir() + "/h"},
	} {
		t.Run(name, func(t *testing.T) {
			a := start(t, nil, 30)
			w, end := a.follow(append([]string{a.url, "plain", "--management", a.management}, flags...)...)
			defer end()
			expect(t, w.site, 30, 30, 30)
			if page := expectNoTime(t, w.site, "/?view=list", 30); strings.Contains(inPage(page, `id="chart"(.*?)</section>`), "<svg") {
				t.Error("there is a chart although no message has a time")
			}

			a.put("", "plain", 30, 40)
			expect(t, w.site, 30, 30, 40)
		})
	}

	t.Run("empty at first", func(t *testing.T) {
		a := start(t, nil, 0)
		w, end := a.follow(a.url, "plain", "--management", a.management)
		defer end()
		awaitStatus(t, w.site, "Live")
		a.put("", "plain", 0, 10)
		expect(t, w.site, 0, 0, 10)
	})

	for name, args := range map[string]amqp.Table{"deep": nil, "deep quorum": {"x-queue-type": "quorum"}} {
		t.Run(name, func(t *testing.T) {
			a := start(t, args, 10_300)
			w, end := a.follow(a.url, "plain", "--management", "off", "--accept", "redelivery-count", "--accept", "unknown-limit")
			defer end()
			awaitReadOfWindow(t, w.site, 10_000, 300)
			a.put("", "plain", 10_300, 10_320)
			awaitReadOfWindow(t, w.site, 10_000, 320)

			w.post("/queues", url.Values{"do": {"scan"}}, nil)
			expect(t, w.site, 10_300, 10_300, 10_320)
		})
	}

	t.Run("in use", func(t *testing.T) {
		a := start(t, nil, 30)
		noError(t, a.ch.QueueBind("plain", "k", "amq.direct", false, nil))
		noError(t, a.ch.Qos(1, 0, false))
		_, err := a.ch.Consume("plain", "stuck", false, false, false, false, nil)
		noError(t, err)
		a.untilWaiting(t, "plain", 29)

		w, end := a.follow(a.url, "plain", "--management", a.management)
		defer end()
		awaitCopy(t, w.site)
		a.put("amq.direct", "k", 30, 40)
		awaitMatches(t, w.site, isCopied, 10)

		w.post("/queues", url.Values{"do": {"read"}}, nil)
		expect(t, w.site, 29, 30, 39)
	})

	t.Run("restarted", func(t *testing.T) {
		a := start(t, nil, 30)
		args := []string{a.url, "plain", "--management", a.management, "--history", t.TempDir() + "/h"}
		w, end := a.follow(args...)
		awaitRead(t, w.site, 30)
		a.put("", "plain", 30, 40)
		awaitRead(t, w.site, 40)
		end()

		a.put("", "plain", 40, 45)
		a.untilWaiting(t, "plain", 45)
		w, end = a.follow(args...)
		defer end()
		awaitRead(t, w.site, 45)
		awaitMatches(t, w.site, "$no_time = true AND (i < 30 OR i >= 40)", 35)
		expectNoTime(t, w.site, "/?view=list", 35)
	})
}

func TestNodeFailuresWithoutATimeDoNotRise(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	failure := func(text string) func(*amqp.Publishing) {
		return func(m *amqp.Publishing) {
			m.Headers["x-exception-message"] = text
			m.Headers["x-exception-stacktrace"] = "java.lang.IllegalStateException: " + text
		}
	}
	a.putEvenTraffic(600, failure("timed out"))
	a.put("", "q", 600, 640, failure("no such customer"))
	for i := range 100 { // so that most failures record a time
		sent := time.Now().Add(-time.Hour + time.Duration(i)*36*time.Second)
		a.put("", "q", 640+i, 641+i, failure("locked"), func(m *amqp.Publishing) { m.Timestamp = sent })
	}
	a.untilWaiting(t, "q", 740)

	w, end := a.follow(a.url, "q", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 740)

	causes := inPage(expectNoTime(t, w.site, "/failures", 340), `id="cause-list"(.*?)</table>`)
	if strings.Contains(causes, "since ") || strings.Contains(causes, "rising") || strings.Count(causes, ">no time<") != 1 {
		t.Errorf("want no rise, and one cause without a time: %s", causes)
	}

	cause := inPage(causes, `href="([^"]*)">(?:[^<]|<[^a])*no such customer`)
	if page := expectNoTime(t, w.site, cause, 40); !strings.Contains(page, "do not record when they failed") {
		t.Errorf("the cause has a time: %s", inPage(page, `class="lead">(.*?)</p>`))
	}
}

func TestNodeTheChartAndTheMarkFit(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 1, func(m *amqp.Publishing) { m.Timestamp = time.Now().Add(-50 * time.Hour) })
	a.put("", "q", 1, 3)
	a.untilWaiting(t, "q", 3)
	w, end := a.follow(a.url, "q", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 3)

	p := visit(t, w.site)
	p.reads("#chart", "2 have no time")
	if got := eval[int](t, p.ctx, `document.querySelector(".bar").offsetHeight`); got != 40 {
		t.Errorf("the bar is %d px high, want 40", got)
	}
	const whole = `(e) => e.offsetWidth > 0 && e.scrollWidth <= e.clientWidth`
	p.awaitTrue("the chart names its ends", `[...document.querySelectorAll("#chart .ends time")].filter(`+whole+`).length === 2`)
	p.audit("no-time")

	for _, width := range []int64{390, 1280} {
		noError(t, browsertest.Viewport(p.ctx, width, 800, "light"))
		p.awaitTrue(fmt.Sprint("the marks fit at ", width), `[...document.querySelectorAll("#rows .read")].filter((mark) =>
			mark.offsetWidth > 0 && mark.getBoundingClientRect().right <= mark.closest("th").getBoundingClientRect().right).length === 2`)
	}

	a.put("", "q", 3, 4)
	p.awaitTrue("a live row is marked too", `document.querySelectorAll("#rows .read").length === 3`)
	p.awaitTrue("the live chart has the arrival", `document.querySelectorAll("#chart svg a").length === 2`)
	const lastBar = `((element, box = element.getBoundingClientRect()) =>
		({element, x: box.right - 2, y: box.top + 5}))(document.querySelector("#chart svg"))`
	do(t, p.ctx, "click the last bar", browsertest.ClickElement(lastBar))
	p.awaitRows(1)
	p.leave()
}

func TestNodeQueryFindsNoRiseAtTheTimeOfReading(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const (
		messages = 1000
		span     = 72 * time.Hour
	)
	a := startActing(t, sharedNode.Node(t))
	start := time.Now().Add(-span)
	for i := range messages {
		a.put("", "q", i, i+1, func(m *amqp.Publishing) {
			m.Headers = amqp.Table{"x-exception-message": "timed out"}
			if i%20 != 0 {
				m.Timestamp = start.Add(span * time.Duration(i) / messages)
			}
		})
	}
	a.untilWaiting(t, "q", messages)

	file := filepath.Join(a.dir, "q.jsonl")
	a.ask(exitOK, "export", "--queue", "q", "--out", file)
	ofQueue, _ := a.ask(exitOK, "query", "--queue", "q", "--failures")
	for _, out := range []string{ofQueue, asked(t, "", "query", file, "--failures")} {
		wantSaid(t, out, `{"count":1000,`, `"since":null`)
	}
	a.expectOnly(map[string]int{"q": messages})
}
