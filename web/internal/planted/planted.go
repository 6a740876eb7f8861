// Package planted tests a simulation by planting bugs in the code under test. A simulation that cannot fail proves nothing.
//
// Compiling a large package takes much longer than catching a bug in it. So all bugs go into one test binary, each as a
// changed copy of its function, and an environment variable switches one of them on.
package planted

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const switchEnv = "HEADERGLASS_PLANTED_BUG"

// Bug replaces Right, which File must have once and inside a function, with Wrong. File is relative to the test's package.
type Bug struct{ Name, File, Right, Wrong string }

// Suite is the bugs of one simulation.
type Suite struct {
	Bugs   []Bug
	Tests  string         // selects the simulation, as -run does
	Caught *regexp.Regexp // matches its complaint; the groups are logged
}

// Check fails if a bug no longer fits the source. With run, it also requires the simulation to catch each bug.
func (s Suite) Check(t *testing.T, run bool) {
	t.Helper()
	sources, err := s.sources()
	if err != nil {
		t.Fatal(err)
	}
	if !run {
		return
	}

	binary := build(t, sources)
	for _, bug := range s.Bugs {
		t.Run(bug.Name, func(t *testing.T) {
			simulation := exec.CommandContext(t.Context(), binary, "-test.failfast", "-test.run", s.Tests) // #nosec G204 -- just built
			simulation.Env = append(os.Environ(), switchEnv+"="+bug.Name)
			out, err := simulation.CombinedOutput()

			complaint := s.Caught.FindStringSubmatch(string(out))
			if err == nil || complaint == nil {
				t.Fatalf("the simulation has not caught it:\n%s", out)
			}
			t.Log(strings.Join(complaint[1:], ": "))
		})
	}
}

// sources returns the text of each file with its bugs planted.
func (s Suite) sources() (map[string]string, error) {
	byFile := map[string][]Bug{}
	for _, bug := range s.Bugs {
		byFile[bug.File] = append(byFile[bug.File], bug)
	}

	sources := map[string]string{}
	for file, bugs := range byFile {
		text, err := os.ReadFile(filepath.Clean(file))
		if err != nil {
			return nil, err
		}
		sources[file], err = plant(string(text), bugs)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	return sources, nil
}

// plant starts each function that has a bug with a branch into the changed copy of its body.
func plant(source string, bugs []Bug) (string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	text := func(from, to token.Pos) string { return source[from-file.FileStart : to-file.FileStart] }

	var out strings.Builder
	copied := file.Name.End()
	out.WriteString(text(file.FileStart, copied) + `; import plantedos "os"`)

	found := map[Bug]bool{}
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || function.Body == nil {
			continue
		}
		out.WriteString(text(copied, function.Body.Lbrace+1))
		copied = function.Body.Lbrace + 1

		results := text(function.Type.Params.End(), function.Body.Pos())
		body := text(function.Body.Pos(), function.Body.End())
		for _, bug := range bugs {
			if strings.Contains(body, bug.Right) {
				out.WriteString(bug.branch(results, body))
				found[bug] = true
			}
		}
	}
	out.WriteString(text(copied, file.FileEnd))

	for _, bug := range bugs {
		if !found[bug] || strings.Count(source, bug.Right) != 1 {
			return "", fmt.Errorf("the bug %q needs %q once, inside a function", bug.Name, bug.Right)
		}
	}
	return out.String(), nil
}

// branch calls the changed body as a closure, which keeps its labels and named results apart from the original's.
func (b Bug) branch(results, body string) string {
	call := "func()" + results + strings.Replace(body, b.Right, b.Wrong, 1) + "()"
	statements := "return " + call
	if strings.TrimSpace(results) == "" {
		statements = call + "; return"
	}
	return fmt.Sprintf("\nif plantedos.Getenv(%q) == %q { %s }\n", switchEnv, b.Name, statements)
}

// build compiles the tests of the current package with these sources in place of their files.
func build(t *testing.T, sources map[string]string) (binary string) {
	t.Helper()
	replacements := map[string]string{}
	for file, text := range sources {
		replacements[file] = filepath.Join(t.TempDir(), filepath.Base(file))
		if err := os.WriteFile(replacements[file], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	overlay := filepath.Join(t.TempDir(), "overlay.json")
	mapping, err := json.Marshal(map[string]any{"Replace": replacements})
	if err = errors.Join(err, os.WriteFile(overlay, mapping, 0o600)); err != nil {
		t.Fatal(err)
	}

	binary = filepath.Join(t.TempDir(), "planted.exe") // Windows needs the extension
	// #nosec G204 -- the test's own files
	out, err := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", overlay, "-o", binary).CombinedOutput()
	if err != nil {
		t.Fatalf("compile the planted bugs: %v\n%s", err, out)
	}
	return binary
}
