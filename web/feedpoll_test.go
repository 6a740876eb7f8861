package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// polled sums up the messages of one poll.
type polled struct {
	rows, skipped int
	total, status string
	keys          string
	loading       bool
	kinds         []string
}

// feedOf returns the URL that the script of a list polls.
func (f *fixture) feedOf(list string) string {
	f.t.Helper()
	button := find(f.get(list).want(http.StatusOK).html(), "id", "live")
	feed, isLive := attr(button, "data-url")
	if !isLive {
		feed, _ = attr(button, "data-counts")
	}

	after, _ := attr(button, "data-after")
	return strings.Replace(feed, "/live?", "/poll?", 1) + "&after=" + url.QueryEscape(after)
}

func (f *fixture) poll(feed string) (p polled) {
	f.t.Helper()
	var messages []struct {
		T, HTML, Total, Keys string
		Count, Skipped       int
		Loading              bool
	}
	noError(f.t, json.Unmarshal(f.get(feed).want(http.StatusOK).body, &messages))

	for _, m := range messages {
		p.kinds = append(p.kinds, m.T)
		switch m.T {
		case "rows":
			p.rows += strings.Count(m.HTML, "data-seq=")
			p.skipped += m.Skipped
		case "status":
			total, err := html.Parse(strings.NewReader(m.Total))
			noError(f.t, err)
			p.total = strings.Join(strings.Fields(text(total)), " ")
			p.status = m.HTML
			p.keys = m.Keys
			p.loading = m.Loading
		}
	}
	return p
}

func (f *fixture) addParities(n int) {
	for i := range n {
		f.add(message{headers: table("n", fmt.Sprint(f.stored+1), "parity", nth(i, "odd", "even"))})
	}
}

func TestAStandingListIsToldItsTotalAndItsNewMatches(t *testing.T) {
	at := func(second int) string { return noon.Add(time.Duration(second) * time.Second).Format(time.RFC3339) }
	for list, want := range map[string]polled{
		"/?sort=n":                       {skipped: 120, total: "130 messages"},
		"/?sort=n:desc&q=parity%3Deven":  {skipped: 60, total: "65 of 130 messages"},
		"/?before=5":                     {skipped: 120, total: "130 messages"},
		"/?after=2&limit=3":              {skipped: 120, total: "130 messages"},
		"/?to=" + at(5):                  {skipped: 0, total: "5 of 130 messages"},
		"/?to=" + at(30):                 {skipped: 20, total: "30 of 130 messages"},
		"/?time=event&to=" + at(30):      {skipped: 20, total: "30 of 130 messages"},
		"/?steps=1&q=parity%3Dodd":       {skipped: 60, total: "65 of 130 messages"},
		"/m/3?sort=n&q=parity%3Dodd&x=1": {skipped: 60, total: "65 of 130 messages"},
	} {
		f := newFixture(t)
		f.addParities(10)
		feed := f.feedOf(list)
		f.addParities(120)

		got := f.poll(feed)
		if got.rows != 0 || got.skipped != want.skipped || got.total != want.total || !strings.Contains(got.status, "orders.dlq") {
			t.Errorf("%s: got %d rows, %d new of %q, want no row and %d new of %q", list, got.rows, got.skipped, got.total, want.skipped, want.total)
		}
	}
}

func TestTheSidebarOfAStandingListAgreesWithItsTotal(t *testing.T) {
	const values = "even not 5 neither not 3 odd not 5"
	for list, want := range map[string]string{
		"/?sort=n&facet=parity":     values,
		"/?before=5&facet=parity":   values,
		"/?sort=n&facet=parity&q=n": values,
		"/?sort=n":                  "tenant",
	} {
		f := newFixture(t)
		f.addParities(10)
		feed := f.feedOf(list)
		for range 3 {
			f.add(message{headers: table("n", "0", "parity", "neither", "tenant", "acme")})
		}

		got := f.poll(feed)
		names := strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(got.keys, " ")), " ")
		if !strings.HasPrefix(got.total, "13 ") || !strings.Contains(names, want) {
			t.Errorf("%s: got the total %q beside %q, want 13 beside %q", list, got.total, names, want)
		}
	}
}

func TestAListOfUndecidedMessagesCountsThemAsNew(t *testing.T) {
	f := newFixture(t)
	f.addParities(2)
	with, without := f.feedOf("/?q=parity%3Dodd&damaged=1"), f.feedOf("/?q=parity%3Dodd&sort=n")
	f.addParities(2)
	f.add(message{headers: []byte{0, 0, 0, 3, 1, 'a', '?'}})

	if a, b := f.poll(with).skipped, f.poll(without).skipped; a != 2 || b != 1 {
		t.Errorf("got %d and %d new, want 2 with the damaged message and 1 without", a, b)
	}
}

func TestAPollHasTheNewestRowsAndCountsTheRest(t *testing.T) {
	f := newFixture(t)
	f.addParities(10)
	feed := f.feedOf("/?cols=n")
	f.addParities(120)

	if got := f.poll(feed); got.rows+got.skipped != 120 || got.rows < 50 || got.total != "130 messages" {
		t.Errorf("got %d rows and %d more of %q, want 120 of 130", got.rows, got.skipped, got.total)
	}
	if got := f.poll(feed + "&run=earlier"); fmt.Sprint(got.kinds) != "[reset status]" {
		t.Errorf("after a restart: got %s, want a reset and the status", got.kinds)
	}
	f.get("/poll?format=flat").want(http.StatusBadRequest)
}

func TestTheFeedSaysWhenTheFirstReadHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := source.Replaying
		f := newFixture(t, func(c *Config, _ *archiveConfig) {
			c.Now = time.Now
			c.Sources[0].Status = func() source.Status { return source.Status{State: state, Mode: source.Replay} }
		})
		feed := f.feedOf("/?sort=n")
		during := f.poll(feed).loading

		state = source.Replayed
		time.Sleep(time.Second)
		if after := f.poll(feed).loading; !during || after {
			t.Errorf("loading is %v and then %v, want true and then false", during, after)
		}

		if kept := f.parts.len(); kept != 1 {
			t.Errorf("%d pages wait for the next poll, want 1", kept)
		}
		time.Sleep(keepPolled + time.Second)
		if kept := f.parts.len(); kept != 0 {
			t.Errorf("%d pages are kept without a poll, want none", kept)
		}
	})
}

func TestAStandingListCountsOnlyAfterAChange(t *testing.T) {
	for _, cost := range []time.Duration{50 * time.Millisecond, 2 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c := newCostlyPages(t, map[livePart]time.Duration{totalPart(): cost, matchesPart(): cost, headerPart("region"): cost})
			req, err := c.params.Parse(requestFor(t, "/live?sort=amount&facet=region&q=amount>%3D0"))
			noError(t, err)
			page := c.parts.open(c.Server, req, "a", feedState{countsOnly: true})
			page.counts.count = c.count
			defer c.parts.close(page)

			rest := func() (total string) {
				for range 300 {
					time.Sleep(time.Second)
					total = c.status(page).Total
				}
				return total
			}
			rest()
			spent := c.spent
			if total := rest(); !strings.Contains(total, "100</strong>") || c.spent > spent {
				t.Errorf("without arrivals: got %q for %v more, want 100 without another count", total, c.spent-spent)
			}

			start := time.Now()
			for range 300 {
				c.next(page)
			}
			if total := rest(); !strings.Contains(total, "400</strong>") || strings.Contains(total, "as of") {
				t.Errorf("after the arrivals: got %q, want 400 without an age", total)
			}
			c.expectShare(start, liveShare)
		})
	}
}

func TestAnErrorPageTellsAScriptHowToKeepItsList(t *testing.T) {
	f := newFixture(t)
	f.addParities(3)
	for link, want := range map[string]string{
		"/?from=2027-02-30":                       "from February 2027 has 28 days.",
		"/failures?to=14:30":                      "to This is not a valid time.",
		"/?from=2027-02-03&to=2027-02-01":         "to The time range is empty, because its start, 2027-02-03, is after its end",
		"/m/1?from=2027-02-01&to=2027-13-01&q=n>": "to There is no month 13.",
	} {
		if got := f.get(link, "Accept", "text/html").want(http.StatusBadRequest).Header.Get(badTimeHeader); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", link, got, want)
		}
	}

	link := f.permalink(2)
	restarted := newFixture(t)
	restarted.addParities(1)
	restarted.get(link+"&sort=n:desc&tab=body", "Accept", "text/html").want(http.StatusGone).wantHeader(listHeader, "/?sort=n%3Adesc")
}
