package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/history"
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
	for end := time.Now().Add(2 * time.Minute); a.Unshelved() > 0 || h.Stats().Unindexed > 0; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%+v", h.Stats())
		}
	}
	noError(t, h.Close())
	return dir
}

// A short id may be a part of longer words, so the scan goes on, but what the index finds is shown at once.
func TestAHistoryThatLostMessagesGivesAnIncompleteAnswer(t *testing.T) {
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

func TestWholeWordsComeBeforeTheScanEnds(t *testing.T) {
	t.Parallel()
	stored := indexedOrders(t, 100_000)
	c := startChild(t, nil, "replay", stored, "--listen", "127.0.0.1:0")
	restart := func() { // a process remembers what it has scanned, so repeated requests would finish the scan
		c.end(t)
		c = startChild(t, nil, "replay", stored, "--listen", "127.0.0.1:0")
	}
	get := func(path string) string {
		resp, err := http.Get(c.site + path + url.QueryEscape("anywhere('ORD-000077')"))
		noError(t, err)
		body, err := io.ReadAll(resp.Body)
		noError(t, errors.Join(err, resp.Body.Close()))
		return string(body)
	}
	// The lookup has a time limit of its own, which a busy machine may pass before its caches are warm.
	for path, want := range map[string][]string{
		"/api/messages?q=": {`"messages":[],"ahead":[{"seq":77,`, `"why":"time"`},
		"/?q=":             {"Found further back", "/m/77?", "data-onward"},
	} {
		got := get(path)
		for try := 0; try < 20 && !strings.Contains(got, want[0]); try++ {
			restart()
			got = get(path)
		}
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
