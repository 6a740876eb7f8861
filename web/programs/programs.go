// Package programs finds the programs and libraries that tests run. The tests and cmd/check both
// ask it, so they agree on what is missing.
package programs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// Find returns the path of a program. For a library, it returns the interpreter that can load it.
func Find(name string) (string, error) {
	wanted := describe(name)
	problem := fmt.Errorf("%s is not installed", name)

	for _, candidate := range wanted.candidates {
		for _, place := range places(candidate) {
			path, err := exec.LookPath(place)
			if err != nil {
				continue
			}
			if wanted.check != nil {
				err = wanted.check(path)
			}
			if err == nil {
				return path, nil
			}
			problem = fmt.Errorf("%s is not usable: %w", name, err)
		}
	}
	return "", problem
}

// places expands a pattern of paths. A bare name stands for PATH, and then for the directories that
// the PATH of an ordinary user often lacks.
func places(candidate string) []string {
	if filepath.Base(candidate) != candidate {
		matches, _ := filepath.Glob(candidate) // a malformed pattern matches nothing
		return matches
	}

	all := []string{candidate}
	for _, prefix := range []string{"/usr/local", "/usr", "/opt/homebrew", "/opt/local", "/home/linuxbrew/.linuxbrew"} {
		all = append(all, filepath.Join(prefix, "bin", candidate), filepath.Join(prefix, "sbin", candidate))
	}
	return all
}

// Need is Find for a test. A missing program skips the test, or fails it if HEADERGLASS_REQUIRE is 1.
// A program that HEADERGLASS_WITHOUT lists always skips it. Within headerglass, the test is a long one (see testtier).
func Need(tb testing.TB, name string) string {
	tb.Helper()
	testtier.Long(tb)
	testtier.Needs(tb, name)

	// Read in any case, so that the test cache tells strict runs from others.
	required := os.Getenv("HEADERGLASS_REQUIRE") == "1"
	path, err := Find(name)
	if err != nil && required {
		tb.Fatal(err)
	}
	if err != nil {
		tb.Skipf("%v; see go run ./cmd/check -all -only tools", err)
	}
	return path
}
