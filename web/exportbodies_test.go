package web

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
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
	note := f.get("/cut-bodies?"+query, "HX-Request", "true").want(http.StatusOK).wantText(says)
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
	f.get("/m/1").wantText("message.zip?cut=0")

	f.addBodies(1, 1<<20)
	for _, path := range []string{"/export.jsonl", "/export.zip", "/export.pcapng", "/export.parquet", "/m/1/message.zip"} {
		f.get(path+"?"+whole).want(http.StatusConflict).wantHeader("Content-Disposition", "")
		f.get(path).want(http.StatusOK)
	}
	f.get("/m/1/body.bin").want(http.StatusConflict)
	f.get("/m/1").wantText("message.zip has only the first 64")
	f.announces(whole, "That download fails")

	oneCut := f.announces("", "1 of 6 messages lacks")
	f.addBodies(1, 5<<20)
	f.exportsLines(oneCut, 6)
	f.announces("and=%24seq+IN+(1,2,7)", "2 of 3 messages lack")

	f.addBodies(300, 60_000)
	f.get("/export.zip?" + oneCut).want(http.StatusConflict)
	f.get("/export.zip?cut=some").want(http.StatusBadRequest)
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
	for path, want := range map[string]bool{"/export.jsonl?cut=0": true, "/m/1/body.bin": true, "/export.jsonl": false} {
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

	f.get("/m/1").wantText("JSON in gzip", "&#34;order&#34;: &#34;&lt;b&gt;&#34;", "As it was sent", "1f 8b")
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
