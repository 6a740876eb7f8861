package query

import (
	"compress/zlib"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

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
	for _, none := range []string{"", "None", "false"} {
		expectVerdicts(t, jsonWithHeader("\xff acme", "compression", none), map[string]Verdict{"$body CONTAINS acme": Yes, "malformed($body)": Yes})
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
