package main

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

func TestNodeActionsOnThePage(t *testing.T) {
	testtier.Journey(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(40, nil)
	twin := func(m *amqp.Publishing) { m.Headers = amqp.Table{"x-exception-message": "twins"} }
	for range 3 {
		a.put("", "dlq", 77, 78, twin)
	}
	a.untilWaiting(t, "dlq", 43)

	site, end := startPicking(t, a.url, "dlq")
	awaitRead(t, site, 43)
	if page := string(get(t, site+"/actions?q=i%3D1", http.StatusOK)); !strings.Contains(page, "--queue dlq -q &#39;i = 1&#39;") || strings.Contains(page, "Plan a") {
		t.Errorf("without --allow-actions: %s", page)
	}
	get(t, site+"/api/actions", http.StatusForbidden)
	end()

	site, end = startPicking(t, a.url, "dlq", "--allow-actions", "--journal", a.journal, "--redact", "raw")
	end = sync.OnceFunc(end)
	defer end()
	awaitRead(t, site, 43)
	user := visit(t, site)
	user.click("Rejected in orders")
	user.click("Redrive…")
	user.reads("h1", "Redrive 40 messages from dlq to orders")
	user.reads(".page-head", "virtual host "+a.vhost)
	user.reads(".plan-rows", "and 30 more")
	user.audit("first-plan")
	user.hit("Send all 40 without a trial")
	user.hasSent("40")
	user.reads(".page-head", "to orders")
	user.within(3)
	user.audit("result")
	if d := a.take("orders", 40, false)[0]; string(d.Headers["raw"].([]byte)) != "\x00\xff" {
		t.Errorf("the redacted copy was sent: %v", d.Headers)
	}
	user.click("Back to Failures")
	user.reads(".page-head", "3 failed messages")
	user.open("/activity")
	user.reads("#activity", "Redrive of 40 messages from dlq")
	user.reads("#activity", "by a filter") // which could quote what is redacted
	user.audit("activity")
	user.click("Restore…")
	user.reads("#plan", "The messages that were redriven also remain")
	user.reads(".plan-rows", "and 30 more")
	user.hit("Restore 40 messages")
	user.reads("#step", "40 messages restored.")

	user.open("/actions?q=x-exception-message")
	user.audit("choice")
	user.open("/?q=x-exception-message")
	user.clickBox("41", 0)
	user.clickBox("43", 0)
	user.click("Delete 2…")
	user.reads("h1", "Delete 2 messages")
	do(t, user.ctx, "type the count", browsertest.SendKeys(`input[name=count]`, "2"))
	user.hit("Delete 2 messages")
	user.reads("#step", "2 messages deleted.")
	user.leave()
	end()
	if left := a.take("dlq", 41, false); string(left[0].Body) != "77" || string(left[1].Body) != "0" {
		t.Errorf("%s, %s", left[0].Body, left[1].Body)
	}
}

func TestNodeTrialOnThePage(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(40, nil)
	handled := a.consumeOrders(func(string) bool { return false })
	site, end := startPicking(t, a.url, "dlq", "--allow-actions", "--journal", a.journal)
	defer end()
	awaitRead(t, site, 40)
	user := visit(t, site)
	defer user.leave()
	user.click("Rejected in orders")
	user.click("Redrive…")
	user.reads("#step", "Try 5 of 40")
	user.hitAmong("summary", "Change…")
	user.audit("change")
	do(t, user.ctx, "fill in the form", browsertest.SendKeys(`[name=trial_wait]`, "3s"), browsertest.SendKeys(`[name=limit]`, "38"),
		browsertest.SendKeys(`[name=rate]`, "500"), browsertest.SendKeys(`[name=set]`, "a=1\rb:int8=2"), browsertest.SendKeys(`[name=unset]`, "small"))
	press(t, user.ctx, "Plan again")
	user.reads("#step", "Try 5 of 38")
	user.hitAmong("summary", "Details")
	for _, change := range []string{"header a to", "header b to int8", "header small"} {
		user.reads("#plan", change)
	}
	press(t, user.ctx, "Try 5 of 38 messages")
	eventually.Equal(t, hangTimeout, "the trial is sent", handled.Load, 5)
	user.open("/failures")
	user.reads(".hold", "the rest waits for you")
	user.audit("reminder")
	user.hitAmong(".hold a", "Redrive 38 messages from dlq to orders:")
	user.reads("#trial", "none came back")
	user.reads(".page-head", "Rejected in orders") // the link has kept the selection
	if n := handled.Load(); n != 5 {
		t.Errorf("%d were sent before the click, want 5", n)
	}
	user.hit("Send the other 33")
	user.hasSent("38")
	eventually.Equal(t, hangTimeout, "all are handled", handled.Load, 38)
	user.open("/failures")
	user.reads(".page-head", "2 failed messages")
	user.open("/activity")
	user.reads("#activity", "38 messages from dlq to orders")
	user.reads("#activity", "Rejected in orders")
}

func TestNodeOneMessageIsSentAndRestoredOnThePage(t *testing.T) {
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(10, nil)
	w, end := a.follow(a.url, "dlq", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 10)
	user := visit(t, w.site)
	defer user.leave()

	user.open("/m/4")
	user.audit("alone")
	user.click("Redrive this message…")
	user.reads("h1", "Redrive 1 message from dlq to orders")
	user.hitAmong("button.go", "Redrive 1 message")
	user.hasSent("1")
	user.reads(".page-head", "to orders")
	a.expect("orders", "3")

	user.open("/activity")
	user.reads("#activity", "rejected in orders")
	user.click("Restore…")
	user.reads("#step", "Restore 1 message")
	user.hitAmong("button.go", "Restore 1 message")
	user.reads("#step", "1 message restored.")
	awaitMatches(t, w.site, "", 11)

	user.open("/?view=list")
	user.reads("#total", "10 of 11")
	user.audit("without-left")
	export := eval[string](t, user.ctx, `document.querySelector('.files a[href*=".jsonl"]').href`)
	if got := strings.Count(string(get(t, export, http.StatusOK)), "\n"); got != 10 {
		t.Errorf("the export has %d messages, want 10", got)
	}
	user.click("Include those that left")
	user.reads("#rows tr.left", "left")

	w.actOnPage("", url.Values{"do": {"redrive"}, "trial": {"2"}, "trial_wait": {"200ms"}}, 10) // nobody consumes
	if jobs := string(get(t, w.site+"/api/actions", http.StatusOK)); !strings.Contains(jobs, `"trial_result":"cannot_tell"`) {
		t.Errorf("got %s, want a trial that cannot tell", jobs)
	}
	user.open("/failures")
	user.hitAmong(".reminder a", "its trial has not passed")
	user.reads("#trial", "cannot tell")
	user.reads("#step", "To send the other 8 anyway, redrive again without a trial, and with a limit of 8.")
	user.picture("cannot-tell")

	w.actOnPage("", url.Values{"do": {"redrive"}, "limit": {"8"}}, 8)
	if jobs := string(get(t, w.site+"/api/actions", http.StatusOK)); !strings.Contains(jobs, "8 messages redriven.") {
		t.Errorf("got %s, want the other 8 sent", jobs)
	}
}

func TestNodeActionsNeedAnOperator(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 3)
	a.untilWaiting(t, "q", 3)
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	noError(t, err)
	const token = "a-made-up-token-for-tests" // #nosec G101 -- made up
	users := writeFile(t, filepath.Join(t.TempDir(), "users"), "ann:"+string(hash)+"\nbob:"+string(hash)+"\n")
	serve := []string{"--amqp", a.url, "--queue", "q", "--allow-actions", "--journal", a.journal}
	for _, flags := range [][]string{{"--auth-file", users}, {"--allow-host", "hg.example"}, {"--operator", "ann"}} {
		if code, _, errs := runCLI(t, "", append(serve, flags...)...); code != exitUsage || !strings.Contains(errs, "--operator") {
			t.Errorf("%q: exit code %d: %s", flags, code, errs)
		}
	}
	audit := filepath.Join(t.TempDir(), "audit.jsonl")
	site, end := startPicking(t, append(serve, "--auth-file", users, "--operator", "ann", "--audit-log", audit,
		"--token-file", writeFile(t, filepath.Join(t.TempDir(), "tokens"), token))...)
	end = sync.OnceFunc(end)
	defer end()
	type answer struct {
		Token   string
		Actions []struct {
			ID, Stage string
			Done      int
		}
	}
	call := func(want int, login, path string, form url.Values, header ...string) (got answer) {
		t.Helper()
		method := map[bool]string{true: http.MethodGet, false: http.MethodPost}[form == nil]
		req, err := http.NewRequestWithContext(t.Context(), method, site+path, strings.NewReader(form.Encode()))
		noError(t, err)
		name, password, _ := strings.Cut(login, ":")
		req.SetBasicAuth(name, password)
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if len(header) > 0 {
			req.Header.Set(header[0], header[1])
		}
		resp, err := http.DefaultClient.Do(req) // #nosec G704 -- the test's own explorer
		noError(t, err)
		body, _ := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if resp.StatusCode != want || json.Unmarshal(body, &got) != nil {
			t.Fatalf("%s %s as %s: %d %s", method, path, name, resp.StatusCode, body)
		}
		return got
	}
	awaitRead(t, strings.Replace(site, "//", "//bob:secret@", 1), 3)
	key := call(200, "ann:secret", "/api/actions", nil).Token
	plan := url.Values{"token": {key}, "do": {"delete"}}
	call(403, "bob:secret", "/api/actions", plan)
	call(403, "ann:"+token, "/api/actions", plan)
	call(403, "ann:secret", "/api/actions", url.Values{"do": {"delete"}})
	call(403, "ann:secret", "/api/actions", plan, "Sec-Fetch-Site", "cross-site")
	job := "/api/actions?id=" + call(200, "ann:secret", "/api/actions?q=i%3D1", plan).Actions[0].ID
	eventually.Equal(t, hangTimeout, "it is planned", func() string { return call(200, "ann:secret", job, nil).Actions[0].Stage }, "planned")
	call(400, "ann:secret", job, url.Values{"token": {key}, "do": {"confirm"}, "count": {"3"}})
	noError(t, errors.Join(os.Rename(audit, audit+".1"), os.Mkdir(audit, 0o700))) // nothing can be written there
	call(503, "ann:secret", job, url.Values{"token": {key}, "do": {"confirm"}, "count": {"1"}})
	if stage := call(200, "ann:secret", job, nil).Actions[0].Stage; stage != "planned" {
		t.Errorf("without its entry the action is %s", stage)
	}
	noError(t, errors.Join(os.Remove(audit), os.Rename(audit+".1", audit)))
	call(200, "ann:secret", job, url.Values{"token": {key}, "do": {"confirm"}, "count": {"1"}})
	eventually.Equal(t, hangTimeout, "it has ended", func() string { return call(200, "ann:secret", job, nil).Actions[0].Stage }, "ended")
	call(409, "ann:secret", job, url.Values{"token": {key}, "do": {"confirm"}, "count": {"1"}})
	end()
	a.expect("q", "0 2")
	wantAudit(t, audit, []string{"secret", token, "i=1", "i%3D1"},
		"login bob ok", "login ann ok", "refusal bob refused", "refusal token 1 refused", "action ann requested plan delete",
		"action ann failed confirm delete", "action ann requested confirm delete", "action ann ok end delete")
	if detail := asked(t, "", "journal", "last", "--journal", a.journal); !strings.Contains(detail, "by ann ") {
		t.Error(detail)
	}
}
