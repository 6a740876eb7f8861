package capture

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func outcomeOf(e *exportLine) string {
	if e.ContentHeader == nil {
		return "no export"
	}
	line := checkExport(e)
	return fmt.Sprint(line.err, line.edited, line.removed, e.Message, e.Source, e.Empty, e.marksIncomplete(), e.changes, e.warnings)
}

// expectSameAsEncodingJSON compares the parser with a reader that takes no shortcut.
func expectSameAsEncodingJSON(t *testing.T, p *lineParser, text string) {
	t.Helper()
	if !utf8.ValidString(text) {
		return
	}

	var want exportLine
	wantErr := json.Unmarshal([]byte(text), &want)
	got, err := p.decode([]byte(text))
	switch {
	case (err == nil) != (wantErr == nil):
		t.Fatalf("got error %v, want %v: %s", err, wantErr, text)
	case err == nil:
		if got, want := outcomeOf(got), outcomeOf(&want); got != want {
			t.Fatalf("got %s\nwant %s\nof %s", got, want, text)
		}
	}
}

func lineOfEveryKind(d *fieldtable.Dialect) string {
	text, _ := exportedLine(editable(func(e *encode.Encoder) { e.Str("header_bytes", `,"header_bytes":1`) }), d, archive.Config{})
	return text
}

func TestAnUntouchedLineIsNotParsedTwice(t *testing.T) {
	for _, d := range fieldtable.Dialects() {
		if e, err := newLineParser().decode([]byte(lineOfEveryKind(d))); err != nil || e.Headers != nil || e.ContentHeader == nil {
			t.Errorf("%s: got headers %s and %v, want only the bytes", d.Name(), e.Headers, err)
		}
	}
}

func TestNoEditOfALineIsOverlooked(t *testing.T) {
	p := newLineParser()
	text := lineOfEveryKind(fieldtable.Lenient())
	for i := range text {
		for _, instead := range []string{"", "7", "X", `"`, `\`, " " + text[i:i+1]} {
			expectSameAsEncodingJSON(t, p, text[:i]+instead+text[i+1:])
		}
	}

	open := strings.TrimSuffix(text, "}")
	for _, member := range []string{
		`"headers":null`, `"HEADERS":{"fields":[]}`, `"properties":{}`, `"dialect":"rabbitmq"`, `"dialect":null`, `"Routing_Key":"\ud800"`,
		`"routingkey":"other"`, `"body_base64":null`, `"body_base64":"YW\nJj"`, `"body_base64":[1,2]`, `"content_header_base64":null`,
		`"received":null`, `"received":"2026-03-01T2:00:00,5Z"`, `"body_kept":null`, `"delivery_tag":1e2`, `"source":5`, `"body":` + text,
	} {
		expectSameAsEncodingJSON(t, p, open+","+member+"}")
		expectSameAsEncodingJSON(t, p, "{"+member+","+text[1:])
		expectSameAsEncodingJSON(t, p, line(5, ","+member))
	}
}

func FuzzLineParser(f *testing.F) {
	f.Add(lineOfEveryKind(fieldtable.Lenient()))
	f.Add(line(3, `,"body_base64":"YWJj"`))
	p := newLineParser()
	f.Fuzz(func(t *testing.T, text string) { expectSameAsEncodingJSON(t, p, text) })
}
