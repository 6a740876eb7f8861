package main

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

func (p *newcomer) fillIn(name, keys string) {
	p.t.Helper()
	do(p.t, p.ctx, "fill in "+name, browsertest.SendKeys("#step [name="+name+"]", keys))
}

// canPress waits until a plan has these buttons in the window, and no others that can be pressed.
func (p *newcomer) canPress(labels string) {
	p.t.Helper()
	p.awaitTrue("the buttons are: "+labels, fmt.Sprintf(`[...document.querySelectorAll("main button:enabled")]
		.filter((button) => button.checkVisibility())
		.map((button) => button.getBoundingClientRect().bottom <= innerHeight ? button.innerText : "out of view").join(", ") === %q`, labels))
}

func (p *newcomer) hasOptions(form, names string) {
	p.t.Helper()
	p.awaitTrue(form+" has the fields "+names, fmt.Sprintf(
		`[...document.querySelectorAll(%q)].map((field) => field.name).join(" ") === %q`, form+" [data-planned]", names))
}

func (p *newcomer) currentPath() string {
	return eval[string](p.t, p.ctx, "location.pathname + location.search")
}

// startWithDeadLetters has 12 dead letters, which fill the rows of a plan, and the empty queue "hold".
func startWithDeadLetters(t *testing.T) (w *changingWorld, user *newcomer, end func()) {
	t.Helper()
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(12, nil)
	a.queue("hold", nil)
	w, end = a.follow(a.url, "dlq", "--management", a.management)
	awaitRead(t, w.site, 12)
	return w, visitOnLaptop(t, w.site), end
}

func (w *changingWorld) hasDepths(dlq, orders, hold int) {
	w.t.Helper()
	for queue, depth := range map[string]int{"dlq": dlq, "orders": orders, "hold": hold, "audit": 0} {
		w.untilWaiting(w.t, queue, depth)
	}
}

func TestNodeAnEditedPlanMustBeMadeAgain(t *testing.T) {
	const asPlanned = "Try 5 of 12 messages, Send all 12 without a trial, Cancel"
	const edited = "Cancel, Plan again"
	w, user, end := startWithDeadLetters(t)
	defer end()

	user.click("Rejected in orders")
	user.click("Redrive…")
	user.canPress(asPlanned)
	plan := user.currentPath()
	user.hitAmong("summary", "Change…")
	for name := range strings.FieldsSeq("to limit rate trial_wait set unset") {
		user.fillIn(name, "1")
		user.canPress(edited)
		user.fillIn(name, "\b")
		user.canPress(asPlanned + ", Plan again")
	}
	user.hitAmong("label", "Try 5")
	user.canPress(edited)
	user.fillIn("to", "hold")
	user.picture("plan-edited")
	user.hitAmong("summary", "Change…")
	user.canPress(edited)

	// Whether the fields come back is up to the browser.
	for _, script := range []string{"history.back()", "location.reload()"} {
		if script == "history.back()" {
			user.open("/help")
		}
		user.runScript("window.stale = true, " + script)
		user.awaitTrue("the button fits the fields", `!window.stale && document.readyState === "complete" &&
			document.querySelector("[value=confirm]")?.disabled === (document.querySelector("[name=to]")?.value === "hold")`)
	}

	for _, button := range []string{"Try 5 of 12", "Send all 12"} {
		user.openWithoutScripts(plan)
		user.hitAmong("summary", "Change…")
		user.fillIn("to", "hold")
		user.hit(button)
		user.reads("#refusal", "the fields differ from the plan")
		user.canPress(edited)
	}
	user.picture("plan-refused")
	browsertest.Axe(t, user.ctx, "a refused confirmation")

	user.hitAmong("label", "Try 5")
	user.fillIn("limit", "x\r")
	user.reads("#refusal", "must be a number")
	user.runScript(`document.querySelector("[name=limit]").select()`)
	user.fillIn("limit", "1")
	user.click("Plan again")
	user.reads("h1", "Redrive 1 message from dlq to hold")

	// Enter confirms nothing, even if nothing was changed.
	plan = user.currentPath()
	user.openWithoutScripts(plan)
	user.hitAmong("summary", "Change…")
	user.fillIn("rate", "\r")
	user.awaitTrue("there is a new plan", fmt.Sprintf("!location.href.endsWith(%q)", plan))
	user.hitAmong("button.go", "Redrive 1 message")
	user.hasSent("1")
	user.reads(".page-head", "to hold")
	w.hasDepths(11, 0, 1)
}

// A browser may scroll to the refusal as soon as it has its start tag, and at most to the end of what it has then.
func TestNodeARefusalShowsButtonsThatArriveAfterIt(t *testing.T) {
	testtier.Exhaustive(t)
	w, user, end := startWithDeadLetters(t)
	defer end()
	user.click("Rejected in orders")
	user.click("Redrive…")
	user.reads("#step", "Try 5 of 12")

	proxied, sendRest := pauseAfterRefusal(t, w.site)
	user.site = proxied
	user.openWithoutScripts(user.currentPath())
	user.hitAmong("summary", "Change…")
	user.fillIn("to", "hold")
	user.hit("Try 5 of 12")
	do(t, user.ctx, "the refusal has the focus", browsertest.Until[chromedp.Void](`document.activeElement.id === "refusal"`))

	sendRest()
	user.canPress("Cancel, Plan again")
	do(t, user.ctx, "leave", navigate("about:blank"))
}

// pauseAfterRefusal is a proxy that holds back what follows the refusal's start tag.
func pauseAfterRefusal(t *testing.T, site string) (proxied string, sendRest func()) {
	t.Helper()
	target, err := url.Parse(site)
	noError(t, err)
	paused, sendRest := context.WithCancel(t.Context())

	forward := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Accept-Encoding")
		answer := httptest.NewRecorder()
		forward.ServeHTTP(answer, r)
		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)

		if at := regexp.MustCompile(`id="refusal"[^>]*>`).FindIndex(answer.Body.Bytes()); at != nil {
			_, _ = w.Write(answer.Body.Next(at[1]))
			_ = http.NewResponseController(w).Flush()
			<-paused.Done()
		}
		_, _ = answer.Body.WriteTo(w)
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL, sendRest
}

func TestNodeTheButtonOfATrialNeverSendsTheRest(t *testing.T) {
	w, user, end := startWithDeadLetters(t)
	defer end()
	handled := w.consumeOrders(func(string) bool { return false })

	var planned struct{ Actions []struct{ ID string } }
	w.post("/api/actions", url.Values{"do": {"redrive"}, "trial": {"2"}, "trial_wait": {"1s"}}, &planned)
	job := "/actions?id=" + planned.Actions[0].ID
	user.open(job)
	user.reads("#step", "Try 2 of 12")

	w.post("/api"+job, url.Values{"do": {"confirm"}}, nil)
	eventual(t, "the rest waits", func() bool {
		return getJSON[struct{ Actions []struct{ Stage string } }](t, w.site+"/api"+job).Actions[0].Stage == "planned"
	})
	user.hit("Try 2 of 12")
	user.reads("#refusal", "the trial had already run")
	if got := handled.Load(); got > 2 {
		t.Errorf("%d messages were sent, want 2", got)
	}

	user.hit("Send the other 10")
	user.hasSent("12")
	user.reads(".page-head", "to orders")
	w.hasDepths(0, 0, 0)
}

func TestNodeAPlanKeepsTheChoiceAndTheColumns(t *testing.T) {
	testtier.Exhaustive(t)
	w, user, end := startWithDeadLetters(t)
	defer end()

	user.open("/actions")
	user.hasOptions("[aria-label=Redrive]", "trial to limit rate trial_wait set unset")
	user.hasOptions("[aria-label=Move]", "to limit rate")
	user.hasOptions("[aria-label=Delete]", "limit rate")
	user.canPress("Plan a redrive, Plan a move, Plan a delete")
	user.picture("choose-action")

	const columns = "small\tretries\traw\ti\tx-first-death-queue"
	user.open("/?cols=" + strings.ReplaceAll(columns, "\t", ","))
	user.clickBox("1", 0)
	user.clickBox("3", shiftKey)
	user.click("Delete 3…")
	user.reads(".plan-rows thead", columns)
	user.hasOptions("#change", "limit rate")
	user.fillIn("count", "4")
	user.hitAmong("button.go", "Delete 3")
	user.reads("#refusal", "the count is wrong")
	user.picture("count-mistyped")
	user.hitAmong(".page-head a", "Messages")
	user.hasChecked("3 2 1")

	user.click("Delete 3…")
	user.fillIn("count", "3")
	user.hitAmong("summary", "Change…")
	user.fillIn("limit", "2\r")
	user.reads("h1", "Delete 2 messages")
	user.reads(".plan-rows thead", columns)
	user.fillIn("count", "2\r")
	user.reads("h1", "2 deleted")
	w.hasDepths(10, 0, 0)

	// The list names the target of a move in a field of its own.
	user.open("/?view=list")
	user.hasChecked("")
	user.clickBox("12", 0)
	user.hitAmong("#choice summary", "Move 1…")
	do(t, user.ctx, "name the target", browsertest.SendKeys(`[name=move_to]`, "orders\r"))
	user.reads("h1", "to orders")
	user.openWithoutScripts(user.currentPath())
	user.hitAmong("summary", "Change…")
	user.runScript(`document.querySelector("[name=to]").select()`)
	user.fillIn("to", "hold")
	user.hitAmong("button.go", "Move 1 message")
	user.reads("#refusal", "the fields differ from the plan")
	user.click("Plan again")
	user.hitAmong("button.go", "Move 1 message")
	user.reads("h1", "1 moved to hold")
	w.hasDepths(9, 0, 1)
}
