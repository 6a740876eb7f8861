package capture

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func exportedLine(table []byte, d *fieldtable.Dialect, cfg archive.Config) (line string, m archive.Message) {
	a := archive.New(cfg)
	w := a.Writer()
	w.Begin(&wire.Delivery{BodySize: 5, Header: wire.AppendContentHeaderPayload(nil, 5,
		wire.Property{Name: "headers", Raw: table}, wire.Property{Name: "app_id", Raw: []byte("shop")},
		wire.Property{Name: "priority", Raw: []byte{3}}, wire.Property{Name: "timestamp", Raw: []byte{0, 0, 0, 0, 0, 0, 0, 60}},
	)}, time.Unix(1_800_000_000, 0))
	w.Body([]byte("hello"))
	seq := w.Commit()
	m, _ = a.Snapshot().Get(seq)
	return lineOf(m, d), m
}

func readText(t *testing.T, text string) (archive.Message, Report, error) {
	t.Helper()
	f, err := New("f", strings.NewReader(text), int64(len(text)))
	if err != nil {
		return archive.Message{}, Report{}, err
	}
	a := archive.New(archive.Config{})
	report, err := f.Read(t.Context(), Config{Archive: a, BodyLimit: 1 << 20})
	m, _ := a.Snapshot().Get(1)
	return m, report, err
}

// rewritten is the line as a program writes it that sorts members, and keeps every number in a float64.
func rewritten(t *testing.T, line string) string {
	var tree any
	if err := json.Unmarshal([]byte(line), &tree); err != nil {
		t.Fatal(err)
	}
	text, _ := json.MarshalIndent(tree, "", "  ")
	return string(text)
}

func TestAnUntouchedLineKeepsItsBytes(t *testing.T) {
	redaction, _ := archive.ParseRedaction("*,$app_id")
	for _, specimen := range testtier.Sample(5, specimens.Specimens()) {
		for _, d := range fieldtable.Dialects() {
			for _, cfg := range []archive.Config{{}, {Redact: redaction}, {BodyLimit: 2}} {
				line, want := exportedLine(specimen.Encoded, d, cfg)
				for _, text := range []string{line, rewritten(t, line), strings.Replace(line, `"dialect":"`, `"dialect":"x`, 1)} {
					got, report, err := readText(t, text)
					if err != nil || want.Seq() == 0 || report.Edited > 0 || !bytes.Equal(got.Header().Payload(), want.Header().Payload()) || !bytes.Equal(got.Body(), want.Body()) {
						t.Fatalf("%s in %s: %d edited, %v: %.600s", specimen.Name, d.Name(), report.Edited, err, text)
					}
				}
			}
		}
	}
}

func TestATimestampInSecondsIsNoEditOfAQpidLine(t *testing.T) {
	line, want := exportedLine(encode.Table(func(e *encode.Encoder) { e.Str("a", "b") }), fieldtable.Lenient(), archive.Config{})
	got, report, err := readText(t, strings.Replace(line, `"dialect":"lenient"`, `"dialect":"qpid-java"`, 1))
	if err != nil || report.Edited > 0 || !bytes.Equal(got.Header().Payload(), want.Header().Payload()) {
		t.Errorf("%d edited, %v", report.Edited, err)
	}
}

func TestDamageThatALaterDialectReadsIsNoEdit(t *testing.T) {
	line, want := exportedLine(encode.Table(func(e *encode.Encoder) {
		e.Str("secret", "x")
		e.Int16("unknown in 0-8", 1)
	}), fieldtable.Spec08(), archive.Config{})
	line = strings.Replace(line, `"dialect":"spec-0-8"`, `"dialect":"lenient"`, 1)
	if got, report, err := readText(t, line); err != nil || report.Edited > 0 || !bytes.Equal(got.Header().Payload(), want.Header().Payload()) {
		t.Errorf("%d edited, %v", report.Edited, err)
	}
	secret := line[strings.Index(line, `{"key":"secret"`):strings.Index(line, `],"error"`)]
	if _, _, err := readText(t, strings.Replace(line, secret, "", 1)); err == nil || !strings.Contains(err.Error(), "would be lost") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func editable(change func(*encode.Encoder)) []byte {
	return encode.Table(func(e *encode.Encoder) {
		e.Value("odd", 't', []byte{2})
		e.Int16("small", -2)
		change(e)
		e.Array("list", func(e *encode.Encoder) { e.Float32("", 0.1) })
	})
}

func TestEditsOfALine(t *testing.T) {
	usual := func(e *encode.Encoder) {
		e.Nested("ctx", func(e *encode.Encoder) { e.Int8("n", 1) })
		e.Str("secret", "x")
	}
	line, _ := exportedLine(editable(usual), fieldtable.Lenient(), archive.Config{})
	secret := line[strings.Index(line, `{"key":"secret"`):strings.Index(line, `{"key":"list"`)]
	instead := func(write func(*encode.Encoder)) []byte {
		return editable(func(e *encode.Encoder) {
			e.Nested("ctx", func(e *encode.Encoder) { e.Int8("n", 1) })
			write(e)
		})
	}
	for _, c := range []struct {
		old, edited string
		table       []byte
		refusal     string
	}{
		{secret, "", instead(func(*encode.Encoder) {}), ""},
		{`"value":"x"`, `"value":"größer"`, instead(func(e *encode.Encoder) { e.Str("secret", "größer") }), ""},
		{`"key":"secret"`, `"key":"s"`, instead(func(e *encode.Encoder) { e.Str("s", "x") }), ""},
		{`"type":"longstr","value":"x"`, `"type":"int32","value":-7`, instead(func(e *encode.Encoder) { e.Int32("secret", -7) }), ""},
		{secret, `{"key":"a","value":"b"},{"key":"d","tag":"D","value":"-1.50"},{"key":"t","type":"timestamp","value":"1970-01-01T00:01:00Z"},`,
			instead(func(e *encode.Encoder) {
				e.Str("a", "b")
				e.Decimal("d", 2, -150)
				e.Timestamp("t", 60)
			}), ""},
		{`"int8","value":1`, `"int8","value":-128`, editable(func(e *encode.Encoder) {
			e.Nested("ctx", func(e *encode.Encoder) { e.Int8("n", -128) })
			e.Str("secret", "x")
		}), ""},
		{`"type":"longstr","value":"x"`, `"type":"Int32 ","value":7`, instead(func(e *encode.Encoder) { e.Int32("secret", 7) }), ""},
		{`"type":"longstr"`, `"type":"text"`, nil, `has no type "text"`},
		{`"int8","value":1`, `"int8","value":128`, nil, "ctx: n: its type is int8, but the value is not an integer from -128 to 127"},
		{`"type":"longstr","value":"x"`, `"type":"float64","value":"NaN"`, nil, "not a finite number"},
		{`"value":"x"`, `"value":5`, nil, "secret: its type is longstr"},
		{secret, `{"key":"n","value":5},`, nil, `needs a "type"`},
		{`"tag":"S","type":"longstr"`, `"tag":"I","type":"int64"`, nil, "has no tag"},
		{`"headers":{`, `"headers":{"tenant":"acme",`, nil, "nothing beside it"},
		{`"headers":{`, `"other":{`, nil, `"headers" is missing`},
		{`"dialect":"lenient","headers":{"fields":[`, `"headers":{"fields":[{"key":"a","value":"b"},`, nil, `without a known "dialect"`},
		{`"app_id"`, `"appid"`, nil, "not a property"},
	} {
		m, report, err := readText(t, rewritten(t, strings.Replace(line, c.old, c.edited, 1)))
		if c.refusal != "" {
			if err == nil || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: got %v, want %s", c.edited, err, c.refusal)
			}
			continue
		}
		if err != nil {
			t.Fatal(c.edited, err)
		}
		if table, _ := m.HeaderTable(); !bytes.Equal(table, c.table) || report.Edited != 1 || string(m.ConsumerTag()) != EditedTag {
			t.Errorf("%s: got %q, want %q", c.edited, table, c.table)
		}
	}
}

func TestEditsOfPropertiesAndBody(t *testing.T) {
	table := editable(func(*encode.Encoder) {})
	line, _ := exportedLine(table, fieldtable.Lenient(), archive.Config{})
	cut, _ := exportedLine(table, fieldtable.Lenient(), archive.Config{BodyLimit: 2})
	encoded := func(s string) string { return `"` + base64.StdEncoding.EncodeToString([]byte(s)) + `"` }
	for _, c := range []struct{ line, old, edited, want string }{
		{line, `"app_id":"shop"`, `"type":"t"`, `"properties":{"priority":3,"timestamp":{"unit":"s","value":"60","time":"1970-01-01T00:01:00Z"},"type":"t"}`},
		{line, `"priority":3`, `"priority":0`, `"priority":0`},
		{line, `00:01:00Z`, `00:02:00Z`, `"value":"120"`},
		{line, `"value":"60"`, `"value":"180"`, `00:03:00Z`},
		{line, `{"seq"`, `{"body":{"a": 1},"seq"`, `"body_bytes":7,"body_kept":7`},
		{line, encoded("hello"), encoded("hi"), `"body_bytes":2,"body_kept":2`},
		{line, encoded("hello"), encoded("hello again"), `"body_bytes":11,"body_kept":11`},
		{cut, encoded("he"), encoded("hey"), `"body_bytes":5,"body_kept":3`},
		{cut, `{"seq"`, `{"body":"new","seq"`, `"body_bytes":3,"body_kept":3`},
	} {
		m, _, err := readText(t, strings.Replace(c.line, c.old, c.edited, 1))
		if err != nil {
			t.Fatal(c.edited, err)
		}
		got, _ := m.HeaderTable()
		if again := lineOf(m, fieldtable.Lenient()); !strings.Contains(again, c.want) || m.Header().BodySize() != m.BodySize() || !bytes.Equal(got, table) {
			t.Errorf("%s: got %s, want %s", c.edited, again, c.want)
		}
	}
}

func TestAnEditThatWouldLoseSomethingIsRefused(t *testing.T) {
	redaction, _ := archive.ParseRedaction("odd")
	redacted, _ := exportedLine(editable(func(*encode.Encoder) {}), fieldtable.Lenient(), archive.Config{Redact: redaction})
	damaged, _ := exportedLine(editable(func(e *encode.Encoder) { e.Value("z", 'Z', nil) }), fieldtable.Lenient(), archive.Config{})
	for want, line := range map[string]string{"it is redacted": redacted, "is damaged": damaged} {
		if _, _, err := readText(t, strings.Replace(line, `"value":-2`, `"value":2`, 1)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestTextThatCannotBeReadSaysWhy(t *testing.T) {
	const dump = `{"payload":"ok","payload_encoding":"string"}`
	const latin = "{\"payload\":\"gr\xf6\xdfer\",\"payload_encoding\":\"string\"}"
	for text, want := range map[string]string{
		dump + "\n" + latin + "\n":                              "line 2: the text is not UTF-8",
		"[\n" + dump + ",\n" + latin + "\n]":                    "line 3: the text is not UTF-8",
		`{"seq":1,"time":"2026","routing_key":"","headers":{}}`: "flat output",
		"seq,received,exchange\r\n1,":                           "CSV output",
		"\ufeffsource,seq,received\r\n":                         "CSV output",
	} {
		_, _, err := readText(t, text)
		if isOutput := strings.HasSuffix(want, "output"); err == nil || !strings.Contains(err.Error(), want) ||
			(isOutput && (!errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), "--format jsonl"))) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func lineOf(m archive.Message, d *fieldtable.Dialect) string {
	var line strings.Builder
	_, _ = typedjson.WriteWhole(&line, nil, m, d) // a Builder never fails
	return line.String()
}
