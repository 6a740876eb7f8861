package main

import (
	"html"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// BenchmarkLink drains a million orders into a history, and opens the copied link of an old one. It takes turns with
// release abe6269, which it builds.
//
// On 2 cores of an AMD EPYC, with -benchtime 2x, the link opens in 10 ms.
func BenchmarkLink(b *testing.B) {
	dir := buildNowAndThen(b, "abe6269")
	fetch := func(address string) (page string, took time.Duration) {
		start := time.Now()
		resp, err := http.Get(address) // #nosec G107 -- the benchmark's own server
		noError(b, err)
		defer func() { _ = resp.Body.Close() }()

		body, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK {
			b.Fatalf("%s: %s, %v", address, resp.Status, err)
		}
		return string(body), time.Since(start)
	}

	links := map[string]string{}
	draining := map[string]time.Duration{}
	for _, name := range []string{"then", "now"} {
		start := time.Now()
		site := serveMillion(b, filepath.Join(dir, name), "--history", filepath.Join(dir, name+"-history"), "--history-size", "8GiB")
		draining[name] = time.Since(start)

		// Indexing would slow down the other one's turn. The newest messages stay without an index.
		for unindexed := ""; ; time.Sleep(5 * time.Second) {
			status, _ := fetch(site + "api/status")
			before := unindexed
			if unindexed = inPage(status, `"unindexed":(\d+)`); unindexed == before {
				break
			}
		}

		page, _ := fetch(site + "m/123456")
		links[name] = strings.TrimSuffix(site, "/") + html.UnescapeString(inPage(page, `data-link="([^"]+)"`))
	}

	opening := map[string]time.Duration{}
	for b.Loop() {
		for range 200 {
			for name, link := range links {
				_, took := fetch(link)
				opening[name] += took
			}
		}
	}

	b.ReportMetric(draining["then"].Seconds()/draining["now"].Seconds(), "ingest-x")
	b.ReportMetric(opening["now"].Seconds()/opening["then"].Seconds(), "now/then")
	b.ReportMetric(opening["now"].Seconds()*1000/200/float64(b.N), "link-ms")
}
