package web

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/views/kit"
)

// pasteAndFollow returns the page that a browser ends on.
func (f *fixture) pasteAndFollow(field, content string) *response {
	r := f.send(nil, field, content)
	if r.StatusCode == http.StatusSeeOther {
		r = f.get(r.Header.Get("Location"))
	}
	return r.want(http.StatusOK)
}

func TestACutTableIsReadUpToTheCut(t *testing.T) {
	f := newFixture(t)
	whole := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "acme")
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Str("queue", "orders.incoming")
				e.Str("reason", "rejected")
				e.Str("exchange", strings.Repeat("x", 60))
			})
		})
	})

	const afterTenant = 20
	f.pasteAndFollow("file", string(whole[:afterTenant])).wantText("acme", "cut after 20 of its 158 bytes, so it lacks 138")
	f.pasteAndFollow("file", string(whole[:bytes.Index(whole, []byte("rejected"))+3])).wantText("orders.incoming", "x-death[0].reason")
	f.pasteAndFollow("bytes", base64.StdEncoding.EncodeToString(whole)[:101]).wantText("orders.incoming", "cut after 75 of its")
}

func randomFields(n int) []byte {
	return encode.Table(func(e *encode.Encoder) {
		for range n {
			e.Str(rand.Text(), rand.Text())
		}
	})
}

func TestALargePasteSaysWhereItsBytesAre(t *testing.T) {
	f := newFixture(t)
	f.pasteAndFollow("file", string(randomFields(10))).wantText("the bytes are in this page")
	f.pasteAndFollow("file", string(randomFields(300))).wantText("and not in its URL")

	large := randomFields(1000)
	page := f.pasteAndFollow("file", string(large[:len(large)-9])).body
	if damage := bytes.Index(page, []byte("so it lacks 9")); damage < 0 || damage > bytes.Index(page, []byte(`aria-label="Fields"`)) {
		t.Error("the damage does not come before the fields")
	}
}

func TestARedactedNumberOfAnExportIsMarked(t *testing.T) {
	redaction, err := archive.ParseRedaction("pin")
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t, func(_ *Config, a *archiveConfig) { a.Redact = redaction })
	f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Int32("pin", 1234) })})

	listed := f.pasteAndFollow("file", string(f.get("/export.jsonl").want(http.StatusOK).body))
	link := regexp.MustCompile(`href="(/inspect\?[^"]*z=[^"]*)"`).FindSubmatch(listed.body)
	if link == nil {
		t.Fatalf("no message is listed: %s", listed.body)
	}
	f.get(html.UnescapeString(string(link[1]))).want(http.StatusOK).wantText("pin", kit.RemovedText)
}
