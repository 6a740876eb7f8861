package web

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// pagerLink returns "" if the pager has no link with this label.
func (r *response) pagerLink(label string) string {
	for n := range find(r.html(), "class", "pager").Descendants() {
		if href, ok := attr(n, "href"); ok && text(n) == label {
			return href
		}
	}
	return ""
}

func numberedMessages(from, to int) (messages []message) {
	for i := from; i <= to; i++ {
		messages = append(messages, message{headers: table("i", strconv.Itoa(i))})
	}
	return messages
}

func TestPagingGoesOnBesideItsRowInALaterRun(t *testing.T) {
	first := explorerRun(t, 1, numberedMessages(1, 20))
	older := first.get("/?limit=5").pagerLink("Older") // after 16
	newer := first.get(older).pagerLink("Newer")       // before 15

	later := explorerRun(t, 2, numberedMessages(4, 24))
	for link, want := range map[string]string{older: "12 11 10 9 8", newer: "17 16 15 14 13"} {
		if got := strings.Join(later.get(link).want(http.StatusOK).rows(), " "); got != want {
			t.Errorf("%s has the rows %s, want %s", link, got, want)
		}
	}

	withoutRow := explorerRun(t, 3, numberedMessages(17, 40))
	page := withoutRow.get(older).want(http.StatusOK).wantText("This is the first page.")
	if got := page.rows()[0]; got != "24" {
		t.Errorf("the first row is %s, want the newest, 24", got)
	}
	withoutRow.get("/api/messages" + strings.TrimPrefix(older, "/")).want(http.StatusGone)
}

func TestASortedListCanBeReadToItsEnd(t *testing.T) {
	for name, c := range map[string]struct{ query, padding string }{
		"full pages":            {query: "sort=rank:asc"},
		"pages cut to the size": {query: "sort=rank:asc&cols=rank,a,b,c,d&limit=1000", padding: strings.Repeat("<", 200)},
	} {
		f := newFixture(t)
		for i := range 120 {
			pad := c.padding
			f.add(message{headers: table("rank", fmt.Sprint(i*7%9), "a", pad, "b", pad, "c", pad, "d", pad)})
		}
		want := f.followNext("/api/messages?sort=rank:asc", "before", "")

		var pages [][]string
		var last *response
		for link := "/?" + c.query; link != ""; link = last.pagerLink("Next") {
			last = f.get(link).want(http.StatusOK)
			pages = append(pages, last.rows())
		}

		if got := ":" + strings.Join(slices.Concat(pages...), " :"); got != strings.Join(want, " ") || len(pages) < 3 {
			t.Fatalf("%s: %d pages have %s, want several with the API's %s", name, len(pages), got, want)
		}
		if got := f.get(last.pagerLink("Previous")).rows(); !slices.Equal(got, pages[len(pages)-2]) {
			t.Errorf("%s: Previous has %s, want %s", name, got, pages[len(pages)-2])
		}
		if got := f.get(last.pagerLink("First")).rows(); !slices.Equal(got, pages[0]) {
			t.Errorf("%s: First has %s, want %s", name, got, pages[0])
		}

		for _, sort := range []string{"sort=rank%3Adesc", "view=list"} {
			first := f.get(strings.Replace(last.pagerLink("First"), "sort=rank%3Aasc", sort, 1)).rows()
			got := f.get(strings.Replace(last.pagerLink("Previous"), "sort=rank%3Aasc", sort, 1)).want(http.StatusOK).rows()
			if !slices.Equal(got, first) {
				t.Errorf("%s: with %s, the cursor leads to %s, want the first page, %s", name, sort, got, first)
			}
		}

		final := pages[len(pages)-1]
		row, _ := attr(find(last.html(), "title", "Message "+final[0]), "href")
		if got := f.get(row).want(http.StatusOK).rows(); len(got) == 0 || !slices.Equal(got, final[:len(got)]) {
			t.Errorf("%s: a message of the last page opens beside %s, want %s", name, got, final)
		}
		explorerRun(t, 2, numberedMessages(1, 3)).get(last.pagerLink("Previous")).wantText("This is the first page.")
	}
}
