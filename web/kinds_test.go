package web

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// tableLines are the rows of the table with a class as a reader sees them, without its head.
func tableLines(r *response, class string) []string {
	r.t.Helper()
	table := find(r.html(), "class", class)
	if table == nil {
		return nil
	}
	var all []string
	for n := range table.Descendants() {
		if n.Type == html.ElementNode && n.Data == "tr" && n.Parent.Data == "tbody" {
			var words []string
			for d := range n.Descendants() {
				if d.Type == html.TextNode {
					words = append(words, strings.Fields(d.Data)...)
				}
			}
			all = append(all, strings.Join(words, " "))
		}
	}
	return all
}

// fillKinds stores 20 messages: of shop, from the eleventh on with a retry; of billing up to the
// eighth; one that names nobody and is damaged.
func (f *fixture) fillKinds() {
	by := func(app, kind string) []wire.Property {
		return []wire.Property{{Name: "app_id", Raw: []byte(app)}, {Name: "type", Raw: []byte(kind)}}
	}
	for i := range 20 {
		m := message{exchange: "orders", key: "placed", props: by("shop", "placed"), headers: table("tenant", "acme")}
		switch {
		case i == 19:
			m = message{key: "odd", headers: []byte{0, 0, 0, 3, 1, 'a', 'Q'}}
		case i < 8 && i%2 == 0:
			m = message{exchange: "billing", key: "paid", props: by("billing", "paid"), headers: table("invoice", "7")}
		case i >= 10:
			m.headers = table("tenant", "acme", "retry", "1")
		}
		f.add(m)
	}
}

func TestKinds(t *testing.T) {
	f := newFixture(t)
	f.get("/kinds").want(http.StatusOK).wantText("No messages match")
	f.fillKinds()
	for _, tt := range []struct {
		ask  string
		want []string
	}{
		{"", []string{
			"shop → orders · placed 15 75% 12:00:01 12:00:18 0",
			"S tenant S retry 9 45% 12:00:10 12:00:18 0 19",
			"S tenant 6 30% 12:00:01 12:00:09 0 10",
			"billing → billing · paid 4 20% 12:00:00 12:00:06 0",
			"S invoice 4 20% 12:00:00 12:00:06 0 7",
			"unknown publisher → default exchange 1 5% 12:00:19 12:00:19 1",
			"damaged from the start 1 5% 12:00:19 12:00:19 1 20",
		}},
		{"q=retry", []string{
			"shop → orders · placed 9 100% 12:00:10 12:00:18 0", "S tenant S retry 9 100% 12:00:10 12:00:18 0 19",
		}},
		{"to=2026-03-01T12:00:01Z", []string{
			"billing → billing · paid 1 100% 12:00:00 12:00:00 0", "S invoice 1 100% 12:00:00 12:00:00 0 1",
		}},
		{"q=NOT+malformed()&since=2026-03-01T12:00:10Z", []string{
			"billing → billing · paid gone 0 0% 4 40% 12:00:00 12:00:06 0",
			"S invoice gone 0 0% 4 40% 12:00:00 12:00:06 0 7",
			"shop → orders · placed 9 100% 6 60% 12:00:01 12:00:18 0",
			"S tenant S retry new 9 100% 0 0% 12:00:10 12:00:18 0 19",
			"S tenant gone 0 0% 6 60% 12:00:01 12:00:09 0 10",
		}},
		{"q=retry&against=invoice", []string{
			"shop → orders · placed new 9 100% 0 0% 12:00:10 12:00:18 0",
			"S tenant S retry new 9 100% 0 0% 12:00:10 12:00:18 0 19",
			"billing → billing · paid gone 0 0% 4 100% 12:00:00 12:00:06 0",
			"S invoice gone 0 0% 4 100% 12:00:00 12:00:06 0 7",
		}},
	} {
		t.Run(tt.ask, func(t *testing.T) {
			f := f.in(t)
			r := f.get("/kinds?" + tt.ask).want(http.StatusOK)
			if got := tableLines(r, "kinds"); !slices.Equal(got, tt.want) {
				t.Errorf("\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
			}
		})
	}
	if n := f.FullDecodes(); n != 0 {
		t.Errorf("%d tables were decoded", n)
	}
}

// A kind leads to its messages, and the page keeps the filter and the range of the list.
func TestKindsLead(t *testing.T) {
	f := newFixture(t)
	f.fillKinds()
	list := f.get("/?q=tenant&from=2026-03-01T12:00:05Z&cols=retry").want(http.StatusOK)
	to, _ := attr(find(list.html(), "id", "kinds"), "href")
	if to != "/kinds?from=2026-03-01T12%3A00%3A05Z&q=tenant" {
		t.Errorf("the list leads to %s", to)
	}
	page := f.get(to).want(http.StatusOK)
	var links []string
	for n := range find(page.html(), "class", "kinds").Descendants() {
		if href, ok := attr(n, "href"); ok {
			links = append(links, href)
		}
	}
	if len(links) != 3 {
		t.Fatalf("%q", links)
	}
	if got := f.get(links[0]).want(http.StatusOK).rows(); len(got) != 13 { // 6, 8, 9 … 19
		t.Errorf("%s leads to %v", links[0], got)
	}
	if want := "/m/19?from=2026-03-01T12%3A00%3A05Z&q=tenant"; withoutStamps(links[1]) != want {
		t.Errorf("the example is %s, want %s", links[1], want)
	}
	f.get("/kinds?against=" + url.QueryEscape("a b")).want(http.StatusBadRequest).wantText("compare with")
	f.get("/kinds?q=%3D").want(http.StatusBadRequest)
	f.get("/kinds?against=" + strings.Repeat("a", 1025)).want(http.StatusBadRequest)
}

// Kinds that are too many for a page are counted.
func TestManyKinds(t *testing.T) {
	f := newFixture(t)
	for i := range 200 {
		f.add(message{exchange: fmt.Sprint("x", i), headers: table(fmt.Sprint("h", i), "")})
	}
	r := f.get("/kinds").want(http.StatusOK).wantText("and 140 rarer kinds")
	if got := len(tableLines(r, "kinds")); got != 120 {
		t.Errorf("%d lines", got)
	}
}

// Where messages have died, the page of kinds says of what, each reason with its messages.
func TestKindsSayWhyMessagesDied(t *testing.T) {
	f := newFixture(t)
	for _, said := range []string{"no such article", "no such article", "time-out"} {
		f.add(message{headers: table("x-exception-message", said)})
	}
	page := f.get("/kinds").want(http.StatusOK)
	got := strings.Join(strings.Fields(text(find(page.html(), "class", "why"))), " ")
	if want := "Dead-letter reasonsexception 3 · 100% Consumer errorsno such article 2 · 67%time-out 1 · 33%"; got != want {
		t.Errorf("it says %s, want %s", got, want)
	}
	page.wantText(`q=%24failure.template+%3D+time-out&amp;`)
}

func TestKindsUseTheClockOfTheURL(t *testing.T) {
	f := newFixture(t)
	sent := time.Date(2020, time.March, 4, 5, 6, 7, 0, time.UTC)
	for day := range 3 {
		stamp := binary.BigEndian.AppendUint64(nil, uint64(sent.AddDate(0, 0, day).Unix()))
		f.add(message{exchange: "stamped", props: []wire.Property{{Name: "timestamp", Raw: stamp}}})
	}
	f.add(message{exchange: "stamped"})
	f.add(message{exchange: "plain"})
	rows := func(path string) string {
		return strings.Join(tableLines(f.get(path).want(http.StatusOK), "kinds"), "\n")
	}
	if got := rows("/kinds?time=sent"); !strings.Contains(got, "2020-03-04 05:06:07 UTC 2020-03-06 05:06:07 UTC") || !strings.Contains(got, "no time no time") {
		t.Errorf("by the time of publishing:\n%s", got)
	}
	if got := rows("/kinds?time=event"); !strings.Contains(got, "2020-03-04 05:06:07 UTC") || strings.Contains(got, "no time") {
		t.Errorf("by the time of the event:\n%s", got)
	}
	if got := rows("/kinds?time=received"); strings.Contains(got, "Mar 4") {
		t.Errorf("by the time of receipt:\n%s", got)
	}
}
