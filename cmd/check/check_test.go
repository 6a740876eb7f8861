package main

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"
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
		{Action: "output", Package: "p", Test: "TestF", Output: "    f_test.go:3: left out by HEADERGLASS_WITHOUT\n"},
		{Action: "skip", Package: "p", Test: "TestF"},
		{Action: "fail", Package: "p"},
		{Action: "build-output", ImportPath: "q", Output: "q/q.go:3: syntax error\n"},
	} {
		got.add(&out, e)
	}
	if got.passed != 1 || got.failed != 1 || got.leftOut != 1 {
		t.Errorf("got %d passed, %d failed, %d left out, want 1 of each", got.passed, got.failed, got.leftOut)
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
	for _, want := range []string{"FAIL p TestC", "got 1, want 2", "syntax error", "UNFINISHED p TestD", "goroutine 22 [sleep]"} {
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
	good, bad := result{step: step{name: "good"}}, result{step: step{name: "bad"}, err: errors.New("broken")}
	for _, tt := range []struct {
		name    string
		results []result
		planned int
		code    int
		last    string
	}{
		{"all passed", []result{good, good}, 2, 0, "2 passed, 0 failed\n"},
		{"one failed", []result{good, bad}, 2, 1, "1 passed, 1 failed\n"},
		{"interrupted before the end", []result{good}, 3, 1, "1 passed, 2 failed\n"},
	} {
		var out bytes.Buffer
		if code := summarise(&out, tt.results, tt.planned, time.Minute); code != tt.code ||
			!strings.HasSuffix(out.String(), tt.last) {
			t.Errorf("%s: exit code %d, want %d; printed:\n%s", tt.name, code, tt.code, out.String())
		}
	}
}

func TestSummarise_TimesAndNotes(t *testing.T) {
	var out bytes.Buffer
	summarise(&out, []result{
		{step: step{name: "lint"}, took: time.Minute, cpu: 30 * time.Second, overlapped: true},
		{step: step{name: "newest"}, took: 2 * time.Minute, cpu: time.Minute, note: "RabbitMQ 4.3.6"},
	}, 2, 2*time.Minute)
	want := "\n== summary\n" +
		"ok     lint         60.0 s    30.0 s CPU  in the background\n" +
		"ok     newest      120.0 s    60.0 s CPU  RabbitMQ 4.3.6\n" +
		"2.0 minutes in all, 1.5 minutes of CPU time\n2 passed, 0 failed\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}
