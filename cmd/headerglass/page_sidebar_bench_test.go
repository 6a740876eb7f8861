package main

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// BenchmarkSidebar times the sidebar on a million orders, in turns with release 84886e1, which it builds. There, each
// case has the same header open, and nothing else.
func BenchmarkSidebar(b *testing.B) {
	dir := buildNowAndThen(b, "84886e1")
	now := serveMillion(b, filepath.Join(dir, "now"))
	then := serveMillion(b, filepath.Join(dir, "then"))

	const filter = "q=region%3D'eu-west-1'"
	for _, c := range []struct{ name, now, then string }{
		{"none-open", "?" + filter, "?" + filter},
		{"few-values", "summary?facet=region&" + filter, "summary?facet=region&" + filter},
		{"search", "summary?facet=traceparent&among=traceparent&contain=ABC1", "summary?facet=traceparent"},
		{"range", "summary?facet=amount&q=amount+BETWEEN+100+AND+300", "summary?facet=amount"},
		{"unique-range", "summary?facet=x-published-ms&q=x-published-ms>%3D1", "summary?facet=x-published-ms"},
		{"nested", "summary?facet=context&facet=" + url.QueryEscape(`"context".channel`), "summary?facet=context"},
		{"array", "summary?facet=x-death", "summary?facet=x-death"},
		{"nested-array", "summary?facet=x-death&facet=x-death[*].reason", "summary?facet=x-death"},
	} {
		b.Run(c.name, func(b *testing.B) {
			var nowTimes, thenTimes []float64
			for b.Loop() {
				for range 5 {
					nowTimes = append(nowTimes, timeWholeAnswer(b, now+c.now))
					thenTimes = append(thenTimes, timeWholeAnswer(b, then+c.then))
				}
			}

			slices.Sort(nowTimes)
			slices.Sort(thenTimes)
			middle := len(nowTimes) / 2
			b.ReportMetric(nowTimes[middle]/thenTimes[middle], "now/then")
			b.ReportMetric(nowTimes[middle], "ms")
			b.ReportMetric(thenTimes[middle], "then-ms")
		})
	}
}

func serveMillion(b *testing.B, binary string) (site string) {
	endpoint, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{})
	noError(b, err)
	b.Cleanup(func() { _ = endpoint.Close() })
	endpoint.Declare("q")

	site, stop := startBinary(b, binary, "--amqp", endpoint.URL(), "--queue", "q", "--mode", "drain", "--accept", "loss", "--memory", "2GiB")
	b.Cleanup(stop)

	data := newOrdinaryData(0)
	for i := range 1_000_000 {
		data.now = ordinaryStart().Add(time.Duration(i) * time.Millisecond)
		m := data.order(i)
		m.headers["x-death"] = []any{map[string]any{
			"queue": "billing", "reason": data.oneOf("rejected expired"), "count": int64(1), "time": data.now,
			"exchange": m.exchange, "routing-keys": []any{m.key},
		}}

		headers := wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { encodeFields(e, m.headers) })}
		header := wire.AppendContentHeaderPayload(nil, uint64(len(m.body)), headers)
		noError(b, endpoint.Publish(b.Context(), "q", demoserver.Message{RoutingKey: m.key, Header: header, Body: []byte(m.body)}))
	}
	for left, _ := endpoint.Queue("q"); left.Ready+left.Unsettled > 0; left, _ = endpoint.Queue("q") {
		time.Sleep(100 * time.Millisecond)
	}
	return site
}

// timeWholeAnswer returns the milliseconds until a page or a summary comes whose counts are complete.
func timeWholeAnswer(b *testing.B, address string) float64 {
	start := time.Now()
	for range 100 {
		resp, err := http.Get(address) // #nosec G107 -- the benchmark's own server
		noError(b, err)
		page, err := io.ReadAll(resp.Body)
		noError(b, err)
		noError(b, resp.Body.Close())

		if bytes.Contains(page, []byte("aria-expanded")) && !bytes.Contains(page, []byte("data-summary=")) {
			return time.Since(start).Seconds() * 1000
		}
	}
	b.Fatalf("%s has no sidebar, or its counts keep timing out", address)
	return 0
}
