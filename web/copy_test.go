package web

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/browsertest"
)

// pressCopyButtons presses each button in turn, and leaves what it copied in window.copies.
const pressCopyButtons = `(async () => {
	let copied;
	Object.defineProperty(navigator, "clipboard", {value: {writeText: async (text) => copied(text)}});
	const copies = [];
	for (const button of document.querySelectorAll(".copyas button, #inspector .copy")) {
		const row = button.closest("tr");
		if (button.closest(".json")) continue;
		const text = await new Promise((resolve) => { copied = resolve; button.click(); });
		copies.push({As: button.dataset.as, At: Number(row?.dataset.f ?? 0), Path: button.id === "copy-headers" ? "$headers" : row?.dataset.path, Text: text});
	}
	window.copies = copies;
})(); null`

type copiedText struct {
	As, Path, Text string
	At             int
}

func evaluateIn[T any](t *testing.T, ctx context.Context, script string) T {
	t.Helper()

	result, err := chromedp.Run(ctx, chromedp.Evaluate[T](script))
	if err != nil {
		t.Fatalf("%s: %v", script, err)
	}
	return result
}

func doIn(t *testing.T, ctx context.Context, steps ...browserStep) {
	t.Helper()

	if err := chromedp.Do(ctx, steps...); err != nil {
		t.Fatal(err)
	}
}

func until(script string) browserStep { return browsertest.Until[chromedp.Void](script) }

func copiesOn(t *testing.T, ctx context.Context, link string) []copiedText {
	t.Helper()

	doIn(t, ctx, chromedp.Navigate(link), until(`!document.querySelector("#tree") || !!document.querySelector("#tree [tabindex='0']")`),
		chromedp.Evaluate[chromedp.Void](pressCopyButtons), until("!!window.copies"))
	return evaluateIn[[]copiedText](t, ctx, "window.copies")
}

// hardToCopy are messages of which the page shows a part, an escape or a placeholder.
func hardToCopy() []message {
	awkward := encode.Table(func(e *encode.Encoder) {
		e.Str("empty", "")
		e.Str("quotes", `""`)
		e.Bytes("none", nil)
		e.Str("latin1", "caf\xe9 \x93")
		e.Str("lines", "a\r\n\tat b\\n\n\u202ec\n")
		e.Nested("to", func(e *encode.Encoder) {
			e.Int64("big", 1<<62+1)
			e.Str("text", "<é>\"\u200b\U000e0041")
			e.Array("list", func(e *encode.Encoder) { e.Void("") })
		})
	})
	large := encode.Table(func(e *encode.Encoder) {
		e.Str("text", strings.Repeat("line é\n", 10_000))
		e.Bytes("bytes", []byte(strings.Repeat("\x00\xfe", 9000)))
		e.Nested("to", func(e *encode.Encoder) { e.Str("text", strings.Repeat("x", 9000)) })
	})

	return []message{
		{headers: awkward, props: textProperty("type", ""), body: []byte("\ufeffone\r\ntwo\t\\n")},
		{headers: large, body: []byte(strings.Repeat("é page\n", 1000))},
		{body: []byte(strings.Repeat("\x00\x01\xff", 2000))},
		{body: jsonItems(500)},
		{props: textProperty("type", "caf\xe9 \x93"), body: []byte("caf\xe9")},
	}
}

func TestBrowserCopiesWhatIsShown(t *testing.T) {
	testtier.Exhaustive(t)
	const seed = 1

	messages := hardToCopy()
	random := seededRandom(seed)
	for _, queue := range sampleQueues(t, seed, 30) {
		messages = append(messages, queue.messages[random.IntN(len(queue.messages))])
	}

	f := fixtureWith(t, messages, func(_ *Config, a *archive.Config) { a.BodyLimit = 1 << 20 })
	site := httptest.NewServer(f)
	defer site.Close()
	ctx := browsertest.Start(t)

	for seq := range uint64(len(messages)) {
		m := storedMessage(t, f.archive, seq+1)
		copies := copiesOn(t, ctx, fmt.Sprintf("%s/m/%d?view=full&tab=raw", site.URL, m.Seq()))

		hasBody := slices.ContainsFunc(copies, func(c copiedText) bool { return c.As == "" && c.Path == "" })
		if hasBody != (len(m.Body()) > 0) {
			t.Errorf("message %d with a body of %d bytes: Copy is offered: %v", m.Seq(), len(m.Body()), hasBody)
		}
		for _, c := range copies {
			if !isCopyOf(m, c) {
				t.Errorf("message %d: %s%s copies %.300q", m.Seq(), c.As, c.Path, c.Text)
			}
		}
	}

	t.Run("a field that continues on the next page of bytes", func(t *testing.T) {
		copiesOn(t, ctx, site.URL+"/m/2?view=full&tab=raw")
		doIn(t, ctx,
			chromedp.Evaluate[chromedp.Void](`navigator.clipboard.writeText = async (text) => { window.field = text; }; null`),
			browsertest.Click("#tree [data-path=text] .type"), browsertest.Click(".copyas [data-as=ascii]"),
			until(`window.field?.length === 80010 && window.field.endsWith("line ...")`))
	})

	t.Run("pasted bytes", func(t *testing.T) {
		payload := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table("a", "b")})
		f.in(t).get("/inspect?part=value&hex=" + hex.EncodeToString(payload)).want(http.StatusOK).wantText("{\n  \"a\": \"b\"\n}")
	})
}

func isCopyOf(m archive.Message, c copiedText) bool {
	const bytesPage = 4 << 10

	encoded, _ := m.HeaderTable()
	headers := fieldtable.View(encoded, fieldtable.Lenient())
	shown := encoded[:min(len(encoded), bytesPage)]

	switch {
	case c.As == "hex":
		return c.Text == fmt.Sprintf("% x", shown)
	case c.As == "base64":
		return c.Text == base64.StdEncoding.EncodeToString(shown)
	case c.As == "ascii":
		return len(c.Text) == len(shown)
	case c.Path == "":
		return c.Text == string(m.Body()) || c.Text == fmt.Sprintf("% x", m.Body()) || isFormatted(c.Text, m.Body())
	case c.Path == "$headers":
		return isJSONOfFields(c.Text, headers.Scan(), true)
	case c.At == 0:
		p, _ := m.Header().Property(c.Path[1:])
		return p.Form() != wire.FormShortStr || c.Text == string(p.Raw) || (!utf8.Valid(p.Raw) && c.Text == fmt.Sprintf("% x", p.Raw))
	}

	way, _ := headers.Descend(c.At)
	v := way[len(way)-1].Value
	if text, ok := v.Text(); ok && utf8.Valid(text) {
		return c.Text == string(text)
	}

	switch v.Kind() {
	case fieldtable.KindTable, fieldtable.KindArray:
		return isJSONOf(c.Text, v)
	case fieldtable.KindLongStr, fieldtable.KindShortStr, fieldtable.KindBytes, fieldtable.KindChar8:
		return c.Text == fmt.Sprintf("% x", v.Raw())
	case fieldtable.KindVoid:
		return c.Text == "null"
	}
	return c.Text == string(v.AppendText(nil))
}

func isFormatted(text string, body []byte) bool {
	formatted, err := json.MarshalIndent(json.RawMessage(body), "", "  ")
	again, _ := json.MarshalIndent(json.RawMessage(text), "", "  ")
	return err == nil && string(formatted) == string(again)
}

func isJSONOf(text string, v fieldtable.Value) bool {
	if fields, ok := v.Table(); ok {
		return isJSONOfFields(text, fields.Scan(), true)
	}
	if elements, ok := v.Array(); ok {
		return isJSONOfFields(text, elements.Scan(), false)
	}
	if want, ok := v.Text(); ok && utf8.Valid(want) {
		var got string
		return json.Unmarshal([]byte(text), &got) == nil && got == string(want)
	}
	if _, ok := v.Int64(); ok {
		return text == string(v.AppendText(nil))
	}
	return json.Valid([]byte(text))
}

func isJSONOfFields(text string, fields fieldtable.Scanner, named bool) bool {
	decoder := json.NewDecoder(strings.NewReader(text))
	if _, err := decoder.Token(); err != nil || !json.Valid([]byte(text)) {
		return false
	}

	for fields.Next() {
		if named {
			if name, _ := decoder.Token(); name != string(fields.Name()) && utf8.Valid(fields.Name()) {
				return false
			}
		}

		var value json.RawMessage
		if decoder.Decode(&value) != nil || !isJSONOf(string(value), fields.Value()) {
			return false
		}
	}
	return !decoder.More()
}

func TestCopyOmitsWhatWasRedacted(t *testing.T) {
	redact, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}

	f := fixtureWith(t, []message{{headers: table("token", "secret", "tenant", "acme")}}, func(_ *Config, a *archive.Config) { a.Redact = redact })
	f.get("/m/1?part=value").want(http.StatusOK).
		wantHeader("Content-Type", "application/octet-stream").
		wantText(`"token": "(redacted)"`, `"tenant": "acme"`)

	for _, refused := range []string{"value&at=4", "value&at=5", "value&at=9999", "other"} {
		f.get("/m/1?part=" + refused).want(http.StatusBadRequest)
	}
}

func TestCopyRefusesTextThatAClipboardWouldChange(t *testing.T) {
	long := strings.Repeat("plain ", 1000)
	f := fixtureWith(t, []message{
		{body: []byte(long + "caf\xe9")},
		gzipMessage(`{"long":"` + long + "\",\"name\":\"caf\xe9\",\"escaped\":\"caf\xe9\\n\"}"),
		{body: []byte(`{"half":"\ud83d"}`)},
		{body: []byte(`{"sent":"\ufffd"}`)},
		{body: []byte("x" + strings.Repeat("é", 40_000))},
	})

	for _, refused := range []string{"1?part=body", "2?part=decompressed", "2?part=$body.name", "2?part=$body.escaped", "3?part=$body.half"} {
		f.get("/m/" + refused).want(http.StatusUnprocessableEntity)
	}
	if from, _ := attr(find(find(f.get("/m/1?more=1").html(), "id", "body"), "class", "copy js"), "data-url"); from == "" {
		t.Error("a body on one page is copied from its escapes")
	}

	for link, want := range map[string]string{"4?part=$body.sent": "\ufffd", "5?part=body": "x" + strings.Repeat("é", 32<<10-1)} {
		if got := string(f.get("/m/" + link).want(http.StatusOK).body); got != want {
			t.Errorf("%s: got %d bytes, want %d", link, len(got), len(want))
		}
	}
}

func TestACopiedPathIsAFilter(t *testing.T) {
	f := fixtureWith(t, []message{{
		headers: table("a\u200bb", "1", "c\u00a0", "2", "caf\xe9", "3", "\U000e0041", "4"),
		body:    []byte("{\"a\u200bb\":1,\"c\ufe0f\":2}"),
	}, {headers: table("ab", "1", "c ", "2"), body: []byte(`{"ab":1,"c":2}`)}})

	paths := 0
	for n := range f.get("/m/1?view=full").html().Descendants() {
		path, _ := attr(n, "data-path")
		if path == "" {
			continue
		}

		paths++
		if got := f.get("/?q=" + url.QueryEscape(path+" > 0")).want(http.StatusOK).rows(); !slices.Equal(got, []string{"1"}) {
			t.Errorf("%q matches %v, want message 1", path, got)
		}
	}
	if paths != 6 {
		t.Errorf("got %d paths, want 6", paths)
	}
}
