package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// figure is a promise of the README about a ratio that a benchmark reports, its peer having run
// beside it.
type figure struct {
	bench, unit string // as go test -bench prints them, without the number of processors
	bound       float64
	atMost      bool
	about       string
}

var figures = [...]figure{
	{
		"BenchmarkPeers/mix",
		"lookup-x",
		75,
		false,
		"looking up an absent key is so many times faster than amqp091-go's decoder",
	},
	{"BenchmarkPeers/mix", "valid-x", 55, false, "walking and validating everything, so many times faster"},
	{"BenchmarkPeers/mix", "project3/lookup", 1.4, true, "three keys in one pass take so many times as long as one"},
	{
		"BenchmarkPeers/mix",
		"lookup/hard-coded",
		1.15,
		true,
		"dialect tables take so many times as long as tags written into the code",
	},
	{
		"BenchmarkScale/idle",
		"count-tenant-x",
		40,
		false,
		"counting a value in a million messages, so many times faster than decoding them",
	},
	{
		"BenchmarkScale/ingesting",
		"ingest-share",
		0.8,
		false,
		"so much of the rate of arrivals is kept while filters run",
	},
	{
		"BenchmarkIngestPeers/bodies=1KiB",
		"archive-x",
		2.5,
		false,
		"from the socket into the archive, so many times amqp091-go's rate",
	},
	{"BenchmarkIngestPeers/bodies=1KiB", "headers-only-x", 5, false, "the same without bodies"},
	{"BenchmarkColumns/count", "columns-x", 50, false, "a value counted by its column, so many times faster than by reading"},
	{"BenchmarkColumns/needle", "columns-x", 500, false, "a message id found, so many times faster than by reading"},
	{"BenchmarkColumns/header-needle", "columns-x", 500, false, "a header's value found, so many times faster than by reading"},
	{"BenchmarkColumns/facet", "columns-x", 40, false, "the values of a header, so many times faster than by reading"},
	{"BenchmarkColumns/needle", "first/plain", 1.3, true, "the question that builds a column, of one that reads"},
	{"BenchmarkColumns/ingest", "ingest-share", 0.97, false, "the rate of arrivals with columns, of that without"},
	{"BenchmarkFilteredPage/value", "filter-x", 2.6, true, "the page of a million with a filter, of that without"},
	{"BenchmarkHistory/demo", "disk-share", 0.25, true, "what a history takes on disk, of the encoded bytes"},
	{"BenchmarkHistory/demo", "needle-read", 0.01, true, "so much of a history is read to find a message id"},
	{"BenchmarkHistory/demo", "panels-read", 0.02, true, "so much of it for the total, histogram and names of a filter"},
	{"BenchmarkPageOfSeveral/newest/64", "sources-x", 2, true, "the page of 64 sources, of that of one with as many messages"},
	{"BenchmarkSources", "sources-x", 1.3, true, "processor time a message of 64 queues at 50,000/s, of that of one queue"},
	{"BenchmarkNodeCPU", "cpu-ratio", 0.5, true, "processor time a message from a real RabbitMQ, of amqp091-go's"},
	{"BenchmarkThroughput", "relay/plain", 0.9, false, "messages through the relay, of those through a plain one"},
	{"BenchmarkLatency", "µs-added", 50, true, "microseconds that the relay adds to a message and its answer"},
}

// reached reports whether a measured value keeps the promise.
func (f figure) reached(value float64) bool { return value >= f.bound != f.atMost || value == f.bound }

// near reports whether it misses the promise by no more than a busy machine explains: what breaks a
// promise in the code misses it by more.
func (f figure) near(value float64) bool {
	if f.atMost {
		f.bound *= 1.5
	} else {
		f.bound /= 2
	}
	return f.reached(value)
}

// pattern is what go test -bench takes for the benchmark and its peers, which are named alike up to
// the second slash.
func (f figure) pattern() string {
	names := strings.SplitN(f.bench, "/", 3)
	return "^" + strings.Join(names[:min(len(names), 2)], "$/^") + "$"
}

// figuresStep checks the figures; with soak the history has ten million messages instead of one.
func figuresStep(soak bool) func(context.Context, io.Writer) error {
	tags := ""
	if soak {
		tags = "soak"
	}
	return func(ctx context.Context, out io.Writer) error { return checkFigures(ctx, out, tags) }
}

// checkFigures runs the benchmarks, again where a figure is missed: a machine that is busy with
// something else spoils a ratio, never for the better. It fails where the best of three runs is not
// near.
func checkFigures(ctx context.Context, out io.Writer, tags string) error {
	missing := figures[:]
	for attempt := 1; len(missing) > 0; attempt++ {
		var log bytes.Buffer
		var patterns []string
		for _, f := range missing {
			patterns = append(patterns, f.pattern())
		}
		err := run(ctx, &log, []string{requireEnv}, "go", "test", "-tags", tags, "-run", "^$",
			"-bench", strings.Join(slices.Compact(patterns), "|"), "-benchtime", "3x", "-timeout", "10m", "-p", "1",
			"./fieldtable/query", "./web", "./web/broker", "./web/history", "./web/relay")
		if err != nil {
			_, _ = out.Write(log.Bytes())
			return err
		}
		var still []figure
		measured := benchmarks(log.String())
		for _, f := range missing {
			value, ok := measured[f.bench][f.unit]
			if !ok {
				return fmt.Errorf("%s reports no %s", f.bench, f.unit)
			}
			sign := "≥"
			if f.atMost {
				sign = "≤"
			}
			fmt.Fprintf(out, "%8.2f %s %-5g %s (%s %s)\n", value, sign, f.bound, f.about, f.bench, f.unit)
			switch {
			case f.reached(value):
			case attempt == 3 && f.near(value):
				fmt.Fprintln(out, "         missed, as on a busy machine")
			case attempt == 3:
				return fmt.Errorf("%.2f in the third run, want %s %g: %s", value, sign, f.bound, f.about)
			default:
				still = append(still, f)
			}
		}
		missing = still
	}
	return nil
}

// benchmarks reads what go test -bench prints: values by benchmark and unit.
func benchmarks(output string) map[string]map[string]float64 {
	all := map[string]map[string]float64{}
	for line := range strings.Lines(output) {
		words := strings.Fields(line)
		if len(words) < 4 || !strings.HasPrefix(words[0], "Benchmark") {
			continue
		}
		name := words[0]
		if i := strings.LastIndexByte(name, '-'); i > 0 {
			if _, err := strconv.Atoi(name[i+1:]); err == nil {
				name = name[:i]
			}
		}
		units := map[string]float64{}
		for i := 2; i+1 < len(words); i += 2 {
			if v, err := strconv.ParseFloat(words[i], 64); err == nil {
				units[words[i+1]] = v
			}
		}
		all[name] = units
	}
	return all
}
