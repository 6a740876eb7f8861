package web

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// seededValue is mostly made of numbers that differ, so that the value of a neighbouring line cannot pass.
func seededValue(r *rand.Rand, depth int) string {
	awkward := []string{
		`"{}"`, `"[]"`, `" { } "`, `"[[]]"`, `"{"`, `"}"`, `{}`, `[ ]`, `""`, `null`, `false`, `-0`, `1.50`, `1E+400`, `"a\": \\"`, `"\u200b\n"`,
		`"` + strings.Repeat("é%_", 100) + `"`, strings.Repeat("9", 300), strings.Repeat("[", 34) + "1" + strings.Repeat("]", 34),
	}

	switch kind := r.IntN(8); {
	case kind < 2:
		return awkward[r.IntN(len(awkward))]
	case kind < 4 || depth == 0:
		return fmt.Sprint(r.Int32())
	case kind == 4:
		quoted, _ := json.Marshal(seededContainer(r, depth-1))
		return string(quoted)
	}
	return seededContainer(r, depth-1)
}

func seededContainer(r *rand.Rand, depth int) string {
	names := append(oddKeys(), "id", "id", "order", `a\u200bb`, strings.Repeat("n", 200))
	isObject := r.IntN(3) > 0

	var parts []string
	for range 1 + r.IntN(4) {
		part := seededValue(r, depth)
		if isObject {
			part = `"` + names[r.IntN(len(names))] + `":` + part
		}
		parts = append(parts, part)
	}

	if isObject {
		return "{" + strings.Join(parts, ",") + "}"
	}
	return "[" + strings.Join(parts, " ,\n") + "]"
}

// shownText is the text of a line of JSON, without its tools.
func shownText(n *html.Node) string {
	switch class, _ := attr(n, "class"); {
	case class == "rowtools" || class == "inner-json":
		return ""
	case class == "e":
		unescaped, _ := strconv.Unquote(`"` + text(n) + `"`)
		return unescaped
	case n.Type == html.TextNode:
		return n.Data
	}

	var joined strings.Builder
	for child := range n.ChildNodes() {
		joined.WriteString(shownText(child))
	}
	return joined.String()
}

// shownValue reads the value that begins on a line from the page alone: a string's content, or else compact JSON.
// ok is false if the page has no valid JSON there.
func shownValue(line *html.Node) (value string, ok bool) {
	var rest strings.Builder
	for n := line; n != nil; n = n.NextSibling {
		rest.WriteString(shownText(n))
	}

	var raw json.RawMessage
	decoder := json.NewDecoder(strings.NewReader(rest.String()))
	err := decoder.Decode(&raw)
	if afterName, isMember := strings.CutPrefix(rest.String()[decoder.InputOffset():], ":"); isMember {
		err = json.NewDecoder(strings.NewReader(afterName)).Decode(&raw)
	}
	if err != nil {
		return "", false
	}

	if raw[0] == '"' {
		return value, json.Unmarshal(raw, &value) == nil
	}
	return compact(string(raw)), true
}

func compact(text string) string {
	var packed bytes.Buffer
	if json.Compact(&packed, []byte(text)) != nil {
		return text
	}
	return packed.String()
}

// checkTools uses Copy and Filter on each line of message 1, and returns how many lines have them.
func (f *fixture) checkTools() (lines int) {
	f.t.Helper()

	for line := range find(f.get("/m/1?more=1").want(http.StatusOK).html(), "id", "body").Descendants() {
		path, hasTools := attr(line, "data-path")
		if !hasTools {
			continue
		}
		lines++

		if want, ok := shownValue(line); ok {
			f.checkCopy(line, path, want)
		} else if !strings.Contains(text(line.Parent.Parent), "These are the first") {
			f.t.Errorf("%s has tools, but its line %q begins no whole value", path, shownText(line))
		}

		filter, _ := attr(find(line, "class", "is"), "href")
		if got := f.get(filter).want(http.StatusOK).rows(); !slices.Contains(got, "1") || !strings.Contains(filter, url.QueryEscape(path)) {
			f.t.Errorf("Filter of %s leads to %s, which has the rows %v", path, filter, got)
		}
	}
	return lines
}

func (f *fixture) checkCopy(line *html.Node, path, want string) {
	f.t.Helper()

	button := find(line, "class", "copy js")
	got, isInline := attr(button, "data-text")
	if !isInline {
		from, _ := attr(button, "data-url")
		response := f.get(from)
		if response.StatusCode == http.StatusUnprocessableEntity && strings.ContainsRune(want, utf8.RuneError) {
			return // it is not UTF-8
		}
		got = string(response.want(http.StatusOK).body)
	}

	if what, _ := attr(button, "data-what"); what == "JSON" {
		got = compact(got)
	}
	if got != want {
		f.t.Errorf("Copy of %s gives %.100q, want %.100q", path, got, want)
	}
}

func TestEachToolOfASeededBodyBelongsToItsLine(t *testing.T) {
	testtier.Exhaustive(t)
	lines := 0
	for seed := range testtier.Pick[uint64](40, 300) {
		r := seededRandom(seed)
		body := seededContainer(r, 3)
		m := message{body: []byte(body)}
		switch r.IntN(6) {
		case 0:
			m = gzipMessage(body)
		case 1:
			m.body = []byte(base64.StdEncoding.EncodeToString(m.body))
		case 2: // it stops being JSON
			m.body = slices.Insert(m.body, r.IntN(len(body)), []byte(" 7 ,]")...)
		}

		for _, limit := range []int{len(m.body), 1 + r.IntN(len(m.body))} {
			t.Run(fmt.Sprintf("seed %d, %d bytes", seed, limit), func(t *testing.T) {
				lines += fixtureWith(t, []message{m}, func(_ *Config, a *archive.Config) { a.BodyLimit = limit }).checkTools()
			})
		}
	}

	if lines < 200 {
		t.Errorf("only %d lines had tools", lines)
	}
}

func TestWhichLinesHaveTools(t *testing.T) {
	latin1 := []wire.Property{{Name: "content_encoding", Raw: []byte("ISO-8859-1")}}
	for name, c := range map[string]struct {
		message
		want int
	}{
		"after an empty object in a string": {message{body: []byte(`{"options":"{}","order_id":4711,"customer_id":99}`)}, 3},
		"not an object that is cut":         {message{body: []byte(`{"a":{"b":1},"order":{"id":7,"note":"` + strings.Repeat("x", 126_000) + `"}}`)}, 3},
		"in the declared charset":           {message{body: []byte(`{"name":"é"}`), props: latin1}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			if got := fixtureWith(t, []message{c.message}).checkTools(); got != c.want {
				t.Errorf("got %d lines with tools, want %d", got, c.want)
			}
		})
	}
}

func TestALongNameIsNotRepeatedForEachFieldBelowIt(t *testing.T) {
	const mostBytes = 32 << 20

	elements := `[` + strings.Repeat("0,", 4999) + `0]`
	var members []string
	for i := range 1500 {
		members = append(members, fmt.Sprintf(`"%x":0`, i))
	}

	for _, below := range []string{elements, "{" + strings.Join(members, ",") + "}"} {
		named := func(length int) string { return `{"` + strings.Repeat("n", length) + `":` + below + `}` }
		plain := message{body: []byte(named(50_000))}
		f := fixtureWith(t, []message{gzipMessage(named(240_000)), plain, plain})

		for _, link := range []string{"/m/1", "/m/2?more=1", "/?q=missing%3D1", "/?q=%24body.missing%3D1", "/diff?m=2&m=3"} {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			f.get(link).want(http.StatusOK)
			runtime.ReadMemStats(&after)

			if got := after.TotalAlloc - before.TotalAlloc; got > mostBytes {
				t.Errorf("%s over %.10s: allocates %d MiB, want at most %d", link, below, got>>20, mostBytes>>20)
			}
		}
	}
}
