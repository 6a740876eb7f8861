package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/eventually"
)

// checkedSource is what /api/sources says about a source and its preflight check.
type checkedSource struct {
	Name, State, Error string
	Mode               string
	Adaptive           bool
	Copying            *struct{ Bindings, Missed int }
	Stored, Held       int
	Pass               struct{ Read int }
	Notes              []string
	Preflight          *struct {
		Verdict  string
		Findings []struct{ Risk, Text string }
	}
}

// sourcesWhen waits until the only source is as ok says, and returns it.
func sourcesWhen(t *testing.T, site, what string, ok func(checkedSource) bool) (s checkedSource) {
	t.Helper()
	defer func() {
		if t.Failed() {
			t.Logf("the source: %+v", s)
		}
	}()
	eventual(t, what, func() bool {
		all := getJSON[struct{ Sources []checkedSource }](t, site+"/api/sources").Sources
		if len(all) == 1 {
			s = all[0]
		}
		return len(all) == 1 && ok(s)
	})
	return s
}

type coverageAnswer struct {
	Complete        bool
	Searched, Total int
	Why             string
}

// awaitRead waits until an explorer has read its queues to their ends, and has n messages.
//
// A count of stored messages does not say that. The last one is stored before the explorer knows that it is the last,
// and until then answers are incomplete and plans are partial. awaitStored is for arrivals, which have no end.
func awaitRead(t *testing.T, site string, n int) {
	t.Helper()
	awaitReadOfWindow(t, site, n, 0)
}

// awaitReadOfWindow is awaitRead where --window leaves so many messages unread.
func awaitReadOfWindow(t *testing.T, site string, n, unread int) {
	t.Helper()
	type sourceProgress struct {
		State     string
		Following struct{ Reading bool }
	}
	type readProgress struct {
		Stored   int
		Coverage coverageAnswer
		Sources  []sourceProgress
	}
	current := func() readProgress { return getJSON[readProgress](t, site+"/api/status") }
	isBusy := func(s sourceProgress) bool { return s.State == "connecting" || s.Following.Reading }

	eventually.Value(t, hangTimeout, fmt.Sprintf("the read has ended with %d messages", n), current, func(p readProgress) bool {
		if p.Stored != n || slices.ContainsFunc(p.Sources, isBusy) {
			return false
		}
		if unread > 0 {
			return p.Coverage.Total == n+unread
		}
		return p.Coverage.Why != "window"
	})
}

func awaitCopy(t *testing.T, site string) checkedSource {
	t.Helper()
	return sourcesWhen(t, site, "the copy is bound", func(s checkedSource) bool {
		return s.Copying != nil && s.Copying.Bindings > 0 && s.State == "consuming"
	})
}

func awaitMatches(t *testing.T, site, filter string, want int) {
	t.Helper()
	eventual(t, fmt.Sprint(want, " messages match ", filter), func() bool {
		return getJSON[struct{ Count int }](t, site+"/api/count?q="+url.QueryEscape(filter)).Count == want
	})
}

// untilOverviewSays waits for the management API, which learns the depth of a quorum queue every 5 seconds.
func untilOverviewSays(t *testing.T, site, text string) {
	t.Helper()
	eventual(t, "the overview says "+text, func() bool { return bytes.Contains(get(t, site+"/dead-letters", http.StatusOK), []byte(text)) })
}

// statusOnPage returns the text of the status in the top bar, followed by the clauses in its dialog.
func statusOnPage(t *testing.T, address string) string {
	t.Helper()
	page := get(t, address, http.StatusOK)
	button := regexp.MustCompile(`(?s)<button[^>]* id="status".*?</button>`).Find(page)
	if details := regexp.MustCompile(`id="status-details">.*?</strong>(.*?)</p>`).FindSubmatch(page); details != nil {
		button = slices.Concat(button, details[1])
	}

	text := regexp.MustCompile(`<[^>]*>`).ReplaceAll(button, nil)
	return strings.Join(strings.Fields(string(text)), " ")
}

func awaitStatus(t *testing.T, site, words string) {
	t.Helper()
	eventually.Contains(t, hangTimeout, "the status says "+words, func() string { return statusOnPage(t, site+"/failures") }, words)
}

func shortfall(t *testing.T, site string) string {
	t.Helper()
	return getJSON[struct{ Coverage struct{ Why string } }](t, site+"/api/count").Coverage.Why
}

// awaitShortfall waits for the broker's statistics, on which the coverage of a followed queue depends.
func awaitShortfall(t *testing.T, site, why string) {
	t.Helper()
	eventual(t, "the coverage lacks "+cmp.Or(why, "nothing"), func() bool {
		return getJSON[struct{ Coverage coverageAnswer }](t, site+"/api/status").Coverage.Why == why
	})
}

// follow starts an explorer that allows actions.
func (a *actingOn) follow(args ...string) (w *changingWorld, end func()) {
	site, end := startPicking(a.t, append(args, "--allow-actions", "--journal", a.journal)...)
	return &changingWorld{actingOn: a, site: site}, end
}

func (w *changingWorld) post(path string, form url.Values, answer any) {
	form.Set("token", getJSON[struct{ Token string }](w.t, w.site+"/api/actions").Token)
	resp, err := http.PostForm(w.site+path, form)
	noError(w.t, err)
	defer func() { _ = resp.Body.Close() }()

	if resp.StatusCode >= http.StatusBadRequest {
		w.t.Fatalf("%s %v: %s", path, form, resp.Status)
	}
	if answer != nil {
		noError(w.t, json.NewDecoder(resp.Body).Decode(answer))
	}
}

// step posts a form such as "do=move&to=q", and returns the job once it waits or has ended.
func (w *changingWorld) step(path, form string) (job pageJob) {
	w.t.Helper()
	values, err := url.ParseQuery(form)
	noError(w.t, err)

	var jobs struct{ Actions []pageJob }
	w.post(path, values, &jobs)
	eventual(w.t, "the step ends", func() bool {
		job = getJSON[struct{ Actions []pageJob }](w.t, w.site+"/api/actions?id="+jobs.Actions[0].ID).Actions[0]
		return job.Stage == "planned" || job.Stage == "ended"
	})
	return job
}

func (w *changingWorld) expectPlan(filter, form string, want pageCounts) pageJob {
	w.t.Helper()
	job := w.step("/api/actions?q="+url.QueryEscape(filter), form)
	if job.pageCounts != want {
		w.t.Fatalf("%q, %s: got %+v, want %+v; the plan is %q", filter, form, job.pageCounts, want, job.Plan)
	}
	return job
}

func (w *changingWorld) carryOut(plan pageJob) {
	w.t.Helper()
	job := w.step("/api/actions?id="+plan.ID, fmt.Sprint("do=confirm&count=", plan.Count))
	if job.Done != plan.Count || job.pageCounts != plan.pageCounts {
		w.t.Fatalf("got %+v, want the end of %+v", job, plan)
	}
}

// actOnPage plans an action, confirms it for so many messages, and waits for its end.
func (w *changingWorld) actOnPage(filter string, form url.Values, count int) {
	w.t.Helper()
	type jobs struct{ Actions []struct{ ID, Stage string } }
	var planned jobs
	w.post("/api/actions?q="+url.QueryEscape(filter), form, &planned)

	job := "/api/actions?id=" + planned.Actions[0].ID
	await := func(stage string) {
		eventually.Equal(w.t, hangTimeout, "the action is "+stage, func() string { return getJSON[jobs](w.t, w.site+job).Actions[0].Stage }, stage)
	}
	eventual(w.t, "the plan is made", func() bool { return getJSON[jobs](w.t, w.site+job).Actions[0].Stage != "planning" })
	if answer := string(get(w.t, w.site+job, http.StatusOK)); !strings.Contains(answer, `"stage":"planned"`) {
		w.t.Fatalf("there is no plan: %s", answer)
	}
	w.post(job, url.Values{"do": {"confirm"}, "count": {fmt.Sprint(count)}}, nil)
	await("ended")
}

type pageCounts struct {
	Count, Others int
	Partial       bool
	Unknown       bool `json:"others_unknown"`
}
