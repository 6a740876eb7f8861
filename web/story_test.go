package web

import (
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/internal/params"
)

// told are the visible words of the rows of a page, a line for each row.
func (r *response) told() []string {
	_, rest, _ := strings.Cut(string(r.body), `<tbody id="rows">`)
	body, _, _ := strings.Cut(rest, "</tbody>")
	var lines []string
	for row := range strings.SplitSeq(body, "</tr>") {
		text := regexp.MustCompile(`<[^>]*>`).ReplaceAllString(row, " ")
		if text = strings.Join(strings.Fields(text), " "); text != "" {
			lines = append(lines, text)
		}
	}
	return lines
}

// A value that is followed has its messages in all sources, the oldest first, and between them how
// much later each came and what changed.
func TestFollow(t *testing.T) {
	f := newSeveral(t, 0)
	f.addTo(0, "id", "4711", "tenant", "acme", "retries", "0")
	f.addTo(1, "id", "other")
	f.addTo(0, "id", "4711", "tenant", "acme", "retries", "1")
	f.addTo(1, "id", "4711", "retries", "1", "x-reason", "rejected")
	page := f.get("/?q=id+%3D+%274711%27&steps=1", "Accept", "text/html").want(http.StatusOK)
	if got := strings.Join(page.rows(), " "); got != "orders:1 orders:2 payments.dlq:2" {
		t.Fatalf("rows %s", got)
	}
	told := page.told()
	want := map[int]string{
		1: "+2.0 s · compare", 2: "changed retries S 0 → 1",
		4: "+1.0 s · compare", 5: "added x-reason S rejected", 6: "removed tenant S acme",
	}
	if len(told) != 8 {
		t.Fatalf("told %q", told)
	}
	for i, text := range want {
		if told[i] != text {
			t.Errorf("line %d: %q, want %q", i, told[i], text)
		}
	}
	page.byNumber().wantText(
		`<a href="/diff?m=orders%3A1&amp;m=orders%3A2">compare</a>`, "Oldest first", "newest first",
		`href="/s/payments.dlq/m/2?after=0&amp;all=1&amp;limit=100&amp;q=id+%3D+%274711%27&amp;steps=1"`,
	)
	if n := f.fullDecodes.Load(); n != 3 {
		t.Errorf("%d messages were decoded, not the three of the story", n)
	}
	// A value of an opened message leads there, from the page of one source too.
	f.get("/s/orders/m/1").want(http.StatusOK).wantText(
		`<a href="/?q=id+%3D+%274711%27&amp;steps=1" class="follow">Follow across all queues`)
	// Opened beside it, the message is in the story still.
	beside := f.get("/s/payments.dlq/m/2?all=1&q=id+%3D+%274711%27&steps=1", "Accept", "text/html").want(http.StatusOK)
	if got := strings.Join(beside.rows(), " "); got != "orders:1 orders:2 payments.dlq:2" {
		t.Errorf("beside the message are %s", got)
	}
}

func TestPastedIDGivesTheListAndALinkToItsSteps(t *testing.T) {
	f := newSeveral(t, 0)
	f.addTo(0, "order", "4711-a")
	f.addTo(1, "order", "4711-a")
	f.addTo(1, "order", "once")
	for _, tt := range []struct{ path, want string }{
		{"/?q=4711-a", "/?q=search%284711-a%29&steps=1"},
		{"/?q=once", ""},
		{"/s/orders/?q=4711-a", ""},
	} {
		t.Run(tt.path, func(t *testing.T) {
			page := f.in(t).get(tt.path).want(http.StatusOK).html()
			if find(page, "class", "step") != nil {
				t.Error("the list has steps, want plain rows")
			}

			to := ""
			if link := find(page, "id", "steps"); link != nil {
				to, _ = attr(link, "href")
			}
			if to != tt.want {
				t.Errorf("the link to the steps is %q, want %q", to, tt.want)
			}
		})
	}
}

// A long story goes on on another page, which begins with the last message of this one.
func TestLongStory(t *testing.T) {
	f := newSeveral(t, 0)
	for i := range 2*params.MaxSteps - 1 {
		f.addTo(i%2, "id", "1", "n", strconv.Itoa(i))
	}
	next := regexp.MustCompile(`rel="next" href="([^"]*)">Next steps`)
	path := "/?q=id+%3D+%271%27&steps=1"
	var firsts, lasts []string
	for path != "" && len(firsts) < 3 {
		page := f.get(path, "Accept", "text/html").want(http.StatusOK)
		rows := page.rows()
		firsts, lasts = append(firsts, rows[0]), append(lasts, rows[len(rows)-1])
		path = ""
		if m := next.FindStringSubmatch(string(page.body)); m != nil {
			path = strings.ReplaceAll(m[1], "&amp;", "&")
		}
	}
	if got := strings.Join(firsts, " ") + ", " + strings.Join(lasts, " "); got != "orders:1 payments.dlq:50, payments.dlq:50 orders:100" {
		t.Errorf("the pages begin with and end with %s", got)
	}
}

// What is not compared is said: a page compares as many bytes of headers as it may, and no more.
func TestStoryReadsNoMoreThanAPageMay(t *testing.T) {
	large := archive.New(archive.Config{Origin: archive.Origin{Source: "orders"}, MaxBytes: 64 << 20})
	f := newSeveral(t, 0, func(c *Config) { c.Sources[0].Archive = large })
	f.archives[0] = large
	big := strings.Repeat("x", maxStepBytes/4)
	for range 6 {
		f.addTo(0, "id", "1", "big", big)
	}
	page := f.get("/?q=id+%3D+%271%27&steps=1", "Accept", "text/html").want(http.StatusOK)
	unread := strings.Count(string(page.body), "too large to compare here")
	if n := f.fullDecodes.Load(); n != 3 || unread != 3 {
		t.Errorf("%d messages of a quarter each were read, and %d steps are not compared", n, unread)
	}
}
