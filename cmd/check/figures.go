package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// figure is a number that a benchmark reports as a metric, or a test as an attribute.
type figure struct {
	name, unit string // as go test prints them, without the number of processors
	limit      limit
	bound      float64
	about      string
	beside     []string // units of the same run to print next to it: our value and the peer's
}

// limit says on which side of its bound a figure should be.
type limit string

const (
	atLeast limit = "≥"
	atMost  limit = "≤"
)

func (f figure) reached(value float64) bool {
	if f.limit == atMost {
		return value <= f.bound
	}
	return value >= f.bound
}

// results are measured values by the name of the benchmark or test, and by unit.
type results map[string]map[string]float64

// checkCounts fails if a count exceeds its bound. Counts do not depend on the machine's speed, so
// there is one run and no tolerance.
func checkCounts(ctx context.Context, out io.Writer) error {
	missed, err := measure(ctx, out, counts(), "", "1x")
	if err == nil && missed > 0 {
		return fmt.Errorf("%d counts are out of bounds", missed)
	}
	return err
}

// benchStep prints times and ratios. It fails only if a figure could not be measured. With soak the
// history has ten million messages instead of one.
func (o options) benchStep() func(context.Context, io.Writer) error {
	if o.against != "" {
		return func(ctx context.Context, out io.Writer) error { return benchAgainst(ctx, out, o.against) }
	}

	tags := "siege"
	figures := slices.Concat(timings(), brokerCostTimings(), sweepTimings())
	if o.soak {
		tags += ",soak"
		figures = append(figures, soakTimings()...)
	}
	return func(ctx context.Context, out io.Writer) error {
		missed, err := measure(ctx, out, figures, tags, "3x")
		if err == nil {
			fmt.Fprintf(out, "%d of %d targets reached\n", len(figures)-missed, len(figures))
		}
		return err
	}
}

// measure runs the benchmarks and tests of figures one at a time, and prints each figure.
func measure(ctx context.Context, out io.Writer, figures []figure, tags, benchTime string, env ...string) (missed int, err error) {
	measured := results{}
	for _, f := range figures {
		if measured[f.name] == nil {
			log, err := runFigure(ctx, f, tags, benchTime, env)
			if err != nil {
				return 0, fmt.Errorf("%w\n%s", err, log)
			}
			maps.Copy(measured, parseResults(log))
		}
		reached, err := f.report(out, measured)
		if err != nil {
			return 0, err
		}
		if !reached {
			missed++
		}
	}
	return missed, nil
}

// runFigure returns the output of the figure's benchmark or test. A benchmark runs with its peers,
// which have the same name up to the second slash.
func runFigure(ctx context.Context, f figure, tags, benchTime string, env []string) (string, error) {
	names := strings.SplitN(f.name, "/", 3)
	pattern := "^" + strings.Join(names[:min(len(names), 2)], "$/^") + "$"
	packages, err := packagesWith(names[0])
	if err != nil {
		return "", err
	}
	if len(packages) == 0 {
		return "", fmt.Errorf("no package has %s", names[0])
	}
	args := []string{"test", "-vet=off", "-tags", tags, "-count", "1", "-timeout", "20m", "-p", "1"}
	if strings.HasPrefix(f.name, "Test") {
		args = append(args, "-v", "-run", pattern)
	} else {
		args = append(args, "-run", "^$", "-bench", pattern, "-benchtime", benchTime, "-benchmem")
	}
	var log bytes.Buffer
	err = run(ctx, &log, append(env, requireEnv), "go", slices.Concat(args, packages)...)
	return log.String(), err
}

// report prints the figure's value beside its bound and its peer, and reports whether the value is
// within the bound.
func (f figure) report(out io.Writer, measured results) (bool, error) {
	var values []string
	for _, unit := range append([]string{f.unit}, f.beside...) {
		value, ok := measured[f.name][unit]
		if !ok {
			return false, fmt.Errorf("%s reports no %s", f.name, unit)
		}
		values = append(values, fmt.Sprintf("%.4g %s", value, unit))
	}
	value, word := measured[f.name][f.unit], "ok    "
	if !f.reached(value) {
		word = "MISSED"
	}
	fmt.Fprintf(out, "%s %9.4g %s %-6g %s (%s: %s)\n",
		word, value, f.limit, f.bound, f.about, f.name, strings.Join(values, ", "))
	return f.reached(value), nil
}

// parseResults reads benchmark lines and test attributes from the output of go test. If a test or
// its subtests report an attribute several times, the largest value counts.
func parseResults(output string) results {
	all := results{}
	add := func(name, unit, text string) {
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return
		}
		if all[name] == nil {
			all[name] = map[string]float64{}
		}
		if before, ok := all[name][unit]; !ok || value > before {
			all[name][unit] = value
		}
	}
	for line := range strings.Lines(output) {
		switch words := strings.Fields(line); {
		case len(words) == 5 && words[0] == "===" && words[1] == "ATTR":
			parent, _, _ := strings.Cut(words[2], "/")
			add(parent, words[3], words[4])
			add(words[2], words[3], words[4])
		case len(words) >= 4 && strings.HasPrefix(words[0], "Benchmark"):
			name := words[0]
			if i := strings.LastIndexByte(name, '-'); i > 0 {
				if _, err := strconv.Atoi(name[i+1:]); err == nil {
					name = name[:i]
				}
			}
			for i := 2; i+1 < len(words); i += 2 {
				add(name, words[i+1], words[i])
			}
		}
	}
	return all
}
