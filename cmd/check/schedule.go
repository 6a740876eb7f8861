package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"
)

// lane says what a step may run beside.
//
// Tests spend much of their time waiting for a broker or a browser, while the compiler and the
// linters only compute. Running everything at once would use both cores, but a starved test misses
// its heartbeats and deadlines. So one test step runs at a time, and one computing step runs beside
// it at the lowest priority, on the CPU time that the tests leave over.
//
// A background step must not use the network: it can wait for the CPU so long that a TLS handshake
// times out. The step tools downloads what it needs.
type lane int

const (
	foreground lane = iota // has timeouts or a time budget
	background             // only computes, so a delay cannot change its result
	alone                  // starts when all earlier steps have ended, and runs beside nothing
)

// scheduler runs steps and prints the output of each in one piece.
type scheduler struct {
	out      io.Writer
	apt      sync.Mutex
	progress progress // writes to out
}

// run returns the results in the order of steps. Once ctx is cancelled, no further step starts.
func (s *scheduler) run(ctx context.Context, steps []step) []result {
	s.progress.out = s.out
	var results []result
	for rest := steps; len(rest) > 0; {
		end := slices.IndexFunc(rest, func(st step) bool { return st.lane == alone })
		if end < 0 {
			end = len(rest)
		}
		end = max(end, 1)
		results = append(results, s.overlap(ctx, rest[:end])...)
		rest = rest[end:]
	}
	position := func(r result) int {
		return slices.IndexFunc(steps, func(st step) bool { return st.name == r.name })
	}
	slices.SortFunc(results, func(a, b result) int { return position(a) - position(b) })
	return results
}

// overlap runs the background steps beside the others. A foreground step prints as it goes. The
// output of a background step is held back until no foreground step is printing.
func (s *scheduler) overlap(ctx context.Context, steps []step) (results []result) {
	var front, back []step
	for _, st := range steps {
		if st.lane == background {
			back = append(back, st)
		} else {
			front = append(front, st)
		}
	}
	if len(front) == 0 {
		front, back = back, nil
	}
	type finished struct {
		result
		output string
	}
	done := make(chan finished, len(back))
	go func() {
		defer close(done)
		for _, st := range back {
			if ctx.Err() != nil {
				return
			}
			var output bytes.Buffer
			r := s.runStep(ctx, &output, st, &stepContext{lowPriority: true, apt: &s.apt})
			done <- finished{r, output.String()}
		}
	}()
	collect := func(f finished) {
		fmt.Fprint(&s.progress, f.output)
		results = append(results, f.result)
	}
	for _, st := range front {
		if ctx.Err() != nil {
			break
		}
		results = append(results, s.runStep(ctx, &s.progress, st, &stepContext{apt: &s.apt}))
		for len(done) > 0 {
			collect(<-done)
		}
	}
	for f := range done {
		collect(f)
	}
	return results
}

func (s *scheduler) runStep(ctx context.Context, out io.Writer, st step, sc *stepContext) result {
	fmt.Fprintf(out, "== %s: %s\n", st.name, st.about)
	done := s.progress.track(st, sc)
	defer done()

	start := time.Now()
	idleBefore := idleTime()
	err := st.run(context.WithValue(ctx, stepContextKey{}, sc), out)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("interrupted: %w", err)
	}
	if err != nil {
		fmt.Fprintf(out, "-- %s failed: %v\n", st.name, err)
	}
	return result{
		step: st, took: time.Since(start), cpu: time.Duration(sc.cpu.Load()), overlapped: sc.lowPriority, note: sc.note, err: err,
		missing: sc.missing, leftFor: sc.leftFor, passed: sc.passed, ran: sc.ran, failures: sc.failures, idle: idleTime() - idleBefore,
	}
}
