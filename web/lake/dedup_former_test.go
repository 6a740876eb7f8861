package lake

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

type queuedMessage struct {
	key     string
	headers map[string]any
	body    string
}

// redeliverQuotes adds six messages that repeat a token or their body, and then the first one with another key.
func redeliverQuotes(w *archive.Writer) {
	type fields = map[string]any
	refused := fields{"token": "s3cr3t-token", "x-exception-message": "refused s3cr3t-token"}
	redeliver(w, []queuedMessage{
		{"q", refused, "plain"},
		{"q", fields{"x-exception-message": "cannot read s3cr3t-body"}, "s3cr3t-body"},
		{"q", fields{"argsrepr": "('s3cr3t',)", "kwargsrepr": "{}"}, "[]"},
		{"q", fields{"token": "s3cr3t"}, `{"originalHeaders":{"token":"s3cr3t"}}`},
		{"q", fields{"token": "s3cr3t", "wrapped": `{"original":" {\"headers\":{\"token\":\"s3cr3t\"}}"}`}, "{}"},
		{"q", fields{"error": "refused s3cr3t-token"}, `{"headers":{"token":"s3cr3t-token"}}`},
		{"new", refused, "plain"},
	})
}

// redeliverBodies is like redeliverQuotes for four messages that repeat a token in their body, or without its scheme.
func redeliverBodies(w *archive.Writer) {
	type fields = map[string]any
	const header = "Bearer s3cr3t-token"
	redeliver(w, []queuedMessage{
		{"q", fields{"authorization": header}, `{"auth":"Bearer s3cr3t-token"}`},
		{"q", fields{"authorization": header, "error": "no " + header}, "\x81\xa1a\xacs3cr3t-token"},
		{"q", fields{"authorization": header, "error": "s3cr3t-token: cannot read plain text"}, "plain text"},
		{"q", fields{"error": "no " + header}, `{"headers":{"authorization":"Bearer s3cr3t-token"},"error":"no s3cr3t-token"}`},
		{"new", fields{"authorization": header}, `{"auth":"Bearer s3cr3t-token"}`},
	})
}

func redeliver(w *archive.Writer, messages []queuedMessage) {
	for _, m := range messages {
		size := uint64(len(m.body))
		header := wire.AppendContentHeaderPayload(nil, size, encode.Properties(map[string]any{"headers": m.headers})...)
		w.Begin(&wire.Delivery{RoutingKey: []byte(m.key), Redelivered: true, Header: header, BodySize: size}, received)
		w.Body([]byte(m.body))
		w.Commit()
	}
}

// The release in its name has written each checkpoint after a peek at the same messages.
func TestKeeper_SkipsWhatAnOlderReleaseRedactedLess(t *testing.T) {
	for name, c := range map[string]struct {
		patterns  string
		redeliver func(*archive.Writer)
	}{
		"c38b438-token": {"token", redeliverQuotes},
		"c38b438-body":  {"$body", redeliverQuotes},
		"c38b438-both":  {"token,$body", redeliverQuotes},
		"b2365a8-token": {"authorization", redeliverBodies},
		"b2365a8-both":  {"authorization,$body", redeliverBodies},
	} {
		redaction, err := archive.ParseRedaction(c.patterns)
		must(t, err)
		older, err := os.ReadFile(filepath.Join("testdata", name+".checkpoint")) // #nosec G304 -- the test's own
		must(t, err)
		dir := t.TempDir()
		must(t, os.Mkdir(filepath.Join(dir, "source=q"), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, "source=q", checkpointName), older, 0o600)) // #nosec G703 -- likewise

		for run := range 2 {
			a := archive.New(archive.Config{Origin: archive.Origin{Source: "q"}, MaxBytes: 1 << 20, Redact: redaction})
			k := openKeeper(t, Config{Dir: dir, Archive: a, Status: func() source.Status {
				return source.Status{Mode: source.Peek, Product: source.RabbitMQ}
			}})
			c.redeliver(a.Writer())
			running(k)()
			if got := rowKeys(t, dir); got != "new" {
				t.Errorf("%s, run %d: the lake has got the rows %q, want only the new one", name, run+1, got)
			}
		}
	}
}
