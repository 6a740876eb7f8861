//go:build linux && peers

package main

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// peerProgram returns a program that cmd/check has installed.
func peerProgram(tb testing.TB, name string) string {
	home := os.Getenv("HEADERGLASS_PEERS")
	if home == "" {
		tb.Fatal("HEADERGLASS_PEERS names no directory: go run ./cmd/check -bench makes one")
	}
	return filepath.Join(home, "bin", name)
}

func unusedAddress(tb testing.TB) string {
	l, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	noError(tb, err)
	noError(tb, l.Close())
	return l.Addr().String()
}

// askPeer returns the milliseconds of the first answer after a start, and of later ones.
type askPeer func(query string) (first, later float64)

func loadVictoriaLogs(tb testing.TB, dir, lines string) askPeer {
	start := func() (string, func()) {
		return serving(tb, "/health", func(address string) []string {
			return []string{peerProgram(tb, "victoria-logs"), "-storageDataPath", filepath.Join(dir, "logs"), "-httpListenAddr", address}
		})
	}
	site, stop := start()
	defer stop()
	file, err := os.Open(filepath.Clean(lines))
	noError(tb, err)
	resp, err := http.Post(site+"/insert/jsonline", "application/stream+json", file)
	noError(tb, err)
	_, flushed := getWhole(site + "/internal/force_flush")
	noError(tb, errors.Join(resp.Body.Close(), flushed))
	time.Sleep(10 * time.Second) // it merges in the background
	return func(query string) (first, later float64) {
		site, stop := start()
		defer stop()
		return timeAnswers(tb, site+"/select/logsql/query?query="+url.QueryEscape(query))
	}
}

// runPython returns the two numbers that a program prints.
func runPython(tb testing.TB, program string, args ...string) (a, b float64) {
	out, err := exec.CommandContext(tb.Context(), peerProgram(tb, "python"), append([]string{"-c", program}, args...)...).CombinedOutput() // #nosec G204 -- our own
	if _, unread := fmt.Sscan(string(out), &a, &b); err != nil || unread != nil {
		tb.Fatalf("%v: %s", err, out)
	}
	return a, b
}

const askClickHouse = `
import sys, time
from chdb import session
db, took = session.Session(sys.argv[1]), []
db.query("SELECT count() FROM system.tables")
for query in sys.argv[2:]:
    start = time.perf_counter()
    db.query(query, "JSONEachRow").bytes()
    took.append(1000 * (time.perf_counter() - start))
print(took[0], sorted(took[1:])[len(took[1:]) // 2])
`

// loadClickHouse gives each header that is asked for a column, and the ids and all text a skipping index.
func loadClickHouse(tb testing.TB, dir, lines string) askPeer {
	data := filepath.Join(dir, "clickhouse")
	const columns = "message_id String, tenant LowCardinality(String), `x-case` String, `x-exception-message` String, size UInt32, " +
		"traceparent String, retries LowCardinality(String)"
	runPython(tb, askClickHouse, data,
		"CREATE TABLE m (at DateTime64(3), "+columns+", text String, INDEX ids message_id TYPE bloom_filter, "+
			"INDEX cases `x-case` TYPE bloom_filter) ENGINE MergeTree ORDER BY at",
		"INSERT INTO m SELECT parseDateTime64BestEffort(_time), * EXCEPT _time FROM file('"+lines+"', JSONEachRow, '_time String, "+
			columns+", _msg String')",
		"OPTIMIZE TABLE m FINAL")
	return func(q string) (first, later float64) { return runPython(tb, askClickHouse, data, q, q, q, q, q, q) }
}

const rewriteInDuckDB = `
import duckdb, os, sys, time
duckdb.sql("SET enable_progress_bar = false")
start = time.perf_counter()
duckdb.sql(f"COPY (FROM '{sys.argv[1]}') TO '{sys.argv[2]}' (FORMAT parquet, COMPRESSION zstd)")
print(time.perf_counter() - start, os.path.getsize(sys.argv[2]))
`

func exportBesideDuckDB(b *testing.B, program, dir, stored string, messages float64) {
	ours, start := filepath.Join(dir, "ours.parquet"), time.Now()
	out, err := exec.CommandContext(b.Context(), program, "export", stored, "--overwrite", "--out", ours).CombinedOutput() // #nosec G204 -- our own
	took := time.Since(start).Seconds()
	info, missing := os.Stat(ours)
	if err != nil || missing != nil {
		b.Fatalf("%v: %s", err, out)
	}
	peer, size := runPython(b, rewriteInDuckDB, ours, filepath.Join(dir, "theirs.parquet"))
	b.ReportMetric(took, "export-s")
	b.ReportMetric(peer, "duckdb-s")
	b.ReportMetric(took/peer, "export/duckdb")
	b.ReportMetric(float64(info.Size())/messages, "parquet-B/msg")
	b.ReportMetric(size/messages, "duckdb-B/msg")
}
