package main

import (
	"bytes"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/capture"
)

func seededBodies(sizes ...int) (bodies [][]byte) {
	random := rand.NewChaCha8([32]byte{})
	for _, size := range sizes {
		body := make([]byte, size)
		_, _ = random.Read(body)
		bodies = append(bodies, body)
	}
	return bodies
}

func (q *busyQueue) sendBodies(exchange, key string, bodies [][]byte) {
	for _, body := range bodies {
		q.sent++
		noError(q.t, q.ch.Publish(exchange, key, false, false, amqp.Publishing{Headers: amqp.Table{"order": q.sent}, Body: body}))
	}
}

// cutIn checks that an export has these bodies or their beginnings, and returns how many are cut.
func cutIn(t *testing.T, path string, bodies [][]byte) (cut int) {
	t.Helper()
	file, err := capture.Open(path)
	noError(t, err)
	defer func() { _ = file.Close() }()

	a := archive.New(archive.Config{BodyLimit: 32 << 20})
	_, err = file.Read(t.Context(), capture.Config{Archive: a, BodyLimit: 32 << 20})
	noError(t, err)
	if got := a.Snapshot().Len(); got != len(bodies) {
		t.Fatalf("%s has %d messages, want %d", path, got, len(bodies))
	}

	for m := range a.Snapshot().Forward(0) {
		want := bodies[m.Seq()-1]
		if !bytes.HasPrefix(want, m.Body()) {
			t.Errorf("%s: body %d differs", path, m.Seq())
		}
		if len(m.Body()) < len(want) {
			cut++
		}
	}
	return cut
}

func saved(t *testing.T, url string) string {
	t.Helper()
	return writeFile(t, filepath.Join(t.TempDir(), "download"), string(get(t, url, http.StatusOK)))
}

func firstGroup(page []byte, pattern string) string {
	if found := regexp.MustCompile(pattern).FindSubmatch(page); found != nil {
		return html.UnescapeString(string(found[1]))
	}
	return ""
}

// expectDownloads takes every download that the page offers. Of the bodies, notStored have no body.bin, and cut are cut in exports.
func expectDownloads(t *testing.T, site string, bodies [][]byte, notStored, cut int) (exports []string) {
	t.Helper()
	awaitRead(t, site, len(bodies))

	note := get(t, site+"/cut-bodies", http.StatusOK)
	if got := firstGroup(note, `(\d+) of \d+ messages lack`); got != fmt.Sprint(cut) {
		t.Errorf("%q bodies are announced as cut, want %d", got, cut)
	}
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		file := saved(t, site+"/export."+format+"?"+firstGroup(note, `data-parameters="([^"]*)"`))
		exports = append(exports, file)
		if got := cutIn(t, file, bodies); got != cut {
			t.Errorf("%s has %d cut bodies, want %d", format, got, cut)
		}
	}

	truncated := 0
	for i, want := range bodies {
		page := get(t, fmt.Sprint(site, "/m/", i+1, "?view=full"), http.StatusOK)
		isCut := cutIn(t, saved(t, site+firstGroup(page, `href="([^"]*message\.zip[^"]*)"`)), bodies[i:i+1]) > 0
		if announced := bytes.Contains(page, []byte("message.zip has only")); announced != isCut {
			t.Errorf("message.zip of %d bytes: cut %t, announced %t", len(want), isCut, announced)
		}

		if bytes.Contains(page, []byte("Truncated: ")) {
			truncated++
			want = want[:archive.DefaultBodyLimit]
		}
		if got := get(t, site+firstGroup(page, `href="([^"]*body\.bin[^"]*)"`), http.StatusOK); !bytes.Equal(got, want) {
			t.Errorf("body %d differs: %d bytes, want %d", i+1, len(got), len(want))
		}
	}
	if truncated != notStored {
		t.Errorf("%d bodies are not stored whole, want %d", truncated, notStored)
	}
	return exports
}

func TestNodeEveryDownloadIsWholeOrAnnounced(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	bodies := seededBodies(0, 64<<10, 64<<10+1, 200_000, 2<<20, 2<<20+1, 16<<20, 20<<20, 400_000)

	for _, way := range []string{"pass", "copy", "trace"} {
		for _, c := range []struct {
			memory         string
			notStored, cut int
		}{{"256MiB", 1, 3}, {"8MiB", 6, 6}} {
			t.Run(way+" "+c.memory, func(t *testing.T) {
				q := startBusyQueue(t, nil, nil)
				queue := "orders"
				if way == "pass" {
					queue = "orders.dlq"
					q.fill(t, queue, false, nil, 0)
					q.sendBodies("", queue, bodies)
					q.untilWaiting(t, queue, len(bodies))
					defer q.untilWaiting(t, queue, len(bodies))
				} else {
					defer q.expectUndisturbed()
				}

				site, end := startPicking(t, q.url, queue, "--management", q.management, "--memory", c.memory)
				defer end()
				switch way {
				case "copy":
					awaitCopy(t, site)
					q.sendBodies("shop", "order.placed", bodies)
				case "trace":
					awaitCopy(t, site)
					uri, err := amqp.ParseURI(q.url)
					noError(t, err)
					sharedNode.Node(t).TraceOn(t, uri.Vhost)
					q.sendBodies("", queue, bodies)
				}
				expectDownloads(t, site, bodies, c.notStored, c.cut)
			})
		}
	}
}

func TestNodeWholeBodiesInAHistoryAndItsReplays(t *testing.T) {
	t.Parallel()
	bodies := seededBodies(10, 200_000, 3<<20)
	q := &busyQueue{publishing: startPublishing(t), t: t}
	q.fill(t, "orders.dlq", false, nil, 0)
	q.sendBodies("", "orders.dlq", bodies)
	q.untilWaiting(t, "orders.dlq", len(bodies))

	site, end := startPicking(t, q.url, "orders.dlq", "--management", q.management, "--history", t.TempDir())
	exports := expectDownloads(t, site, bodies, 0, 1)
	command := strings.Fields(firstGroup(get(t, site+"/cut-bodies", http.StatusOK), `>headerglass (export [^<]*)`))
	end()

	q.untilWaiting(t, "orders.dlq", len(bodies))
	whole := filepath.Join(t.TempDir(), "whole.jsonl")
	command[slices.Index(command, "-o")+1] = whole
	if code, _, errs := runCLIWith(t, environment{"HEADERGLASS_AMQP=" + q.url}, "", command...); code != exitOK || cutIn(t, whole, bodies) > 0 {
		t.Errorf("%q ends with %d, or cuts a body: %s", command, code, errs)
	}

	replay := func(env environment, cut int, args ...string) {
		site, end := startPickingWith(t, env, append([]string{"replay"}, args...)...)
		defer end()
		expectDownloads(t, site, bodies, cut, cut)
	}
	for _, file := range exports {
		replay(nil, 1, file)
	}
	replay(nil, 2, whole, "--body-limit", "64KiB")
	replay(environment{"HEADERGLASS_BODY_LIMIT=64KiB"}, 2, whole)

	q.untilWaiting(t, "orders.dlq", len(bodies))
	site, end = startPicking(t, q.url, "orders.dlq", "--config", writeFile(t, filepath.Join(t.TempDir(), "c.toml"), `body-limit = "64KiB"`))
	expectDownloads(t, site, bodies, 2, 2)
	end()

	site, end = startPicking(t, "replay", whole, "--redact", "$body")
	defer end()
	awaitRead(t, site, 3)
	get(t, site+"/m/2/body.bin", http.StatusConflict)
	if size := len(get(t, site+"/export.jsonl?cut=0", http.StatusOK)); size > 10_000 {
		t.Errorf("the redacted export has %d bytes", size)
	}
}

func TestNodeTheExportMenuSaysWhatIsCut(t *testing.T) {
	testtier.Exhaustive(t)
	bodies := seededBodies(10, 1<<20, 3<<20, 1<<20, 1<<20)
	q := startBusyQueue(t, nil, nil)
	user := q.explore("orders", "--management", q.management, "--memory", "8MiB", "--allow-actions", "--journal", t.TempDir())
	noError(t, browsertest.Viewport(user.ctx, 1280, 800, "light"))
	dir := t.TempDir()
	finished, err := browsertest.Downloads(user.ctx, dir)
	noError(t, err)
	download := func(label string, bodies [][]byte, cut int) {
		t.Helper()
		user.hitAmong(".files a", label)
		select {
		case file := <-finished:
			if got := cutIn(t, filepath.Join(dir, file.GUID), bodies); got != cut {
				t.Errorf("%s has %d cut bodies, want %d", label, got, cut)
			}
		case <-time.After(hangTimeout):
			t.Fatalf("%s saves no file", label)
		}
	}

	awaitCopy(t, user.site)
	q.sendBodies("shop", "order.placed", bodies[:2])
	awaitStored(t, user.site, 2)
	user.open("/")
	user.hitAmong("summary", "Export")
	user.sees("Every body is whole, except in CSV")
	download("ZIP", bodies[:2], 0)

	q.sendBodies("shop", "order.placed", bodies[2:3])
	awaitStored(t, user.site, 3)
	user.hitAmong(".files a", "ZIP")
	user.sees("That download fails")
	user.picture("export-failed")
	download("Download it anyway", bodies[:3], 1)

	user.open("/")
	user.hitAmong("summary", "Export")
	user.sees("At least 1 of 3 messages lacks", "headerglass export --queue orders")
	user.picture("export-menu")
	user.awaitTrue("the menu takes half a screen at most", `document.querySelector(".files .sheet").offsetHeight <= innerHeight / 2`)
	browsertest.Axe(t, user.ctx, "the Export menu")
	download("ZIP", bodies[:3], 1)

	q.sendBodies("shop", "order.placed", bodies[3:])
	awaitStored(t, user.site, 5)
	download("ZIP", bodies, 2)

	user.open("/m/2?tab=body")
	user.reads("#body", "--history")
	user.picture("cut-body")
	q.expectUndisturbed()
}
