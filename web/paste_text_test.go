package web

import (
	"encoding/hex"
	"net/http"
	"testing"
)

// The explorer reads what it exports, or says why it cannot; a table needs no length.
func TestInspectReadsOwnExports(t *testing.T) {
	f := newFixture(t)
	f.add(message{exchange: "orders", key: "k", headers: table("tenant", "acme")})
	for _, tt := range []struct{ extension, want string }{
		{"jsonl", "1 message in this export"},
		{"zip", "1 message in this export"},
		{"parquet", "1 message in this export"},
		{"pcapng", "1 message in this capture"},
	} {
		t.Run(tt.extension, func(t *testing.T) {
			f := f.in(t)
			f.upload(string(f.get("/export."+tt.extension).body)).want(http.StatusOK).wantText(tt.want, "orders")
		})
	}
	lines := string(f.get("/export.jsonl").body)
	pasted := f.send(nil, "bytes", lines).want(http.StatusSeeOther).Header.Get("Location")
	f.get(pasted).want(http.StatusOK).wantText("1 message in this export")
	f.upload(string(f.get("/export.csv").body)).want(http.StatusBadRequest).wantText("which has values and no bytes")
	f.get("/inspect?hex="+hex.EncodeToString(table("tenant", "acme")[4:])).want(http.StatusOK).
		wantText("field table without its length", "acme")
	f.get("/").want(http.StatusOK).wantText(`href="/inspect"`)
}
