package export

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/capture"
)

const samplePatterns = "amount,authorization,card,pin,$user_id"

// sampleHeaders are the content headers of the files in testdata, for bodies of two bytes. The
// second and third have nothing to redact, but values that look like placeholders.
func sampleHeaders() [][]byte {
	secret := wire.AppendContentHeaderPayload(nil, 2,
		wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
			e.Int32("amount", 1999)
			e.Str("authorization", "Bearer s3cr3t")
			e.Str("tenant", "acme")
			e.Nested("card", func(e *encode.Encoder) { e.Int32("cvc", 123); e.Str("holder", "s3cr3t") })
			e.Nested("user", func(e *encode.Encoder) { e.Int32("pin", 4711); e.Str("name", "ann") })
		})},
		wire.Property{Name: "user_id", Raw: []byte("s3cr3t")})
	plain := wire.AppendContentHeaderPayload(nil, 2,
		wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
			e.Int32("retries", 0)
			e.Str("masked", "****")
			e.Str("note", "(redacted)")
		})})
	return [][]byte{secret, plain, wire.AppendContentHeaderPayload(nil, 2), secret}
}

func redactedArchive(t *testing.T, patterns string, headers [][]byte) *archive.Archive {
	t.Helper()
	redaction, err := archive.ParseRedaction(patterns)
	if err != nil {
		t.Fatal(err)
	}
	a := archive.New(archive.Config{Redact: redaction})
	for i, header := range headers {
		d := wire.Delivery{RoutingKey: []byte("q"), Header: header, BodySize: 2}
		if i%2 == 1 {
			d.Method = wire.Publish // the other direction of a capture
		}
		a.Writer().Begin(&d, time.Unix(1_700_000_000, 0))
		a.Writer().Body([]byte("{}"))
		a.Writer().Commit()
	}
	return a
}

func exportOf(t *testing.T, f Format, a *archive.Archive) []byte {
	t.Helper()
	all, err := query.Compile("")
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	w, err := f.Begin(&file, Selection{Filter: all, Dialect: fieldtable.Lenient(), Last: a.Snapshot().Last()})
	if err != nil {
		t.Fatal(err)
	}
	for m := range a.Snapshot().Forward(0) {
		if err := w.Write(m); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func replayOf(t *testing.T, file []byte) (*archive.Archive, error) {
	t.Helper()
	f, err := capture.New("export", bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	a := archive.New(archive.Config{})
	report, err := f.Read(t.Context(), capture.Config{Archive: a, BodyLimit: archive.DefaultBodyLimit})
	if notes := report.Notes(); len(notes) > 0 {
		t.Errorf("notes: %q", notes)
	}
	return a, err
}

// checkReplay checks that a file holds the messages of an archive with the same marks.
func checkReplay(t *testing.T, file []byte, want *archive.Archive) *archive.Archive {
	t.Helper()
	got, err := replayOf(t, file)
	if err != nil {
		t.Fatal(err)
	}
	describe := func(a *archive.Archive) (list []string) {
		for m := range a.Snapshot().Forward(0) {
			list = append(list, fmt.Sprintf("%t %v %t %q of %d, %x",
				m.Redacted(), m.Removed(), m.BodyRedacted(), m.Body(), m.BodySize(), m.Header().Payload()))
		}
		return list
	}
	if got, want := describe(got), describe(want); !slices.Equal(got, want) {
		t.Errorf("replayed\n%.2000s\nwant\n%.2000s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	return got
}

func replayable() []Format {
	return slices.DeleteFunc(Formats(), func(f Format) bool { return f.Columns })
}

func TestRedaction_MarksSurviveEveryFormat(t *testing.T) {
	secret := sampleHeaders()[0]
	zeroBesideSecret := wire.AppendContentHeaderPayload(nil, 2,
		wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
			e.Int32("retries", 0)
			for range 9000 { // more marks than one pcapng comment holds
				e.Int32("pin", 7)
			}
		})},
		wire.Property{Name: "priority", Raw: []byte{5}})
	headers := append(sampleHeaders(), zeroBesideSecret, secret[:len(secret)-2], secret[:60])
	for _, patterns := range []string{samplePatterns, "$body", samplePatterns + ",$priority,$body"} {
		for _, f := range replayable() {
			t.Run(f.Extension+" "+patterns, func(t *testing.T) {
				a := redactedArchive(t, patterns, headers)
				replayed := checkReplay(t, exportOf(t, f, a), a)
				checkReplay(t, exportOf(t, f, replayed), a)
			})
		}
	}
}

// The files were written by release b182346, whose pcapng and Parquet have no exact marks.
func TestRedaction_OlderExportsReplayAsRedacted(t *testing.T) {
	for _, f := range replayable() {
		t.Run(f.Extension, func(t *testing.T) {
			file, err := os.ReadFile("testdata/redacted-b182346." + f.Extension)
			if err != nil {
				t.Fatal(err)
			}
			checkReplay(t, file, redactedArchive(t, samplePatterns, sampleHeaders()))
		})
	}
}

func TestRedaction_MarksThatDoNotFitAreRefused(t *testing.T) {
	file := string(exportOf(t, jsonLines(), redactedArchive(t, samplePatterns, sampleHeaders())))
	for _, edit := range [][2]string{
		{`"redacted":{"headers":[`, `"redacted":{"headers":[{"offset":4,"end":9999},`},
		{`"properties":["user_id"]`, `"properties":["app_id"]`},
		{`"redacted":{`, `"redacted":true,"other":{`},
	} {
		_, err := replayOf(t, []byte(strings.Replace(file, edit[0], edit[1], 1)))
		if err == nil || !strings.Contains(err.Error(), `line 1: "redacted"`) {
			t.Errorf("%s: %v", edit[1], err)
		}
	}
}
