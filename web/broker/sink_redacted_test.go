package broker

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/history"
)

// readRedacted reads queue q into the history in dir until n deliveries are stored or skipped. It
// returns what the history holds afterwards.
func (c *client) readRedacted(t *testing.T, mode source.Mode, dir, patterns string, n uint64) archive.Snapshot {
	t.Helper()
	return c.readRedactedInto(t, openHistory(t, dir, history.Config{}), mode, patterns, n)
}

// readRedactedInto closes h.
func (c *client) readRedactedInto(t *testing.T, h *history.History, mode source.Mode, patterns string, n uint64) archive.Snapshot {
	t.Helper()
	redaction, err := archive.ParseRedaction(patterns)
	if err != nil {
		t.Fatal(err)
	}
	a := archive.New(archive.Config{Redact: redaction, Shelf: h})
	cfg := Config{URL: c.url(), Queue: "q", Mode: mode, History: h, Archive: a}
	if mode == source.Stream {
		cfg.Offset = "first"
	}
	r := run(t, cfg)
	until(t, fmt.Sprint(n, " deliveries"), func() bool { s := r.Status(); return s.Stored+s.Known >= n })
	if mode == source.Drain {
		until(t, "acknowledgements", func() bool { return r.Status().Acknowledged >= n })
	}
	if err := r.stop(t); err != nil {
		t.Fatal(err)
	}
	if err := h.Close(); err != nil {
		t.Fatal(err)
	}
	return a.Snapshot()
}

func storedPrints(t *testing.T, dir string) []uint64 {
	t.Helper()
	h := openHistory(t, dir, history.Config{})
	loaded, err := h.Load(archive.New(archive.Config{Shelf: h}), 1000)
	if err != nil {
		t.Fatal(err)
	}
	return loaded.Prints
}

func TestNodeCompatRedactedPeekStoresEachMessageOnce(t *testing.T) {
	t.Parallel()
	for _, patterns := range []string{"n", "$body", "n,$body"} {
		t.Run(patterns, func(t *testing.T) {
			c := newClient(t)
			c.declare(t, "q", nil)
			c.publish(t, "", "q", 100, 50)
			dir := filepath.Join(t.TempDir(), "history")
			for start, queued := range []uint64{50, 50, 60, 60} {
				if start == 2 {
					c.publish(t, "", "q", 150, 10)
				}
				if got := c.readRedacted(t, source.Peek, dir, patterns, queued).Last(); got != queued {
					t.Fatalf("start %d: the history has %d of %d messages", start+1, got, queued)
				}
				c.ready(t, "q", int(queued)) // #nosec G115 -- small
			}
			// These messages differ only in what is redacted, so nothing on disk may differ.
			if prints := slices.Compact(storedPrints(t, dir)); patterns == "n,$body" && len(prints) != 1 {
				t.Errorf("the stored fingerprints depend on redacted values: %x", prints)
			}
		})
	}
}

func TestNodeRedactedStreamResumes(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "stream"})
	dir := filepath.Join(t.TempDir(), "history")
	want := c.publish(t, "", "q", 0, 30)
	c.readRedacted(t, source.Stream, dir, "*", 30)
	want = append(want, c.publish(t, "", "q", 30, 10)...)
	var got []string
	for m := range c.readRedacted(t, source.Stream, dir, "*", 10).Forward(0) {
		got = append(got, string(m.Body()))
		if len(m.Removed()) != 1 {
			t.Errorf("message %d: redacted %v, want the header n alone", m.Seq(), m.Removed())
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the history has %v, want 1 to 40", got)
	}
}

func TestNodeRedactedBodiesStayOutOfTheHistory(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	for i := range 20 {
		body := fmt.Sprint("s3cr3t-", i)
		if i == 7 {
			body = strings.Repeat(body, 400_000) // large enough for a file of its own
		}
		if err := c.Publish("", "q", false, false, amqp.Publishing{Body: []byte(body)}); err != nil {
			t.Fatal(err)
		}
	}
	c.ready(t, "q", 20)
	dir := filepath.Join(t.TempDir(), "history")
	c.readRedacted(t, source.Drain, dir, "$body", 20)
	c.ready(t, "q", 0)
	if files := readAll(t, dir); strings.Contains(files, "s3cr3t") || len(files) > 1<<20 {
		t.Errorf("the history has %d bytes, or a body", len(files))
	}
	h := openHistory(t, dir, history.Config{})
	a := archive.New(archive.Config{Shelf: h})
	loaded, err := h.Load(a, 20)
	if err != nil || a.Snapshot().Len() != 20 || slices.Max(loaded.Prints) != 0 {
		t.Fatalf("%d of 20 messages, fingerprints %x, %v", a.Snapshot().Len(), loaded.Prints, err)
	}
	for m := range a.Snapshot().Forward(0) {
		if !m.BodyRedacted() || len(m.Body()) > 0 || m.BodySize() < 8 {
			t.Errorf("message %d: redacted %t, %d of %d bytes", m.Seq(), m.BodyRedacted(), len(m.Body()), m.BodySize())
		}
	}
}

// publishRepeats publishes 6 messages that repeat the header token or CC, each in its own way.
func (c *client) publishRepeats(t *testing.T) {
	t.Helper()
	const massTransit = "application/vnd.masstransit+json"
	for _, p := range []amqp.Publishing{
		{Type: "EasyNetQ.SystemMessages.Error", Body: []byte(`{"BasicProperties":{"Headers":{"token":{"Type":14,"Value":"s3cr3t"}}}}`)},
		{ContentType: massTransit, Headers: amqp.Table{"token": "s3cr3t"}, Body: []byte(`{"headers":{"token":"s3cr3t"}}`)},
		{ContentType: massTransit, Headers: amqp.Table{"token": "s3cr3t"}, Body: []byte("\x1f\x8b s3cr3t")},
		{Headers: amqp.Table{"retry_info": `{"num_attempts":1,"properties":{"headers":{"token":"s3cr3t"}}}`}},
		{Headers: amqp.Table{"token": "s3cr3t", "x-headerglass-deaths": []any{amqp.Table{"routing-keys": []any{"q", "s3cr3t"}}}}},
		{Headers: amqp.Table{"token": "s3cr3t"}, Body: []byte(`{"token":"stays"}`)},
	} {
		if err := c.Publish("", "q", false, false, p); err != nil {
			t.Fatal(err)
		}
	}
	c.ready(t, "q", 6)
}

// historyFromTestdata returns a copy with the modes that a history needs.
func historyFromTestdata(t *testing.T, from string) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "older")
	err := errors.Join(os.Mkdir(dir, 0o700), os.CopyFS(dir, os.DirFS(from)))
	files, _ := filepath.Glob(filepath.Join(dir, "*")) // the pattern is valid
	for _, file := range files {
		err = errors.Join(err, os.Chmod(file, 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestNodeRedactedRepeatsAreStoredOnce(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publishRepeats(t)

	// Release abe6269 has peeked the same messages into this history, with the same patterns.
	older := historyFromTestdata(t, "testdata/repeats-abe6269")
	newer := filepath.Join(t.TempDir(), "newer")

	for _, dir := range []string{older, newer, newer} {
		if got := c.readRedacted(t, source.Peek, dir, "token,CC", 6).Last(); got != 6 {
			t.Fatalf("the %s history has %d of 6 messages", filepath.Base(dir), got)
		}
		c.ready(t, "q", 6)
	}
	if files := readAll(t, newer); strings.Contains(files, "s3cr3t") || !strings.Contains(files, `{"token":"stays"}`) {
		t.Errorf("the history has a secret, or lacks another body: %q", files)
	}
}

func TestNodeQuotedSecretsAreStoredOnce(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	for _, p := range []amqp.Publishing{
		{Headers: amqp.Table{"token": "s3cr3t-token", "x-exception-message": "refused s3cr3t-token"}, Body: []byte("plain")},
		{Headers: amqp.Table{"x-exception-message": "cannot read s3cr3t-body"}, Body: []byte("s3cr3t-body")},
		{Headers: amqp.Table{"argsrepr": "('s3cr3t',)", "kwargsrepr": "{}"}, Body: []byte("[]")},
		{Headers: amqp.Table{"token": "s3cr3t"}, Body: []byte(`{"originalHeaders":{"token":"s3cr3t"}}`)},
		{Headers: amqp.Table{"token": "s3cr3t", "wrapped": `{"original":" {\"headers\":{\"token\":\"s3cr3t\"}}"}`}, Body: []byte("{}")},
		{Headers: amqp.Table{"error": "refused s3cr3t-token"}, Body: []byte(`{"headers":{"token":"s3cr3t-token"}}`)},
	} {
		must(t, c.Publish("", "q", false, false, p))
	}
	c.ready(t, "q", 6)

	origin := history.Origin{Nodes: []string{"127.0.0.1:18351"}, VHost: "/", Queue: "q"} // as in the manifests
	for _, h := range []struct {
		name, patterns string
		secrets        int // that the patterns leave
	}{{"token", "token", 3}, {"body", "$body", 6}, {"both", "token,$body", 1}} {
		// Release c38b438 has peeked the same messages into this history, with the same patterns.
		older := historyFromTestdata(t, "testdata/verbatim-c38b438/"+h.name)
		newer := filepath.Join(t.TempDir(), "newer")
		for _, dir := range []string{older, older, newer, newer} {
			opened := openHistory(t, dir, history.Config{Source: &history.Source{Origin: origin, Mode: source.Peek}})
			if got := c.readRedactedInto(t, opened, source.Peek, h.patterns, 6).Last(); got != 6 {
				t.Fatalf("%s: the %s history has %d of 6 messages", h.patterns, filepath.Base(dir), got)
			}
			c.ready(t, "q", 6)
		}

		if files := readAll(t, newer); strings.Count(files, "s3cr3t") != h.secrets {
			t.Errorf("%s: want %d secrets in %q", h.patterns, h.secrets, files)
		}
	}
}

func TestNodeSecretsInBodiesAreStoredOnce(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	const header = "Bearer s3cr3t-token"
	for _, p := range []amqp.Publishing{
		{Headers: amqp.Table{"authorization": header}, Body: []byte(`{"auth":"Bearer s3cr3t-token"}`)},
		{Headers: amqp.Table{"authorization": header, "error": "no " + header}, Body: []byte("\x81\xa1a\xacs3cr3t-token")},
		{Headers: amqp.Table{"authorization": header, "error": "s3cr3t-token: cannot read plain text"}, Body: []byte("plain text")},
		{Headers: amqp.Table{"error": "no " + header}, Body: []byte(`{"headers":{"authorization":"Bearer s3cr3t-token"},"error":"no s3cr3t-token"}`)},
	} {
		must(t, c.Publish("", "q", false, false, p))
	}
	c.ready(t, "q", 4)

	origin := history.Origin{Nodes: []string{"127.0.0.1:19556"}, VHost: "/", Queue: "q"} // as in the manifests
	for name, patterns := range map[string]string{"token": "authorization", "both": "authorization,$body"} {
		// Release b2365a8 has peeked the same messages into this history, with the same patterns.
		older := historyFromTestdata(t, "testdata/bodies-b2365a8/"+name)
		newer := filepath.Join(t.TempDir(), "newer")
		for _, dir := range []string{older, older, newer, newer} {
			opened := openHistory(t, dir, history.Config{Source: &history.Source{Origin: origin, Mode: source.Peek}})
			if got := c.readRedactedInto(t, opened, source.Peek, patterns, 4).Last(); got != 4 {
				t.Fatalf("%s: the %s history has %d of 4 messages", patterns, filepath.Base(dir), got)
			}
			c.ready(t, "q", 4)
		}

		if files := readAll(t, newer); name == "token" && strings.Contains(files, "s3cr3t") {
			t.Errorf("the history has a secret: %q", files)
		}
	}
}

func TestNodeDrainLeavesAWrapperThatCannotBeEdited(t *testing.T) {
	t.Parallel()
	redaction, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}

	for _, store := range []string{"memory", "history"} {
		t.Run(store, func(t *testing.T) {
			c := newClient(t)
			c.declare(t, "q", nil)
			c.publishRepeats(t)
			cfg := Config{URL: c.url(), Queue: "q", Mode: source.Drain, Accept: []source.Risk{source.RiskLoss}}
			storage := archive.Config{Redact: redaction}
			if store == "history" {
				cfg.History = openHistory(t, filepath.Join(t.TempDir(), "history"), history.Config{})
				storage.Shelf = cfg.History
			}
			cfg.Archive = archive.New(storage)

			r := run(t, cfg)
			until(t, "the others are acknowledged", func() bool { return r.Status().Acknowledged == 5 })
			if s := r.Status(); s.Held != 1 || !strings.Contains(strings.Join(s.Notes, " "), "1 message with a wrapper") {
				t.Errorf("%d held, notes %q", s.Held, s.Notes)
			}
			if err := r.stop(t); err != nil {
				t.Fatal(err)
			}

			c.ready(t, "q", 1)
			left, _, err := c.Get("q", true)
			if stored := cfg.Archive.Snapshot().Len(); err != nil || string(left.Body) != "\x1f\x8b s3cr3t" || stored != 5 {
				t.Errorf("%d stored, and the queue has %q: %v", stored, left.Body, err)
			}
		})
	}
}
