package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
)

// peersStep compares a history with VictoriaLogs and ClickHouse, and saved files with DuckDB. With soak it
// also measures how answers grow up to ten million messages.
func peersStep(soak bool) func(context.Context, io.Writer) error {
	const program = "github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs@v1.52.2"
	victoriaLogs := addition{releases: program, install: func(ctx context.Context, out io.Writer, home string) error {
		return run(ctx, out, []string{"GOBIN=" + filepath.Join(home, "bin")}, "go", "install", program)
	}}
	return withPython([]string{"chdb==4.5.1", "duckdb==2.0.1"}, victoriaLogs, func(ctx context.Context, out io.Writer, home string) error {
		figures := peerTimings(soak)
		missed, err := measure(ctx, out, figures, "peers", "1x", "HEADERGLASS_PEERS="+home)
		if err == nil {
			_, err = fmt.Fprintf(out, "%d of %d targets reached\n", len(figures)-missed, len(figures))
		}
		return err
	})
}

func peerTimings(soak bool) []figure {
	const name = "BenchmarkQuestions"
	figures := []figure{
		{name, "history-B/msg", atMost, 205, "bytes of a message in a history, with its index", []string{"indexing-s"}},
		{name, "export/duckdb", atMost, 1, "Parquet export, time over DuckDB's rewrite", []string{"export-s", "duckdb-s"}},
		{"BenchmarkSavedFiles", "jsonl/duckdb", atMost, 0.5, "a filtered count of JSON Lines, time over DuckDB's", []string{"jsonl-s", "jsonl-duckdb-s"}},
		{"BenchmarkSavedFiles", "parquet/duckdb", atMost, 1, "the same of Parquet", []string{"parquet-s", "parquet-duckdb-s"}},
		{name, "parquet-B/msg", atMost, 210, "bytes of a message in Parquet", []string{"duckdb-B/msg"}},
	}
	for _, q := range []struct {
		name, about   string
		first, growth float64 // targets; first is 0 where no peer is asked
	}{
		{"id", "an id in $message_id", 1, 3}, {"anywhere", "an id anywhere", 1, 3}, {"rare", "an id in a rare header", 1, 3},
		{"like", "a count of exception texts", 2, 10}, {"count", "a count of a tenant", 1, 10}, {"largest", "the 50 largest", 1, 10},
		{"two", "a count by two headers", 1, 10},
		{"kinds", "the breakdown", 0, 10}, {"failures", "the failures", 0, 10},
	} {
		for _, answer := range []struct {
			which  string
			target float64
		}{{"first", q.first}, {"later", 0.5}} {
			ours := q.name + "-" + answer.which
			if q.first > 0 {
				figures = append(figures, figure{name, ours + "/peer", atMost, answer.target,
					q.about + ", " + answer.which + " answer over the best peer's", []string{ours + "-ms", q.name + "-peer-" + answer.which + "-ms"}})
			}
		}
		if q.first == 0 {
			figures = append(figures, figure{name, q.name + "/id", atMost, 10, q.about + " over an id", []string{q.name + "-first-ms", q.name + "-later-ms"}})
		}
		if soak {
			figures = append(figures, figure{name + "Grow", q.name + "-growth", atMost, q.growth, q.about + ", ten million over one", nil})
		}
	}
	for _, q := range [][2]string{{"short", "a short id anywhere"}, {"pattern", "a pattern on unique values"}} {
		times := []string{q[0] + "-first-ms", "limit-ms", q[0] + "-peer-first-ms"}
		figures = append(figures,
			figure{name, q[0] + "-first/limit", atMost, 1.25, q[1] + ", first answer over decompressing everything", times},
			figure{name, q[0] + "-later/first", atMost, 0.1, q[1] + ", later answers over the first", []string{q[0] + "-later-ms", q[0] + "-peer-later-ms"}})
	}
	return figures
}
