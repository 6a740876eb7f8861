package web

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/address"
)

// A long filter stands on a page in its field and nowhere else; links name it by its key, and lead
// to where it would.
func TestLongFiltersStandOnce(t *testing.T) {
	testtier.Exhaustive(t)
	f := newFixture(t)
	f.fill(1200)
	filter := "EXISTS(tenant) AND tenant <> '" + strings.Repeat("é", 4900) + "'"
	for _, path := range []string{"/?limit=100&q=", "/m/7?q=", "/?facet=tenant&cols=kind&q="} {
		t.Run(path, func(t *testing.T) {
			r := f.get(path+url.QueryEscape(filter), "Accept", "text/html").want(http.StatusOK)
			plain := strings.Count(string(r.body), strings.Repeat("é", 4900))
			encoded := strings.Count(string(r.body), strings.Repeat("%C3%A9", 4900))
			if plain > 2 || encoded > 0 {
				t.Errorf("the filter stands %d times on the page and %d times in links", plain, encoded)
			}
			if len(r.body) > 300_000 {
				t.Errorf("the page has %d bytes", len(r.body))
			}
			for _, link := range regexp.MustCompile(`href="(/[^"]*filter=[^"]*)"`).FindAllStringSubmatch(string(r.body), -1) {
				target, _, _ := strings.Cut(strings.ReplaceAll(link[1], "&amp;", "&"), "#")
				got := f.get(target, "Accept", "text/html").want(http.StatusOK)
				if !strings.Contains(string(got.body), strings.Repeat("é", 4900)) &&
					!strings.HasPrefix(target, "/export") &&
					!strings.Contains(target, "view=full") {
					t.Errorf("%s is without the filter", target)
				}
			}
		})
	}
	r := f.get("/api/messages?limit=1&explain=1&filter=" + address.FilterKey(filter) + "&and=kind").want(http.StatusOK)
	if text := string(r.body); !strings.Contains(text, "AND kind") || !strings.Contains(text, "éé") {
		t.Errorf("%.200s", text)
	}
	f.get("/?filter=never-seen").want(http.StatusGone)
}

// The server knows the token of a long filter only once a request has spelled that filter out.
func TestAFilterGrowsPastWhatLinksSpellOut(t *testing.T) {
	const values, excluded = 12, 8
	f := newFixture(t)
	for i := range values {
		f.add(message{headers: table("request", generatedID(i))})
	}

	page := f.get("/?facet=request").want(http.StatusOK)
	for n := 1; n <= excluded; n++ {
		link, _ := attr(find(page.html(), "aria-label", "Not this value"), "href")
		page = f.get(link).want(http.StatusOK)
		if got := len(page.rows()); got != values-n {
			t.Fatalf("%d rows without %d values, want %d", got, n, values-n)
		}
	}
}
