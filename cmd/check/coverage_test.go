package main

import (
	"testing"

	"golang.org/x/tools/cover"
)

func TestCoverage_AddsUpRunsWithoutGeneratedCode(t *testing.T) {
	covered := coverage{}
	for run, want := range []float64{25, 100} {
		covered.add([]*cover.Profile{
			{FileName: "a.go", Blocks: []cover.ProfileBlock{{StartLine: 1, NumStmt: 1, Count: 1 - run}, {StartLine: 2, NumStmt: 3, Count: run}}},
			{FileName: "a_templ.go", Blocks: []cover.ProfileBlock{{NumStmt: 50}}},
		})
		if got := covered.percent(); got != want {
			t.Errorf("after run %d: got %v %%, want %v %%", run, got, want)
		}
	}
}
