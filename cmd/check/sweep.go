package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

func prefixed(prefix, names string) (jobs []string) {
	for name := range strings.FieldsSeq(names) {
		jobs = append(jobs, prefix+name)
	}
	return jobs
}

// sweepJobs are those of BenchmarkSweep.
func sweepJobs() []string {
	return slices.Concat(
		prefixed("queue-", "count list failures export plan"),
		prefixed("", "publish move redrive delete restore replay"),
		prefixed("count-", "jsonl parquet zip pcapng"),
		prefixed("file-", "limit list table sort top body search failures"),
		prefixed("write-", "jsonl parquet zip pcapng csv"),
		prefixed("page-", "list filter search body sorted values message failures cause breakdown contract"),
		prefixed("download-", "jsonl parquet zip pcapng csv"),
	)
}

// sweepTimings has a figure for each job of BenchmarkSweep. Ten times the messages may take a little over ten times as
// long, since each job is timed only once.
func sweepTimings() (figures []figure) {
	const mostGrowth = 13

	for _, job := range sweepJobs() {
		times := []string{job + "-small-ms", job + "-ms"}
		if strings.HasPrefix(job, "queue-") {
			times = append(times, "queue-discard-ms", "queue-discard-growth")
		}
		figures = append(figures, figure{"BenchmarkSweep", job + "-growth", atMost, mostGrowth, job + ", time for 100,000 over 10,000", times})
	}
	return figures
}

// againstTimings has a figure for each job of BenchmarkAgainst.
func againstTimings(commit string) (figures []figure) {
	const (
		mostRatio = 1.3 // above what differs between two runs
		questions = "count two values breakdown failures list"
	)

	add := func(benchmark string, jobs []string) {
		for _, job := range jobs {
			times := []string{job + "-ms", job + "-then-ms"}
			figures = append(figures, figure{benchmark, job + "-ratio", atMost, mostRatio, job + ", time over that of " + commit, times})
		}
	}
	add("BenchmarkAgainst/history", slices.Concat(prefixed("live-", questions), prefixed("replay-", questions), []string{"command"}))
	add("BenchmarkAgainst/sweep", sweepJobs())
	return figures
}

// benchAgainst prints how long each job takes beside the build of a commit.
func benchAgainst(ctx context.Context, out io.Writer, commit string) error {
	figures := againstTimings(commit)
	slower, err := measure(ctx, out, figures, "", "1x", "HEADERGLASS_AGAINST="+commit)
	if err == nil {
		fmt.Fprintf(out, "%d of %d jobs have become slower\n", slower, len(figures))
	}
	return err
}
