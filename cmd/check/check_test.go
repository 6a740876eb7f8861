package main

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestTally(t *testing.T) {
	var got tally
	var out bytes.Buffer
	for _, e := range []event{
		{Action: "output", Package: "p", Test: "TestA", Output: "noise of a passing test\n"},
		{Action: "pass", Package: "p", Test: "TestA"},
		{Action: "output", Package: "p", Test: "TestB", Output: "=== RUN   TestB\n"},
		{Action: "output", Package: "p", Test: "TestB", Output: "    b_test.go:7: RabbitMQ is not installed\n"},
		{Action: "output", Package: "p", Test: "TestB", Output: "--- SKIP: TestB (0.00s)\n"},
		{Action: "skip", Package: "p", Test: "TestB"},
		{Action: "output", Package: "p", Test: "TestC", Output: "    c_test.go:9: got 1, want 2\n"},
		{Action: "fail", Package: "p", Test: "TestC", Elapsed: 2},
		{Action: "output", Package: "p", Test: "TestD", Output: "panic: test timed out after 8m0s\n"},
		{Action: "output", Package: "p", Test: "TestD", Output: "goroutine 22 [sleep]:\n"},
		{Action: "output", Package: "pq", Test: "TestE", Output: "goes on\n"},
		{Action: "attr", Package: "p", Test: "TestF", Key: testtier.AttrWithout},
		{Action: "skip", Package: "p", Test: "TestF"},
		{Action: "fail", Package: "p"},
		{Action: "build-output", ImportPath: "q", Output: "q/q.go:3: syntax error\n"},
	} {
		got.add(&out, e)
	}
	if got.passed != 1 || !slices.Equal(got.failures, []failure{{"p", "TestB"}, {"p", "TestC"}}) || got.leftOut != 1 {
		t.Errorf("got %d passed, %v failed, %d left out, want 1, TestB and TestC, 1", got.passed, got.failures, got.leftOut)
	}
	if len(got.skipped) != 1 || got.skipped[0] != "p TestB: b_test.go:7: RabbitMQ is not installed" {
		t.Errorf("skipped: %q", got.skipped)
	}
	if len(got.leftOutNames) != 1 || got.leftOutNames[0] != "TestF" {
		t.Errorf("left out: %q, want TestF", got.leftOutNames)
	}
	var slowest bytes.Buffer
	got.printSlowest(&slowest)
	if want := "slowest    2.0 s  p TestC\nslowest    0.0 s  p TestA\n"; slowest.String() != want {
		t.Errorf("got %q, want %q", slowest.String(), want)
	}
	for _, want := range []string{"FAIL p TestC", "got 1, want 2\nto repeat it: go test", "syntax error", "UNFINISHED p TestD", "goroutine 22 [sleep]"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in the output:\n%s", want, out.String())
		}
	}
	for _, unwanted := range []string{"noise of a passing test", "goes on"} {
		if strings.Contains(out.String(), unwanted) {
			t.Errorf("%q is in the output", unwanted)
		}
	}
}

func TestSummarise(t *testing.T) {
	good, bad := result{step: step{name: "good"}, passed: 20}, result{step: step{name: "bad"}, err: errors.New("broken")}
	for _, tt := range []struct {
		name    string
		results []result
		planned int
		code    int
		last    string
	}{
		{"all passed", []result{good, good}, 2, 0, "\ntests: 40 passed, 0 failed\n"},
		{"a step failed", []result{good, bad}, 2, 1, " go run ./cmd/check -only bad\ntests: 20 passed, 1 failed (counting the step bad)\n"},
		{"tests failed", []result{{err: bad.err, failures: []string{"a", "b"}}}, 1, 1, ":\n    a\n    b\ntests: 0 passed, 2 failed\n"},
		{"interrupted before the end", []result{good}, 3, 1, "20 passed, 2 failed (counting 2 of 3 steps that never started)\n"},
	} {
		var out bytes.Buffer
		if code := (options{}).summarise(&out, tt.results, tt.planned, time.Minute); code != tt.code ||
			!strings.HasSuffix(out.String(), tt.last) {
			t.Errorf("%s: exit code %d, want %d; printed:\n%s", tt.name, code, tt.code, out.String())
		}
	}
}

func TestSummarise_TimesAndNotes(t *testing.T) {
	var out bytes.Buffer
	(options{}).summarise(&out, []result{
		{step: step{name: "lint"}, took: time.Minute, cpu: 30 * time.Second, overlapped: true},
		{step: step{name: "newest"}, took: 2 * time.Minute, cpu: time.Minute, note: "RabbitMQ 4.3.6", passed: 7},
	}, 2, 2*time.Minute)
	want := "\n== summary\n" +
		"ok     lint         60.0 s    30.0 s CPU  in the background\n" +
		"ok     newest      120.0 s    60.0 s CPU  RabbitMQ 4.3.6\n" +
		"2.0 minutes in all, 1.5 minutes of CPU time\ntests: 7 passed, 0 failed\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}
