package web

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// failedBacklog arrives at noon. 40 messages failed at six o'clock and 40 at nine, from another tenant.
func failedBacklog(t *testing.T, mode source.Mode) *fixture {
	f := newFixture(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return source.Status{Mode: mode, State: source.Consuming} }
	})
	for i := range 80 {
		at, tenant := noon.Add(-6*time.Hour), "acme"
		if i >= 40 {
			at, tenant = noon.Add(-3*time.Hour), "globex"
		}
		f.add(message{headers: table("exception-type", "Declined", "exception-message", "card "+strconv.Itoa(i),
			"failed-at", strconv.FormatInt(at.UnixMilli(), 10), "tenant", tenant)})
	}
	return f
}

func TestBacklogIsListedByTheTimeOfFailure(t *testing.T) {
	f := failedBacklog(t, source.Peek)
	f.get("/").want(http.StatusOK).wantText(`sort=%24time%3Aasc`, "09:00:00", "card 79", "/kinds?time=event")
	f.get("/?time=received").want(http.StatusOK).wantText(`value="received"`, "12:01:19")
	since := url.QueryEscape(noon.Add(-4 * time.Hour).Format(time.RFC3339))
	// A URL with a range and no clock means the time of receipt, as it always has.
	f.get("/api/failures?from=" + since).wantText(`"failed":80`)
	f.get("/api/failures?time=event&from="+since).wantText(`"failed":40`, `"message":"card #"`)
	f.get("/kinds?time=event&since="+since).want(http.StatusOK).wantText("globex", "appeared")
}

func TestFailuresThatCannotBeGroupedAreCounted(t *testing.T) {
	f := failedBacklog(t, source.Peek)
	f.add(message{headers: table("exception-type", "Declined", "exception-message", "card 1", "tenant", strings.Repeat("x", 300))})

	f.get("/failures?by=tenant").want(http.StatusOK).wantText("1 message in none of these groups")
}

func TestLiveQueueIsListedByArrival(t *testing.T) {
	failedBacklog(t, source.Drain).get("/").want(http.StatusOK).wantText("12:01:19", `href="/kinds"`)
}

func TestCoverage(t *testing.T) {
	lost := []source.Gap{{From: noon, To: noon.Add(time.Minute)}}
	for want, status := range map[string]source.Status{
		`true,"searched":2,"total":2,"why":null`:                   {Mode: source.Peek, State: source.Consuming, Held: 2, Depth: 2, HeldElsewhereKnown: true},
		`true,"searched":2,"total":2,"why":null,"ready_only":true`: {Mode: source.Peek, State: source.Consuming, Held: 2, Depth: 2},
		`false,"searched":2,"total":9,"why":"window"`:              {Mode: source.Peek, State: source.Consuming, Held: 2, Depth: 9, Unread: 7},
		`false,"searched":2,"total":null,"why":"window"`:           {Mode: source.Peek, State: source.Consuming, Held: 1, Depth: 9, Unread: 8},
		`false,"searched":2,"total":5,"why":"window"`:              {Mode: source.Drain, State: source.Consuming, Unread: 3},
		`false,"searched":2,"total":null,"why":"gap"`:              {Mode: source.Copy, State: source.Consuming, Gaps: lost},
	} {
		t.Run(want, func(t *testing.T) {
			f := newFixture(t, func(c *Config, _ *archive.Config) {
				c.Sources[0].Status = func() source.Status { return status }
			})
			f.fill(2)
			for _, path := range []string{"/api/messages", "/api/keys", "/api/failures"} {
				f.get(path).wantText(`"coverage":{"complete":` + want + "}")
			}
		})
	}
	for path, want := range map[string]string{
		"/api/messages": `"complete":false,"searched":2,"total":5`, "/api/failures": `"complete":false,"searched":2,"total":5`,
		"/api/keys": `"complete":false,"searched":2,"total":5`, "/api/status": `"complete":false,"searched":2,"total":5`,
		"/failures?time=event": "data-reload",
	} {
		t.Run("the scan ends during "+path, func(t *testing.T) {
			var f *fixture
			asked := -1000
			f = newFixture(t, func(c *Config, _ *archive.Config) {
				c.Sources[0].Status = func() source.Status {
					asked++
					if asked <= 1 {
						return source.Status{Mode: source.Peek, State: source.Consuming, Held: 2, Depth: 5, Unread: 3}
					} else if asked == 2 {
						f.fill(3)
					}
					return source.Status{Mode: source.Peek, State: source.Consuming, Held: 5, Depth: 5}
				}
			})
			f.fill(2)
			asked = 0
			f.get(path).wantText(want)
		})
	}
	// The status must be read before the snapshot is taken.
	for _, path := range []string{"/api/messages", "/api/keys", "/api/status"} {
		t.Run("the scan ends at the start of "+path, func(t *testing.T) {
			var f *fixture
			unread := 0
			f = newFixture(t, func(c *Config, _ *archive.Config) {
				c.Sources[0].Status = func() source.Status {
					if unread > 0 {
						f.fill(unread)
						unread = 0
					}
					return source.Status{Mode: source.Peek, State: source.Consuming, Held: 5, Depth: 5}
				}
			})
			f.fill(2)
			unread = 3
			f.get(path).wantText(`"complete":true,"searched":5,"total":5`)
		})
	}
	t.Run("evicted", func(t *testing.T) {
		f := newFixture(t, func(_ *Config, a *archive.Config) { a.MaxBytes = 1 << 20 })
		f.fill(20_000)
		f.get("/api/messages").wantText(`"total":20000,"why":"evicted"`)
		newest := url.QueryEscape(noon.Add(19_990 * time.Second).Format(time.RFC3339))
		f.get("/api/messages?from=" + newest).wantText(`"complete":true`)
	})
}
