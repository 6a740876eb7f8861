//go:build linux && peers

package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// countInDuckDB does not include the start of Python in its time.
const countInDuckDB = `
import duckdb, sys, time
duckdb.sql("SET enable_progress_bar = false")
start = time.perf_counter()
[(count,)] = duckdb.sql(f"SELECT count(*) FROM '{sys.argv[1]}' WHERE {sys.argv[2]}").fetchall()
print(time.perf_counter() - start, count)
`

// BenchmarkSavedFiles counts one tenant's messages in the exports of 100,000 dead letters with 16 headers.
func BenchmarkSavedFiles(b *testing.B) {
	program, dir := builtProgram(b), b.TempDir()
	q := startBenchQueues(b, rabbittest.Options{})
	q.fillDeadLetters(b, 100_000, 16)
	headerglass := func(args ...string) *exec.Cmd { return exec.CommandContext(b.Context(), program, args...) } // #nosec G204 -- it was just built

	lines, rows := filepath.Join(dir, "saved.jsonl"), filepath.Join(dir, "saved.parquet")
	noError(b, headerglass("export", q.url, "parcels.dlq", "--out", lines).Run())
	noError(b, headerglass("export", lines, "--out", rows).Run())

	for b.Loop() {
		for file, inSQL := range map[string]string{
			lines: `len(list_filter(headers.fields, lambda f: f.key = 'tenant' AND f.value = '"t3"')) > 0`,
			rows:  `headers['tenant'] = 't3'`,
		} {
			ours, peer := medians(func() (float64, float64) {
				took, _ := timed(b, headerglass("query", file, "--count", "-q", ofOneTenant), "10000")
				peer, count := runPython(b, countInDuckDB, file, inSQL)
				if count != 10_000 {
					b.Fatalf("DuckDB counts %v in %s", count, file)
				}
				return took.Seconds(), peer
			})

			format := filepath.Ext(file)[1:]
			b.ReportMetric(ours, format+"-s")
			b.ReportMetric(peer, format+"-duckdb-s")
			b.ReportMetric(ours/peer, format+"/duckdb")
		}
	}
}
