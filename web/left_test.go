package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestShowingAndHidingWhatLeftKeepsTheFilter(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return source.Status{Mode: source.Peek, State: source.Consuming, Left: 2} }
	})
	for _, tenant := range []string{"acme", "globex", "acme", "globex"} {
		f.add(message{headers: table("tenant", tenant)})
	}
	f.archive.MarkLeft(func(seq uint64) bool { return seq <= 2 })

	click := func(page *response, label string) *response {
		for n := range find(page.html(), "id", "left").Descendants() {
			if href, ok := attr(n, "href"); ok && strings.TrimSpace(text(n)) == label {
				page, _ = f.follow(href)
			}
		}
		return page
	}

	long := "tenant IN (acme, " + strings.Repeat("x", 300) + ")"
	for _, filter := range []string{"tenant = acme", "tenant = acme OR tenant = initech", "search(acme)", long} {
		page := f.get("/?q=" + url.QueryEscape(filter))
		for _, step := range []struct{ label, rows string }{{"show", "1"}, {"hide", "3"}, {"show", "1"}} {
			if page = click(page, step.label); sortedRows(page) != step.rows {
				t.Errorf("%s leads to %s with the rows %q, want %s", step.label, boxText(page), sortedRows(page), step.rows)
			}
		}
	}
}

func TestBreakdownCountsAsTheListDoes(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return source.Status{Mode: source.Peek, State: source.Consuming, Left: 2} }
	})
	for range 19 {
		f.add(message{headers: table("tenant", "acme")})
	}
	f.archive.MarkLeft(func(seq uint64) bool { return seq <= 2 })

	for list, want := range map[string]string{
		"/?view=list":        "17",
		"/?q=tenant":         "17",
		"/?left=1":           "19",
		"/?q=search(acme)":   "19",
		"/?q=%24left%3Dtrue": "2",
	} {
		link, _ := attr(find(f.get(list).html(), "id", "kinds"), "href")
		if got := text(find(find(f.get(link).html(), "class", "group"), "class", "n")); got != want {
			t.Errorf("the Breakdown of %s has %q, want %s", list, got, want)
		}
	}
}

func TestAnOpenListLearnsWhichRowsHaveLeft(t *testing.T) {
	var left uint64
	f := newFixture(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return source.Status{Mode: source.Peek, State: source.Consuming, Left: left} }
	})
	f.addParities(20)
	req, err := f.params.Parse(requestFor(t, "/live"))
	noError(t, err)
	page := f.parts.open(f.Server, req, "a", feedState{})
	defer f.parts.close(page)

	left = 8
	f.archive.MarkLeft(func(seq uint64) bool { return seq <= left })

	status, err := f.liveStatus(t.Context(), page)
	noError(t, err)
	if !strings.Contains(status.Total, "12</strong>") || !strings.Contains(status.HTML, `data-left="8"`) {
		t.Errorf("a feed from before they left has the total %q, want 12, and 8 in the status %s", status.Total, status.HTML)
	}

	f.get("/left?rows=9,8,1,500").want(http.StatusOK).wantText(`"rows":["8","1"]`, "It has left the queue")
	f.get("/left?rows=9").wantText(`"rows":[]`)
	f.get("/left?rows=x").want(http.StatusBadRequest)
}
