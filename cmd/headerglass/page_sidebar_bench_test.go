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

	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// BenchmarkSidebar times filtered pages of a million messages of the demo, in turns with release fee19a8, which it builds.
func BenchmarkSidebar(b *testing.B) {
	dir := buildNowAndThen(b, "fee19a8")
	now := serveMillion(b, filepath.Join(dir, "now"))
	then := serveMillion(b, filepath.Join(dir, "then"))

	filters := []string{"tenant = 'acme'", "tenant IN ('acme', 'globex')", "tenant IN ('acme', 'globex') AND retries IS NULL", "tenant != 'acme' OR tenant IS NULL"}
	for _, c := range []struct{ name, now, then string }{
		{"three-open", "facet=$routing_key&facet=retries&facet=tenant&", "facet=tenant&"},
		{"none-open", "", ""},
	} {
		b.Run(c.name, func(b *testing.B) {
			var nowTotal, thenTotal, pages float64
			for b.Loop() {
				for _, filter := range filters {
					q := "q=" + url.QueryEscape(filter)
					var nowTimes, thenTimes []float64
					for range 41 {
						nowTimes = append(nowTimes, timeWholePage(b, now+"?"+c.now+q))
						thenTimes = append(thenTimes, timeWholePage(b, then+"?"+c.then+q))
					}
					nowTotal += slices.Sorted(slices.Values(nowTimes))[len(nowTimes)/2]
					thenTotal += slices.Sorted(slices.Values(thenTimes))[len(thenTimes)/2]
					pages++
				}
			}
			b.ReportMetric(nowTotal/thenTotal, "now/then")
			b.ReportMetric(nowTotal/pages, "ms")
			b.ReportMetric(thenTotal/pages, "then-ms")
		})
	}
}

func serveMillion(b *testing.B, binary string) (site string) {
	endpoint, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{})
	noError(b, err)
	b.Cleanup(func() { _ = endpoint.Close() })
	endpoint.Declare("q")

	site, stop := startBinary(b, binary, "--amqp", endpoint.URL(), "--queue", "q", "--mode", "drain", "--accept", "loss", "--memory", "4GiB")
	b.Cleanup(stop)

	messages := traffic.New(1)
	for range 1_000_000 {
		noError(b, endpoint.Publish(b.Context(), "q", messages.Next()))
	}
	for left, _ := endpoint.Queue("q"); left.Ready+left.Unsettled > 0; left, _ = endpoint.Queue("q") {
		time.Sleep(100 * time.Millisecond)
	}
	return site
}

// timeWholePage returns the milliseconds until a page comes whose counts are complete.
func timeWholePage(b *testing.B, address string) float64 {
	start := time.Now()
	for range 100 {
		resp, err := http.Get(address) // #nosec G107 -- the benchmark's own server
		noError(b, err)
		page, err := io.ReadAll(resp.Body)
		noError(b, err)
		noError(b, resp.Body.Close())

		if bytes.Contains(page, []byte("data-seq=")) && !bytes.Contains(page, []byte("data-summary=")) {
			return time.Since(start).Seconds() * 1000
		}
	}
	b.Fatalf("%s has no rows, or its counts keep timing out", address)
	return 0
}
