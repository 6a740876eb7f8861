package main

import (
	"fmt"
	"go/build"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// checkEveryTestRan ends a run of all steps. Steps select their tests by name, package and build tag, so a test that
// is renamed or moved could drop out of every step without failing one.
func checkEveryTestRan(results []result) result {
	checked := result{step: step{name: "every test"}}
	missed, err := testsOfCI()
	if err != nil {
		checked.err = err
		return checked
	}

	total := len(missed)
	for _, r := range results {
		missed = slices.DeleteFunc(missed, func(test string) bool { return slices.Contains(r.ran, test) })
	}
	checked.note = fmt.Sprintf("%d of %d test functions ran", total-len(missed), total)

	if len(missed) > 0 {
		const mostNamed = 10 // a package that does not compile misses hundreds
		checked.err = fmt.Errorf("no step ran %s", strings.Join(missed[:min(len(missed), mostNamed)], ", "))
		checked.failures = []string{"go run ./cmd/check -all"}
	}
	return checked
}

// testsOfCI returns "package Test" for each test of this platform, except those that need -soak.
func testsOfCI() ([]string, error) {
	platform := build.Default
	platform.BuildTags = slices.DeleteFunc(strings.Split(allTags, ","), func(tag string) bool { return tag == "soak" })

	files, err := sourceFiles(".go")
	if err != nil {
		return nil, err
	}
	files = slices.DeleteFunc(files, func(file string) bool {
		built, err := platform.MatchFile(filepath.Split(file))
		return strings.Contains(file, "testdata") || (err == nil && !built)
	})

	byPackage, err := findInFiles(files, regexp.MustCompile(`(?m)^func (Test\w*)\(\w* ?\*testing\.T\)`))
	var tests []string
	for dir, names := range byPackage {
		for _, name := range names {
			if name != sparkTest {
				tests = append(tests, path.Join(module, dir)+" "+name)
			}
		}
	}
	slices.Sort(tests)
	return tests, err
}
