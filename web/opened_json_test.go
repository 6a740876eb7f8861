package web

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

const awkwardJSON = `{"id":12345678901234567890123,"price":1.50,"exp":1E+2,"ok":true,"none":null,"empty":"","a b":{"it's":"x\": y,"},` +
	`"list":[1,[],{"k":"<b>"}],"twice":{"n":1},"twice":{"m":2},"lines":"a\r\nb","inside":"{\"event\":\"up\",\"n\":[7]}","last":"\u00e9"}`

// awkwardFields has the path, the colour and the copied text of each line with tools.
func awkwardFields() []string {
	return []string{
		"$body.id vI 12345678901234567890123", "$body.price vD 1.50", "$body.exp vD 1E+2", "$body.ok vt true", "$body.none vV null",
		"$body.empty vS ", `$body."a b"  {"it's":"x\": y,"}`, `$body."a b"."it's" vS x": y,`, `$body.list  [1,[],{"k":"<b>"}]`,
		"$body.list[0] vI 1", "$body.list[1]  []", `$body.list[2]  {"k":"<b>"}`, "$body.list[2].k vS <b>",
		`$body.twice  {"n":1}`, "$body.twice.n vI 1", "$body.lines vS a\r\nb", `$body.inside vS {"event":"up","n":[7]}`,
		"$body.inside.event vS up", "$body.inside.n  [7]", "$body.inside.n[0] vI 7", "$body.last vS é",
	}
}

// jsonFields describes the lines with tools as awkwardFields does, and checks that Filter and Column work for message 1.
func (f *fixture) jsonFields(link string) (fields []string) {
	f.t.Helper()

	for line := range find(f.get(link).want(http.StatusOK).html(), "id", "body").Descendants() {
		path, ok := attr(line, "data-path")
		if !ok {
			continue
		}

		colour := ""
		for child := range line.ChildNodes() {
			if child.Data == "span" && child.Type == html.ElementNode {
				colour, _ = attr(child, "class")
			}
		}
		button := find(line, "class", "copy js")
		copied, isInline := attr(button, "data-text")
		if !isInline {
			from, _ := attr(button, "data-url")
			copied = string(f.get(from).want(http.StatusOK).body)
		}
		fields = append(fields, fmt.Sprint(path, " ", colour, " ", copied))

		filter, _ := attr(find(line, "class", "is"), "href")
		if got := f.get(filter).want(http.StatusOK).rows(); len(got) == 0 {
			f.t.Errorf("Filter of %s leads to %s, which has no row", path, filter)
		}
		if column, _ := attr(find(line, "class", "col"), "href"); !strings.Contains(column, "cols="+url.QueryEscape(path)) {
			f.t.Errorf("Column of %s leads to %s", path, column)
		}
	}
	return fields
}

func TestEachFieldOfAJSONBodyHasItsColourAndTools(t *testing.T) {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	_, _ = w.Write([]byte(awkwardJSON))
	_ = w.Close()
	twice, _ := json.Marshal(awkwardJSON)

	for name, body := range map[string][]byte{
		"plain": []byte(awkwardJSON), "gzip": zipped.Bytes(), "encoded twice": twice,
		"base64": []byte(base64.StdEncoding.EncodeToString([]byte(awkwardJSON))),
	} {
		t.Run(name, func(t *testing.T) {
			f := fixtureWith(t, []message{{body: body}})
			for _, link := range []string{"/m/1", "/m/1?q=" + url.QueryEscape(`$body CONTAINS 'up' OR $body CONTAINS 'e": 1'`)} {
				if got := f.jsonFields(link); !slices.Equal(got, awkwardFields()) {
					t.Errorf("%s:\ngot  %q\nwant %q", link, got, awkwardFields())
				}
			}
		})
	}
}

func TestLongJSONHasToolsAsFarAsItIsShown(t *testing.T) {
	long := strings.Repeat("long é", 100)
	numbers := func(n int) []byte {
		return []byte(`{"text":"` + long + `","n":[` + strings.Repeat(`"0123456789012345678901234567890123456789",`, n) + `1]}`)
	}

	f := fixtureWith(t, []message{{body: numbers(250)}})
	for link, want := range map[string]int{"/m/1": 39, "/m/1?more=1": 253} {
		if fields := f.jsonFields(link); len(fields) != want || fields[0] != "$body.text vS "+long {
			t.Errorf("%s: got %d fields from %q, want %d from the long text", link, len(fields), fields[0], want)
		}
	}

	cut := fixtureWith(t, []message{{body: numbers(5000)}}).get("/m/1").wantText("As JSON", "These are the first 200 lines")
	if got := bytes.Count(cut.body, []byte(`data-path="$body`)); got != 198 {
		t.Errorf("of a body that was cut: got %d fields, want 198, since the array is cut", got)
	}
}

func TestBrowserJSONSelectsAndCopiesAsItWasSent(t *testing.T) {
	testtier.Exhaustive(t)
	var want bytes.Buffer
	if err := json.Indent(&want, []byte(awkwardJSON), "", "  "); err != nil {
		t.Fatal(err)
	}
	ctx := openOnLaptop(t, fixtureWith(t, []message{{body: []byte(awkwardJSON)}, {body: []byte(`{"inside":{"event":"down"}}`)}}), "/m/1")
	const line = `.json > [data-path="$body.inside.event"]`

	doIn(t, ctx, browsertest.Click(".inner-json summary"), browsertest.PointAtElement(fmt.Sprintf("document.querySelector(%q)", line)))
	selected := evaluateIn[string](t, ctx, `(getSelection().selectAllChildren(document.querySelector(".content.json")), String(getSelection()))`)
	if strings.TrimSpace(selected) != want.String() {
		t.Errorf("the selection is\n%s\nwant\n%s", selected, &want)
	}

	doIn(t, ctx, chromedp.Evaluate[chromedp.Void](`getSelection().empty(), Object.defineProperty(navigator, "clipboard", {value: {writeText: async (text) => (window.copied = text)}}), null`),
		browsertest.Click(line+" .copy"), until(`window.copied === "up"`), browsertest.Click("#body .section-head .copy"), until(`window.copied !== "up"`))
	if got := evaluateIn[string](t, ctx, "window.copied"); got != want.String() {
		t.Errorf("Copy gives\n%s\nwant\n%s", got, &want)
	}

	doIn(t, ctx, browsertest.PointAtElement(fmt.Sprintf("document.querySelector(%q)", line)), browsertest.Click(line+" .is"),
		until(`document.querySelector("#q").value.startsWith("$body.inside.event = ") && document.querySelectorAll("#rows [data-seq]").length === 1`))
}

func TestBytesHaveTheirLengthAndMarkTheirCut(t *testing.T) {
	f := fixtureWith(t, []message{{headers: encode.Table(func(e *encode.Encoder) {
		for _, n := range []int{5, 9, 32, 50} {
			e.Bytes(fmt.Sprint("b", n), bytes.Repeat([]byte{0xfe}, n))
		}
	})}})

	var got []string
	for n := range f.get("/m/1").html().Descendants() {
		if class, _ := attr(n, "class"); strings.HasPrefix(class, "m size") {
			got = append(got, text(n)+strings.TrimPrefix(class, "m size"))
		}
	}
	if want := []string{"5 bytes", "9 bytes rows-cut", "32 bytes rows-cut", "50 bytes rows-cut cut"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheMainDownloadOfAMessageWithoutHeadersIsItsBody(t *testing.T) {
	f := fixtureWith(t, []message{{body: []byte("plain")}, {headers: table("a", "b"), body: []byte("plain")}})
	for link, want := range map[string]string{"/m/1": "/m/1/body.bin", "/m/2": "/m/2/headers.bin"} {
		if got, _ := attr(find(f.get(link).byNumber().html(), "id", "download"), "href"); got != want {
			t.Errorf("%s: got %q, want %q", link, got, want)
		}
	}
}
