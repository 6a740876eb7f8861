package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// gateTarget is how long the gate may take on 2 slow cores, with empty caches. A slower run only warns, because the
// time says more about the machine than about the change.
const gateTarget = 25 * time.Minute

// gateEnv runs the tests of every tier but the last, with few seeds. It leaves out the tests of a further program even
// where that is installed, so that every machine gives the same verdict.
func gateEnv() []string {
	without := []string{"exhaustive", "versions"}
	for _, t := range slices.Concat(engineTools(), furtherTools(), condaTools()) {
		without = append(without, t.paths[0])
	}

	return append(fastEnv(),
		requireEnv,
		rabbittest.BrokerEnv+"="+string(rabbittest.Version42),
		withoutEnv+"="+strings.Join(without, ","),
	)
}

// runGateTests runs each test once. Most tests with a broker wait for it, so more of them run at once than there are cores.
// With 12, those that compute starve each other past the time limits of pages.
func runGateTests(ctx context.Context, out io.Writer) error {
	packages, err := everyPackage()
	if err != nil {
		return err
	}

	// The test cache cannot see an upgrade of the browser.
	flags := []string{"-count", "1", "-p", "2", "-parallel", "8"}
	return goTest(ctx, out, gateEnv(), append(flags, packages...)...)
}

// lack is a test or subtest that was left out because HEADERGLASS_WITHOUT lists what it needs.
type lack struct{ need, pkg, test string }

type lackedBy []lack

// testsByNeed counts each top-level test once for a need, however many of its subtests have it.
func (l lackedBy) testsByNeed() map[string]int {
	counts := map[string]int{}
	counted := map[lack]bool{}
	for _, one := range l {
		one.test, _, _ = strings.Cut(one.test, "/")
		if !counted[one] {
			counted[one] = true
			counts[one.need]++
		}
	}
	return counts
}

// printLeftToAll says what a passed gate has not checked.
func (o options) printLeftToAll(out io.Writer, results []result) {
	var steps []string
	for _, s := range o.steps() {
		if s.tier == tierAll {
			steps = append(steps, s.name)
		}
	}

	var lacks lackedBy
	for _, r := range results {
		lacks = append(lacks, r.leftFor...)
	}
	counts := lacks.testsByNeed()
	var tests []string
	for _, need := range slices.Sorted(maps.Keys(counts)) {
		tests = append(tests, fmt.Sprintf("%s (%d)", need, counts[need]))
	}

	fmt.Fprintln(out, "\n== left to go run ./cmd/check -all")
	fmt.Fprintln(out, "the steps", strings.Join(steps, ", "))
	fmt.Fprintln(out, "other brokers, all seeds, and lint for Windows and macOS")
	if len(tests) > 0 {
		fmt.Fprintln(out, "tests, or parts of them, by what they need:", strings.Join(tests, ", "))
	}
	fmt.Fprintln(out)
}
