package web

import (
	"net/http"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestURLSelectsTab(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: table("tenant", "acme"), body: []byte("text")})

	for query, want := range map[string]string{
		"": "headers", "tab=x-death": "headers", "tab=unknown": "headers",
		"tab=raw": "raw", "b=4-9": "raw", "hex=1": "raw",
		"tab=body": "body", "body=2": "body", "tab=code&b=4-9": "code",
	} {
		f.get("/m/1?" + query).want(http.StatusOK).wantText(`data-shows="` + want + `"`)
	}
}

func TestMessageMarksRareType(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: table("retries", "0")})
	for range 49 {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Int32("retries", 0) })})
	}

	f.get("/m/1").wantText("int32 in 98 % of messages")
}

func TestTruncatedBodyNamesTheFlag(t *testing.T) {
	f := newFixture(t)
	f.add(message{body: make([]byte, 100<<10)})

	f.get("/m/1").wantText("body-prefix.bin", "Truncated: only the first", "--body-limit")
}

func TestLocalTime(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Timestamp("at", 0) })})

	for zone, want := range map[string]string{
		"Asia/Tokyo": "09:00:00 JST",
		"UTC":        "00:00:00 UTC",
		"Nowhere":    "01:00:00 CET",
		"Local":      "01:00:00 CET",
	} {
		f.get("/m/1?tz=Europe/Berlin", "Cookie", "headerglass-zone="+zone).want(http.StatusOK).wantText("1970-01-01 " + want)
	}
}
