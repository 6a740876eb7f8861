package main

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestTally_CountsTopLevelTestsThatRan(t *testing.T) {
	got := tally{allowSkips: true}
	for _, line := range []string{
		"pass TestA/1", "skip TestA/2", "pass TestA",
		"skip TestB/1/x", "pass TestB/1", "pass TestB",
		"skip TestC",
		"fail TestD/1", "fail TestD/2", "fail TestD", "fail ",
	} {
		action, test, _ := strings.Cut(line, " ")
		got.add(io.Discard, event{Action: action, Package: "p", Test: test})
	}
	got.add(io.Discard, event{Action: "fail", Package: "unbuilt"})

	want := []failure{{"p", "TestD"}, {"unbuilt", ""}}
	if got.passed != 1 || got.leftOut != 2 || !slices.Equal(got.failures, want) {
		t.Errorf("got %d passed, %d left out and %v, want 1, 2 and %v", got.passed, got.leftOut, got.failures, want)
	}
}

func TestTally_ExcusesOnlyTheTiersOwnSkips(t *testing.T) {
	const byTier = testtier.AttrTier
	fast, all := tally{run: testRun{env: fastEnv()}}, tally{run: testRun{env: []string{requireEnv}}}

	got := []bool{fast.excuses(byTier), fast.excuses("seconds"), all.excuses(byTier)}
	if want := []bool{true, false, false}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
