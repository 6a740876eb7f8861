package web

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestAValueThatTurnsTheTextIsEscapedInEveryFilter(t *testing.T) {
	const turning = "\u202e"
	f := newFixture(t)
	f.add(message{headers: table("file", "a"+turning+"fdp.exe"), body: []byte(`{"file":"a\u202efdp.exe"}`)})
	f.add(message{headers: table("file", "afdp.exe")})

	filters := slices.Concat(f.completed("file = "), f.completed("$body.file = "))
	for _, path := range []string{"/?facet=file", "/m/1", "/m/1?tab=body"} {
		for n := range f.get(path).html().Descendants() {
			if href, ok := attr(n, "href"); ok {
				link, err := url.Parse(href)
				noError(t, err)
				filters = append(filters, link.Query().Get("q"))
			}
		}
	}

	selecting := 0
	for _, filter := range filters {
		if strings.Contains(query.InputOf(filter), turning) {
			t.Errorf("got %q, want an escape", filter)
		}
		if strings.Contains(filter, `\xe2\x80\xae`) && !strings.Contains(filter, "NULL") {
			selecting++
			if got := sortedRows(f.get("/?q=" + url.QueryEscape(filter))); got != "1" {
				t.Errorf("%s: got the rows %q, want 1", filter, got)
			}
		}
	}
	if selecting < 5 {
		t.Errorf("got %d filters for the value, want two completions, and links in the sidebar, the headers and the body", selecting)
	}
}
