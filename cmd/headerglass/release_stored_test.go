package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"net/http"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/history"
)

// storedMessage is what every format keeps of a message.
type storedMessage struct {
	Exchange   string
	RoutingKey string `json:"routing_key"`
	Header     []byte `json:"content_header_base64"`
	Body       []byte `json:"body_base64"`
}

// Each file has, byte for byte, the messages that its release listed in export.jsonl.
func TestRelease_StoredFilesOpenWhole(t *testing.T) {
	forReleasesSince(t, "e44430a", func(t *testing.T, release string) {
		names := []string{"export.jsonl", "export.zip", "export.pcapng"}
		if release == "e44430a" {
			names = append(names, "spool", "spool/messages.bolt")
		} else {
			names = append(names, "export.parquet", "history", "lake/*/*/*/*.parquet")
		}

		dir := storedBy(t, release)
		before, want := contentsOf(t, dir), readJSONL(t, dir, "export.jsonl")
		for _, name := range names {
			paths, _ := filepath.Glob(filepath.Join(dir, name))
			if got := exportOf(t, paths[0]); len(got) != 200 || !reflect.DeepEqual(got, want) {
				t.Errorf("%s %s: %d messages, or other ones", release, name, len(got))
			}
		}
		if !maps.Equal(before, contentsOf(t, dir)) {
			t.Errorf("%s: reading has changed the files", release)
		}
	})
}

// 84886e1 also wrote the files that other tests take from only one earlier release.
func TestRelease_EveryKindOfFileOpens(t *testing.T) {
	t.Parallel()
	dir := storedBy(t, "84886e1")
	for name, want := range map[string]int{
		"spool":               200,
		"spool-redacted":      20,
		"sealed":              200,
		"stream":              20,
		"copy":                20,
		"relay":               20,
		"journal":             62,
		"journal-interrupted": 30,
		"journal-lost":        30,
	} {
		if n := len(exportOf(t, filepath.Join(dir, name))); n != want {
			t.Errorf("%s has %d messages, want %d", name, n, want)
		}
	}
}

func TestRelease_SegmentFilesOpenWhole(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(storedBy(t, "b182346"), "sealed")
	got := exportOf(t, dir)
	if len(got) != 200 || string(got[99].Body) != strings.Repeat("order 100 ", 500_000) {
		t.Fatalf("%d messages, or the large body differs", len(got))
	}
	if n := len(exportOf(t, dir, "--q", "retries = 010 AND tenant = acme")); n != 10 {
		t.Errorf("%d matches, want 10", n)
	}
}

func TestRelease_ConfigAndViewsOpen(t *testing.T) {
	t.Parallel()
	dir := storedBy(t, "b182346")
	c := startReleased(t, nil, "serve", "--amqp", ordersBroker(t, 3).URL(), "--listen", "127.0.0.1:0",
		"--config", filepath.Join(dir, "config.toml"), "--views", filepath.Join(dir, "views.toml"))
	awaitStored(t, c.site, 3)
	get(t, c.site+"/s/dead/m/3", http.StatusOK)
	get(t, c.site+"/s/amq.topic/", http.StatusOK)
	if page := get(t, c.site+"/views", http.StatusOK); !bytes.Contains(page, []byte("Acme retries")) {
		t.Errorf("the view is missing: %s", page)
	}
}

func TestRelease_ViewsWithSearchOpenWhole(t *testing.T) {
	forReleasesSince(t, "694f3ea", func(t *testing.T, release string) {
		wantViewsToList(t, release, "views.toml", map[string]string{
			"A phrase of the body":    "42",
			"An id, and a condition":  "77",
			"Bodies since a time":     "43",
			"Failures without a text": "200 180 160 140 120 100 80 60 40",
		})
	})
}

// The file begins with a view of "$timestamp > 7d", which the release accepted. A version that refuses this filter
// must still start, and offer the other views.
func TestRelease_ViewsWithDurationsOpen(t *testing.T) {
	t.Parallel()
	wantViewsToList(t, "fee19a8", "views-durations.toml", map[string]string{
		"Older than 30 days":   "3 2 1",
		"First orders of acme": "6 4 2",
	})
}

// Messages 1, 2 and 3 were sent in 2023, and finished after a minute, two hours and two days.
func TestRelease_ViewsWithDurationsSelectTheSame(t *testing.T) {
	forReleasesSince(t, "84886e1", func(t *testing.T, release string) {
		wantViewsToList(t, release, "views-durations.toml", map[string]string{
			"Older than 30 days":              "3 2 1",
			"Newer than 36000 days":           "3 2 1",
			"Finished within 90 seconds":      "1",
			"Finished within 3 hours":         "2 1",
			"Finished after a day and a half": "3",
		})
	})
}

// wantViewsToList replays a release's indexed history with a views file, and checks the message numbers of the named views.
func wantViewsToList(t *testing.T, release, file string, rowsByView map[string]string) {
	t.Helper()
	dir := storedBy(t, release)
	c := startReleased(t, nil, "replay", filepath.Join(dir, "indexed"), "--listen", "127.0.0.1:0",
		"--views", filepath.Join(dir, file))
	views := string(get(t, c.site+"/views", http.StatusOK))
	row := regexp.MustCompile(`<tr[^>]* data-seq="(\d+)"`)

	for name, want := range rowsByView {
		link := regexp.MustCompile(`<a href="([^"]+)">` + name + "<").FindStringSubmatch(views)
		if link == nil {
			t.Fatalf("the view %q is missing: %s", name, views)
		}

		listed := func() string {
			var seqs []string
			for _, match := range row.FindAllSubmatch(get(t, c.site+html.UnescapeString(link[1]), http.StatusOK), -1) {
				seqs = append(seqs, string(match[1]))
			}
			return strings.Join(seqs, " ")
		}
		// On a busy machine, a page may run out of time and list only a part.
		eventually.Value(t, time.Minute, name+" lists "+want, listed, func(got string) bool { return got == want })
	}
}

func TestRelease_ServeMigratesASpoolOnce(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir := storedBy(t, "e44430a")
	spool, want := filepath.Join(dir, "spool"), readJSONL(t, dir, "export.jsonl")
	before := contentsOf(t, spool)["messages.bolt"]
	broker := ordersBroker(t, 0)
	for i := range 2 {
		for n := range 5 {
			noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{Body: fmt.Append(nil, "new ", i, n)}))
		}
		c := startChild(t, nil, "--amqp", broker.URL(), "--queue", "orders", "--mode", "drain", "--listen", "127.0.0.1:0",
			"--history", spool)
		queueDrained := func() bool { q, _ := broker.Queue("orders"); return q.Ready+q.Unsettled == 0 }
		eventually.True(t, time.Minute, "the queue is drained", queueDrained)
		get(t, c.site+"/m/1", http.StatusOK)
		c.end(t)
		if got := exportOf(t, spool); len(got) != 200+5*(i+1) || !reflect.DeepEqual(got[:200], want) {
			t.Fatalf("start %d: %d messages, or other ones: %s", i+1, len(got), &c.log)
		}
	}
	if contentsOf(t, spool)["messages.bolt"] != before {
		t.Error("the spool was changed")
	}
}

func TestRelease_ReplayRedactsASpool(t *testing.T) {
	t.Parallel()
	dir, temp := storedBy(t, "e44430a"), t.TempDir()
	for name, flags := range map[string][]string{"spool": {"--redact", "token"}, "spool-redacted": nil} {
		c := startChild(t, []string{"TMPDIR=" + temp},
			append([]string{"replay", filepath.Join(dir, name), "--listen", "127.0.0.1:0"}, flags...)...)
		if m := get(t, c.site+"/api/messages/20", http.StatusOK); bytes.Contains(m, []byte("secret-")) ||
			!bytes.Contains(m, []byte(`"redacted"`)) {
			t.Errorf("%s: %s", name, m)
		}
		c.end(t)
	}
	if left := contentsOf(t, temp); len(left) > 0 {
		t.Errorf("%d temporary files are left", len(left))
	}
}

// A b182346 history has no manifest. Years later, its messages expire by default because they
// show that they were not drained.
func TestRelease_UndrainedHistoriesExpire(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		dir  string
		mode source.Mode
	}{
		{"stream/events", source.Stream},
		{"relay/relay", source.Relayed},
	} {
		h, err := history.Open(filepath.Join(storedBy(t, "b182346"), tt.dir), history.Config{
			MaxAge: time.Second, Now: func() time.Time { return time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC) },
			Source: &history.Source{Mode: tt.mode, DefaultAge: true},
		})
		noError(t, err)
		_, err = h.Load(archive.New(archive.Config{Shelf: h}), 0)
		noError(t, err)
		eventually.Value(t, time.Minute, tt.dir+" expires", h.Stats, func(s source.History) bool { return s.Dropped == 20 })
		noError(t, h.Close())
	}
}

// No drain was given an age limit, but abe6269 recorded one of 30 days.
func TestRelease_DrainedMessagesExpireOnlyIfAsked(t *testing.T) {
	forReleasesSince(t, "abe6269", drainedMessagesExpireOnlyIfAsked)
}

func drainedMessagesExpireOnlyIfAsked(t *testing.T, release string) {
	dir := filepath.Join(storedBy(t, release), "indexed", "orders")
	var manifest struct{ Origin history.Origin }
	noError(t, json.Unmarshal([]byte(contentsOf(t, dir)["manifest.json"]), &manifest))

	for _, start := range []struct {
		mode  source.Mode
		given bool
		want  uint64
	}{{source.Peek, false, 200}, {source.Drain, false, 200}, {source.Drain, false, 200}, {source.Drain, true, 0}} {
		h, err := history.Open(dir, history.Config{
			MaxAge: history.DefaultMaxAge, Now: func() time.Time { return time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC) },
			Source: &history.Source{Origin: manifest.Origin, Mode: start.mode, DefaultAge: !start.given},
		})
		noError(t, err)
		_, err = h.Load(archive.New(archive.Config{Shelf: h}), 0)
		noError(t, err)
		if got := h.Stats().Messages; got != start.want {
			t.Errorf("%+v: got %d messages", start, got)
		}
		noError(t, h.Close())
	}
}

func TestRelease_MessagesWithoutATimeStaySo(t *testing.T) {
	forReleasesSince(t, "abe6269", func(t *testing.T, release string) {
		dir, broker := filepath.Join(storedBy(t, release), "no-time"), ordersBroker(t, 0)
		moveHistoryTo(t, dir, broker.Addr().String(), "/")

		c := startChild(t, nil, "--amqp", broker.URL(), "--queue", "orders", "--mode", "drain", "--history", dir, "--listen", "127.0.0.1:0")
		eventually.Equal(t, hangTimeout, "the messages without a time", func() int {
			return getJSON[struct{ Count int }](t, c.site+"/api/count?q=%24no_time%3Dtrue").Count
		}, 4)
	})
}
