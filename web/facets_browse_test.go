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
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/address"
)

func sidebarLink(pairs ...string) string {
	values := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		values.Add(pair[0], pair[1])
	}
	return "/?" + values.Encode()
}

// wantValues compares the conditions and counts of the lines.
func (f *fixture) wantValues(link string, want ...string) {
	f.t.Helper()
	var got []string
	for _, line := range f.sidebar(link) {
		got = append(got, fmt.Sprint(line.condition, " ", line.count))
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("%s:\ngot  %q\nwant %q", link, got, want)
	}
}

// more returns the label and the link of the line that lists more.
func (f *fixture) more(link string) (label, next string) {
	item := find(f.sidebarOf(link), "class", "more")
	if item == nil {
		return "", ""
	}
	next, _ = attr(find(item, "class", "has"), "href")
	return strings.TrimSpace(text(item)), next
}

func (f *fixture) fieldsOf(link, table string) (operands []string) {
	for n := range f.sidebarOf(link).Descendants() {
		if name, ok := attr(n, "data-name"); ok && nameAbove(n) == table {
			operands = append(operands, name)
		}
	}
	return operands
}

func attribute(root *html.Node, name, key string) string {
	field := find(root, "name", name)
	if field == nil {
		return "no field " + name
	}
	value, _ := attr(field, key)
	return value
}

func TestManyValues(t *testing.T) {
	f := newFixture(t)
	for n := range 120 {
		for range max(1, 13-n) {
			f.add(message{headers: table("tenant", fmt.Sprint("Té-", n), "half", fmt.Sprint(n < 20))})
		}
	}

	var top []string
	for n := range 10 {
		top = append(top, fmt.Sprintf("tenant = 'Té-%d' %d", n, 13-n))
	}
	f.wantValues("/?facet=tenant", top...)
	f.wantValues(sidebarLink("facet", "tenant", "q", "tenant = 'Té-77'"), append(top, "tenant = 'Té-77' 1")...)
	f.wantValues(sidebarLink("facet", "tenant", "q", "half = 'false'"))
	if got := attribute(f.sidebarOf("/?facet=tenant"), "contain", "placeholder"); got != "Find among 120 values" {
		t.Errorf("got the placeholder %q", got)
	}

	twenty := sidebarLink("facet", "tenant", "q", "half = 'true'")
	if lines := f.sidebar(twenty); len(lines) != 20 || lines[2].condition != "tenant = 'Té-10'" {
		t.Errorf("got %+v, want all 20 by their text", lines)
	}

	search := []string{"facet", "tenant", "among", "tenant", "contain", "É-11"}
	f.wantValues(sidebarLink(append(search, "q", "half = 'true' AND tenant = 'Té-0'")...), top[0], "tenant = 'Té-11' 2")
	if got := len(f.sidebar(sidebarLink(search...))); got != 11 {
		t.Errorf("got %d hits, want 11", got)
	}
	if got := attribute(f.sidebarOf(sidebarLink(search...)), "contain", "placeholder"); got != "Find among all values" {
		t.Errorf("beside hits, got the placeholder %q, want no count", got)
	}

	link := "/?facet=tenant"
	for _, want := range []string{"110 more", "70 more", "20 more", ""} {
		label, next := f.more(link)
		if label != want {
			t.Fatalf("%s: got %q, want %q", link, label, want)
		}
		link = next
	}
}

func TestEqualNumbersOfTwoTypesCountAsOneValue(t *testing.T) {
	f := newFixture(t)
	for n := range int32(20) {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Int32("n", n) })})
		f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Int64("n", int64(n)) })})
	}

	const types = 2
	if label, _ := f.more("/?facet=n"); len(f.sidebar("/?facet=n")) != types+20 || label != "" {
		t.Errorf("got %+v and %q, want 20 values", f.sidebar("/?facet=n"), label)
	}
}

func TestARareValueIsFoundAmongTooManyToCount(t *testing.T) {
	testtier.Long(t)
	f := newFixture(t)
	for i := range 25_000 {
		f.add(message{headers: table("id", fmt.Sprint("n", i, "x"))})
	}

	f.wantValues("/?facet=id&among=id&contain=N24999X", "id = 'n24999x' 1")
	if label, _ := f.more("/?facet=id"); label != "at least 10,000 more" {
		t.Errorf("got %q", label)
	}
}

func TestALongTextIsFoundByItsEndAndChosenByItsStart(t *testing.T) {
	f := newFixture(t)
	for n := range 30 {
		f.add(message{headers: table("stack", fmt.Sprint("Error ", n, strings.Repeat("\n\tat 100%", 60), " end", n, "."))})
	}

	hits := f.sidebar("/?facet=stack&among=stack&contain=end7.")
	if len(hits) != 1 {
		t.Fatalf("got %+v, want one hit", hits)
	}
	if rows := f.get(hits[0].only).rows(); !slices.Equal(rows, []string{"8"}) {
		t.Errorf("got the rows %v, want 8", rows)
	}
	if rows := f.get(hits[0].not).rows(); len(rows) != 29 {
		t.Errorf("not leaves %d rows, want 29", len(rows))
	}
}

func TestRangeOfNumbers(t *testing.T) {
	f := newFixture(t)
	const id = 1 << 60
	for n := range int32(30) {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Float64("amount", float64(n)-1.5)
			e.Int64("id", id+int64(n*7%30))
			e.Int32("few", n%3)
			if n == 0 {
				e.Str("mixed", "0")
			} else {
				e.Int32("mixed", n)
			}
		})})
	}

	for _, c := range []struct{ facet, filter, want string }{
		{"amount", "", "-1.5 27.5 [ ]"},
		{"amount", "few = 1", "no field min no field max [no field min no field max]"},
		{"amount", "amount >= 26", "-1.5 27.5 [26 ]"},
		{"amount", "amount between -1 and 2.5", "-1.5 27.5 [-1 2.5]"},
		{"amount", "amount <= 9 AND $seq > 1 AND amount >= 3", "-0.5 27.5 [3 9]"},
		{"id", "", fmt.Sprint(id, " ", id+29, " [ ]")},
		{"mixed", "", "no field min no field max [no field min no field max]"},
	} {
		root := f.sidebarOf(sidebarLink("facet", c.facet, "q", c.filter))
		typed := []string{attribute(root, "min", "value"), attribute(root, "max", "value")}
		if got := fmt.Sprint(attribute(root, "min", "placeholder"), " ", attribute(root, "max", "placeholder"), " ", typed); got != c.want {
			t.Errorf("%s under %q: got %q, want %q", c.facet, c.filter, got, c.want)
		}
	}

	form := sidebarLink("facet", "amount", "q", "few = 1 AND amount >= 26", "click", "range amount", "min", " 0", "max", "6")
	want := strings.TrimPrefix(sidebarLink("facet", "amount", "q", "few = 1 AND amount BETWEEN 0 AND 6"), "/")
	if got := f.get(form).want(http.StatusSeeOther).Header.Get("Location"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	f.get(sidebarLink("click", "range amount", "min", "1 OR 1")).want(http.StatusBadRequest).wantText("a range needs numbers")

	cleared, _ := attr(find(f.sidebarOf("/"+want), "aria-label", "Clear amount"), "href")
	if got := len(f.get(cleared).rows()); got != 10 {
		t.Errorf("got %d rows after Clear, want 10", got)
	}
}

func TestRangeOfTimestamps(t *testing.T) {
	f := newFixture(t)
	const first = 1796137200 // 2026-12-01 15:00 UTC
	for n := range int64(60) {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Array("x-death", func(e *encode.Encoder) {
				e.Nested("", func(e *encode.Encoder) { e.Timestamp("time", first+60*(n/2)) })
			})
			e.Timestamp("millis", 1000*(first+60*(n/2))+250)
		})})
	}

	for operand, fraction := range map[string]string{"x-death[*].time": "", "millis": ".25"} {
		root := f.sidebarOf(sidebarLink("facet", operand))
		least, most := attribute(root, "min", "placeholder"), attribute(root, "max", "placeholder")
		if least != "2026-12-01 15:00:00"+fraction+" UTC" || most != "2026-12-01 15:29:00"+fraction+" UTC" || find(root, "aria-label", least) == nil {
			t.Errorf("%s: got the range %q to %q, want dates, also as values", operand, least, most)
		}

		link := "/" + f.get(sidebarLink("facet", operand, "click", "range "+operand, "min", "2026-12-01 16:25 UTC+01", "max", most)).
			want(http.StatusSeeOther).Header.Get("Location")
		if got := len(f.get(link).rows()); got != 10 {
			t.Errorf("%s: got %d rows, want 10", link, got)
		}
		if got := attribute(f.sidebarOf(link), "min", "value"); got != "2026-12-01 16:25 UTC+01" {
			t.Errorf("%s: got the bound %q, want it as typed", link, got)
		}
		f.checkCounts(link, f.sidebar(link))
	}
}

func TestNotSetSaysThatItCountsNull(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Void("eta") })})
	f.add(message{headers: table("task", "send")})

	f.wantValues("/?facet=eta", "eta IS NULL 2")
	for link, label := range map[string]string{"/?facet=eta": "not set or null", "/?facet=task": "not set"} {
		if got := text(find(f.sidebarOf(link), "class", "unset")); got != label {
			t.Errorf("%s: got %q, want %q", link, got, label)
		}
	}
}

func TestATableOpensToItsFields(t *testing.T) {
	f := newFixture(t)
	for n := range 30 {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Nested("context", func(e *encode.Encoder) {
				e.Nested("user", func(e *encode.Encoder) { e.Str("a.b", fmt.Sprint(n%2)) })
				e.Str("channel", "web")
			})
			e.Array("x-death", func(e *encode.Encoder) {
				for range 2 {
					e.Nested("", func(e *encode.Encoder) { e.Str("reason", "expired") })
				}
			})
			e.Nested("wide", func(e *encode.Encoder) {
				e.Bool("always", true)
				for k := range 100 {
					e.Bool(fmt.Sprint("key", 100*n+k), true)
				}
			})
		})})
	}

	deep := sidebarLink("facet", "context", "facet", `"context".user`, "facet", `"context".user."a.b"`, "facet", "x-death", "facet", "x-death[*].reason")
	f.wantValues(deep, `"context".user."a.b" = '0' 15`, `"context".user."a.b" = '1' 15`, "x-death[*].reason = 'expired' 30")
	for table, want := range map[string][]string{
		"context":        {`"context".channel`, `"context".user`},
		`"context".user`: {`"context".user."a.b"`},
		"x-death":        {"x-death[*].reason"},
	} {
		if got := f.fieldsOf(deep, table); !slices.Equal(got, want) {
			t.Errorf("%s: got the fields %q, want %q", table, got, want)
		}
	}

	closed, _ := attr(find(find(f.sidebarOf(deep), "data-name", "context"), "aria-expanded", "true"), "href")
	f.wantValues(closed, "x-death[*].reason = 'expired' 30")

	for link, want := range map[string][]string{
		"/?facet=wide": {`"wide".always`},
		"/?facet=wide&among=wide&contain=KEY2999":             {`"wide".key2999`},
		sidebarLink("facet", "wide", "facet", `"wide".key77`): {`"wide".always`, `"wide".key77`},
	} {
		if got := f.fieldsOf(link, "wide"); !slices.Equal(got, want) {
			t.Errorf("%s: got the fields %q, want %q", link, got, want)
		}
	}
	if label, _ := f.more("/?facet=wide"); label != "3,000 more" {
		t.Errorf("got %q, want 3,000 more", label)
	}
}

func TestNothingRedactedIsFoundOrCounted(t *testing.T) {
	redact, err := archive.ParseRedaction("secret")
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.Redact = redact })
	for n := range int32(30) {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Nested("secret", func(e *encode.Encoder) { e.Str("hidden", "hidden") })
			e.Nested("text", func(e *encode.Encoder) { e.Str("secret", fmt.Sprint("hidden", strings.Repeat("n", int(n)))) })
			e.Nested("number", func(e *encode.Encoder) { e.Int32("secret", 4711+n) })
			e.Array("list", func(e *encode.Encoder) {
				e.Nested("", func(e *encode.Encoder) {
					e.Array("secret", func(e *encode.Encoder) { e.Nested("", func(e *encode.Encoder) { e.Str("hidden", "hidden") }) })
				})
			})
		})})
	}

	for _, operand := range []string{"secret", `"text".secret`, `"number".secret`, "list[*].secret"} {
		for _, search := range []string{"", "hid", "*", "0", "47"} {
			link := sidebarLink("facet", operand, "among", operand, "contain", search)
			f.wantValues(link)
			if fields := f.fieldsOf(link, operand); fields != nil {
				t.Errorf("%s: got the fields %q", link, fields)
			}
			if label, _ := f.more(link); label != "" || find(f.sidebarOf(link), "name", "min") != nil {
				t.Errorf("%s: got %q, or a range", link, label)
			}
		}
	}
}

// The clicks that are made during a request must end where the same clicks do one page at a time.
func TestQueuedClicksAgreeWithTheirLinks(t *testing.T) {
	f := newFixture(t)
	for n := range 12 {
		f.add(message{key: fmt.Sprint("k", n%3), headers: encode.Table(func(e *encode.Encoder) {
			if n%4 > 0 {
				e.Str("tenant", fmt.Sprint("it's ", n%4))
			}
			if n%2 == 0 {
				e.Int32("retries", 3)
			} else {
				e.Str("retries", "3")
			}
		})})
	}

	filterOf := func(link string) string {
		u, _ := url.Parse(link)
		return u.Query().Get("q")
	}
	link := "/?facet=tenant&facet=retries&facet=$routing_key"
	queue := link
	for step := range 60 {
		lines := f.sidebar(link)
		line := lines[step*7%len(lines)]
		verb, next := "toggle", line.toggle
		if step%5 == 3 && line.not != "" {
			verb, next = "not", line.not
		} else if step%11 == 10 {
			verb, next = "only", line.only
		}

		link = next
		queue += "&click=" + url.QueryEscape(verb+" "+line.condition)
		if got := filterOf(f.get(queue).want(http.StatusSeeOther).Header.Get("Location")); got != filterOf(link) {
			t.Fatalf("after %s %s: got %q, want %q", verb, line.condition, got, filterOf(link))
		}
	}
}

// A tick can come before the list of what was typed. It narrows the filter that the input stands for, and counts once.
func TestAClickFollowsTheInputOfTheBox(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Str("tenant", "acme") })})
	redirectOf := func(pairs ...string) url.Values {
		to, _ := url.Parse(f.get(sidebarLink(pairs...)).want(http.StatusSeeOther).Header.Get("Location"))
		return to.Query()
	}

	for typed, filter := range map[string]string{"": "", "tenant = acme": "tenant = acme", "card declined": "search('card declined')"} {
		got := redirectOf("q", typed, "typed", address.TypedAny, "click", "toggle retries = 3")
		if want := redirectOf("q", filter, "click", "toggle retries = 3"); got.Encode() != want.Encode() {
			t.Errorf("after %q: got %v, want %v", typed, got, want)
		}
	}
}
