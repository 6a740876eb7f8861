package query

import (
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func rawDeflate(w io.Writer) *flate.Writer {
	f, _ := flate.NewWriter(w, flate.DefaultCompression)
	return f
}

func inJSONString(text string) string {
	quoted, _ := json.Marshal(text)
	return string(quoted)
}

func TestFiltersSearchWhatTheLayersHold(t *testing.T) {
	const text = `{"order":"ORD-4711","note":"a note that is long enough for two lines of base64 ???>>>"}`
	type wrapping struct{ body, encoding, layers string }
	gz, deflated := packed(text, gzip.NewWriter), packed(text, rawDeflate)
	cases := map[string]wrapping{
		"base64":             {inBase64(text), "", "base64"},
		"base64 in lines":    {inBase64(text)[:76] + "\r\n" + inBase64(text)[76:] + "\r\n", "", "base64"},
		"base64 for URLs":    {base64.RawURLEncoding.EncodeToString([]byte(text + " ")), "BASE64", "base64"},
		"base64 twice":       {inBase64(inBase64(text)), "", "base64 base64"},
		"gzip in base64":     {inBase64(gz), "gzip", "base64 gzip"},
		"base64 in gzip":     {packed(inBase64(text), gzip.NewWriter), "base64, gzip", "gzip base64"},
		"raw deflate":        {deflated, "deflate:UTF-8", "deflate"},
		"deflate in base64":  {inBase64(deflated), "deflate, base64", "base64 deflate"},
		"deflate in gzip":    {packed(deflated, gzip.NewWriter), "deflate, gzip", "gzip deflate"},
		"gzip named deflate": {gz, "deflate", "gzip"},
		"already inflated":   {text, "deflate", ""},
	}
	for window := range 8 {
		for level := range 4 {
			header := (window<<4|8)<<8 | level<<6
			header += (31 - header%31) % 31
			body := string([]byte{byte(header >> 8 & 0xff), byte(header & 0xff)}) + packed(text, zlib.NewWriter)[2:]
			cases[fmt.Sprintf("zlib %04x", header)] = wrapping{body, "", "deflate"}
		}
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var names []string
			shown := tc.body
			for _, layer := range BodyLayers(tc.encoding, []byte(tc.body)) {
				names, shown = append(names, layer.Name), string(layer.Inside)
			}
			outer, _, _ := strings.Cut(tc.layers, " ")
			if got := OuterBodyLayer(tc.encoding, []byte(tc.body)); got != outer {
				t.Errorf("the outer layer is %q, want %q", got, outer)
			}
			if got := strings.Join(names, " "); got != tc.layers || strings.TrimSpace(shown) != text {
				t.Errorf("the layers %q hold %q, want %q", got, shown, tc.layers)
			}
			m := bodyMessage(tc.body, 0, encodedAs(tc.encoding))
			expectVerdicts(t, m, map[string]Verdict{
				InBody("ORD-4711"): Yes, `$body NOT LIKE '%ORD-4711%'`: No, `$body MATCHES 'ORD-\d+'`: Yes, `$body NOT MATCHES 'ORD-\d+'`: No,
				`$body.order = 'ORD-4711'`: Yes, InBody("ORD-4712"): No, `$body NOT LIKE '%ORD-4712%'`: Yes,
			})
			if fields := BodyPaths(m, 10); len(fields) != 2 {
				t.Errorf("it offers the fields %v, want 2", fields)
			}
		})
	}
}

func TestTextThatLooksWrappedStillMatches(t *testing.T) {
	const token = "Order4711AbcdefGhijklmno" // #nosec G101 -- an id
	for _, text := range []string{token, inBase64(token), inBase64(`{"order":"ORD-4711"}`), "x^2 + y^2", "HKD 100", "(Some text)"} {
		for _, body := range []string{text, packed(text, gzip.NewWriter)} {
			m := bodyMessage(body, 0)
			expectVerdicts(t, m, map[string]Verdict{
				`$body = ` + Text(text): Yes, `$body <> ` + Text(text): No, `$body NOT IN (` + Text(text) + `)`: No, `$body >= ` + Text(text): Yes,
				`$body MATCHES ` + Text(`^\Q`+text+`\E$`): Yes, InBody(text): Yes, InBody("absent"): No, `$body <> absent`: Yes,
			})
			if got, whole := new(Scratch).Body(m); string(got) != text || !whole {
				t.Errorf("an export gets %q, %v, want %q", got, whole, text)
			}
		}
	}
	expectVerdicts(t, bodyMessage(inBase64(token), 0), map[string]Verdict{`$body = ` + token: Yes})
	const protobuf = "\x08\x99\x01\x12\x04acme" // begins like zlib with a small window
	if got := OuterBodyLayer("", []byte(protobuf)); got != "" {
		t.Errorf("Protocol Buffers are taken for %s", got)
	}
	expectVerdicts(t, bodyMessage(protobuf, 0), map[string]Verdict{`$body MATCHES 'acme'`: Yes, InBody("absent"): No})
}

func TestWhatTheLayersHideIsUndecided(t *testing.T) {
	deep := "acme"
	for range MaxBodyLayers + 1 {
		deep = packed(deep, gzip.NewWriter)
	}
	for name, m := range map[string]archive.Message{
		"too many layers": bodyMessage(deep, 0),
		"ciphertext":      bodyMessage(inBase64("0123456789 not readable here"), 0, encodedAs("aes256")),
		"beyond a limit":  bodyMessage(packed(inBase64(strings.Repeat("0123456789", MaxBodyLayerBytes/5)), gzip.NewWriter), 0),
	} {
		t.Run(name, func(t *testing.T) {
			expectVerdicts(t, m, map[string]Verdict{InBody("absent"): Damaged, `$body NOT LIKE '%absent%'`: Damaged})
		})
	}
}

func TestJSONEscapesAreMatchedAsTheirCharacters(t *testing.T) {
	const text = `{"name":"M\u00fcller \ud83d\ude00","url":"http:\/\/a\/b","class":"App\\Job","said":"a \"b\""}`
	want := map[string]Verdict{InBody("Maller"): No, `$body NOT LIKE '%Maller%'`: Yes}
	for _, part := range []string{"Müller", "😀", "http://a/b", `App\Job`, `a "b"`, `"name":"Müller`, `M\u00fcller`, `App\\Job`} {
		pattern, expression := Text("%"+part+"%"), Text(`\Q`+part+`\E`)
		want[InBody(part)], want["NOT "+InBody(part)] = Yes, No
		want[`$body LIKE `+pattern], want[`$body NOT LIKE `+pattern] = Yes, No
		want[`$body MATCHES `+expression], want[`$body NOT MATCHES `+expression] = Yes, No
	}
	for _, body := range []string{text, text + "\n" + text, inBase64(text), inJSONString(text), `{"m":` + inJSONString(`[`+inJSONString(text)+`]`) + `}`} {
		expectVerdicts(t, bodyMessage(body, 0), want)
	}
	expectVerdicts(t, bodyMessage(text, len(`{"name":"M\u00fcller \ud8`)), map[string]Verdict{InBody("Müller"): Yes, InBody("😀"): Damaged})
	expectVerdicts(t, bodyMessage(`[INFO] "M\u00fcller"`, 0), map[string]Verdict{InBody("Müller"): No})
	// An escaped backslash before a u is no escape of a character.
	expectVerdicts(t, bodyMessage(`{"a":"M\\u00fcller"}`, 0), map[string]Verdict{InBody("Müller"): No})
}

func TestPathsGoIntoStringsThatHoldJSON(t *testing.T) {
	inner := inJSONString(`{"id":7,"name":"M\u00fcller","tags":` + inJSONString(`["a","b"]`) + `}`)
	text := `{"message":` + inner + `,"log":"[INFO] x","list":["x",` + inJSONString(`{"id":1}`) + `,` + inner + `],"last":1}`
	expectVerdicts(t, bodyMessage(text, 0), map[string]Verdict{
		`$body.message.id = 7`: Yes, `$body.message.name = 'Müller'`: Yes, `$body.message.tags[1] = b`: Yes, `$body.message.missing`: No,
		`$body.list[*].id = 7`: Yes, `$body.list[*].id = 8`: No, `$body.log[0]`: No, `$body.message[0]`: No, `$body.message LIKE '{%'`: Yes,
	})
	expectVerdicts(t, bodyMessage(inner, 0), map[string]Verdict{`$body.id = 7`: Yes})
	expectVerdicts(t, bodyMessage(text, 16), map[string]Verdict{`$body.message.id = 7`: Damaged})
}

func TestUnwrappingAllocatesNothingPerMessage(t *testing.T) {
	const text = `{"name":"M\u00fcller","note":"long enough for base64"}`
	f, err := Compile(`$body CONTAINS absent OR $body.name.first = absent`)
	if err != nil {
		t.Fatal(err)
	}
	for _, body := range []string{text, inBase64(text), packed(text, gzip.NewWriter)} {
		m, s := bodyMessage(body, 0), new(Scratch)
		if n := testing.AllocsPerRun(100, func() { f.Match(m, nil, s) }); n > 0 {
			t.Errorf("%q: %v allocations, want 0", body, n)
		}
	}
}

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
			if fields := BodyPaths(m, 10); fields != nil {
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

func jsonWithHeader(body, name, value string) archive.Message {
	return bodyMessage(body, 0, wire.Property{Name: "content_type", Raw: []byte("application/json")}, encodedAs("utf-8"),
		headersOf(func(e *encode.Encoder) { e.Str(name, value) }))
}

func TestACompressionInAHeaderLeavesTheBodyUndecided(t *testing.T) {
	const task = `["acme"]`

	for name, body := range map[string]string{
		"application/x-bz2":    "BZh91AY&SY\x9d\xe0\x13\xa7",
		"application/x-lzma":   "\xfd7zXZ\x00\x00\x04\xe6",
		"application/x-brotli": "\x1b\x52\x00\xf8\x8d",
	} {
		expectVerdicts(t, jsonWithHeader(body, "compression", name), map[string]Verdict{
			"NOT $body CONTAINS acme": Damaged, "NOT search(acme)": Damaged, "$body[0] IS NULL": Damaged, "malformed($body)": Damaged,
		})
	}

	decided := map[string]Verdict{"$body[0] = acme": Yes, "NOT $body CONTAINS other": Yes, "malformed($body)": No}
	expectVerdicts(t, jsonWithHeader(packed(task, zlib.NewWriter), "compression", "application/x-gzip"), decided)
	expectVerdicts(t, jsonWithHeader(task, "compression", "application/x-bz2"), decided)
}

func TestAnApplicationsOwnCompressionHeaderHidesNoBody(t *testing.T) {
	const protobuf = "\x08\x96\x01\x12\x04acme"

	for _, name := range []string{"", "None", "false", "COMPRESSION_NONE", "lossless", "gzip", "bzip2", "image/jpeg", "application/json"} {
		expectVerdicts(t, jsonWithHeader(protobuf, "compression", name), map[string]Verdict{
			"search(acme)": Yes, "$body CONTAINS acme": Yes, "NOT $body CONTAINS other": Yes, "malformed($body)": Yes,
		})
	}
}

// {"order":"ORD-4711"} as Python's standard library compresses it.
const (
	orderInBzip2 = "BZh91AY&SY\x14s\xac\xd4\x00\x00\t\x1f\x80\x10\x02$\x90\x04\x00\x90\x00\x06\x00\x90\n \x001L\x00\x01LL" +
		"\x9e\xa7\xa9\x84\xc58A\xd0\n\x13\xf6\x9a\xb6\xc1w$S\x85\t\x01G:\xcd@"
	orderInXZ = "\xfd7zXZ\x00\x00\x04\xe6\xd6\xb4F\x02\x00!\x01\x16\x00\x00\x00t/\xe5\xa3\x01\x00\x13{\"order\":\"ORD-4711\"}" +
		"\x00\x13\xd9F0\x99\xfe\xc4\x1d\x00\x01,\x14\xf8\nm\x03\x1f\xb6\xf3}\x01\x00\x00\x00\x00\x04YZ"
	orderInLZMA = "]\x00\x00\x80\x00\xff\xff\xff\xff\xff\xff\xff\xff\x00=\x88\x89\xe7c\x9b\xbf\xb9,]\xc7d\xd4\xd5\xbe\x8d\xc1\x15" +
		"\x0e*\x1c\x8b8\x88\xff\xff\xf8\xd2\xc0\x00"
	orderInTunedLZMA = "\x00\x00\x00\x80\x00\xff\xff\xff\xff\xff\xff\xff\xff\x00=\x88\xcd\xccX4R;D\t@!x\x87\xb3\xda8\xf1v\x90*Eu" +
		"\x7f\xff\xfd\xc4\xd0\x00"
	orderInDeflate = "\xabV\xca/JI-R\xb2R\xf2\x0fr\xd15174T\xaa\x05\x00"
)

var undecidedOrder = map[string]Verdict{
	"NOT $body CONTAINS 'ORD-4711'": Damaged, "NOT search('ORD-4711')": Damaged, "$body.order IS NULL": Damaged,
}

func TestADeclaredCompressionLeavesTheBodyUndecided(t *testing.T) {
	const shortSnappy = "\x10\x0cORD-\x01\x04\x1c4711ORD-" // valid UTF-8

	for _, tt := range []struct{ name, body string }{
		{"bzip2", orderInBzip2},
		{"xz", orderInXZ},
		{"LZMA", orderInLZMA},
		{"lzma", orderInTunedLZMA},
		{"deflate", orderInDeflate},
		{"zlib", orderInDeflate},
		{"true", orderInDeflate},
		{"zip", "PK\x03\x04\x14\x00\x00\x00\x08\x00\xab"},
		{"br", "\x1b\x52\x00\xf8\x8d"},
		{"Lz4Block", "\xf0\x05\x9d\xe0\x13\xa7"},
		{"COMPRESSION_SNAPPY", shortSnappy},
	} {
		for _, header := range []string{"compression", "X-Compression", "compressed", "Content-Encoding", "rbs2-content-encoding", "contentEncoding"} {
			t.Run(header+"="+tt.name, func(t *testing.T) {
				expectVerdicts(t, jsonWithHeader(tt.body, header, tt.name), undecidedOrder)
			})
		}
	}

	for _, body := range []string{orderInBzip2, orderInLZMA, orderInDeflate} {
		expectVerdicts(t, jsonWithHeader(inBase64(body), "compression", "true"), undecidedOrder)
	}

	for contentType, body := range map[string]string{
		"application/x-lzma": orderInLZMA, "application/json+deflate": orderInDeflate, "application/x-brotli": "\x1b\x52\x00\xf8\x8d",
	} {
		expectVerdicts(t, bodyMessage(body, 0, wire.Property{Name: "content_type", Raw: []byte(contentType)}), undecidedOrder)
	}
}

func TestASignatureOfACompressionLeavesTheBodyUndecided(t *testing.T) {
	for _, body := range []string{orderInBzip2, orderInXZ, "\x04\x22\x4d\x18\x60\x40\x82", "\xff\x06\x00\x00sNaPpY\x00"} {
		expectVerdicts(t, bodyMessage(body, 0), undecidedOrder)
		expectVerdicts(t, bodyMessage(packed(body, gzip.NewWriter), 0), undecidedOrder)
	}
	expectVerdicts(t, bodyMessage("BZh9 is a word", 0), map[string]Verdict{"NOT $body CONTAINS other": Yes})
}

func TestAReadableBodyIsSearchedDespiteADeclaredCompression(t *testing.T) {
	const text = `{"order":"ORD-4711"}`
	searched := map[string]Verdict{"$body CONTAINS 'ORD-4711'": Yes, "NOT $body CONTAINS other": Yes}

	for _, name := range []string{"bzip2", "xz", "lzma", "deflate", "zip", "br", "snappy", "lz4"} {
		for _, body := range []string{text, inBase64(text + " "), strings.Repeat("€", 100) + text, packed("\x96\x01"+text, gzip.NewWriter)} {
			expectVerdicts(t, jsonWithHeader(body, "compression", name), searched)
		}
	}
	for _, name := range []string{"bzip2", "xz", "lzma", "deflate", "zip"} {
		for _, binary := range []string{"\x08\x96\x01\x12\x08ORD-4711", "\x0a\x08ORD-4711\x10\x96\x01", "\x81\xa2id\xa8ORD-4711"} {
			expectVerdicts(t, jsonWithHeader(binary, "compression", name), searched)
		}
	}
}

func TestABatchIsMalformedOnlyIfOneOfItsBodiesIs(t *testing.T) {
	const batch = "\x00\x00\x00\x03[1]\x00\x00\x00\x02{}"

	for body, want := range map[string]Verdict{
		batch:                         No,
		packed(batch, zlib.NewWriter): No,
		"{}":                          No,
		batch + "\x00\x00\x00\x01{":   Yes,
		batch + "\xff\xff\xff\xff{}":  Yes,
	} {
		expectVerdicts(t, jsonWithHeader(body, "springBatchFormat", "lengthHeader4"), map[string]Verdict{"malformed($body)": want})
	}
	expectVerdicts(t, jsonWithHeader(batch, "other", "lengthHeader4"), map[string]Verdict{"malformed($body)": Yes})
}
