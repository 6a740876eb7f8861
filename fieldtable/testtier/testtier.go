// Package testtier lets a test of headerglass declare which command runs it.
//
//	declaration   go test ./...   cmd/check   cmd/check -all
//	none          yes             yes         yes
//	Journey       no              yes         yes
//	Long          no              no          yes
//
// A test that -run selects always runs, and so does every test if HEADERGLASS_REQUIRE is 1. Tests of other modules,
// which get here through helpers such as rabbittest, have no tiers.
package testtier

import (
	"flag"
	"os"
	"runtime/debug"
	"testing"
)

const module = "github.com/headerglass/headerglass"

// Long leaves the test to cmd/check -all. The helpers that start a broker, a browser or another program call it.
// Any other slow test calls it in its first line.
func Long(tb testing.TB) {
	tb.Helper()
	skipUnlessRequested(tb, "go run ./cmd/check -all")
}

// Journey adds the test to the default tier of cmd/check. It must be the first statement of a top-level test, because
// cmd/check finds it in the source and selects the test with -run.
func Journey(tb testing.TB) {
	tb.Helper()
	skipUnlessRequested(tb, "go run ./cmd/check")
}

// Pick returns few in the lower tiers, and all wherever a long test would run. A seeded or generated test gets its
// number of cases from it. HEADERGLASS_CASES=few keeps the few cases under -run, to repeat a failure of a lower tier.
func Pick[T any](few, all T) T {
	if requested() && os.Getenv("HEADERGLASS_CASES") != "few" {
		return all
	}
	return few
}

// Sample returns at most few of the cases in the lower tiers, evenly spaced, and otherwise all of them.
func Sample[T any](few int, cases []T) []T {
	sample := make([]T, min(Pick(few, len(cases)), len(cases)))
	for i := range sample {
		sample[i] = cases[i*len(cases)/len(sample)]
	}
	return sample
}

func skipUnlessRequested(tb testing.TB, command string) {
	tb.Helper()
	if _, benchmark := tb.(*testing.B); !benchmark && !requested() {
		// cmd/check tells this from other skips by its first words.
		tb.Skipf("left out by its tier: name it with -run, or use %s", command)
	}
}

// requested reports whether more than the fast tests is wanted.
func requested() bool {
	if os.Getenv("HEADERGLASS_REQUIRE") == "1" {
		return true
	}
	if run := flag.Lookup("test.run"); run != nil && run.Value.String() != "" {
		return true
	}

	info, ok := debug.ReadBuildInfo()
	return !ok || info.Main.Path != module
}
