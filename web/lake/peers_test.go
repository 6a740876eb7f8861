//go:build lake

package lake

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// python runs a program with the Python that HEADERGLASS_LAKE names, in which the step lake has
// installed DuckDB, and with -soak Spark.
func python(t testing.TB, program string, args ...string) string {
	t.Helper()
	home := os.Getenv("HEADERGLASS_LAKE")
	if home == "" {
		t.Fatal("HEADERGLASS_LAKE names no Python: the step lake of cmd/check makes one")
	}
	args = append([]string{"-c", program}, args...)
	cmd := exec.CommandContext(t.Context(), filepath.Join(home, "bin", "python"), args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, stderr.Bytes())
	}
	return strings.TrimSpace(string(out))
}

// tenants counts messages by the first header of that name, as the files have it.
func tenants(a *archive.Archive) map[string]int {
	counts := map[string]int{}
	for m := range a.Snapshot().Forward(0) {
		encoded, _ := m.HeaderTable()
		if v, err := fieldtable.View(encoded, fieldtable.Lenient()).Lookup("tenant"); err == nil {
			counts[string(v.AppendText(nil))]++
		}
	}
	return counts
}

// printed is a count by tenants as the programs below print it, a line each, in order.
func printed(counts map[string]int) string {
	var lines []string
	for name, n := range maps.All(counts) {
		lines = append(lines, fmt.Sprintf("%s %d", name, n))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

const askDuckDB = `
import duckdb, sys
rows, back = sys.argv[1:]
counts = duckdb.sql(f"""SELECT headers['tenant'], count(*) FROM '{rows}'
    WHERE headers['tenant'] IS NOT NULL GROUP BY 1""").fetchall()
for line in sorted("%s %d" % c for c in counts):
    print(line)
print(duckdb.sql(f"""SELECT seq FROM '{rows}'
    WHERE message_id = (SELECT message_id FROM '{rows}' WHERE seq = 4242)""").fetchall()[0][0])
duckdb.sql(f"""COPY (SELECT body, content_header, seq, * EXCLUDE (body, content_header, seq) FROM '{rows}'
    ORDER BY seq DESC) TO '{back}' (FORMAT parquet)""")
`

// DuckDB counts what is in a file, finds a needle, and what it writes is read octet for octet.
func TestDuckDB(t *testing.T) {
	a := demo(10_000)
	dir := t.TempDir()
	rows, back := filepath.Join(dir, "rows.parquet"), filepath.Join(dir, "back.parquet")
	if err := os.WriteFile(rows, written(t, a), 0o600); err != nil {
		t.Fatal(err)
	}
	m, err := a.Snapshot().Get(4242)
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := m.Header().Property("message_id"); !ok {
		t.Fatal("message 4242 has no message_id")
	}
	if got, want := python(t, askDuckDB, rows, back), printed(tenants(a))+"\n4242"; got != want {
		t.Errorf("DuckDB says\n%s\nwant\n%s", got, want)
	}
	wantReversed(t, a, back)
}

// wantReversed compares a file with an archive, the newest message first.
func wantReversed(t *testing.T, a *archive.Archive, files ...string) {
	t.Helper()
	next := a.Snapshot().Last()
	for _, name := range files {
		file, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		rows, err := readAll(file)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, r := range rows {
			m, err := a.Snapshot().Get(next)
			if err != nil {
				t.Fatal(err)
			}
			if next--; !bytes.Equal(r.ContentHeader, m.Header().Payload()) || !bytes.Equal(r.Body, m.Body()) ||
				!bytes.Equal(r.RoutingKey, m.RoutingKey()) ||
				!r.Received.Equal(m.Received().Truncate(time.Microsecond)) {
				t.Fatalf("message %d came back as %+v", m.Seq(), r)
			}
		}
	}
	if next != 0 {
		t.Errorf("%d messages did not come back", next)
	}
}

const askSpark = `
import sys
from pyspark.sql import SparkSession, functions as f
folder, back = sys.argv[1:]
spark = SparkSession.builder.master("local[2]").config("spark.ui.enabled", "false").getOrCreate()
rows = spark.read.parquet(folder)
counts = rows.groupBy(f.col("headers")["tenant"].alias("t")).count().where("t IS NOT NULL").collect()
for line in sorted("%s %d" % (c["t"], c["count"]) for c in counts):
    print(line)
rows.orderBy(f.col("seq").desc()).coalesce(1).write.parquet(back)
`

// Spark reads a folder of a thousand files, and what it writes is read octet for octet.
func TestSpark(t *testing.T) {
	a := demo(20_000)
	dir := t.TempDir()
	folder, back := filepath.Join(dir, "lake"), filepath.Join(dir, "back")
	var w *Writer
	var file *os.File
	n := 0
	for m := range a.Snapshot().Forward(0) {
		if n%20 == 0 {
			part := filepath.Join(folder, fmt.Sprintf("hour=%02d", n%24))
			if err := os.MkdirAll(part, 0o700); err != nil {
				t.Fatal(err)
			}
			var err error
			if file, err = os.Create(filepath.Join(part, fmt.Sprintf("%05d.parquet", n))); err != nil {
				t.Fatal(err)
			}
			if w, err = NewWriter(file, nil, "a part"); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Write(m); err != nil {
			t.Fatal(err)
		}
		if n++; n%20 == 0 {
			if err := errors.Join(w.Close(), file.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got, want := python(t, askSpark, folder, back), printed(tenants(a)); got != want {
		t.Errorf("Spark says\n%s\nwant\n%s", got, want)
	}
	parts, err := filepath.Glob(filepath.Join(back, "*.parquet"))
	if err != nil || len(parts) != 1 {
		t.Fatalf("%v: Spark wrote %q", err, parts)
	}
	wantReversed(t, a, parts...)
}

const timeDuckDB = `
import duckdb, sys, time
duckdb.sql("SET enable_progress_bar = false")
best = 1e9
for _ in range(7):
    start = time.perf_counter()
    n = duckdb.sql(f"SELECT count(*) FROM '{sys.argv[1]}' WHERE headers['tenant'] = 'acme'").fetchall()[0][0]
    best = min(best, time.perf_counter() - start)
print(n, best * 1e3)
`

// BenchmarkLake writes a million messages of the demo and counts those of one tenant, in DuckDB and
// in the archive, where the second time columns answer: the best of some runs in ms.
//
// On one core of an AMD EPYC, writing them takes 15 s.
func BenchmarkLake(b *testing.B) {
	a := demoOf(1_000_000, 1<<30, -1)
	name := filepath.Join(b.TempDir(), "million.parquet")
	for b.Loop() {
		file, err := os.Create(name)
		if err != nil {
			b.Fatal(err)
		}
		w, err := NewWriter(file, nil, "a million")
		if err != nil {
			b.Fatal(err)
		}
		for m := range a.Snapshot().Forward(0) {
			if err := w.Write(m); err != nil {
				b.Fatal(err)
			}
		}
		if err := errors.Join(w.Close(), file.Close()); err != nil {
			b.Fatal(err)
		}
	}
	info, err := os.Stat(name)
	if err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(info.Size())/1e6, "MB")
	var counted uint64
	var took float64
	if _, err := fmt.Sscan(python(b, timeDuckDB, name), &counted, &took); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(took, "DuckDB-ms")
	acme, err := query.Compile("tenant = acme")
	if err != nil {
		b.Fatal(err)
	}
	best := time.Hour
	for range 7 {
		start := time.Now()
		names, err := acme.Count(b.Context(), a.Snapshot(), query.PageRequest{Budget: time.Hour})
		if err != nil || names.Matched != counted {
			b.Fatalf("%d matched, DuckDB says %d, %v", names.Matched, counted, err)
		}
		best = min(best, time.Since(start))
	}
	b.ReportMetric(float64(best.Microseconds())/1e3, "ours-ms")
}
