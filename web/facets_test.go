package web

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// sidebarLine is a value or a type in the sidebar, with its links.
type sidebarLine struct {
	name, condition   string
	count             int
	ticked, excluded  bool
	only, toggle, not string
}

// sidebarOf asks /summary, which a busy machine does not cut short.
func (f *fixture) sidebarOf(link string) *html.Node {
	f.t.Helper()
	link, _, _ = strings.Cut(link, "#")
	counted := f.get("/summary" + strings.TrimPrefix(link, "/")).want(http.StatusOK).json()
	root, err := html.Parse(strings.NewReader(fmt.Sprint(counted["keys"])))
	if err != nil {
		f.t.Fatal(err)
	}
	return root
}

// nameAbove returns the operand of the line that a node belongs to.
func nameAbove(n *html.Node) string {
	for outer := range n.Ancestors() {
		if name, ok := attr(outer, "data-name"); ok {
			return name
		}
	}
	return ""
}

// sidebar returns the lines that can be clicked.
func (f *fixture) sidebar(link string) (lines []sidebarLine) {
	f.t.Helper()
	for box := range f.sidebarOf(link).Descendants() {
		checked, isBox := attr(box, "aria-checked")
		if !isBox {
			continue
		}

		item := box.Parent
		value := find(item, "class", "has is")
		line := sidebarLine{name: nameAbove(item), ticked: checked == "true"}
		line.condition, _ = attr(item, "data-is")
		line.count, _ = strconv.Atoi(strings.TrimSpace(text(find(item, "class", "n"))))
		line.only, _ = attr(value, "href")
		line.toggle, _ = attr(box, "href")
		if not := find(item, "class", "not"); not != nil {
			line.not, _ = attr(not, "href")
		}
		_, line.excluded = attr(item, "class")
		lines = append(lines, line)
	}
	return lines
}

func (f *fixture) sameLine(link string, line sidebarLine) (_ sidebarLine, listed bool) {
	for _, other := range f.sidebar(link) {
		if other.condition == line.condition {
			return other, true
		}
	}
	return sidebarLine{}, false
}

// seededScalar has many ways to write 3, since those are what a filter can confuse.
func seededScalar(r *rand.Rand, e *encode.Encoder, name string) {
	texts := []string{"3", "3.0", "03", "true", "acme", "it's", "", "a\nb", "\xff", `a\b`, "[]", "void", "NaN", "and", strings.Repeat("long", 30)}
	long := strings.Repeat("50%_of\nthé ", 21) + "abcé"
	texts = append(texts, long+"a3", long+"b")
	writers := []func(){
		func() { e.Str(name, texts[r.IntN(len(texts))]) },
		func() { e.Str(name, texts[r.IntN(len(texts))]) },
		func() { e.Bytes(name, []byte([]string{"3", "acme", "\x03", "\xde\xad", ""}[r.IntN(5)])) },
		func() { e.Bool(name, r.IntN(2) == 0) },
		func() { e.Int8(name, -3) },
		func() { e.Uint8(name, 3) },
		func() { e.Int16(name, 3) },
		func() { e.Uint16(name, 4) },
		func() { e.Int32(name, 3) },
		func() { e.Uint32(name, 3) },
		func() { e.Int64(name, []int64{3, math.MinInt64}[r.IntN(2)]) },
		func() { e.Float32(name, []float32{3, 0.1, 732742156288}[r.IntN(3)]) },
		func() { e.Float64(name, []float64{3, 0.1, 1e30, math.NaN(), math.Inf(1)}[r.IntN(5)]) },
		func() { e.Decimal(name, 2, []int32{300, 10}[r.IntN(2)]) },
		func() { e.Char8(name, '3') },
		func() { e.Timestamp(name, []int64{3, 1796137200}[r.IntN(2)]) },
		func() { e.Void(name) },
	}
	writers[r.IntN(len(writers))]()
}

func seededAmount(r *rand.Rand, e *encode.Encoder) {
	n := r.Int32N(80) - 20
	switch r.IntN(8) {
	case 0:
	case 1:
		e.Float64("amount", float64(n)/2)
	case 2:
		e.Decimal("amount", 1, 10*n)
	default:
		e.Int32("amount", n)
	}
}

const oddName = `and "so", on`

func seededSidebarMessage(r *rand.Rand) message {
	headers := encode.Table(func(e *encode.Encoder) {
		if r.IntN(5) > 0 {
			e.Str("tenant", []string{"acme", "globex", "initech"}[r.IntN(3)])
		}
		seededScalar(r, e, oddName)
		e.Str("order", fmt.Sprint("Ord-", r.IntN(60)))
		seededAmount(r, e)
		e.Nested("context", func(e *encode.Encoder) {
			e.Nested("user", func(e *encode.Encoder) { seededScalar(r, e, "id") })
			e.Str("token", "secret")
		})
		e.Array("deaths", func(e *encode.Encoder) {
			for range r.IntN(3) {
				e.Nested("", func(e *encode.Encoder) {
					e.Str("reason", []string{"expired", "rejected"}[r.IntN(2)])
					seededScalar(r, e, "count")
				})
			}
		})
		switch r.IntN(6) {
		case 0:
			seededScalar(r, e, "tags")
		case 1:
			e.Nested("tags", func(e *encode.Encoder) { e.Str("token", "secret") })
		case 2:
			e.Str("token", "secret")
		default:
			e.Array("tags", func(e *encode.Encoder) {
				for range r.IntN(4) {
					seededScalar(r, e, "")
				}
			})
		}
	})
	field := []string{`3`, `"3"`, `3.0`, `null`, `true`, `[3,"a"]`, `[]`, `{"a":1}`, `{"b":2}`, `oops`}[r.IntN(10)]
	return message{
		key: []string{"order.paid", "3", ""}[r.IntN(3)], headers: headers, body: []byte(`{"v":` + field + `}`),
		props: []wire.Property{{Name: "priority", Raw: []byte{3}}}[:r.IntN(2)],
	}
}

func TestClickingThroughTheSidebar(t *testing.T) {
	testtier.Exhaustive(t)
	t.Run("headers", clickThroughHeaders)
	t.Run("bodies", clickThroughBodies)
}

func clickThroughHeaders(t *testing.T) {
	names := []string{"tenant", query.Name([]byte(oddName)), "tags", "tags[*]", "token", "$routing_key", "$priority", "$body.v"}
	nested := []string{`"context".user.id`, `"context".token`, "deaths[*].reason", "deaths[*].count"}
	typed := []string{
		"", "tenant != acme", "tenant in (acme, hooli) and $size > 0", "tenant LIKE '%e%'", "tenant = acme OR $priority = 3",
		names[1] + " = 3", "NOT tags = 3", "search(acme)", "amount BETWEEN -3 AND 30.5",
	}
	redact, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}

	for seed := range testtier.Pick(4, 36) {
		r := rand.New(rand.NewPCG(97, uint64(seed))) // #nosec G404 G115 -- a seeded test
		f := newFixture(t, func(_ *Config, a *archive.Config) { a.Redact = redact })
		for range 48 {
			f.add(seededSidebarMessage(r))
		}

		open := url.Values{"q": {typed[seed%len(typed)]}}
		for _, i := range r.Perm(len(names))[:3] {
			open.Add("facet", names[i])
		}
		open["facet"] = append(open["facet"], nested[seed%len(nested)], "order", "amount")
		if seed%2 == 1 {
			open.Set("among", open["facet"][r.IntN(len(open["facet"])-1)])
			open.Set("contain", []string{"3", "3.0", "E", "a3"}[r.IntN(4)])
		}
		if seed%3 == 2 {
			open.Set("q", strings.TrimPrefix(open.Get("q")+" AND amount >= 7", " AND "))
		}
		f.clickValues(r, "/?"+open.Encode(), 10)
	}
}

// clickValues follows the links of random values, and checks each.
func (f *fixture) clickValues(r *rand.Rand, link string, steps int) {
	for step := range steps {
		lines := f.sidebar(link)
		if len(lines) == 0 {
			break
		}

		line := lines[r.IntN(len(lines))]
		f.checkCounts(link, []sidebarLine{line})
		if step == 0 || step == 3 {
			f.checkCounts(link, lines)
		}
		f.checkClicks(link, line, lines)
		links := slices.DeleteFunc([]string{line.only, line.toggle, line.toggle, line.not}, func(link string) bool { return link == "" })
		link = links[r.IntN(len(links))]
	}
}

// checkCounts compares each count with the rows after a click.
func (f *fixture) checkCounts(link string, lines []sidebarLine) {
	for _, line := range lines {
		if got := len(f.get(line.only).want(http.StatusOK).rows()); got != line.count {
			from, _ := url.QueryUnescape(link)
			f.t.Errorf("%s, %s: got %d rows, want its count %d", from, line.condition, got, line.count)
		}
	}
}

func (f *fixture) checkClicks(link string, line sidebarLine, all []sidebarLine) {
	rows := func(link string) []string { return f.get(link).want(http.StatusOK).rows() }
	fail := func(format string, args ...any) {
		from, _ := url.QueryUnescape(link)
		f.t.Errorf("%s, %s: %s", from, line.condition, fmt.Sprintf(format, args...))
	}

	only := rows(line.only)
	if after, _ := f.sameLine(line.only, line); !after.ticked || after.count != line.count {
		fail("after choosing it, it is %+v", after)
	}

	isValue := !strings.HasPrefix(line.condition, "type(")
	hasType := strings.Contains(link, "type%28")
	if !line.excluded && isValue && !hasType && slices.ContainsFunc(rows(line.not), func(row string) bool { return slices.Contains(only, row) }) {
		fail("not leaves some of its messages")
	}

	// Ending an exclusion may leave no choice, so the next click starts one.
	excludes := slices.ContainsFunc(all, func(other sidebarLine) bool { return other.name == line.name && other.excluded })
	toggled, listed := f.sameLine(line.toggle, line)
	if line.excluded || !listed || (excludes && toggled.ticked == line.ticked) {
		return
	}
	if got, want := rows(toggled.toggle), rows(link); toggled.ticked == line.ticked || !slices.Equal(got, want) {
		fail("ticked %v, then %v; a second click gives %v, want %v", line.ticked, toggled.ticked, got, want)
	}
}

func TestValuesAreCountedWithoutTheirOwnChoice(t *testing.T) {
	f := newFixture(t)
	for _, pair := range [][2]string{{"globex", "x"}, {"globex", "x"}, {"acme", "x"}, {"acme", "y"}, {"initech", "y"}} {
		f.add(message{headers: table("tenant", pair[0], "__TypeId__", pair[1])})
	}
	f.add(message{headers: table("__TypeId__", "x", "other", "")})

	link := "/?facet=tenant&facet=__TypeId__&q=" + url.QueryEscape("tenant IN (acme, hooli) AND __TypeId__ = x")
	var got []string
	for _, line := range f.sidebar(link) {
		got = append(got, fmt.Sprint(line.condition, " ", line.count, line.ticked))
	}
	want := []string{
		"__TypeId__ = 'x' 1 true", "__TypeId__ = 'y' 1 false",
		"tenant = 'acme' 1 true", "tenant = 'globex' 2 false", "tenant = hooli 0 true", "tenant IS NULL 1 false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	page := f.get(link).want(http.StatusOK)
	cleared, _ := attr(find(page.html(), "aria-label", "Clear tenant"), "href")
	if got := len(f.get(cleared).rows()); got != 4 {
		t.Errorf("got %d rows after Clear, want 4", got)
	}
	f.get("/summary" + link[1:]).wantText("Values of other: 0 messages")
}

func TestAChosenValueIsCountedAmongTooManyToList(t *testing.T) {
	testtier.Long(t)
	f := newFixture(t)
	for i := range 25_000 {
		f.add(message{headers: table("id", fmt.Sprint("n", i))})
	}

	if line, _ := f.sameLine("/?facet=id&q=id%3D'n12345'", sidebarLine{condition: "id = 'n12345'"}); !line.ticked || line.count != 1 {
		t.Errorf("got %+v, want it ticked with the count 1", line)
	}
}
