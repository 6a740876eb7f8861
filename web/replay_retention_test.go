package web

import (
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

const replayedSegments, replayedPerSegment = 3, 10

func writeSegments(t *testing.T, dir string) {
	t.Helper()
	h, err := history.Open(dir, history.Config{})
	noError(t, err)
	a := archive.New(archive.Config{Shelf: h})
	_, err = h.Load(a, 0)
	noError(t, err)

	for i := range replayedSegments * replayedPerSegment {
		headers := wire.Property{Name: "headers", Raw: table("n", "value-"+strconv.Itoa(i), "x-exception-message", "failed")}
		r := h.NewRecord(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 4, headers), BodySize: 4}, noon)
		r.Write([]byte("body"))
		r.Seal(a.Redactor(), 0)
		_, err = h.Append([]*history.Record{r})
		noError(t, err)
		noError(t, r.Store(a.Writer()))
		if (i+1)%replayedPerSegment == 0 {
			a.Writer().Seal()
		}
		noError(t, h.Pace())
	}

	synctest.Wait() // until the segments are written
	noError(t, h.Close())
}

// replayWithout serves a history of which one segment file is deleted after it was opened.
func replayWithout(t *testing.T, segment int) *fixture {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "history")
	synctest.Test(t, func(t *testing.T) { writeSegments(t, dir) })

	h, err := history.View(dir, nil)
	noError(t, err)
	t.Cleanup(func() { _ = h.Close() })

	f := newFixture(t, func(c *Config, a *archive.Config) {
		a.Shelf = h
		c.Sources[0].Bodies = h
		c.Sources[0].Status = func() source.Status {
			return source.Status{State: source.Replayed, Mode: source.Replay, History: new(h.Stats())}
		}
	})
	_, err = h.Load(f.archive, 0)
	noError(t, err)

	files, err := filepath.Glob(filepath.Join(dir, "*.seg"))
	noError(t, err)
	noError(t, os.Remove(files[segment]))
	return f
}

// Each request is the first to meet the missing file.
func TestReplaySaysThatDeletedSegmentsWereNotSearched(t *testing.T) {
	const filter = "q=%24body+contains+%22body%22"

	for segment, why := range []string{"evicted", "gap"} {
		for _, path := range []string{"/api/count?", "/api/values?of=n&", "/api/histogram?", "/api/messages?", "/api/failures?"} {
			got := replayWithout(t, segment).get(path + filter)
			if body := string(got.body); !strings.Contains(body, `"complete":false`) || !strings.Contains(body, `"`+why+`"`) {
				t.Errorf("%s: got %s, want it incomplete for the reason %s", path, body, why)
			}
		}

		got := replayWithout(t, segment).do(http.MethodHead, "/export.jsonl?"+filter)
		if covered := got.Header.Get("Headerglass-Coverage"); !strings.Contains(covered, why) {
			t.Errorf("export: got the coverage %q, want the reason %s", covered, why)
		}
	}

	for _, path := range []string{"/?", "/failures?"} {
		if got := replayWithout(t, 0).get(path + filter); !strings.Contains(string(got.body), "10 evicted") {
			t.Errorf("%s: got status %d and no notice, want one of 10 evicted messages", path, got.StatusCode)
		}
	}
}

func TestReplayListsNoPlaceholdersForDeletedMessages(t *testing.T) {
	view := replayWithout(t, 0).sources.View()

	var listed uint64
	noError(t, view.EachStored(t.Context(), sources.Query{}, func(archive.Message) error {
		listed++
		return nil
	}))

	want := sources.Coverage{Searched: 20, Total: 30, TotalKnown: true, Why: sources.ShortMemory}
	if got := view.CoverageOf(sources.Query{}); got != want || listed != want.Searched {
		t.Errorf("got %d messages and %+v, want %+v", listed, got, want)
	}
}
