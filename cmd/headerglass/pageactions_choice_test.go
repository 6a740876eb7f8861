package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/browsertest"
)

const shiftKey = 8

func (p *newcomer) pressKey(key string, modifiers int64) {
	p.t.Helper()
	for _, kind := range []input.DispatchKeyEventType{"rawKeyDown", "keyUp"} {
		_, err := chromedp.Call(p.ctx, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kind, Key: key, Modifiers: modifiers})
		noError(p.t, err)
	}
}

// hasChecked waits until the rows with these numbers are checked, and no others.
func (p *newcomer) hasChecked(numbers string) {
	p.t.Helper()
	p.awaitTrue("checked are: "+numbers, fmt.Sprintf(`document.querySelector("#chosen")?.textContent !== "" &&
		[...document.querySelectorAll("#rows tr:has(:checked)")].map((row) => row.dataset.seq.split(":").at(-1)).join(" ") === %q`, numbers))
}

func (p *newcomer) confirmDelete(count int) {
	p.t.Helper()
	p.reads("h1", fmt.Sprint("Delete ", count, " message"))
	do(p.t, p.ctx, "type the count", browsertest.SendKeys(`input[name=count]`, fmt.Sprint(count)))
	p.hitAmong("button.go", fmt.Sprint("Delete ", count))
	p.reads("#step", "deleted.")
}

func TestNodeRowsAreChosenInTheList(t *testing.T) {
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(12, nil)
	w, end := a.follow(a.url, "dlq", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 12)
	user := visit(t, w.site)
	defer user.leave()

	user.open("/?view=list")
	user.clickBox("11", 0)
	user.clickBox("8", shiftKey)
	user.hasChecked("11 10 9 8")
	user.awaitTrue("no message is open", `document.documentElement.dataset.view === "list"`)
	user.pressKey("x", 0)
	user.hasChecked("11 10 9")
	user.reads("#choice", "3 chosen")
	user.awaitTrue("the filter's button is gone", `!document.querySelector("#redrive-list").checkVisibility()`)
	user.showsOnlyTheChoice()
	user.audit("chosen")

	// The choice outlasts arrivals, an open message, another page and a cancelled plan.
	a.rejectMore(12, 14)
	user.hit("Show 2 new")
	user.hasChecked("11 10 9")
	user.hitAmong("#rows a", "Message 3")
	user.reads("#inspector", "rejected in orders")
	user.audit("chosen-beside-message")
	user.runScript("location.reload()")
	user.hasChecked("11 10 9")
	user.open("/?before=10")
	user.reads("#choice", "2 not on this page")
	user.click("Redrive 3…")
	user.reads("h1", "Redrive 3 messages")
	user.hit("Cancel")
	user.awaitTrue("the plan has ended", `!document.querySelector("#step [value=confirm]")`)
	user.hitAmong(".page-head a", "Messages")
	user.hasChecked("11 10 9")

	// One of them leaves meanwhile. The plan takes the rest, and says so.
	w.actOnPage("i = 9", url.Values{"do": {"delete"}}, 1)
	user.click("Redrive 3…")
	user.reads("main", "Not found in the queue: 1 of the chosen messages.")
	user.hitAmong("button.go", "Redrive 2 messages")
	user.hasSent("2")
	user.reads(".page-head", "to orders")
	a.expect("orders", "8 10")
	user.open("/?view=list")
	user.hasChecked("")

	// Another filter ends the choice, also for Back, and leaves the marks to compare.
	user.clickBox("5", 0)
	user.pressKey("ArrowDown", shiftKey)
	user.pressKey("j", 0)
	user.pressKey("j", 0)
	user.pressKey("X", shiftKey)
	user.hasChecked("5 4 3 2")
	user.open("/?q=i%3C9")
	user.hasChecked("")
	user.reads("#marks", "4 marked")
	user.runScript("history.back()")
	user.awaitTrue("the first list is back", `location.search === "?view=list"`)
	user.hasChecked("")
	user.clickBox("1", 0)
	user.reads("#choice", "Delete 1…")
	user.click("Compare 5 marked")
	user.reads("main", "Message 4")

	// A choice of which nothing is left is an error, and no plan for the filter.
	user.open("/?view=list")
	user.hasChecked("1")
	w.actOnPage("i = 0", url.Values{"do": {"delete"}}, 1)
	a.untilWaiting(t, "dlq", 10)
	form := eval[string](t, user.ctx, `new URLSearchParams(new FormData(document.querySelector("#choice"))).toString()`)
	answer, err := http.Post(w.site+"/api/actions", "application/x-www-form-urlencoded", strings.NewReader(form+"&do=delete"))
	noError(t, err)
	refusal, err := io.ReadAll(answer.Body)
	noError(t, errors.Join(err, answer.Body.Close()))
	if !strings.Contains(string(refusal), "None of the chosen messages") {
		t.Errorf("got %s, want a refusal", refusal)
	}
	user.hit("Clear")
	user.hasChecked("")

	user.openWithoutScripts("/?view=list")
	user.hitAmong(`[data-seq$="14"] .pick input`, "")
	user.showsOnlyTheChoice()
	user.click("Delete chosen…")
	user.confirmDelete(1)
	a.untilWaiting(t, "dlq", 9)
}

// showsOnlyTheChoice catches a new part of the bar that app.css does not hide while rows are chosen.
func (p *newcomer) showsOnlyTheChoice() {
	p.t.Helper()
	p.awaitTrue("the bar offers nothing for the whole filter",
		`![...document.querySelectorAll(".bar > :not(#choice, .pill, .files, .live)")].some((part) => part.checkVisibility())`)
}

func TestNodeAnActionTakesTheChosenRowsOfOneQueue(t *testing.T) {
	a := startActing(t, sharedNode.Node(t))
	for _, queue := range []string{"one", "two", "target"} {
		a.queue(queue, nil)
	}
	a.put("", "one", 0, 3)
	a.put("", "two", 10, 13)
	a.untilWaiting(t, "one", 3)
	a.untilWaiting(t, "two", 3)
	w, end := a.follow("--amqp", a.url, "--queue", "one", "--queue", "two", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 6)
	user := visit(t, w.site)
	defer user.leave()

	user.open("/?view=list")
	for _, key := range []string{"two:1", "one:2", "two:3"} {
		user.clickBox(key, 0)
	}
	user.reads("#choice", "3 chosen")
	user.hitAmong(`[data-seq="one:1"] a`, "Message 1")
	user.reads("#inspector", "message_id")
	user.runScript("location.reload()")
	user.reads("#choice", "3 chosen")
	user.open("/?view=list")
	user.reads("#choice", "3 chosen")
	user.reads("#choice", "1 not of two")
	export := eval[string](t, user.ctx, `document.querySelector('.files a[href*=".jsonl"]').href`)
	if got := strings.Count(string(get(t, export, http.StatusOK)), "\n"); got != 3 {
		t.Errorf("the export has %d messages, want 3", got)
	}
	user.hitAmong("#choice summary", "Move 2…")
	user.audit("chosen-of-two-queues")
	do(t, user.ctx, "name the target", browsertest.SendKeys(`[name=move_to]`, "target\r"))
	user.reads("h1", "Move 2 messages from two to target")
	user.hitAmong("button.go", "Move 2 messages")
	user.reads("#step", "2 messages moved.")
	a.expect("target", "10 12")

	user.open("/?view=list")
	user.hasChecked("2")
	user.open("/s/one/?view=list")
	user.hasChecked("")
	user.clickBox("one:3", 0)
	user.click("Delete 1…")
	user.confirmDelete(1)
	a.untilWaiting(t, "one", 2)
	a.untilWaiting(t, "two", 1)
}

func TestNodeATickNeverPassesToAnotherMessage(t *testing.T) {
	a := startActing(t, sharedNode.Node(t))
	a.queue("q", nil)
	a.put("", "q", 0, 10)
	a.untilWaiting(t, "q", 10)
	x := startRestartable(t, a.url, "--management", a.management, "--allow-actions", "--journal", a.journal)
	t.Cleanup(x.stop)
	w := &changingWorld{actingOn: a, site: x.site}
	user := visitOnLaptop(t, x.site)

	left := 10
	openQueue := func() {
		w.post("/queues", url.Values{"do": {"look"}, "queue": {"q"}}, nil)

		// Once the broker's statistics have the acks of a delete, the queue counts as in use, and the page asks first.
		asks := false
		eventual(t, "the queue is read, or the page asks", func() bool {
			page := string(get(t, x.site+"/s/q/?view=list", http.StatusOK))
			asks = strings.Contains(page, "Show messages")
			return asks || strings.Contains(page, `data-seq="q:1"`)
		})
		if asks {
			w.post("/queues", url.Values{"do": {string(source.ReadBacklog)}, "source": {"q"}}, nil)
		}
		awaitMatches(t, x.site, "", left)
	}
	closeQueue := func() { w.post("/queues", url.Values{"do": {"end"}, "source": {"q"}}, nil) }
	restart := func() {
		x.stop()
		x.start()
	}

	openQueue()
	for _, c := range []struct {
		list     string
		renumber func()
	}{{"/s/q/?left=1", closeQueue}, {"/?left=1", closeQueue}, {"/s/q/?left=1", restart}} {
		w.actOnPage("$seq <= 2", url.Values{"do": {"delete"}}, 2)
		left -= 2
		user.open(c.list)
		user.clickBox("1", 0)
		user.clickBox("2", 0)
		user.reads("#choice", "2 that no action can take")
		comparison := eval[string](t, user.ctx, `document.querySelector("#compare-chosen").href`)
		export := eval[string](t, user.ctx, `document.querySelector('.files a[href*=".jsonl"]').href`)

		user.open("/help")
		c.renumber()
		a.untilWaiting(t, "q", left)
		openQueue()
		user.open(c.list)
		user.hasChecked("")
		user.awaitTrue("nothing is marked", `!document.querySelector("#marks, .marked, [data-choosing]")`)

		// A tab that has not been reloaded still has these links.
		if got := strings.Count(string(get(t, comparison, http.StatusGone)), "of an earlier run is no longer stored"); got != 2 {
			t.Errorf("%s leaves out %d messages, want 2", comparison, got)
		}
		if got := get(t, export, http.StatusOK); len(got) > 0 {
			t.Errorf("%s: got %s, want no message", export, got)
		}
	}

	x.stop()
	a.expect("q", "6 7 8 9")
}
