package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func TestRedactedBody_IsShownAsRedacted(t *testing.T) {
	redaction, err := archive.ParseRedaction("$body")
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t, func(_ *Config, a *archiveConfig) { a.Redact = redaction })
	f.add(message{key: "k", body: []byte("s3cr3t")})
	for path, want := range map[string]string{
		"/m/1":                     "The body was removed by redaction.",
		"/m/1/body.bin":            "removed by redaction",
		"/m/1/body.bin?prefix=1":   "removed by redaction",
		"/api/messages":            `"redacted":true`,
		"/api/messages/1":          `"redacted":{"headers":[],"properties":[],"body":true}`,
		"/export.csv?cols=%24body": "(redacted)",
	} {
		r := f.get(path)
		if body := string(r.body); !strings.Contains(body, want) || strings.Contains(body, "s3cr3t") ||
			(r.StatusCode == http.StatusConflict) != strings.Contains(path, "body.bin") {
			t.Errorf("%s: status %d, want %q in %.500s", path, r.StatusCode, want, body)
		}
	}
	for filter, want := range map[string]bool{
		"$size = 6": true, "$body": true, "$body = ''": false, "$body LIKE '%'": false, "NOT $body LIKE 's%'": false,
	} {
		r := f.get("/api/messages?q=" + url.QueryEscape(filter))
		if r.StatusCode != http.StatusOK || strings.Contains(string(r.body), `"seq":1`) != want {
			t.Errorf("%s should match: %t: %s", filter, want, r.body)
		}
	}
}
