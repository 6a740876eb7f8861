package query

import (
	"compress/gzip"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func encodedAs(name string) wire.Property {
	return wire.Property{Name: "content_encoding", Raw: []byte(name)}
}

func TestBodyInAnUnknownEncodingIsUndecided(t *testing.T) {
	const text = `{"name":"acme","list":[1]}`
	want := map[string]Verdict{`$body`: Yes, `$body IS NULL`: No, `$size > 0 OR $body = x`: Yes}
	for _, test := range []string{
		`$body LIKE '%acme%'`, `$body LIKE '%other%'`, `$body NOT LIKE '<%'`, `$body CONTAINS other`, `$body MATCHES 'other'`,
		`$body = x`, `$body <> x`, `$body > x`, `$body IN (x, y)`, `$body BETWEEN a AND b`,
		`$body.name = acme`, `$body.name = other`, `$body.missing`, `EXISTS($body.missing)`, `$body.missing IS NULL`,
		`$body.list[*] = 2`, `$body.list[0] + 1 = 3`, `$body.name = ($body.name)`,
	} {
		want[test], want["NOT ("+test+")"] = Damaged, Damaged
	}
	messages := map[string]archive.Message{
		"inside gzip":     bodyMessage(packed(text, gzip.NewWriter), 0, encodedAs("aes256, gzip")),
		"not gzip at all": bodyMessage("\x8b\x02\x80\xff", 0, encodedAs("gzip")),
		"charset":         bodyMessage(text, 0, wire.Property{Name: "content_type", Raw: []byte("text/plain; charset=IBM037")}),
	}
	for _, name := range []string{"br", "LZ4", "snappy", "base64", "zip:UTF-8", "utf-8, aes", "utf-32", "iso-2022-kr", "application/x-bz2"} {
		messages[name] = bodyMessage(text, 0, encodedAs(name))
	}
	for name, m := range messages {
		t.Run(name, func(t *testing.T) {
			expectVerdicts(t, m, want)
			if fields, _ := BodyFields(m, 10); fields != nil {
				t.Errorf("it offers the fields %v", fields)
			}
		})
	}
	if got, whole := new(Scratch).Body(messages["br"]); string(got) != text || !whole {
		t.Errorf("an export gets %q, %v, want the stored bytes", got, whole)
	}
	expectVerdicts(t, bodyMessage("", 0, encodedAs("br")), map[string]Verdict{`$body LIKE '%x%'`: No})
}

func TestBodyWithAHarmlessEncodingIsDecided(t *testing.T) {
	const text = `{"name":"acme"}`
	want := map[string]Verdict{`$body.name = acme`: Yes, `$body LIKE '%acme%'`: Yes, `NOT $body LIKE '%other%'`: Yes}
	for name := range strings.SplitSeq("|utf-8|UTF-8|UTF8|utf_8|utf-8-sig|Unicode (UTF-8)|binary|identity|7bit|8BIT|none|US-ASCII|ascii|"+
		"latin-1|ISO-8859-1|ISO8859_1|Cp1252|Shift_JIS|application/json|text/plain; charset=utf-8|gzip|gzip:UTF-8|gzip, UTF-8", "|") {
		t.Run(name, func(t *testing.T) {
			expectVerdicts(t, bodyMessage(text, 0, encodedAs(name)), want)
			expectVerdicts(t, bodyMessage(packed(text, gzip.NewWriter), 0, encodedAs(name)), want)
		})
	}
	expectVerdicts(t, bodyMessage(packed(text, gzip.NewWriter), 0, encodedAs("compressed")), want)
}

// Enough messages to seal segments, so that the later rounds are answered from indexes.
func TestUnknownEncodingIsUndecidedInIndexes(t *testing.T) {
	a := archive.New(archive.Config{SegmentBytes: 16 << 10})
	for i := range 3000 {
		storeBody(a, `{"v":"other"}`, encodedAs([]string{"br", "utf-8", "binary"}[i%3]))
	}
	for _, src := range []string{`NOT $body LIKE '%acme%'`, `$body.v <> acme`, `$body.v = other`} {
		f, err := Compile(src)
		if err != nil {
			t.Fatal(err)
		}
		for range 3 {
			if n, err := f.Count(t.Context(), a.Snapshot(), PageRequest{}); err != nil || n.Matched != 2000 || n.Damaged != 1000 {
				t.Errorf("%s: %+v, %v, want 2000 matched and 1000 undecided", src, n, err)
			}
		}
	}
}
