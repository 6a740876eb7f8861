package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
)

const module = "github.com/headerglass/headerglass"

// requireEnv tells the tests that everything was installed for them: what is missing then fails
// instead of being skipped.
const requireEnv = "HEADERGLASS_REQUIRE=1"

// withoutEnv lists what rabbittest and browsertest leave out: "broker", "versions" (of RabbitMQ
// other than the installed one), "browser", and the names of missing programs.
const withoutEnv = "HEADERGLASS_WITHOUT"

// event is one line of `go test -json` (see go doc test2json).
type event struct {
	Action  string
	Package string
	Test    string
	Output  string
	Elapsed float64
	// ImportPath stands in place of Package on build output.
	ImportPath string
}

// tally sums up a run of go test.
type tally struct {
	passed, failed int
	skipped        []string                 // "package Test: reason"
	leftOut        int                      // tests that a higher tier or another step runs
	leftOutNames   []string                 // those that withoutEnv left out
	times          []event                  // the last events of the top-level tests
	output         map[string]*bytes.Buffer // by package and test, until it passed
}

// add takes one event in and prints what a reader wants to see at once: finished packages and the
// output of what failed.
func (t *tally) add(out io.Writer, e event) {
	key := e.Package + " " + e.Test
	if (e.Action == "pass" || e.Action == "fail") && e.Test != "" && !strings.Contains(e.Test, "/") {
		t.times = append(t.times, e)
	}
	switch e.Action {
	case "build-output":
		fmt.Fprint(out, e.Output)
	case "output":
		if t.output == nil {
			t.output = map[string]*bytes.Buffer{}
		}
		if t.output[key] == nil {
			t.output[key] = new(bytes.Buffer)
		}
		_, _ = t.output[key].WriteString(e.Output)
	case "pass":
		if e.Test != "" {
			t.passed++
		} else {
			fmt.Fprintf(out, "ok   %-70s %6.1f s\n", e.Package, e.Elapsed)
		}
		delete(t.output, key)
	case "skip":
		switch reason := skipReason(t.output[key]); {
		case e.Test == "":
		case t.output[key] != nil && strings.Contains(t.output[key].String(), "left out by "+withoutEnv):
			t.leftOut++
			t.leftOutNames = append(t.leftOutNames, e.Test)
		default:
			t.skipped = append(t.skipped, key+": "+reason)
		}
		delete(t.output, key)
	case "fail":
		if e.Test != "" {
			t.failed++
		}
		fmt.Fprintf(out, "FAIL %s %s\n", e.Package, e.Test)
		if o := t.output[key]; o != nil {
			_, _ = out.Write(o.Bytes())
		}
		delete(t.output, key)
		if e.Test == "" {
			t.unfinished(out, e.Package)
		}
	}
}

// unfinished prints the output of the tests that ran when their package ended: one that hung until
// the timeout, or panicked, has all the goroutines in it.
func (t *tally) unfinished(out io.Writer, pkg string) {
	for _, key := range slices.Sorted(maps.Keys(t.output)) {
		if !strings.HasPrefix(key, pkg+" ") {
			continue
		}
		fmt.Fprintf(out, "UNFINISHED %s\n", key)
		_, _ = out.Write(t.output[key].Bytes())
		delete(t.output, key)
	}
}

// skipReason finds the line that t.Skip wrote among a skipped test's output.
func skipReason(o *bytes.Buffer) string {
	if o == nil {
		return "no reason given"
	}
	for line := range strings.Lines(o.String()) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "===") && !strings.HasPrefix(line, "---") {
			return line
		}
	}
	return "no reason given"
}

// printSlowest lists the tests that took longest.
func (t *tally) printSlowest(out io.Writer) {
	slices.SortStableFunc(t.times, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	for _, e := range t.times[:min(len(t.times), 10)] {
		fmt.Fprintf(out, "slowest %6.1f s  %s %s\n", e.Elapsed, strings.TrimPrefix(e.Package, module+"/"), e.Test)
	}
}

// shared is an output that two goroutines write to; each write stays whole.
type shared struct {
	mu sync.Mutex
	to io.Writer
}

func (s *shared) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.to.Write(p)
}

// goTest runs tests with env added to this process's environment. Where env has requireEnv, a test
// that is skipped is a failure, unless env leaves it out. Vet is a step of its own.
func goTest(ctx context.Context, out io.Writer, env []string, args ...string) error {
	return new(tally).goTest(ctx, out, env, args...)
}

// goTest is the function of that name for a caller that needs the results.
func (t *tally) goTest(ctx context.Context, out io.Writer, env []string, args ...string) error {
	args = append([]string{"test", "-json", "-vet=off", "-timeout", "30m", "-parallel", "4"}, args...)
	out = &shared{to: out}
	cmd := newCommand(ctx, "go", args...)
	defer addCPUTime(ctx, cmd)
	// The caller's own environment must not leave anything out.
	cmd.Env = slices.Concat(os.Environ(), []string{withoutEnv + "="}, env)
	cmd.Stderr = out
	lines, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	scan := bufio.NewScanner(lines)
	scan.Buffer(nil, 16<<20)
	for scan.Scan() {
		var e event
		if json.Unmarshal(scan.Bytes(), &e) != nil {
			fmt.Fprintf(out, "%s\n", scan.Bytes())
			continue
		}
		t.add(out, e)
	}
	runErr := cmd.Wait()
	if !slices.Contains(env, requireEnv) {
		t.leftOut, t.skipped = t.leftOut+len(t.skipped), nil
	}
	for _, s := range t.skipped {
		fmt.Fprintf(out, "SKIP %s\n", s)
	}
	t.printSlowest(out)
	fmt.Fprintf(out, "tests: %d passed, %d failed, %d skipped, %d left out\n",
		t.passed, t.failed, len(t.skipped), t.leftOut)
	switch {
	case runErr != nil:
		return fmt.Errorf("go test: %w", runErr)
	case len(t.skipped) > 0:
		return fmt.Errorf("%d tests were skipped", len(t.skipped))
	case t.passed == 0:
		return fmt.Errorf("no test ran")
	}
	return nil
}
