package main

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
)

// meteredProxy counts the bytes that a site answers with, after decompression.
func meteredProxy(t *testing.T, site string) (proxyURL string, downloaded *atomic.Int64) {
	t.Helper()
	target, err := url.Parse(site)
	noError(t, err)

	downloaded = new(atomic.Int64)
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Header.Del("Accept-Encoding")
		},
		ModifyResponse: func(resp *http.Response) error {
			defer func(original io.Closer) { _ = original.Close() }(resp.Body)
			body, err := io.ReadAll(resp.Body)
			downloaded.Add(int64(len(body)))
			resp.Body = io.NopCloser(bytes.NewReader(body))
			return err
		},
	})
	t.Cleanup(proxy.Close)
	return proxy.URL, downloaded
}

func TestQueryServer_DownloadsWholeBodiesOnlyToPrintFromThem(t *testing.T) {
	t.Parallel()
	const size = 1_500_000
	body := `{"first":"start","lines":"` + strings.Repeat("x", size) + `","last":"finish"}`
	explorer := replayPipe(t, strings.NewReader(dumpWithBody(body, len(body))), "-")
	explorer.awaitReplayed(t)
	site, downloaded := meteredProxy(t, explorer.site)

	for _, tt := range []struct {
		args, prints string
		whole        bool
	}{
		{"--format table", "start", false},
		{"--format table -q $body.first=start", "start", false},
		{"--format table --cols $body,$size", "start", false},
		{"--format table --sort $size", "start", false},
		{"--format csv --cols tenant", "body_bytes", false},
		{"--format table --cols $body.last", "finish", true},
		{"--format csv --cols $body", "finish", true},
		{"--format flat", "finish", true},
		{"--format jsonl", "body_base64", true},
	} {
		downloaded.Store(0)
		code, out, said := runCLI(t, "", append([]string{"query", "--server", site}, strings.Fields(tt.args)...)...)
		if code != exitOK || said != "" || !strings.Contains(out, tt.prints) {
			t.Errorf("%s: got %d, %.200q and %q, want 0 and %q", tt.args, code, out, said, tt.prints)
		}
		if got := downloaded.Load(); (tt.whole && got < size) || (!tt.whole && got > size/10) {
			t.Errorf("%s downloads %d bytes of a body of %d, want it whole: %t", tt.args, got, size, tt.whole)
		}
	}
}

func TestQueryServer_ShowsAFailureThatALongBodyRecords(t *testing.T) {
	t.Parallel()
	const (
		route     = `"RoutingKey":"k","Exchange":"shop","Queue":"orders"`
		exception = `"Exception":"System.TimeoutException: no answer"`
		failedAt  = `"DateTime":"2026-03-04T05:06:07Z"`
	)
	message := `"Message":"` + strings.Repeat("x", 100_000) + `"`

	for _, members := range [][]string{{route, exception, message, failedAt}, {route, message, exception, failedAt}} {
		body := "{" + strings.Join(members, ",") + "}"
		dump := dumpWithBody(body, len(body))
		explorer := replayPipe(t, strings.NewReader(dump), "-")
		explorer.awaitReplayed(t)

		_, out, said := runCLI(t, "", "query", "--server", explorer.site, "--format", "table")
		if !strings.Contains(out, "no answer") || !strings.Contains(out, "2026-03-04") {
			t.Errorf("got %.400q and %q, want the exception and its time", out, said)
		}
	}
}

func TestQueryServer_OffersAFieldOfCutBodies(t *testing.T) {
	t.Parallel()
	body := `{"message":{"id":1},"lines":"` + strings.Repeat("x", 100_000) + `"}`
	explorer := replayPipe(t, strings.NewReader(dumpWithBody(body, len(body))), "-")
	explorer.awaitReplayed(t)

	_, _, said := runCLI(t, "", "query", "--server", explorer.site, "-q", "$body.id = 1")
	if !strings.Contains(said, "$body.message.id = 1") || !strings.Contains(said, "body limit") || strings.Contains(said, "has $body.id") {
		t.Errorf("got %q, want the offer and the limit, without a claim that the field is absent", said)
	}
}
