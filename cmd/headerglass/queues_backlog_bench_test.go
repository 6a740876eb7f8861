package main

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// scan runs an explorer until n messages are searchable.
func (q *benchQueues) scan(tb testing.TB, queue string, n int) (first, all time.Duration) {
	start := time.Now()
	site, end := q.explore(tb, "--queue", queue, "--window", "all")
	for status := new(struct{ Stored int }); status.Stored < n; time.Sleep(20 * time.Millisecond) {
		resp, err := http.Get(site + "api/status") // #nosec G107 -- the benchmark's own explorer
		noError(tb, err)
		noError(tb, json.NewDecoder(resp.Body).Decode(status))
		_ = resp.Body.Close()
		all = time.Since(start)
		if first == 0 && status.Stored >= 50 {
			first = all
		}
	}
	end()
	q.awaitReady(tb, queue, n)
	return first, all
}

// BenchmarkBacklogScan compares --window all with a consumer that discards what it receives.
func BenchmarkBacklogScan(b *testing.B) {
	const n = 100_000
	q := startBenchQueues(b, rabbittest.Options{})
	q.fill(b, "q", n, 1024)
	q.discard(b, "q", n) // both then read redeliveries
	var peer, first, all time.Duration
	for b.Loop() {
		peer += q.discard(b, "q", n)
		f, a := q.scan(b, "q", n)
		first, all = max(first, f), all+a
	}
	b.ReportMetric(all.Seconds()/float64(b.N), "s/scan")
	b.ReportMetric(peer.Seconds()/float64(b.N), "s/discard")
	b.ReportMetric(all.Seconds()/peer.Seconds(), "scan/discard")
	b.ReportMetric(first.Seconds(), "s/first-rows")
}
