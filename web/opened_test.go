package web

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestURLSelectsTab(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: table("tenant", "acme"), body: []byte("text")})

	for query, want := range map[string]string{
		"": "headers", "tab=x-death": "headers", "tab=unknown": "headers",
		"tab=raw": "raw", "b=4-9": "raw", "hex=1": "raw",
		"tab=body": "body", "body=2": "body", "tab=code&b=4-9": "code",
	} {
		f.get("/m/1?" + query).want(http.StatusOK).wantText(`data-shows="` + want + `"`)
	}
}

func TestMessageMarksRareType(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: table("retries", "0")})
	for range 49 {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Int32("retries", 0) })})
	}

	f.get("/m/1").wantText("int32 in 98 % of messages")
}

func TestTruncatedBodyNamesTheFlag(t *testing.T) {
	f := newFixture(t)
	f.add(message{body: make([]byte, 100<<10)})

	f.get("/m/1").wantText("body-prefix.bin", "Truncated: only the first", "--body-limit")
}

func TestLocalTime(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Timestamp("at", 0) })})

	for zone, want := range map[string]string{
		"Asia/Tokyo": "09:00:00 UTC+09",
		"UTC":        "00:00:00 UTC",
		"Nowhere":    "01:00:00 UTC+01",
		"Local":      "01:00:00 UTC+01",
	} {
		f.get("/m/1?tz=Europe/Berlin", "Cookie", "headerglass-zone="+zone).want(http.StatusOK).wantText("1970-01-01 " + want)
	}
}

func numberedLines(count int) []byte {
	var text []byte
	for i := range count {
		text = fmt.Appendf(text, "line %05d\n", i)
	}
	return text
}

func jsonItems(count int) []byte {
	var items []string
	for i := range count {
		items = append(items, fmt.Sprintf(`{"sku":"A-%05d"}`, i))
	}
	return []byte("[" + strings.Join(items, ",") + "]")
}

// labelledLink returns where the link with a label leads, without its anchor.
func labelledLink(t *testing.T, part *html.Node, label string) string {
	t.Helper()
	for n := range part.Descendants() {
		if n.Data == "a" && strings.HasPrefix(text(n), label) {
			href, _ := attr(n, "href")
			return strings.TrimSuffix(href, "#body")
		}
	}
	t.Fatalf("no link %q in %.300q", label, text(part))
	return ""
}

func TestALongBodyShowsItsStartAndThenTheRest(t *testing.T) {
	for name, c := range map[string]struct {
		body       []byte
		clicks     []string
		start, end string
	}{
		"JSON":     {jsonItems(3000), []string{"Show all"}, `"sku": "A-00001"`, `"sku": "A-02999"`},
		"lines":    {numberedLines(5000), []string{"Show all"}, "line 00039", "line 04999"},
		"one line": {[]byte("a" + strings.Repeat("é", 9000) + "end"), []string{"Show all"}, "aé", "éend"},
		"binary":   {append(make([]byte, 9000), 0xfe, 0xed), []string{"Show all"}, "00 00", "fe ed"},
		"pages":    {numberedLines(7000), []string{"Show more", "Next 64 KiB"}, "line 00000", "line 06999"},
	} {
		t.Run(name, func(t *testing.T) {
			f := fixtureWith(t, []message{{body: c.body}}, func(_ *Config, a *archive.Config) { a.BodyLimit = 1 << 20 })

			body := find(f.get("/m/1").html(), "id", "body")
			if got := text(body); !strings.Contains(got, c.start) || strings.Contains(got, c.end) {
				t.Errorf("got %.300q, want %s without %s", got, c.start, c.end)
			}

			for _, label := range c.clicks {
				body = find(f.get(labelledLink(t, body, label)).want(http.StatusOK).html(), "id", "body")
			}
			if got := text(body); !strings.Contains(got, c.end) || strings.Contains(got, "Show") {
				t.Errorf("after %q, got %.300q, want %s and no further link", c.clicks, got, c.end)
			}
		})
	}
}

func TestAnOffsetShowsItsPageOfTheBody(t *testing.T) {
	f := fixtureWith(t, []message{{body: numberedLines(5000)}})

	f.get("/m/1?body=4096").wantText("bytes 4,096 to 8,192", "line 00400", "Previous 4 KiB", "body=8192")
}

func TestAMatchBeyondTheStartOfABodyIsMarked(t *testing.T) {
	f := fixtureWith(t, []message{{body: jsonItems(3000)}, {body: numberedLines(5000)}})

	for target, want := range map[string]string{"/m/1": "A-02999", "/m/2": "line 00050"} {
		page := f.get(target + "?q=" + url.QueryEscape("search('"+want+"')"))
		if got := marks(page, "body"); !slices.Contains(got, want) {
			t.Errorf("%s: got the marks %q, want %q", target, got, want)
		}
	}
}

func TestLinksIntoTheTreeLeadToTheHeaders(t *testing.T) {
	f := fixtureWith(t, []message{{body: numberedLines(5000), headers: encode.Table(func(e *encode.Encoder) {
		e.Array("x-death", func(e *encode.Encoder) { e.Nested("", func(e *encode.Encoder) { e.Str("queue", "orders") }) })
		e.Str("long", strings.Repeat("x", 70_000))
	})}})

	for query, label := range map[string]string{
		"tab=x-death": "x-death[0]", "tab=x-death&b=4-9": "x-death[0]", "tab=properties": "show all", "body=4096": "show all",
	} {
		link := labelledLink(t, find(f.get("/m/1?"+query).html(), "id", "inspector"), label)
		f.get(link).wantText(`data-shows="headers"`, "All headers")
	}
}
