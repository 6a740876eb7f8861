package web

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

type shownCell struct{ text, whole string }

type shownRow struct {
	seq   int
	cells []shownCell
}

// look is what fits into the cells on a laptop's screen, if a column may keep either end.
func (r shownRow) look() string {
	const letters = 72

	var look strings.Builder
	for _, c := range r.cells {
		look.WriteString(c.text[:min(len(c.text), letters)] + " | ")
	}
	return look.String()
}

func shownRows(page *html.Node) (rows []shownRow) {
	for n := range page.Descendants() {
		if seq, ok := attr(n, "data-seq"); ok {
			number, _ := strconv.Atoi(seq)
			rows = append(rows, shownRow{seq: number})
		}
		if n.Data != "td" || !isWideColumn(n) {
			continue
		}

		cell := shownCell{text: markedText(n)}
		for child := range n.ChildNodes() {
			if child.Data == "bdi" {
				cell.whole, _ = attr(child, "title")
			}
		}
		last := &rows[len(rows)-1]
		last.cells = append(last.cells, cell)
	}
	return rows
}

// linkIn returns the first value of an attribute that contains a text.
func linkIn(t *testing.T, page *html.Node, attribute, part string) *url.URL {
	t.Helper()

	for n := range page.Descendants() {
		if link, _ := attr(n, attribute); strings.Contains(link, part) {
			parsed, err := url.Parse(link)
			if err != nil {
				t.Fatal(err)
			}
			return parsed
		}
	}
	t.Fatalf("the page has no %s with %q", attribute, part)
	return nil
}

// narrowDifferences returns queues whose messages differ in one place only.
func narrowDifferences(random *rand.Rand, size int) (queues []sampleQueue) {
	binary := []byte{8, 0x96, 1, 0}
	word := func() string { return nth(random.IntN(4), "order", "refund", "invoice", "parcel") }
	id := func() string { return fmt.Sprintf("%08x-43ff-438c-96ca-08df63f94f00", random.Uint32()) }
	typed := func(name, value string) message {
		return message{key: "events", headers: table("__TypeId__", "com.example.shop.OrderPlaced", name, value), body: binary}
	}

	for _, kind := range []struct {
		name string
		next func() message
	}{
		{"an id", func() message { return typed("request", id()) }},
		{"a time", func() message { return typed("at", fmt.Sprintf("2026-01-05T10:00:%02dZ", random.IntN(60))) }},
		{"a long URL", func() message { return typed("url", "https://example.com/"+strings.Repeat("path/", 40)+id()) }},
		{"a correlation id", func() message { return message{props: textProperty("correlation_id", id()), body: binary} }},
		{"a package", func() message { return message{headers: table("type", "com.example.shop."+word()+".created")} }},
		{"packages of two frameworks", func() message {
			return message{headers: table(nth(random.IntN(2), "task", "__TypeId__"), "com.example.shop."+word()+".created")}
		}},
		{"a binary body", func() message { return message{body: append(slices.Clone(binary), id()...)} }},
		{"the end of a body", func() message {
			return message{body: fmt.Appendf(nil, `{"schema":%q,"id":%q}`, strings.Repeat("v1/", 70), id())}
		}},
		{"a nested value", func() message {
			return message{headers: encode.Table(func(e *encode.Encoder) {
				e.Nested("to", func(e *encode.Encoder) { e.Str("kind", word()) })
			})}
		}},
		{"a byte array", func() message {
			return message{headers: encode.Table(func(e *encode.Encoder) { e.Bytes("key", append([]byte{0}, word()...)) })}
		}},
	} {
		queue := sampleQueue{name: kind.name}
		for range size {
			queue.messages = append(queue.messages, kind.next())
		}
		queues = append(queues, queue)
	}
	return queues
}

func eachQueueOfRows(t *testing.T, check func(t *testing.T, messages []message)) {
	t.Helper()

	const size = 40
	for seed := range testtier.Pick[uint64](1, 4) {
		for _, queue := range append(sampleQueues(t, seed, size), narrowDifferences(seededRandom(seed), size)...) {
			t.Run(fmt.Sprint("seed ", seed, " ", queue.name), func(t *testing.T) { check(t, queue.messages) })
		}
	}
}

func TestRowsThatDifferLookDifferent(t *testing.T) {
	eachQueueOfRows(t, func(t *testing.T, messages []message) {
		page := fixtureWith(t, messages).get("/").want(http.StatusOK).html()
		rows := shownRows(page)
		if len(rows) != len(messages) {
			t.Fatalf("%d rows, want %d", len(rows), len(messages))
		}

		seen := map[string]int{}
		for _, row := range rows {
			if other, ok := seen[row.look()]; ok && !reflect.DeepEqual(messages[other-1], messages[row.seq-1]) {
				t.Errorf("messages %d and %d both read %s", other, row.seq, row.look())
			}
			seen[row.look()] = row.seq
		}

		feed := linkIn(t, page, "data-url", "/live")
		for column := range rows[0].cells {
			checkCuts(t, rows, column, feed)
		}
	})
}

// checkCuts wants every cut at a separator, shared by the whole column, and absent from the feed's URL.
func checkCuts(t *testing.T, rows []shownRow, column int, feed *url.URL) {
	t.Helper()

	for _, row := range rows {
		cell := row.cells[column]
		prefix, suffix, found := strings.Cut(cell.whole, strings.Trim(cell.text, "…"))
		if !found || cell.text == "" || len(cell.whole) >= 160 {
			continue // the title has only the beginning
		}

		if strings.TrimRight(prefix, `.:/\_-+,;=&?|@ T`) == prefix && prefix != "" {
			t.Errorf("%q is cut to %q, which is not at a separator", cell.whole, cell.text)
		}
		for _, other := range rows {
			whole := cmp.Or(other.cells[column].whole, other.cells[column].text)
			if whole != "" && (!strings.HasPrefix(whole, prefix) || !strings.HasSuffix(whole, suffix)) {
				t.Fatalf("%q is cut to %q, though another value is %q", cell.whole, cell.text, whole)
			}
		}
		for _, part := range []string{prefix, suffix} {
			if part != "" && strings.Contains(feed.RawQuery, url.QueryEscape(part)) {
				t.Fatalf("the feed's URL %s has %q", feed, part)
			}
		}
	}
}

func TestArrivalsLoseOnlyWhatTheyShare(t *testing.T) {
	typed := func(name string) message { return message{headers: table("type", name)} }
	first := []message{typed("com.example.order.created"), typed("com.example.order.paid")}

	for name, c := range map[string]struct {
		telling string
		want    []string
	}{
		"this release":           {"", []string{"com.example.other.created", "…created"}},
		"a prefix in plain text": {"type\t0\tcom.example.", []string{"com.example.other.created", "com.example.order.created"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := fixtureWith(t, first)
			feed := linkIn(t, f.get("/").html(), "data-url", "/live").Query()
			if c.telling != "" {
				feed.Set("telling", c.telling)
			}
			feed.Set("after", "2")
			f.add(typed("com.example.order.created"))
			f.add(typed("com.example.other.created"))

			batch, _ := f.dialLive(t, feed.Encode()).rows()["html"].(string)
			parsed, err := html.Parse(strings.NewReader("<table>" + batch))
			if err != nil {
				t.Fatal(err)
			}

			var got []string
			for _, row := range shownRows(parsed) {
				got = append(got, row.cells[0].text)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestPrintableBytesAreTextInRows(t *testing.T) {
	f := newFixture(t)
	for _, value := range []string{"Made", "Sold"} {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Bytes("type", []byte(value))
			e.Bytes("raw", []byte{0, 1})
			e.Nested("to", func(e *encode.Encoder) { e.Bytes("name", []byte("Müller")) })
		})})
	}

	for path, want := range map[string]string{"/": "type=Made", "/?cols=raw,to": "raw=0001 | to={name: Müller}"} {
		if got := lastRow(t, f.get(path)); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}

func TestCSVHasWhatTheRowsShow(t *testing.T) {
	eachQueueOfRows(t, func(t *testing.T, messages []message) {
		f := fixtureWith(t, messages)
		for _, path := range []string{"/", "/?cols=tenant", "/?q=anywhere('e')"} {
			page := f.get(path).want(http.StatusOK).html()
			file := f.get(linkIn(t, page, "href", "/export.csv").String()).want(http.StatusOK)
			lines, err := csv.NewReader(strings.NewReader(string(file.body))).ReadAll()
			if err != nil {
				t.Fatal(err)
			}

			for _, row := range shownRows(page) {
				i := slices.IndexFunc(lines, func(line []string) bool { return line[0] == strconv.Itoa(row.seq) })
				if i < 0 {
					t.Fatalf("%s: the file lacks message %d", path, row.seq)
				}
				checkLine(t, row, lines[i])
			}
		}
	})
}

// checkLine compares letters and digits only, because JSON quotes names and a row folds lines.
func checkLine(t *testing.T, row shownRow, line []string) {
	t.Helper()

	letters := func(text string) string {
		return strings.Map(func(r rune) rune {
			if strings.ContainsRune("«»… \t\r\n\"':,{}[]", r) {
				return -1
			}
			return r
		}, text)
	}

	for _, cell := range row.cells {
		if strings.Contains(cell.text, `\`) {
			continue // it may have escapes
		}

		shown, _, _ := strings.Cut(cell.text, "… (") // a long match, before the name of its field
		if !slices.ContainsFunc(line, func(value string) bool { return strings.Contains(letters(value), letters(shown)) }) {
			t.Errorf("message %d shows %q, but its line is %.900q", row.seq, cell.text, line)
		}
	}
}
