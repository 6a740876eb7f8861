package web

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
)

const castStack = "java.lang.ClassCastException: no int\n\tat shop.Orders.place(Orders.java:7)\n" +
	"\tat org.springframework.A.b(A.java:1)\n\tat java.base/java.lang.Thread.run(Thread.java:840)\n"

// newCause has 60 timeouts over ten hours. In the last hour, 30 messages fail because retries is a string.
func newCause(t *testing.T, change ...func(*Config, *archive.Config)) *fixture {
	f := newFixture(t, change...)
	f.addFailures(60, 10*time.Minute, "java.net.SocketTimeoutException: timed out\n\tat shop.Rates.fetch(Rates.java:3)\n", false)
	f.addFailures(30, 2*time.Minute, castStack, true)
	return f
}

// addFailures adds n failures that end at noon.
func (f *fixture) addFailures(n int, every time.Duration, stack string, text bool) {
	for i := range n {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Str("x-exception-message", strings.Split(strings.Split(stack, "\n")[0], ": ")[1])
			e.Str("x-exception-stacktrace", stack)
			e.Int64("timestamp_in_ms", noon.Add(time.Duration(i-n)*every).UnixMilli())
			e.Str("order", strconv.Itoa(f.stored))
			if text {
				e.Str("retries", "2")
			} else {
				e.Int32("retries", 2)
			}
		})})
	}
}

func (r *response) causes() []string { return tableLines(r, "overview-table causes") }

// link returns the target of the first link with this class.
func (r *response) link(class string) string {
	r.t.Helper()
	href, _ := attr(find(r.html(), "class", class), "href")
	target, _, _ := strings.Cut(href, "#")
	return target
}

func TestFailuresLeadWithWhatIsNew(t *testing.T) {
	f := newCause(t)
	want := []string{
		"ClassCastException no int new 30 where retries is a string, was int32 Orders.place new since 11:00 today (sent) 30",
		"SocketTimeoutException timed out Rates.fetch steady 60",
	}
	page := f.get("/failures").want(http.StatusOK).wantText("2 causes", "90 failed messages, today.")
	if got := page.causes(); !slices.EqualFunc(got, want, sameWords) {
		t.Errorf("got %q, want %q", got, want)
	}
	f.get("/api/failures").wantText(`"since":null,"until":null,"new":true,"explanations":[{"filter":"type(retries) = longstr",` +
		`"text":"retries is a string, was int32","count":30,"same_messages":false}]`)
	if n := f.FullDecodes(); n != 0 {
		t.Errorf("%d tables were decoded", n)
	}
}

func sameWords(a, b string) bool {
	return strings.ReplaceAll(a, " ", "") == strings.ReplaceAll(b, " ", "")
}

func TestTheListOfCausesDoesNotWaitForExplanations(t *testing.T) {
	f := newCause(t)
	f.fill(explainedAtOnce)
	first := f.get("/failures").wantText(`data-url="/failures?longer=1" data-every="0" data-completes`)
	if got := first.causes(); len(got) != 2 || strings.Contains(string(first.body), "was int32") {
		t.Errorf("the first answer has %q", got)
	}
	f.get("/failures?longer=1").wantText("was int32")
	f.get("/failures").wantText("was int32") // from the cache
}

func TestThePageOfACause(t *testing.T) {
	f := newCause(t)
	link := f.get("/failures").link("cause")
	page := f.get(link).want(http.StatusOK).wantText("the first was sent at <b>2026-03-01 11:00 UTC</b>. In all 30 messages, <code>retries</code>",
		"shop.Orders.place(Orders.java:7)", "2 lines of libraries", "Redrive them as int32…")
	if rows := len(page.rows()); rows != 30 || find(page.html(), "class", "only") != nil {
		t.Errorf("%d rows, want 30, and no link to only these 30", rows)
	}
	id := strings.TrimPrefix(link, "/?cause=")
	f.get("/m/61?cause="+id).want(http.StatusOK).wantText("This is new", `class="seqno">61<`)
	f.get(page.link("button convert go")).wantText("--set &#39;retries:int32&#39; --trial 5", "$failure.cause = "+id, "Release the queue and copy the command")
	if command := text(find(f.get(page.link("button convert go")).html(), "id", "command")); strings.Contains(command, "$left") {
		t.Errorf("the command is %s", command)
	}
	f.get("/?cause=nothing").want(http.StatusOK).wantText("No stored message has this cause.", "list the current causes")
	for _, selection := range []string{"cause=nothing", "q=$failure.cause%3Dnothing"} {
		f.get("/api/count?" + selection).want(http.StatusOK).wantText("list the current causes")
	}
	f.get("/?cause=" + id + "&q=%3D").want(http.StatusBadRequest)
}

func TestTheButtonsOfANarrowedCauseSayWhatTheySelect(t *testing.T) {
	f := newCause(t)
	f.addFailures(3, time.Minute, castStack, false)
	cause := f.get("/failures").link("cause")

	for _, narrowed := range []string{"&q=order+%3E%3D+85", "&time=event&from=2026-03-01T11:50:00Z"} {
		page := f.get(cause + narrowed).want(http.StatusOK)
		got := map[string]string{}
		for n := range page.html().Descendants() {
			if n.Data == "a" && strings.HasPrefix(text(n), "Redrive") {
				href, _ := attr(n, "href")
				_, selection, _ := strings.Cut(href, "?")
				got[text(n)] = fmt.Sprint(f.get("/api/count?" + selection).json()["count"])
			}
		}

		want := map[string]string{"Redrive 30 as int32…": "30", "Redrive all 33…": "33", "Redrive these 8…": "8"}
		if !maps.Equal(got, want) {
			t.Errorf("with %s the buttons select %v, want %v", narrowed, got, want)
		}
		if rows := len(f.get(page.wantText("Only these 30").link("only")).rows()); rows != 30 {
			t.Errorf("with %s, Only these 30 gives %d rows", narrowed, rows)
		}
	}
}

func TestFailuresCountWhatIsStillInTheQueue(t *testing.T) {
	f := newCause(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return source.Status{Mode: source.Peek, State: source.Consuming, Left: 30} }
	})
	link := f.get("/failures").link("cause")
	f.archive.MarkLeft(func(seq uint64) bool { return seq > 60 })
	f.get("/failures").wantText("1 cause<", "60 failed messages", "Include 30 messages that left the queue")
	f.get("/failures?left=1").wantText("2 causes", "90 failed messages")
	f.get("/api/failures").wantText(`"failed":90`)
	if page := f.get(link).wantText("ClassCastException", "None of its messages is in the queue any more", "This is new"); strings.Contains(string(page.body), `id="redrive"`) {
		t.Error("the page offers to redrive what has left")
	}
}

// steadyCauses has two causes that fail in turn. The last 60 of their 360 messages are of the next release.
func steadyCauses(t *testing.T, timed bool, change func(*Config, *archive.Config)) *fixture {
	f := newFixture(t, change)
	for i := range 360 {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Str("x-exception-message", []string{"timeout", "refused"}[i%2])
			e.Str("app-version", []string{"2.3", "2.4"}[i/300])
			e.Str("order", strconv.Itoa(i))
			if i >= 300 {
				e.Str("flag", "on")
			}
			if timed {
				e.Int64("timestamp_in_ms", noon.Add(time.Duration(i-360)*time.Minute).UnixMilli())
			}
		})})
	}
	return f
}

func TestWhatIsLeftOfASteadyCauseIsNotNew(t *testing.T) {
	for _, timed := range []bool{true, false} {
		f := steadyCauses(t, timed, func(c *Config, _ *archive.Config) {
			c.Sources[0].Status = func() source.Status { return source.Status{Mode: source.Peek, State: source.Consuming, Left: 150} }
		})
		f.archive.MarkLeft(func(seq uint64) bool { return seq <= 300 && seq%2 == 1 })

		causes := strings.ToLower(strings.Join(f.get("/failures").wantText("210 failed messages").causes(), "\n"))
		for _, claim := range []string{"new", "app-version", "flag"} {
			if !strings.Contains(causes, "timeout") || strings.Contains(causes, claim) {
				t.Errorf("with times: %t: got %q, want the timeouts without %q", timed, causes, claim)
			}
		}
	}
}

func TestANewCauseKeepsItsExplanationAfterATrial(t *testing.T) {
	f := newCause(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return source.Status{Mode: source.Peek, State: source.Consuming, Left: 5} }
	})
	f.archive.MarkLeft(func(seq uint64) bool { return seq > 60 && seq%6 == 1 })

	f.get("/failures").wantText("85 failed messages", "is a string, was int32")
}
