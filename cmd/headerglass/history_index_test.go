package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// indexedOrders writes a history in which message n has the order ORD-n, and waits for its index.
func indexedOrders(t *testing.T, n int) string {
	dir := filepath.Join(t.TempDir(), "orders")
	h, err := history.Open(dir, history.Config{Index: true})
	noError(t, err)
	a := archive.New(archive.Config{MaxBytes: 64 << 20, Shelf: h})
	_, err = h.Load(a, 0)
	noError(t, err)
	var batch []*history.Record
	for i := 1; i <= n; i++ {
		table := encode.Table(func(e *encode.Encoder) {
			e.Str("order", fmt.Sprintf("ORD-%06d", i))
			e.Str("note", strings.Repeat("and so on ", 30))
		})
		r := h.NewRecord(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})}, time.Now())
		r.Seal(a.Redactor(), 0)
		if batch = append(batch, r); len(batch) == 5000 {
			_, err := h.Append(batch)
			for _, r := range batch {
				noError(t, errors.Join(err, r.Store(a.Writer()), h.Pace()))
			}
			batch = nil
		}
	}
	eventually.True(t, 2*time.Minute, "all is indexed", func() bool { return a.Unshelved() == 0 && h.Stats().Unindexed == 0 })
	noError(t, h.Close())
	return dir
}

func TestAHistoryThatLostMessagesGivesAnIncompleteAnswer(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir := indexedOrders(t, 100_000)
	files, err := filepath.Glob(filepath.Join(dir, "*.seg"))
	if err != nil || len(files) < 3 {
		t.Fatal(files, err)
	}
	noError(t, os.Remove(files[1]))
	for _, args := range [][]string{{"query", dir}, {"export", dir, "--out", "-"}} {
		code, out, errs := runCLI(t, "", append(args, "--q", "order = 'ORD-000001'")...)
		if code != exitIncomplete || strings.Count(out, "\n") != 1 || !strings.Contains(errs, "messages were lost") {
			t.Errorf("%s: exit code %d: %s%s", args[0], code, out, errs)
		}
	}
}

// serveOnSteppingClock serves a history with a clock that advances only when it is read. A scan reads it at least once
// for each segment, so a time budget becomes an amount of work, whatever the machine's speed.
func serveOnSteppingClock(t *testing.T, dir string, step time.Duration) (site string) {
	h, err := history.Open(dir, history.Config{Index: true})
	noError(t, err)
	t.Cleanup(func() { noError(t, h.Close()) })
	a := archive.New(archive.Config{MaxBytes: 64 << 20, Shelf: h})
	_, err = h.Load(a, 0)
	noError(t, err)

	start := time.Now()
	var elapsed atomic.Int64
	s, err := web.New(web.Config{
		Sources: []sources.Source{{
			Archive: a,
			Status:  func() source.Status { return source.Status{Mode: source.Replay, State: source.Replayed} },
		}},
		QueryBudget: time.Hour, // so only a match in the index can end a scan early
		Now:         func() time.Time { return start.Add(time.Duration(elapsed.Add(int64(step)))) },
	})
	noError(t, err)
	t.Cleanup(s.Close)

	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	return server.URL
}

// A short id may be a part of longer words, so the scan goes on, but what the index finds is shown at once.
func TestWholeWordsComeBeforeTheScanEnds(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	// The lookup's 100 ms are enough for every segment, and the 2 ms of the scan after it are not.
	const step = 250 * time.Microsecond
	site := serveOnSteppingClock(t, indexedOrders(t, 100_000), step)
	get := func(path string) string {
		return string(get(t, site+path+url.QueryEscape("anywhere('ORD-000077')"), http.StatusOK))
	}

	for path, want := range map[string][]string{
		"/api/messages?q=": {`"messages":[],"ahead":[{"seq":77,`, `"why":"time"`},
		"/?q=":             {"Found further back", "/m/77?", "data-onward"},
	} {
		got := get(path)
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%s lacks %s: %.400s", path, part, got)
			}
		}
		if strings.HasPrefix(path, "/api/") {
			document, err := openapi3.NewLoader().LoadFromData([]byte(get("/api/openapi.json?")))
			noError(t, err)
			var answer any
			noError(t, json.Unmarshal([]byte(got), &answer))
			schema := document.Paths.Find("/api/messages").Get.Responses.Status(http.StatusOK).Value.Content.Get("application/json").Schema
			noError(t, schema.Value.VisitJSON(answer))
		}
	}
	if got := get("/api/count?q="); !strings.Contains(got, `"count":1,`) || !strings.Contains(got, `"complete":true`) {
		t.Error(got)
	}
}
