package web

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

// No page is large but for a message's own content: rows and names are left out of it instead.
func TestPagesAreSmall(t *testing.T) {
	f := newFixture(t)
	f.fill(1200)
	for i := range 250 {
		f.add(message{headers: table(fmt.Sprint("header-", i), "v", strings.Repeat("\u202ex", 40)+fmt.Sprint(i), "w")})
	}
	filter := url.QueryEscape("EXISTS(tenant) OR tenant <> '" + strings.Repeat("é", 4900) + "'")
	facet := url.QueryEscape(`"` + strings.Repeat("é", 127) + `"`)
	columns := url.QueryEscape(`"` + strings.Repeat("é", 127) + `","` + strings.Repeat("ü", 127) + `"`)
	most := "/?facet=" + url.QueryEscape(strings.Repeat("é", 260)) + "&cols=" + url.QueryEscape(strings.Repeat("é", 512))
	for _, path := range []string{
		most, "/?", "/?limit=1000", "/?limit=1000&cols=tenant,kind", "/?limit=1000&cols=tenant&sort=tenant", "/?limit=1000&after=0",
		"/m/7?limit=1000", "/m/900?limit=1000", "/?limit=1000&facet=tenant&q=" + filter, "/?limit=1000&facet=" + facet + "&q=" + filter,
		"/?limit=1000&cols=" + columns, "/?limit=1000&cols=" + columns + "&facet=" + facet + "&sort=tenant&q=" + filter,
	} {
		t.Run(path[:min(len(path), 80)], func(t *testing.T) {
			r := f.in(t).get(path, "Accept", "text/html").want(http.StatusOK)
			if len(r.body) > 300_000 || len(r.rows()) < 10 && path != most && !strings.HasPrefix(path, "/m/7") {
				t.Errorf("the page has %d bytes and %d rows", len(r.body), len(r.rows()))
			}
		})
	}
	f.get("/?facet=" + url.QueryEscape(strings.Repeat("é", 4900))).want(http.StatusBadRequest)
	f.get("/?cols=" + url.QueryEscape(strings.Repeat("é", 4900))).want(http.StatusBadRequest)
}

// The lines of open names come on top of a page's size, as the manual's limits say.
func TestOpenNamesAreBounded(t *testing.T) {
	const page, openNames, askedLine = 300_000, 160_000, 1500

	f := newFixture(t)
	link := "/?limit=1000"
	for i := range 1000 {
		var pairs []string
		for name := range 8 {
			pairs = append(pairs, fmt.Sprint("name", name), fmt.Sprint(strings.Repeat("é", 100), i%500))
		}
		f.add(message{headers: table(pairs...)})
	}
	for name := range 8 {
		link += fmt.Sprint("&facet=name", name)
	}

	closed := len(f.get("/?limit=1000").want(http.StatusOK).body)
	for _, top := range []int{0, 50, 400} {
		size := len(f.get(fmt.Sprint(link, "&among=name0&top=", top)).want(http.StatusOK).body)
		if most := page + openNames + top*askedLine; closed > page || size > most {
			t.Errorf("with %d more lines: got %d bytes, and %d with closed names, want at most %d and %d", top, size, closed, most, page)
		}
	}
}

// Pages that have no room for all of their rows follow each other without a gap, in both
// directions.
func TestPagesThatAreCutFollowEachOther(t *testing.T) {
	f := newFixture(t)
	f.fill(1200)
	for _, tt := range []struct{ first, rel string }{{"/?limit=1000", "next"}, {"/?limit=1000&after=0", "prev"}} {
		t.Run(tt.rel, func(t *testing.T) {
			f := f.in(t)
			seen := map[string]bool{}
			for path, pages := tt.first, 0; ; pages++ {
				r := f.get(path).want(http.StatusOK)
				if pages == 0 {
					r.wantText("truncated to the page size")
				}
				for _, row := range r.rows() {
					seen[row] = true
				}
				if len(seen) == 1200 {
					break
				}
				link := find(r.html(), "rel", tt.rel)
				if pages > 20 || link == nil {
					t.Fatalf("%d of 1200 messages on %d pages", len(seen), pages)
				}
				path, _ = attr(link, "href")
			}
		})
	}
	middle := f.get("/?limit=50&after=100").want(http.StatusOK)
	if older, _ := attr(find(middle.html(), "rel", "next"), "href"); !strings.Contains(older, "before=101") {
		t.Errorf("older than 101 is %q", older)
	}
	opened := f.get("/m/500?limit=1000").want(http.StatusOK)
	if rows := opened.rows(); len(rows) < 100 || rows[0] != "500" {
		t.Errorf("the rows around message 500 are %d from %v", len(rows), rows[0])
	}
}
