package main

import (
	"slices"
	"strings"
)

// sweepTimings has a figure for each job of BenchmarkSweep. Ten times the messages may take a little over ten times as
// long, since each job is timed only once.
func sweepTimings() (figures []figure) {
	const mostGrowth = 13

	prefixed := func(prefix, names string) (jobs []string) {
		for name := range strings.FieldsSeq(names) {
			jobs = append(jobs, prefix+name)
		}
		return jobs
	}

	for _, job := range slices.Concat(
		prefixed("queue-", "count list failures export plan"),
		prefixed("", "publish move redrive delete restore replay"),
		prefixed("count-", "jsonl parquet zip pcapng"),
		prefixed("file-", "limit list table sort top body search failures"),
		prefixed("write-", "jsonl parquet zip pcapng csv"),
		prefixed("page-", "list filter search body sorted values message failures cause breakdown contract"),
		prefixed("download-", "jsonl parquet zip pcapng csv"),
	) {
		times := []string{job + "-small-ms", job + "-ms"}
		if strings.HasPrefix(job, "queue-") {
			times = append(times, "queue-discard-ms", "queue-discard-growth")
		}
		figures = append(figures, figure{"BenchmarkSweep", job + "-growth", atMost, mostGrowth, job + ", time for 100,000 over 10,000", times})
	}
	return figures
}
