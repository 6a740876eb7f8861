package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/demoserver"
)

// TestHistory: what a drain has taken is shown again after kill -9, and two explorers do not share
// a history.
func TestHistory(t *testing.T) {
	t.Parallel()
	broker, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { broker.Close() })
	broker.Declare("q")
	const n = 300
	for i := range n {
		if err := broker.Publish(t.Context(), "q", demoserver.Message{
			RoutingKey: fmt.Sprint(i),
			Body:       []byte("whole"),
		}); err != nil {
			t.Fatal(err)
		}
	}
	args := []string{
		"serve",
		"--amqp",
		broker.URL(),
		"--queue",
		"q",
		"--mode",
		"drain",
		"--history",
		filepath.Join(t.TempDir(), "history"),
		"--listen",
		"127.0.0.1:0",
	}
	first := startChild(t, nil, args...)
	drained := time.After(hangTimeout)
	for tick := time.NewTicker(5 * time.Millisecond); ; <-tick.C {
		if q, _ := broker.Queue("q"); q == (demoserver.QueueInfo{Consumers: 1}) {
			break
		}
		select {
		case <-drained:
			t.Fatal("the queue is not drained")
		default:
		}
	}

	code, _, errs := runCLI(t, "", args...)
	if code == exitOK || code == exitUsage || !strings.Contains(errs, fmt.Sprint("in use by another process: ", first.cmd.Process.Pid)) {
		t.Errorf("a second explorer: exit code %d: %s", code, errs)
	}

	_ = first.cmd.Process.Kill()
	_ = first.cmd.Wait()
	again := startChild(t, nil, args...)
	resp, err := again.insecure.Get(again.site + "/api/messages?limit=500")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var list struct {
		Messages []struct {
			Key string `json:"routing_key"`
		}
	}
	if err := json.NewDecoder(resp.Body).Decode(&list); err != nil || resp.StatusCode != http.StatusOK {
		t.Fatal(resp.Status, err)
	}
	shown := map[string]int{}
	for _, m := range list.Messages {
		shown[m.Key]++
	}
	if len(list.Messages) != n || len(shown) != n {
		t.Errorf("%d messages are shown again, %d of them once, of %d", len(list.Messages), len(shown), n)
	}
	page, err := again.insecure.Get(again.site + "/")
	if err != nil {
		t.Fatal(err)
	}
	defer page.Body.Close()
	html, err := io.ReadAll(page.Body)
	if err != nil || !strings.Contains(string(html), "300 messages, ") || !strings.Contains(string(html), "On disk") {
		t.Errorf("the page does not say what is on disk (%v)", err)
	}
}

// TestHistoryHasNoSeam: what left memory is listed, linked to, exported and found as before, and a
// second program replays the folder meanwhile.
func TestHistoryHasNoSeam(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const n = 2000
	dir := filepath.Join(t.TempDir(), "history")
	site := demo(t, "--rate", "0", "--messages", fmt.Sprint(n), "--memory", "1MiB", "--history", dir, "--body-limit", "100B")
	awaitStored(t, site, n)
	want := completeExport(t, site+"/export.jsonl")
	if lines := bytes.Count(want, []byte("\n")); lines != n {
		t.Fatalf("%d of %d messages are exported", lines, n)
	}
	if page := string(get(t, site+"/", http.StatusOK)); !strings.Contains(page, "memory since") ||
		!strings.Contains(page, " · history since ") {
		t.Error("the page does not say since when there are messages")
	}
	get(t, site+"/m/1", http.StatusOK)
	found := getJSON[struct {
		Messages []struct{ Seq uint64 }
	}](t, site+"/api/messages?q=x-death&after=0&limit=1")
	if len(found.Messages) != 1 || found.Messages[0].Seq > 200 {
		t.Errorf("found %v", found)
	}

	large := getJSON[struct {
		Messages []struct {
			Seq       uint64
			BodyBytes int `json:"body_bytes"`
		}
	}](t, site+"/api/messages?q="+url.QueryEscape("$size > 100")+"&after=0&limit=1")
	path := fmt.Sprintf("/m/%d/body.bin", large.Messages[0].Seq)
	body := get(t, site+path, http.StatusOK)
	if n := large.Messages[0].BodyBytes; len(body) != n || n < 101 {
		t.Errorf("a body of %d octets has %d", n, len(body))
	}
	if page := string(get(t, site+strings.TrimSuffix(path, "/body.bin"), http.StatusOK)); !strings.Contains(page, path) {
		t.Error("the page does not offer the whole body")
	}

	// Files have the whole body too, from the page and from the command.
	files := []string{filepath.Join(t.TempDir(), "all.jsonl"), filepath.Join(t.TempDir(), "all.parquet")}
	if err := os.WriteFile(files[0], want, 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := runCLI(t, "", "export", "--out", files[1], dir); code != exitOK {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	for _, file := range files {
		r := replayFiles(t, file)
		r.awaitReplayed(t)
		if got := get(t, r.site+path, http.StatusOK); !bytes.Equal(got, body) {
			t.Errorf("%s has %d octets of a body of %d", file, len(got), len(body))
		}
		r.end(t)
	}

	r := replayFiles(t, "--memory", "2MiB", "--body-limit", "100B", dir)
	if trouble := r.awaitReplayed(t); trouble != "" {
		t.Error(trouble)
	}
	if got := get(t, r.site+"/export.jsonl", http.StatusOK); !bytes.Equal(got, want) {
		t.Errorf("%d octets are replayed of %d", len(got), len(want))
	}
	if got := get(t, r.site+path, http.StatusOK); !bytes.Equal(got, body) {
		t.Errorf("%d octets of a body are replayed of %d", len(got), len(body))
	}
	if code, log := r.end(t); code != exitOK {
		t.Errorf("exit code %d: %s", code, log)
	}
	if code, _, errs := runCLI(t, "", "replay", t.TempDir()); code != exitUsage || !strings.Contains(errs, "contains no history") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}
