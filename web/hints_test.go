package web

import (
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestHintsBesideRowsNeitherShowNorGuessARedactedValue(t *testing.T) {
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.Redact, _ = archive.ParseRedaction("token") })
	f.add(message{headers: encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "acme")
		e.Str("token", "hunter")
		e.Nested("auth", func(e *encode.Encoder) { e.Str("token", "hunter") })
	})})

	for _, path := range []string{"/?q=", "/api/count?q="} {
		f.get(path+url.QueryEscape("tenant != Acme")).wantText("No stored message has tenant = Acme", "Did you mean")

		for _, condition := range []string{"token != Hunter", `"auth".token != Hunter`, "auth NOT CONTAINS Hunter", "auth != hunte"} {
			page := string(f.get(path + url.QueryEscape(condition+" OR tenant = acme")).body)
			if strings.Contains(page, "hunter") || strings.Contains(page, "Did you mean") {
				t.Errorf("%s%s: got a hint or the redacted value, want neither", path, condition)
			}
		}
	}
}
