// Command check is the project's one test command: it installs what the tests need, runs the
// checks and tests of a tier, and says at the end what passed, what failed and what could not run. It
// exits 1 if anything failed. A program that cannot be installed fails -gate and -all; the default tier
// leaves out its tests.
//
//	go run ./cmd/check -quick      static checks and fast tests, without a broker or a browser
//	go run ./cmd/check             the fast tests, and the journeys with RabbitMQ and Chromium
//	go run ./cmd/check -gate       what CI runs: the linters, and each test once on RabbitMQ 4.2
//	go run ./cmd/check -all        the release check: everything
//	go run ./cmd/check -bench      times and ratios beside their targets; gates nothing
//	go run ./cmd/check -only lint  one step (or several, separated by commas)
//	go run ./cmd/check -list       the steps, and the lowest tier that runs each
//
// static/manual/development.md describes the steps.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// step is one thing that check does. run writes its findings to out and returns an error when the
// step failed or could not run.
type step struct {
	name  string
	tier  tier // the lowest that runs the step
	lane  lane
	about string
	run   func(ctx context.Context, out io.Writer) error
}

type result struct {
	step
	took, cpu  time.Duration
	idle       time.Duration // of all cores, while it ran
	overlapped bool          // it ran beside other steps, at the lowest priority
	note       string
	missing    []tool
	leftFor    lackedBy
	passed     int
	ran        []string
	failures   []string
	err        error
}

func main() {
	var o options
	flag.BoolVar(&o.quick, "quick", false, "run the static checks and the fast tests, without a broker or a browser")
	flag.BoolVar(&o.gate, "gate", false, "run what CI runs: the linters, and each test once on RabbitMQ 4.2")
	flag.BoolVar(&o.all, "all", false, "run the release check: every test, with every broker and all seeds")
	flag.BoolVar(&o.bench, "bench", false, "print times and ratios beside their targets; a miss does not fail")
	flag.StringVar(&o.against, "against", "", "with -bench: print times beside those of this commit's build instead")
	flag.StringVar(&o.only, "only", "", "run these steps only, separated by commas")
	list := flag.Bool("list", false, "list the steps")
	flag.DurationVar(&o.fuzzTime, "fuzztime", 0, "also fuzz, each target for so long (-all fuzzes for 2s)")
	flag.BoolVar(&o.soak, "soak", false, "also run every test, and the soak tests")
	flag.StringVar(&o.brokers, "brokers", "", `"all": also test against RabbitMQ 4.0, 4.2, the newest one and Qpid Broker-J`)
	flag.BoolVar(&o.release, "release", false, "also build and inspect a snapshot release")
	flag.BoolVar(&o.clients, "clients", false, "also compare what the page says of clients with their releases")
	flag.Parse()
	steps, err := o.plan()
	if err != nil {
		fmt.Fprintln(os.Stderr, "check:", err)
		os.Exit(2)
	}
	if *list {
		for _, s := range o.steps() {
			fmt.Printf("%-10s %-8s %s\n", s.name, s.tier, s.about)
		}
		return
	}
	if err := goToRoot(); err != nil {
		fmt.Fprintln(os.Stderr, "check:", err)
		os.Exit(2)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	start := time.Now()
	results := (&scheduler{out: os.Stdout}).run(ctx, steps)
	planned := len(steps)
	if o.all && o.only == "" && ctx.Err() == nil {
		results = append(results, checkEveryTestRan(results))
		planned++
	}
	os.Exit(o.summarise(os.Stdout, results, planned, time.Since(start)))
}

// summarise prints a line a step and the closing count, and returns the exit code. planned is the
// number of steps that should have run. The count is of tests. A step that fails without a failed
// test, or never starts, counts as one failure.
func (o options) summarise(out io.Writer, results []result, planned int, wall time.Duration) int {
	fmt.Fprintln(out, "\n== summary")
	var passed int
	var failures, failedSteps []string
	var cpu time.Duration
	for _, r := range results {
		cpu += r.cpu
		passed += r.passed
		failures = append(failures, r.failures...)
		word := "ok    "
		if r.err != nil {
			word = "FAILED"
		}
		if r.err != nil && len(r.failures) == 0 {
			failures = append(failures, o.repeatStep(r.name))
			failedSteps = append(failedSteps, "the step "+r.name)
		}
		fmt.Fprintf(out, "%s %-10s %6.1f s %7.1f s CPU", word, r.name, r.took.Seconds(), r.cpu.Seconds())
		if r.overlapped {
			fmt.Fprint(out, "  in the background")
		} else if r.idle > 0 {
			fmt.Fprintf(out, " %6.1f s idle", r.idle.Seconds())
		}
		if r.note != "" {
			fmt.Fprint(out, "  ", r.note)
		}
		if r.err != nil {
			fmt.Fprint(out, "  ", strings.ReplaceAll(r.err.Error(), "\n", "; "))
		}
		fmt.Fprintln(out)
	}
	printLeftOut(out, results)
	if o.gate {
		o.printLeftToAll(out, results)
	}
	fmt.Fprintf(out, "%.1f minutes in all, %.1f minutes of CPU time\n", wall.Minutes(), cpu.Minutes())
	if o.gate && wall > gateTarget {
		fmt.Fprintf(out, "warning: the gate took more than %.0f minutes; leave slow tests to -all with testtier.Exhaustive\n", gateTarget.Minutes())
	}
	if len(failures) > 0 {
		fmt.Fprintf(out, "to repeat what failed:\n    %s\n", strings.ReplaceAll(strings.Join(failures, "\n"), "\n", "\n    "))
	}

	notStarted := planned - len(results)
	if notStarted > 0 {
		failedSteps = append(failedSteps, fmt.Sprintf("%d of %d steps that never started", notStarted, planned))
	}
	failed := len(failures) + notStarted
	fmt.Fprintf(out, "tests: %d passed, %d failed", passed, failed)
	if len(failedSteps) > 0 {
		fmt.Fprintf(out, " (counting %s)", strings.Join(failedSteps, ", "))
	}
	fmt.Fprintln(out)
	if failed > 0 {
		return 1
	}
	return 0
}

// goToRoot changes to the folder that holds go.mod, so that check works from anywhere inside the
// module.
func goToRoot() error {
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return os.Chdir(dir)
		}
		up := filepath.Dir(dir)
		if up == dir {
			return fmt.Errorf("no go.mod in this folder or above it")
		}
		dir = up
	}
}
