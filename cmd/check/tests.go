package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

const module = "github.com/headerglass/headerglass"

// requireEnv tells the tests that everything was installed for them: what is missing then fails
// instead of being skipped. It also runs the tests of every tier.
const requireEnv = "HEADERGLASS_REQUIRE=1"

// withoutEnv lists what rabbittest and browsertest leave out: "broker", "versions" (of RabbitMQ
// other than the chosen one), "browser", "exhaustive", and the names of missing programs.
const withoutEnv = "HEADERGLASS_WITHOUT"

// casesEnv, set to "few", keeps a seeded test to its few cases when -run repeats it.
const casesEnv = "HEADERGLASS_CASES"

// event is one line of `go test -json` (see go doc test2json).
type event struct {
	Action  string
	Package string
	Test    string
	Output  string
	Elapsed float64
	Key     string // of an attribute
	Value   string // likewise
	// ImportPath stands in place of Package on build output.
	ImportPath string
}

var errNoTestRan = errors.New("no test ran")

// tally sums up a run of go test. It counts top-level tests.
type tally struct {
	run          testRun
	allowSkips   bool
	passed       int
	ran          []string // "package Test", of those that passed or failed
	failures     []failure
	skipped      []string                 // "package Test: reason"
	leftOut      int                      // tests that a higher tier or another step runs
	leftOutNames []string                 // those tests, and such subtests
	times        []event                  // the last events of the top-level tests
	output       map[string]*bytes.Buffer // by package and test, until it passed
	subtestRan   map[string]bool          // by package and test; false if all subtests were left out
	excused      map[string]bool          // by package and test: it is left out on purpose
	leftFor      lackedBy
	messages     failureMessages
}

// failure is a top-level test, or without one a package.
type failure struct{ pkg, test string }

// excuses reports whether a skipped test with this attribute was left out on purpose.
func (t *tally) excuses(attribute string) bool {
	byTier := attribute == testtier.AttrTier && !slices.Contains(t.run.env, requireEnv)
	return byTier || attribute == testtier.AttrWithout
}

// count notes a test that passed or was left out. go test reports a test as passed when all its
// subtests were left out, although it has checked nothing.
func (t *tally) count(e event, ran bool) {
	if subtestRan, hasSubtests := t.subtestRan[e.Package+" "+e.Test]; hasSubtests {
		ran = ran && subtestRan
	}
	if t.subtestRan == nil {
		t.subtestRan = map[string]bool{}
	}
	for parent := path.Dir(e.Test); parent != "."; parent = path.Dir(parent) {
		key := e.Package + " " + parent
		t.subtestRan[key] = t.subtestRan[key] || ran
	}

	switch {
	case strings.Contains(e.Test, "/"):
	case ran:
		t.passed++
		t.ran = append(t.ran, e.Package+" "+e.Test)
	default:
		t.leftOut++
	}
}

// fail notes a failure once, and prints the command that repeats it. A package counts only if none
// of its tests has failed.
func (t *tally) fail(out io.Writer, pkg, test string) {
	test, _, _ = strings.Cut(test, "/")
	known := slices.ContainsFunc(t.failures, func(f failure) bool {
		return f.pkg == pkg && (f.test == test || test == "")
	})
	if !known {
		t.failures = append(t.failures, failure{pkg, test})
		t.ran = append(t.ran, pkg+" "+test)
		fmt.Fprintln(out, "to repeat it:", t.run.repeat(pkg, test))
	}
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
	case "attr":
		if t.excused == nil {
			t.excused = map[string]bool{}
		}
		t.excused[key] = t.excuses(e.Key)
		if e.Key == testtier.AttrWithout {
			t.leftFor = append(t.leftFor, lack{e.Value, e.Package, e.Test})
		}
	case "pass":
		if e.Test != "" {
			t.count(e, true)
		} else {
			fmt.Fprintf(out, "ok   %-70s %6.1f s\n", e.Package, e.Elapsed)
		}
		delete(t.output, key)
	case "skip":
		switch reason := skipReason(t.output[key]); {
		case e.Test == "":
		case t.allowSkips || t.excused[key]:
			t.count(e, false)
			t.leftOutNames = append(t.leftOutNames, e.Test)
		default:
			t.skipped = append(t.skipped, key+": "+reason)
			fmt.Fprintf(out, "SKIP %s: %s\n", key, reason)
			t.fail(out, e.Package, e.Test)
		}
		delete(t.output, key)
	case "fail":
		fmt.Fprintf(out, "FAIL %s %s\n", e.Package, e.Test)
		if o := t.output[key]; o != nil {
			_, _ = out.Write(o.Bytes())
			t.messages.add(e.Package, e.Test, o.String())
		}
		delete(t.output, key)
		if e.Test == "" {
			t.unfinished(out, e.Package)
		}
		if !strings.Contains(e.Test, "/") {
			t.fail(out, e.Package, e.Test)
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

// goTest runs tests with env added to this process's environment. A test that is skipped is a
// failure, unless env or its tier leaves it out. Vet is a step of its own.
func goTest(ctx context.Context, out io.Writer, env []string, args ...string) error {
	return new(tally).goTest(ctx, out, env, args...)
}

// goTest is the function of that name for a caller that needs the results.
func (t *tally) goTest(ctx context.Context, out io.Writer, env []string, args ...string) error {
	if !slices.Contains(args, "-timeout") && slices.Contains(env, requireEnv) {
		args = append([]string{"-timeout", "60m"}, args...)
	}
	t.run = testRun{env, args}
	sc := currentStep(ctx)
	sc.setActivity("compiling the tests")

	args = append([]string{"test", "-json", "-vet=off", "-parallel", "4"}, args...)
	out = &shared{to: out}
	cmd := newCommand(ctx, "go", args...)
	defer addCPUTime(ctx, cmd)
	// The caller's own environment must not change which tests run.
	cmd.Env = slices.Concat(os.Environ(), []string{withoutEnv + "=", casesEnv + "=", rabbittest.RequireEnv + "="}, env)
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
		if e.Action == "run" || e.Action == "cont" {
			sc.setActivity(fmt.Sprintf("%d passed, at %s", t.passed, e.Test))
		}
	}
	runErr := cmd.Wait()
	switch {
	case runErr != nil:
		err = fmt.Errorf("go test: %w", runErr)
	case len(t.skipped) > 0:
		err = fmt.Errorf("%d tests were skipped", len(t.skipped))
	case t.passed == 0:
		err = errNoTestRan
	}

	sc.reporting.Lock()
	defer sc.reporting.Unlock()
	sc.passed += t.passed
	sc.ran = append(sc.ran, t.ran...)
	sc.leftFor = append(sc.leftFor, t.leftFor...)
	for _, f := range t.failures {
		sc.failures = append(sc.failures, t.messages.comment(f)+t.run.repeat(f.pkg, f.test))
	}
	t.printSlowest(out)
	// Where go test itself has failed, the count would look like a success.
	if err == nil || len(t.failures) > 0 {
		fmt.Fprintf(out, "%d passed, %d failed, %d left to another run\n", t.passed, len(t.failures), t.leftOut)
	}
	return err
}
