package sources

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// stream adds n healthy letters to the queue q, and a dead letter for each that fails.
func (e *estate) stream(n int, withIDs bool, body func(i int) (text string, fails bool)) {
	for i := range n {
		text, fails := body(i)
		l := letter{at: e.at(float64(i) / float64(n)), queue: "q", healthy: true, contentType: "application/json", raw: text}
		l.headers = map[string]any{"trace": fmt.Sprintf("t%016x", e.Uint64())}
		if withIDs {
			l.id = fmt.Sprint(i)
		}

		e.letters = append(e.letters, l)
		if fails {
			l.healthy = false
			e.letters = append(e.letters, l)
		}
	}
}

func TestExplain_BesideAStream(t *testing.T) {
	prose := strings.Repeat("x", 90)
	for _, c := range []struct{ body, good, bad, filter, text string }{
		{`{"a":%s}`, `1|2`, `NaN`, `malformed($body)`, `$body does not parse as its content type`},
		{`{"m":"{\"a\":%s}"}`, `1|2|30`, `-1|-2|-3`, `$body.m.a < 0`, `$body.m.a < 0`},
		{`[[1,%s],{}]`, `"ab"|"c"`, `null`, `type($body[0][1]) = null`, `$body[0][1] is null, was a string`},
		{`{"a":[%s]}`, `"x"|"y","x"`, `"z"|"x","z"`, `$body.a[*] = 'z'`, `$body.a[*] = z`},
		{`{"a":[%s]}`, `{"b":1}`, ``, `NOT EXISTS($body.a[*])`, `$body.a has no elements`},
		{`{"a":"%s"}`, `a|b|c`, `x|y`, `$body.a IN ('x', 'y')`, `$body.a is one of 'x', 'y'`},
		{`{"a":"%s"}`, `a`, `x|y|z`, `$body.a <> 'a'`, `$body.a is not 'a'`},
		{`{"a":%s}`, `1|2|300`, `1.5|2.5`, `$body.a LIKE "%.%"`, `$body.a has a decimal point`},
		{`{"a":"%s"}`, `a|bb|ccc`, `a'|b'|'c`, `$body.a MATCHES ''''`, `$body.a contains “'”`},
		{`{"a":"%s"}`, `a|bb|ccc`, `ä|öb|` + prose + `ü`, `$body.a MATCHES '[[:^ascii:]]'`, `$body.a contains a character outside ASCII`},
		{`{"a":"%s"}`, `a.|b.|c.`, `aa|bb|cc`, `$body.a NOT MATCHES '\.'`, `$body.a does not contain “.”`},
		{`{"a":"%s"}`, `a|bb|` + prose, prose + prose, `length($body.a) > 100`, `$body.a is longer than 100 characters`},
	} {
		t.Run(c.filter, func(t *testing.T) {
			t.Parallel()
			e := newEstate(8, time.Hour)
			e.stream(300, true, func(i int) (string, bool) {
				values := c.good
				if i%15 == 0 {
					values = c.bad
				}
				return fmt.Sprintf(c.body, e.pick(strings.Split(values, "|")...)), i%15 == 0
			})

			got := explained(t, e.sourcesOf(t, nil))["q"].Explanations
			if len(got) == 0 || got[0].Filter != c.filter || got[0].Text != c.text || got[0].Count != 20 {
				t.Errorf("got %+v, want 20 where %s", got, c.text)
			}
		})
	}
}

func TestExplain_OriginalsAreNoBaseline(t *testing.T) {
	for _, withIDs := range []bool{true, false} {
		e := newEstate(9, time.Hour)
		e.stream(200, withIDs, func(i int) (string, bool) { return fmt.Sprintf(`{"gift":%t}`, i%5 > 0), i%5 > 0 })
		set := e.sourcesOf(t, nil)

		g := explained(t, set)["q"]
		e.expect(t, g, noRise, "$body.gift = true")

		var visited atomic.Int32
		_, err := set.View().closestHealthy(t.Context(), Query{}, &g, func(*query.Inspection) int { return int(visited.Add(1)) })
		if g.Baseline != 40 || visited.Load() != 40 || err != nil {
			t.Errorf("with ids %t: compared with %d and visited %d, want 40: %v", withIDs, g.Baseline, visited.Load(), err)
		}
	}
}

func TestExplain_ABaselineCountsDuringARise(t *testing.T) {
	t.Parallel()
	e := newEstate(10, threeDays)
	e.add("q", 300, 0, 1, header("tenant", "wayne"))
	e.add("q", 600, 0.8, 1, header("tenant", "wayne"))
	e.add("q", 600, 0, 1, func(l *letter) { l.healthy = true })
	e.expect(t, explained(t, e.sourcesOf(t, nil))["q"], 0.8, "tenant = 'wayne'")
}

func TestExplain_AFloodAfterAFewOldFailures(t *testing.T) {
	t.Parallel()
	e := newEstate(11, threeDays)
	e.add("q", 40, 0, 0.95, func(l *letter) { l.body["currency"] = "EUR" })
	e.add("q", 2000, 0.95, 1, func(l *letter) { l.body["currency"] = "CHF" })

	if got := explained(t, e.sourcesOf(t, nil))["q"].Explanations; len(got) == 0 || got[0].Text != "$body.currency = CHF" {
		t.Errorf("got %+v, want the currency first", got)
	}
}

func TestExplain_OdditiesWithoutABaseline(t *testing.T) {
	for _, c := range []struct {
		contentType, body string
		want              []string
	}{
		{"application/json", `{"year":2013,"a":null,"b":"","c":[],"d":[1]}`, []string{"$body.b = ''", "NOT EXISTS($body.c[*])", "type($body.a) = null"}},
		{"application/vnd.shop+json; charset=utf-8", `{"a":1`, []string{"malformed($body)"}},
		{"application/json", "{\"a\":\"\xfc\"}", []string{"malformed($body)"}},
		{"text/xml", `<a>R & D</a>`, []string{"malformed($body)"}},
		{"text/xml", `no markup`, []string{"malformed($body)"}},
		{"text/xml", "<?xml version=\"1.0\" encoding=\"ISO-8859-1\"?><a>\xfc</a>", nil},
		{"text/plain", `{"a":1`, nil},
	} {
		e := newEstate(12, time.Hour)
		e.letters = slices.Repeat([]letter{{at: noon, contentType: c.contentType, raw: c.body}}, 3)

		g := explained(t, e.sourcesOf(t, nil))[""]
		if got := leadFilters(slices.Concat(g.Explanations, g.Oddities)); g.Count != 3 || !slices.Equal(got, c.want) {
			t.Errorf("%d of %q: got %q, want %q", g.Count, c.body, got, c.want)
		}
	}
}
