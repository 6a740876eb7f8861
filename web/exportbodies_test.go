package web

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// withSpareBodies has room for the rests of four bodies of 1 MiB.
func withSpareBodies(tb testing.TB) *fixture {
	a := archive.New(archive.Config{MaxBytes: 16 << 20, WholeBodyLimit: 16 << 20})
	s, err := New(Config{Sources: []sources.Source{{Archive: a, Bodies: a}}})
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(s.Close)

	t, _ := tb.(*testing.T)
	return &fixture{Server: s, t: t, archive: a}
}

func (f *fixture) addBodies(n, size int) {
	for range n {
		f.add(message{headers: table("tenant", "acme"), body: bytes.Repeat([]byte("x"), size)})
	}
}

// announces checks the menu's note, and returns the parameters of its links.
func (f *fixture) announces(query, says string) string {
	f.t.Helper()
	note := f.get("/cut-bodies?"+query, "Headerglass-Part", "true").want(http.StatusOK).wantText(says)
	return html.UnescapeString(string(regexp.MustCompile(`data-parameters="([^"]*)"`).FindSubmatch(note.body)[1]))
}

func (f *fixture) exportsLines(query string, want int) {
	f.t.Helper()
	if got := bytes.Count(f.get("/export.jsonl?"+query).want(http.StatusOK).body, []byte("\n")); got != want {
		f.t.Errorf("%s: %d messages, want %d", query, got, want)
	}
}

func TestADownloadKeepsToItsAnnouncement(t *testing.T) {
	f := withSpareBodies(t)
	f.addBodies(4, 1<<20)
	whole := f.announces("", "Every body is whole")
	f.addBodies(1, 10)
	f.exportsLines(whole, 5)
	f.get("/cut-bodies?" + whole).want(http.StatusNoContent)
	f.get("/m/1").byNumber().wantText("message.zip?cut=0")

	f.addBodies(1, 1<<20)
	for _, path := range []string{"/export.jsonl", "/export.zip", "/export.pcapng", "/export.parquet", "/m/1/message.zip"} {
		f.get(path+"?"+whole).want(http.StatusConflict).wantHeader("Content-Disposition", "")
		f.get(path + "?cut=any").want(http.StatusOK)
	}
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		f.get("/export." + format).want(http.StatusConflict).wantText("cut=any")
		f.get("/cut-bodies?q=%24seq%3E0").wantText("/export." + format + "?cut=any&amp;q=%24seq%3E0")
	}
	f.get("/export.csv").want(http.StatusOK)
	f.get("/m/1/message.zip").want(http.StatusOK)
	f.get("/m/1/body.bin").want(http.StatusConflict)
	f.get("/m/1").wantText("message.zip has only the first 64")
	f.announces(whole, "That download fails")

	const oneCut = "cut=1&before=7"
	f.addBodies(1, 5<<20)
	f.exportsLines(oneCut, 6)
	f.get("/export.zip?cut=1").want(http.StatusConflict)
	f.announces("and=%24seq+IN+(1,2,7)", "2 of 3 messages lack")

	f.addBodies(300, 60_000)
	f.get("/export.zip?" + oneCut).want(http.StatusConflict)
	f.get("/export.zip?cut=some").want(http.StatusBadRequest)
}

func TestADownloadWithAnnouncedCutsSurvivesArrivals(t *testing.T) {
	f := withSpareBodies(t)
	f.addBodies(5, 1<<20)

	for stored := 5; stored < 15; stored++ {
		announced := f.announces("", fmt.Sprintf("At least %d of %d messages", stored-4, stored))
		if announced != "cut=any" {
			t.Errorf("the links get %q, want cut=any", announced)
		}
		f.addBodies(1, 1<<20)
		f.exportsLines(announced, stored+1)
	}
}

// addOrders adds messages whose field status comes after so many bytes.
func (f *fixture) addOrders(n, padding int) {
	for range n {
		body := fmt.Sprintf(`{"lines":%q,"status":"failed"}`, strings.Repeat("x", padding))
		f.add(message{headers: table("tenant", "acme"), body: []byte(body)})
	}
}

func (f *fixture) exportNote(filter string) string {
	f.t.Helper()
	note := f.get("/cut-bodies?q="+url.QueryEscape(filter), "Headerglass-Part", "true").want(http.StatusOK)
	return html.UnescapeString(string(note.body))
}

func expectNote(t *testing.T, note string, has, lacks []string) {
	t.Helper()
	for _, text := range has {
		if !strings.Contains(note, text) {
			t.Errorf("the note lacks %q: %s", text, note)
		}
	}
	for _, text := range lacks {
		if strings.Contains(note, text) {
			t.Errorf("the note has %q: %s", text, note)
		}
	}
}

func TestTheExportNoteCountsWhatAFilterCannotDecide(t *testing.T) {
	f := newFixture(t)
	f.addOrders(3, 100_000)
	f.addOrders(2, 10)
	f.addOrders(2, 100_000)

	for _, filter := range []string{"$body.status = failed", "$body LIKE '%failed%'", "search(failed)", "NOT $body.status = sent"} {
		for range 3 { // the later rounds are answered from columns
			expectNote(t, f.exportNote(filter),
				[]string{`data-messages="2"`, "leaves out 5 messages that may match too.", "headerglass export --queue orders.dlq", " -q "},
				[]string{"Every body is whole", "not JSON"})
		}
	}
	expectNote(t, f.exportNote("$body.status = sent"), []string{`data-messages="0"`, "leaves out 5 messages"}, nil)
	expectNote(t, f.exportNote("$body.status = failed AND $seq > 6"), []string{"leaves out 1 message that", "all messages in the queue"}, nil)
	expectNote(t, f.exportNote("$body.status = failed AND $size < 1000"), []string{"Every body is whole."}, []string{"leaves out"})
	expectNote(t, f.exportNote("tenant = acme"), []string{"At least 5 of 7"}, []string{"leaves out"})

	f.add(message{body: []byte("<order/>")})
	expectNote(t, f.exportNote("$body.status = failed AND $size < 1000"),
		[]string{"leaves out 1 message that may match too: ", "not JSON"}, []string{"headerglass export"})
}

func TestUndecidedMessagesBeyondTheExportLimitAreNotCounted(t *testing.T) {
	f := limitedExports(t)
	for range 3 {
		f.addOrders(1, 100_000)
		f.addOrders(2, 10)
	}
	expectNote(t, f.exportNote("$body.status = failed"), []string{`data-messages="3"`, "leaves out 1 message that"}, nil)
}

func TestTheExportCommandSaysWhatItDoes(t *testing.T) {
	redaction, err := archive.ParseRedaction("tenant")
	if err != nil {
		t.Fatal(err)
	}

	const marks, unredacted = "as redelivered", "It does not redact"
	queue := source.Status{Mode: source.Peek, Name: "orders", Held: 1}
	stream := source.Status{Mode: source.Stream, Name: "events", Held: 1}
	for name, tt := range map[string]struct {
		statuses   []source.Status
		redact     *archive.Redaction
		has, lacks []string
	}{
		"queue":           {[]source.Status{queue}, nil, []string{marks, "Release"}, []string{unredacted, "stream"}},
		"redacted queue":  {[]source.Status{queue}, redaction, []string{marks, unredacted}, nil},
		"stream":          {[]source.Status{stream}, nil, []string{"whole stream", "--stream events"}, []string{marks, "queue", unredacted}},
		"redacted stream": {[]source.Status{stream}, redaction, []string{"whole stream", unredacted}, nil},
		"both":            {[]source.Status{queue, stream}, nil, []string{"leaves out 2 messages", marks, "whole stream"}, nil},
		"drain":           {[]source.Status{{Mode: source.Drain}}, redaction, []string{"leaves out 1 message"}, []string{"command"}},
		"file": {
			[]source.Status{{Mode: source.Replay}}, redaction, []string{"export FILE --body-limit 1MiB", unredacted}, []string{marks, "AMQP"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var cfg Config
			for _, status := range tt.statuses {
				one := &fixture{t: t, archive: archive.New(archive.Config{Redact: tt.redact, Origin: archive.Origin{Source: status.Name}})}
				one.addOrders(1, 100_000)
				cfg.Sources = append(cfg.Sources, sources.Source{Name: status.Name, Archive: one.archive, Status: func() source.Status { return status }})
			}

			s, err := New(cfg)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			expectNote(t, (&fixture{Server: s, t: t}).exportNote("$body.status = failed"), tt.has, tt.lacks)
		})
	}
}

func TestTheExportMenuSaysThatCSVCutsBodies(t *testing.T) {
	const cuts = "cuts bodies over 64 KiB"
	f := withSpareBodies(t)
	f.addBodies(1, 64<<10)
	f.announces("", "Every body is whole.")
	f.addBodies(1, 64<<10+1)
	f.announces("", "Every body is whole, except in CSV, which "+cuts)

	if got := bytes.Count(f.get("/?view=list").body, []byte(cuts)); got != 2 {
		t.Errorf("%d formats say %q, want 2", got, cuts)
	}

	limited := newFixture(t, func(_ *Config, a *archive.Config) { a.BodyLimit = 1 << 20 })
	limited.addBodies(1, 10)
	limited.get("/?view=list").wantText("cuts bodies over 1 MiB")
}

// interruptedRecorder calls meanwhile when the response has begun.
type interruptedRecorder struct {
	*httptest.ResponseRecorder
	meanwhile func()
}

func (r interruptedRecorder) Write(b []byte) (int, error) {
	if r.Body.Len() == 0 {
		r.meanwhile()
	}
	return r.ResponseRecorder.Write(b)
}

func TestARestThatGoesDuringADownloadAbortsIt(t *testing.T) {
	for path, want := range map[string]bool{"/export.jsonl": true, "/m/1/body.bin": true, "/export.jsonl?cut=any": false} {
		t.Run(path, func(t *testing.T) {
			f := withSpareBodies(t)
			f.addBodies(4, 1<<20)
			defer func() {
				if got := recover(); (got != nil) != want {
					t.Errorf("the response ended with %v, want it aborted: %t", got, want)
				}
			}()

			w := interruptedRecorder{httptest.NewRecorder(), func() { f.addBodies(4, 1<<20) }}
			f.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil))
		})
	}
}

func TestSpareBodiesChangeNoCell(t *testing.T) {
	spare, plain := withSpareBodies(t), newFixture(t)
	spare.addBodies(1, 200_000)
	plain.addBodies(1, 200_000)

	const path = "/export.csv?cols=%24body"
	if got, want := spare.get(path).want(http.StatusOK).body, plain.get(path).body; !bytes.Equal(got, want) {
		t.Errorf("the file has %d bytes, want %d", len(got), len(want))
	}
}

func TestTheExportNoteNamesACommand(t *testing.T) {
	f := newFixture(t)
	f.addBodies(2, 200_000)

	const command = "headerglass export --queue orders.dlq -o headerglass-export.jsonl"
	f.announces("q=tenant", command+" -q tenant<")
	f.announces("q=%24seq%3D1", command+"<")
	f.get("/cut-bodies").wantText("<h1", "2 of 2 messages lack", "Release the queue first")
}

func TestACompressedJSONBodyOpensAsJSON(t *testing.T) {
	f := newFixture(t)
	for _, text := range []string{
		`{"order":"<b>"}`, "[" + strings.Repeat("1,", 5000) + "2]", "[" + strings.Repeat("1,", 50_000) + "2]", "no JSON",
	} {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		_, _ = z.Write([]byte(text))
		_ = z.Close()
		f.add(message{body: packed.Bytes()})
	}

	f.get("/m/1").wantText("JSON in gzip", `&#34;order&#34;: <span class="vS">&#34;&lt;b&gt;&#34;`, "As it was sent", "1f 8b")
	f.get("/m/2").wantText("JSON in gzip", "Show all", "part=decompressed")
	f.get("/m/2?part=decompressed").wantText("  2\n]")
	f.get("/m/3?part=decompressed").wantText("1,2]")
	f.get("/m/3?more=1").wantText("JSON in gzip", "These are the first 64")
	f.get("/m/4").wantText("gzip: decode")
}

// BenchmarkOpenLargeBody opens a message that fills its record, and two whose rests are kept.
func BenchmarkOpenLargeBody(b *testing.B) {
	for _, size := range []int{64 << 10, 1 << 20, 4 << 20} {
		b.Run(fmt.Sprint(size>>10, "KiB"), func(b *testing.B) {
			f := withSpareBodies(b)
			f.addBodies(1, size)
			for b.Loop() {
				w := httptest.NewRecorder()
				f.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost/m/1?view=full", nil))
				if w.Code != http.StatusOK {
					b.Fatal(w.Code)
				}
			}
		})
	}
}
