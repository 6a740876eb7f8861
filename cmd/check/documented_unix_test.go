//go:build unix && !race

// The commands are other processes, so the race detector would learn nothing from running them again.

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// slowCommand matches the go test commands that take minutes. With -list, they still fail on an unknown package or flag.
var slowCommand = regexp.MustCompile(` -plant|TestNodeCompat|NodeGuides| -run \.$`)

// TestMaintainersCommandsRun runs each go command of the pages for maintainers, inline or in a code block.
func TestMaintainersCommandsRun(t *testing.T) {
	testtier.Exhaustive(t)
	w := newWorkspace(t)

	for _, line := range goCommands(t, "static/manual/development.md", ".github/CONTRIBUTING.md") {
		t.Run(strings.ReplaceAll(line, "/", " "), func(t *testing.T) { w.try(t, line) })
	}
}

// goCommands returns each command once.
func goCommands(t *testing.T, pages ...string) (lines []string) {
	const command = `(?:[A-Z_]+=\S+ )*go [a-z]+ `
	inline := regexp.MustCompile("`(" + command + "[^`]*)`")
	inBlock := regexp.MustCompile(`(?m)^ *(` + command + `.*)$`)

	for _, page := range pages {
		text, err := os.ReadFile(filepath.Clean("../../" + page))
		if err != nil {
			t.Fatal(err)
		}
		found := slices.Concat(inline.FindAllSubmatch(text, -1), inBlock.FindAllSubmatch(text, -1))
		if len(found) < 5 {
			t.Fatalf("%s: only %d commands were found", page, len(found))
		}
		for _, m := range found {
			lines = append(lines, string(m[1]))
		}
	}

	slices.Sort(lines)
	return slices.Compact(lines)
}

// workspace compiles in the checkout, and runs the result in a scratch copy.
//
// Commands such as -update write files that other tests are reading, so they need the copy. But the build cache is
// keyed by directory, and compiling in the copy would build the whole module a second time.
type workspace struct {
	checkout, scratch string
	wrapper           string // a script for go test -exec, which changes to the same package in the copy
}

func newWorkspace(t *testing.T) workspace {
	checkout, err := filepath.Abs("../..")
	if err == nil {
		checkout, err = filepath.EvalSymlinks(checkout)
	}
	if err != nil {
		t.Fatal(err)
	}
	w := workspace{checkout: checkout, scratch: t.TempDir()}
	w.wrapper = filepath.Join(w.scratch, "in-scratch.sh")

	for _, dir := range []string{"fieldtable", "static", "views", "web"} {
		if err := os.CopyFS(filepath.Join(w.scratch, dir), os.DirFS(filepath.Join(checkout, dir))); err != nil {
			t.Fatal(err)
		}
	}
	w.run(t, checkout, "cp go.mod go.sum \"$SCRATCH\" && mkdir -p \"$SCRATCH/cmd/headerglass\"")

	const script = `here=$(pwd -P) && cd "$SCRATCH${here#"$CHECKOUT"}" && exec "$@"`
	if err := os.WriteFile(w.wrapper, []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	return w
}

// try fails on a command that it has no rule for, so that no new command goes untested.
func (w workspace) try(t *testing.T, line string) {
	if broker, ok := strings.CutPrefix(line, rabbittest.BrokerEnv+"="); ok {
		broker, line, _ = strings.Cut(broker, " ")
		known := []rabbittest.Version{rabbittest.Version4, rabbittest.Version42, rabbittest.VersionNewest}
		if !slices.Contains(known, rabbittest.Version(broker)) {
			t.Errorf("the broker is %q, want one of %q", broker, known)
		}
	}

	switch {
	case line == "go test ./...":
		// The step that runs this test is that command.
	case strings.HasPrefix(line, "go run golang.org/x/vuln/"):
		// It needs the vulnerability database on the internet.
	case strings.HasPrefix(line, "go run ./cmd/headerglass "):
		// TestNodeManualCommandsRun starts it, and waits until it is ready.
	case strings.HasPrefix(line, "go run ./cmd/check"):
		// It checks the flags and the names of steps first. At the end of the line, -list could be part of a comment.
		w.run(t, w.checkout, strings.Replace(line, "./cmd/check", "./cmd/check -list", 1))
	case strings.HasPrefix(line, "go build "):
		w.run(t, w.checkout, strings.Replace(line, "go build", `go build -o "$SCRATCH/built"`, 1))
	case line == "go clean -testcache":
		w.run(t, w.scratch, `GOCACHE="$SCRATCH/cache" `+line) // the developer's own results stay
	case strings.HasPrefix(line, "go tool "):
		w.run(t, w.scratch, line)
	case strings.HasPrefix(line, "go test "):
		w.tryTests(t, line)
	default:
		t.Errorf("there is no rule for running %q", line)
	}
}

// tryTests requires that the command selects a test, because go test succeeds if -run matches none.
func (w workspace) tryTests(t *testing.T, line string) {
	command := strings.Replace(line, "go test", fmt.Sprintf(`go test -vet=off -count=1 -v -exec 'sh "%s"'`, w.wrapper), 1)
	want := "\n--- PASS: Test"
	if slowCommand.MatchString(line) {
		if !strings.Contains(line, " -run ") {
			t.Fatalf("%s has no -run to turn into -list", line)
		}
		command = strings.Replace(command, " -run ", " -list ", 1)
		want = "\nTest"
	}

	if out := w.run(t, w.checkout, command); !strings.Contains("\n"+out, want) {
		t.Errorf("%s selects no test:\n%s", line, out)
	}
}

// run gives a line to the shell, without the variables by which cmd/check selects tests.
func (w workspace) run(t *testing.T, dir, line string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", line) // #nosec G204 -- the manual's
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "HEADERGLASS_") })
	cmd.Env = append(cmd.Env, "CHECKOUT="+w.checkout, "SCRATCH="+w.scratch)

	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}
