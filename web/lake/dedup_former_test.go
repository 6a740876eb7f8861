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

// redeliverQuotes adds six messages that repeat a token or their body, and then the first one with another key.
func redeliverQuotes(w *archive.Writer) {
	type fields = map[string]any
	refused := fields{"token": "s3cr3t-token", "x-exception-message": "refused s3cr3t-token"}
	for _, m := range []struct {
		key     string
		headers fields
		body    string
	}{
		{"q", refused, "plain"},
		{"q", fields{"x-exception-message": "cannot read s3cr3t-body"}, "s3cr3t-body"},
		{"q", fields{"argsrepr": "('s3cr3t',)", "kwargsrepr": "{}"}, "[]"},
		{"q", fields{"token": "s3cr3t"}, `{"originalHeaders":{"token":"s3cr3t"}}`},
		{"q", fields{"token": "s3cr3t", "wrapped": `{"original":" {\"headers\":{\"token\":\"s3cr3t\"}}"}`}, "{}"},
		{"q", fields{"error": "refused s3cr3t-token"}, `{"headers":{"token":"s3cr3t-token"}}`},
		{"new", refused, "plain"},
	} {
		size := uint64(len(m.body))
		header := wire.AppendContentHeaderPayload(nil, size, encode.Properties(fields{"headers": m.headers})...)
		w.Begin(&wire.Delivery{RoutingKey: []byte(m.key), Redelivered: true, Header: header, BodySize: size}, received)
		w.Body([]byte(m.body))
		w.Commit()
	}
}

// Release c38b438 has written these checkpoints after a peek at the six messages.
func TestKeeper_SkipsWhatAnOlderReleaseRedactedLess(t *testing.T) {
	for name, patterns := range map[string]string{"token": "token", "body": "$body", "both": "token,$body"} {
		redaction, err := archive.ParseRedaction(patterns)
		must(t, err)
		older, err := os.ReadFile(filepath.Join("testdata", "c38b438-"+name+".checkpoint")) // #nosec G304 -- the test's own
		must(t, err)
		dir := t.TempDir()
		must(t, os.Mkdir(filepath.Join(dir, "source=q"), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, "source=q", checkpointName), older, 0o600)) // #nosec G703 -- likewise

		for run := range 2 {
			a := archive.New(archive.Config{Origin: archive.Origin{Source: "q"}, MaxBytes: 1 << 20, Redact: redaction})
			k := openKeeper(t, Config{Dir: dir, Archive: a, Status: func() source.Status {
				return source.Status{Mode: source.Peek, Product: source.RabbitMQ}
			}})
			redeliverQuotes(a.Writer())
			running(k)()
			if got := rowKeys(t, dir); got != "new" {
				t.Errorf("%s, run %d: the lake has got the rows %q, want only the new one", patterns, run+1, got)
			}
		}
	}
}
