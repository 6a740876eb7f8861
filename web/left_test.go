package web

import (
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
