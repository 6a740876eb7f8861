package web

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// TestBodiesAreLaidOpen: what a body is wrapped in is named, and taken off only when somebody asks.
func TestBodiesAreLaidOpen(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write([]byte(`{"customer":"ACME","order":8812}`))
	_ = z.Close()
	f := newFixture(t)
	text := func(name, v string) wire.Property { return wire.Property{Name: name, Raw: []byte(v)} }
	for _, tc := range []struct {
		name         string
		m            message
		button, then string
	}{
		{"gzip", message{body: packed.Bytes()}, "JSON in gzip", `&#34;customer&#34;: <span class="vS">&#34;ACME&#34;`},
		{"fields by number", message{
			props: []wire.Property{text("content_type", "application/x-protobuf")},
			body:  []byte("\x12\x07testing"),
		}, "Protocol Buffers: decode", "testing"},
		{"text", message{body: []byte("plain text")}, "", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f := f.in(t)
			seq := f.add(tc.m)
			closed := string(f.get("/m/" + strconv.FormatUint(seq, 10)).want(http.StatusOK).body)
			if tc.button == "" {
				if strings.Contains(closed, ": decode") {
					t.Error("there is something to lay open")
				}
				return
			}
			if !strings.Contains(closed, tc.button) {
				t.Error("it is not offered")
			}
			f.get("/m/" + strconv.FormatUint(seq, 10) + "?tab=open").want(http.StatusOK).wantText(tc.then)
		})
	}
	seq := f.add(message{headers: table("cloudEvents:type", "order.paid", "cloudEvents:source", "/shop", "cloudEvents:id", "A-1")})
	f.get("/m/"+strconv.FormatUint(seq, 10)).want(http.StatusOK).wantText("A CloudEvent of type", "order.paid", "/shop")
	seq = f.add(message{
		props: []wire.Property{text("content_type", "application/cloudevents+json; charset=utf-8")},
		body:  []byte(`{"specversion":"1.0","type":"order.sent","source":"/store","id":"B-2"}`),
	})
	f.get("/m/"+strconv.FormatUint(seq, 10)).want(http.StatusOK).wantText("A CloudEvent of type", "order.sent", "/store")
}
