package web

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tinylib/msgp/msgp"
	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// follow gets a URL as a browser does, and returns the page and the URL at which it ends.
func (f *fixture) follow(target string) (*response, *url.URL) {
	f.t.Helper()
	at := &url.URL{Path: "/"}
	for {
		next, err := at.Parse(target)
		if err != nil {
			f.t.Fatal(err)
		}

		at = next
		page := f.get(at.RequestURI(), "Accept", "text/html")
		if target = page.Header.Get("Location"); target == "" {
			return page, at
		}
	}
}

// submit types into the search box of a page, and sends its form.
func (f *fixture) submit(page *response, typed string) (*response, *url.URL) {
	f.t.Helper()
	fields := url.Values{"q": {typed}}
	for n := range find(page.html(), "role", "search").Descendants() {
		if kind, _ := attr(n, "type"); kind == "hidden" {
			name, _ := attr(n, "name")
			value, _ := attr(n, "value")
			fields.Add(name, value)
		}
	}
	return f.follow("/?" + fields.Encode())
}

// otherReading follows the link of the line above the list. It returns nil if there is none.
func (f *fixture) otherReading(page *response) *response {
	f.t.Helper()
	line := find(page.html(), "id", "reading")
	if line == nil {
		return nil
	}

	for n := range line.Descendants() {
		if href, ok := attr(n, "href"); ok {
			page, _ = f.follow(href)
		}
	}
	return page
}

func boxText(page *response) string {
	value, _ := attr(find(page.html(), "id", "q"), "value")
	return value
}

func sortedRows(page *response) string {
	rows := page.rows()
	slices.Sort(rows)
	return strings.Join(rows, " ")
}

func packed(value any) []byte {
	b, _ := msgp.AppendIntf(nil, value)
	return b
}

func (f *fixture) fillForSearches() {
	f.add(message{headers: table("tenant", "acme", "order", "ORD-1"), body: []byte(`{"id":7,"status":"failed","n":1}`)})
	f.add(message{headers: table("tenant", "globex", "order", "ORD-2"), body: []byte(`{"id":70,"status":"paid","n":1}`)})
	f.add(message{headers: table("tenant", "acme", "error", "KeyError: 'currency'"), body: []byte("order not found")})
	f.add(message{headers: table("link", "https://shop.example/o?order=7"), body: []byte("set tenant = acme first")})
	f.add(message{body: packed(map[string]any{"amount": 4711})})
}

func TestTheSearchBox(t *testing.T) {
	f := newFixture(t)
	f.fillForSearches()

	const none = "no link"
	for _, tt := range []struct{ typed, rows, other string }{
		{`"status": "failed",`, "1", none},
		{`"id": 7,`, "1", none},
		{`KeyError: 'currency'`, "3", none},
		{`"order not found"`, "3", none},
		{`not found`, "3", "1 2 3 4 5"},
		{`https://shop.example/o?order=7`, "4", none},
		{`ORD-1`, "1", none},
		{`ORD-1 OR ORD-2`, "1 2", none},
		{`ORD-1 OR tenant = globex`, "1 2", "2"},
		{`ord-1 or 4711`, "1 5", none},
		{`tenant = acme AND ORD-1`, "1", none},
		{`tenant = acme and "not found"`, "3", none},
		{`tenant = acme AND NOT ORD-1`, "3", "1 3"},
		{`tenant = acme AND not found`, "3", "1 3"},
		{`not found AND currency`, "3", none},
		{`order not found AND tenant = acme`, "3", none},
		{`tenant = acme and KeyError: 'currency'`, "3", none},
		{`tenant = acme AND NOT (order not found)`, "1", none},
		{`(https://shop.example/o?order=7 OR ORD-2) AND $size BETWEEN 1 AND 99`, "2 4", none},
		{`tenant = globex AND NOT x-death`, "2", none},
		{`tenant = globex`, "2", none},
		{`tenant = acme`, "1 3", "4"},
		{`region = eu`, "", none},
		{`NOT x-death`, "1 2 3 4 5", ""},
		{`"amount":4711`, "5", none},
		{`$size > 30`, "1 2", none},
		{`region = `, "", none},
	} {
		t.Run(tt.typed, func(t *testing.T) {
			f := f.in(t)
			page, at := f.submit(f.get("/"), tt.typed)
			if got := sortedRows(page.want(http.StatusOK)); got != tt.rows {
				t.Errorf("got the rows %q, want %q", got, tt.rows)
			}
			if got := boxText(page); got != strings.TrimSpace(tt.typed) {
				t.Errorf("the box has %q", got)
			}
			if got := sortedRows(f.get(at.RequestURI())); got != tt.rows {
				t.Errorf("a reload of %s has the rows %q, want %q", at, got, tt.rows)
			}

			got := none
			if other := f.otherReading(page); other != nil {
				got = sortedRows(other.want(http.StatusOK))
				if again, _ := f.submit(other, boxText(other)); sortedRows(again) != got {
					t.Errorf("sending the other reading again gives %q, want %q", sortedRows(again), got)
				}
			}
			if got != tt.other {
				t.Errorf("the other reading has %q, want %q", got, tt.other)
			}
		})
	}
}

func TestTheSearchBox_ShowsTheErrorOfAComparisonWithAKnownName(t *testing.T) {
	f := newFixture(t)
	f.fillForSearches()

	page, _ := f.submit(f.get("/"), "tenant = = acme")
	page.want(http.StatusBadRequest).wantText("Invalid filter", "Search for it as text")
}

func TestTheSearchBox_OffersTheHeaderThatAWordResembles(t *testing.T) {
	f := newFixture(t)
	f.fillForSearches()

	page, _ := f.submit(f.get("/"), "tenant = acme AND erro")
	page.wantText("erro is searched for as text", ">tenant = acme AND error<")
}

func TestTheSearchBox_ASearchStaysOneWhenItsWordBecomesAHeader(t *testing.T) {
	f := newFixture(t)
	f.add(message{body: []byte("urgent")})
	_, at := f.submit(f.get("/"), "urgent")

	f.add(message{headers: table("urgent", "yes")})
	if got := sortedRows(f.get(at.RequestURI())); got != "1 2" {
		t.Errorf("got the rows %q, want 1 2", got)
	}
}

func TestEachCauseIsFoundByItsTitle(t *testing.T) {
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.BodyLimit = 1 << 20 })
	f.addRecordedFailures()

	for m := range f.archive.Snapshot().Forward(0) {
		cause := query.FailureOf(m, nil)
		title := cause.RootType[strings.LastIndex(cause.RootType, ".")+1:] + " " + cause.RootMessage
		f.wantFound(fmt.Sprint(m.Seq()), "cause", title)
	}

	if !strings.Contains(lastRow(t, f.get("/")), "$failure.root_message=") {
		t.Errorf("the list has no exceptions: %s", lastRow(t, f.get("/")))
	}
}

func TestTheSearchBox_AFilterTypedEarlyStaysAFilter(t *testing.T) {
	f := newFixture(t)
	_, at := f.submit(f.get("/"), "region = eu")

	f.add(message{body: []byte("region = eu")})
	if got := sortedRows(f.get(at.RequestURI())); got != "" {
		t.Errorf("got the rows %q, want none", got)
	}

	f.add(message{headers: table("region", "eu")})
	if got := sortedRows(f.get(at.RequestURI())); got != "2" {
		t.Errorf("got the rows %q, want 2", got)
	}
}

func TestAURLWithAValidFilterKeepsItsMeaning(t *testing.T) {
	f := newFixture(t)
	f.fillForSearches()

	for _, tt := range []struct{ q, rows, other, box string }{
		{`not found`, "1 2 3 4 5", "3", `not found`},
		{`ORD-1 OR ORD-2`, "", "1 2", `ORD-1 OR ORD-2`},
		{`tenant = acme AND ORD-1`, "", "1", `tenant = acme AND ORD-1`},
		{`anywhere('not found') OR $body MATCHES '(?i)not found'`, "3", "1 2 3 4 5", `not found`},
		{`(anywhere('ORD-') OR $body MATCHES '(?i)ORD-') AND tenant = acme`, "1", "", `ORD- AND tenant = acme`},
	} {
		page := f.get("/?q=" + url.QueryEscape(tt.q)).want(http.StatusOK)
		got := [...]string{sortedRows(page), "", boxText(page)}
		if other := f.otherReading(page); other != nil {
			got[1] = sortedRows(other)
		}
		if want := [...]string{tt.rows, tt.other, tt.box}; got != want {
			t.Errorf("%s: got rows, other rows and box %q, want %q", tt.q, got, want)
		}
	}

	f.get("/api/count?typed=1&q=not+found").want(http.StatusOK).wantText(`"count":5`)
}

func TestALongSearchIgnoresCaseAndOffersItsLinks(t *testing.T) {
	f := newFixture(t)
	long := strings.Repeat("Payment Declined ", 30)
	f.add(message{body: []byte(long + "!")})
	f.add(message{headers: table("tenant", "acme"), body: []byte("tenant = '" + long + "'")})

	page, _ := f.submit(f.get("/"), strings.ToUpper(long)+"!")
	if got := sortedRows(page); got != "1" {
		t.Errorf("got the rows %q, want 1", got)
	}

	page, _ = f.submit(f.get("/"), "tenant = '"+long+"'")
	if got := sortedRows(f.otherReading(page)); got != "2" {
		t.Errorf("as text: got the rows %q, want 2", got)
	}
}

func TestAValueBesideARedactedOneIsFound(t *testing.T) {
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.Redact, _ = archive.ParseRedaction("token") })
	f.add(message{headers: encode.Table(func(e *encode.Encoder) {
		e.Nested("auth", func(e *encode.Encoder) {
			e.Str("token", "hunter2hunter2")
			e.Str("user", "shop-worker")
		})
	})})

	for typed, want := range map[string]string{"shop-worker": "1", "user: shop-worker}": "1", "hunter2": "", "token: hunter2": ""} {
		if page, _ := f.submit(f.get("/"), typed); sortedRows(page) != want {
			t.Errorf("%s: got the rows %q, want %q", typed, sortedRows(page), want)
		}
	}
}

func marks(page *response, id string) (marked []string) {
	for n := range find(page.html(), "id", id).Descendants() {
		if n.Type == html.ElementNode && n.Data == "mark" {
			marked = append(marked, text(n))
		}
	}
	return marked
}

func TestTheOpenedBodyMarksTheMatch(t *testing.T) {
	f := newFixture(t)
	f.fillForSearches()
	f.add(message{body: []byte(strings.Repeat("filler ", 2000) + "Needle")})
	search := func(text string) string { return "&q=" + url.QueryEscape("search('"+text+"')") }

	for target, want := range map[string][]string{
		"/m/1?tab=body" + search(`"status": "failed",`): {`"status": `, `"failed"`, ",", `"status":"failed",`}, // a value has its own colour
		"/m/3?tab=body" + search("NOT FOUND"):           {"not found"},
		"/m/5?tab=open" + search("4711"):                {"4711", "4711"},
		"/m/6?tab=body&body=13744" + search("needle"):   {"Needle"},
	} {
		if got := marks(f.get(target).want(http.StatusOK), "inspector"); !slices.Equal(got, want) {
			t.Errorf("%s: got the marks %q, want %q", target, got, want)
		}
	}
	f.get("/m/6?tab=body"+search("needle")).wantText("Go to the match", "body=13744")
}

func TestARowShowsMessagePackAsJSON(t *testing.T) {
	f := newFixture(t)
	f.add(message{body: packed([]any{"ORD-1", 4711})})
	f.add(message{body: packed([]any{"ORD-2", 4712})})

	for target, want := range map[string]string{"/": `$body=["ORD-1",4711]`, "/?q=4711": `$body=["ORD-1",«4711»]`, "/?q=ORD-1": `$body=["«ORD-1»",4711]`} {
		if got := lastRow(t, f.get(target)); got != want {
			t.Errorf("%s: got %s, want %s", target, got, want)
		}
	}
	f.get("/m/1?tab=open").wantText(`data-text="[&#34;ORD-1&#34;,4711]"`)
	f.get("/api/count?q=" + url.QueryEscape("$body CONTAINS '4711'")).wantText(`"count":1`)
	f.get("/m/1").wantText("MessagePack as JSON", `data-path="$body[1]"`, "As it was sent")

	f.add(message{body: packed(map[string]any{"battery": 9})})
	f.get("/api/count?q=" + url.QueryEscape("$body.battery < 10")).wantText(`"count":1`)
	f.get("/?bodyfields=1").wantText("facet=%24body.battery")
	f.get("/m/3?part=decompressed").wantText(`"battery": 9`)
}

// fillWithEveryKind stores messages of the demo and of the frameworks, and some whose text the page has to escape.
func (f *fixture) fillWithEveryKind(seed uint64) {
	demo, estate := traffic.New(seed), traffic.NewEstate(seed)
	for range 100 {
		m := demo.Next()
		f.add(message{exchange: m.Exchange, key: m.RoutingKey, payload: m.Header, body: m.Body})
	}
	for range 10 {
		for _, d := range estate.Next().Deliveries {
			f.add(message{exchange: d.Message.Exchange, key: d.Message.RoutingKey, payload: d.Message.Header, body: d.Message.Body})
		}
	}

	for i := range 3 {
		for _, build := range []func(int) message{springMessage, celeryMessage, massTransitMessage, nServiceBusMessage} {
			f.add(build(i))
		}
	}
	f.addEscapedTexts()
	f.addRecordedFailures()
}

func (f *fixture) addEscapedTexts() {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	if _, err := w.Write([]byte(`{"city":"K\u00f6ln","tags":["a, b","c"],"url":"https:\/\/shop.example\/?a=1\u0026b=2"}`)); err != nil || w.Close() != nil {
		f.t.Fatal(err)
	}

	const stamp = `X-Message-Stamp-Symfony\Component\Messenger\Stamp\`
	for _, m := range []message{
		{body: zipped.Bytes()},
		{body: []byte("first line\r\n\tsecond\u00a0line \x1b[0m in C:\\new\\table\\\nend")},
		{body: packed(map[string]any{"note": "two\nlines", "items": []any{1.5, true, []byte{1, 2, 3, 4, 5}}})},
		{headers: table("x-exception-message", "Bad \"id\"\n\tat C:\\temp", "x-exception-stacktrace", "a.BadId: not\u202e ok\n\tat a.B.c(B.java:7)")},
		{headers: table(stamp+"SentToFailureTransportStamp", `[{"originalReceiverName":"async"}]`, stamp+"ErrorDetailsStamp",
			`[{"exceptionClass":"App\\NotFound","exceptionMessage":"\u041c\u043e\u0441\u043a\u0432\u0430 \"\/a\/b\" \ud83d\ude00"}]`)},
		{props: []wire.Property{{Name: "timestamp", Raw: []byte{0, 0, 0, 0, 0x6b, 0x0f, 0x11, 0x22}}}},
	} {
		f.add(m)
	}
}

func (f *fixture) addRecordedFailures() {
	for _, name := range []string{"symfony-text.failed", "symfony-binary.failed"} {
		body, err := fs.ReadFile(os.DirFS("../fieldtable/internal/failure/testdata"), name)
		if err != nil {
			f.t.Fatal(err)
		}
		f.add(message{body: body})
	}

	names, _ := filepath.Glob("../cmd/headerglass/testdata/dotnet/*.jsonl")
	for _, name := range names {
		file, err := capture.Open(name)
		if err != nil {
			f.t.Fatal(err)
		}
		if _, err := file.Read(f.t.Context(), capture.Config{Archive: f.archive, BodyLimit: 1 << 20}); err != nil || file.Close() != nil {
			f.t.Fatal(name, err)
		}
	}
}

func hasClass(n *html.Node, name string) bool {
	class, _ := attr(n, "class")
	return slices.Contains(strings.Fields(class), name)
}

// shownLines returns the lines of values, exceptions and bodies within root, by the kind of place that has them.
func shownLines(root *html.Node, lines map[string][]string) {
	for n := range root.Descendants() {
		var place string
		switch {
		case n.Type != html.ElementNode || hasClass(n, "dump"):
		case hasClass(n, "v") && !hasClass(n, "vF") && !hasClass(n, "vA"):
			place = "value"
		case hasClass(n, "thrown"):
			place = "exception"
		case hasClass(n, "stack"), hasClass(n, "whole"):
			place = "long value"
		case hasClass(n, "content"):
			place = "body"
		case n.Data == "td" && hasClass(n, "col"):
			place = "row"
		}

		for line := range strings.Lines(selectedText(n, place)) {
			if line = strings.TrimSpace(line); line != "" && line != `""` && line != "no bytes" && len(line) < 2000 {
				lines[place] = append(lines[place], line)
			}
		}
	}
}

// selectedText is what a browser copies of an element, without type letters, dumps, labels and tools.
func selectedText(n *html.Node, place string) (copied string) {
	if n.Type == html.TextNode {
		return n.Data
	}
	if place == "" || n.Data == "b" || hasClass(n, "dump") || hasClass(n, "vh") || hasClass(n, "m") ||
		hasClass(n, "rowtools") || hasClass(n, "inner-json") {
		return ""
	}

	for child := range n.ChildNodes() {
		copied += selectedText(child, place)
	}
	if n.Data == "br" || n.Data == "div" {
		copied += "\n"
	}
	return copied
}

func TestAnyShownTextFindsItsMessage(t *testing.T) {
	for seed := range testtier.Pick[uint64](1, 2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, func(_ *Config, a *archive.Config) { a.BodyLimit = 1 << 20 })
			f.fillWithEveryKind(seed)
			random := rand.New(rand.NewPCG(seed, 77)) // #nosec G404 -- seeded on purpose

			list := f.get("/?limit=1000")
			pasted := map[string]int{}
			for row := range list.html().Descendants() {
				if seq, isRow := attr(row, "data-seq"); isRow && row.Data == "tr" {
					for place, lines := range f.shownOf(seq, row) {
						if random.IntN(testtier.Pick(3, 1)) == 0 {
							f.wantFound(seq, place, lines[random.IntN(len(lines))])
							pasted[place]++
						}
					}
				}
			}

			if len(pasted) != 5 {
				t.Errorf("pasted from %v, want five kinds of places", pasted)
			}
		})
	}
}

// shownOf yields the lines of a message's row and tabs, in the order of their places' names.
func (f *fixture) shownOf(seq string, row *html.Node) func(func(string, []string) bool) {
	lines := map[string][]string{}
	shownLines(row, lines)
	for _, tab := range []string{"", "body", "properties", "open"} {
		shownLines(f.get("/m/"+seq+"?tab="+tab, "Headerglass-Part", "true").want(http.StatusOK).html(), lines)
	}

	return func(yield func(string, []string) bool) {
		for _, place := range []string{"body", "exception", "long value", "row", "value"} {
			if len(lines[place]) > 0 && !yield(place, lines[place]) {
				return
			}
		}
	}
}

func (f *fixture) wantFound(seq, place, line string) {
	f.t.Helper()
	number, _ := strconv.Atoi(seq)

	// The list is limited to one row that ends at the message, since a frequent text has hundreds.
	page, _ := f.follow(fmt.Sprintf("/?typed=1&limit=1&before=%d&q=%s", number+1, url.QueryEscape(line)))
	if boxText(page) != line {
		f.t.Errorf("message %s, %s: pasted %q, and the box has %q", seq, place, line, boxText(page))
	}

	if !slices.Contains(page.rows(), seq) && find(page.html(), "id", "reading") != nil {
		page, _ = f.follow(fmt.Sprintf("/?typed=text&limit=1&before=%d&q=%s", number+1, url.QueryEscape(line)))
	}
	if !slices.Contains(page.rows(), seq) && f.hasCutTable(number) { // the list offers it among those that may match
		page, _ = f.follow(fmt.Sprintf("/?typed=text&damaged=1&limit=1&before=%d&q=%s", number+1, url.QueryEscape(line)))
	}
	if !slices.Contains(page.rows(), seq) {
		f.t.Errorf("message %s, %s: %q does not find it (status %d)", seq, place, line, page.StatusCode)
	}
}

// hasCutTable reports whether a header table is shorter than its length says. Only an open message reads such a table.
func (f *fixture) hasCutTable(seq int) bool {
	table := f.get(fmt.Sprintf("/m/%d/headers.bin", seq)).want(http.StatusOK).body
	return len(table) >= 4 && int(binary.BigEndian.Uint32(table)) > len(table)-4
}
