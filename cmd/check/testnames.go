package main

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// testFunctions returns the names of the functions in test files that start with prefix, by
// package directory.
func testFunctions(prefix string) (map[string][]string, error) {
	return findInTests(regexp.MustCompile(`(?m)^func (` + regexp.QuoteMeta(prefix) + `\w*)\(`))
}

// journeys returns the names of the tests that begin with a call of testtier.Journey, by package directory.
func journeys() (map[string][]string, error) {
	return findInTests(regexp.MustCompile(`(?m)^func (Test\w*)\(.*\{\s+testtier\.Journey\(`))
}

// findInTests returns the first group of each match in a test file, by package directory.
func findInTests(declaration *regexp.Regexp) (map[string][]string, error) {
	files, err := sourceFiles(".go")
	if err != nil {
		return nil, err
	}
	names := map[string][]string{}
	for _, file := range files {
		if !strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(filepath.Clean(file))
		if err != nil {
			return nil, err
		}
		for _, match := range declaration.FindAllSubmatch(text, -1) {
			dir := "./" + filepath.ToSlash(filepath.Dir(file))
			names[dir] = append(names[dir], string(match[1]))
		}
	}
	return names, nil
}

// packagesWith returns the packages that have a test whose name starts with prefix.
func packagesWith(prefix string) ([]string, error) {
	names, err := testFunctions(prefix)
	return slices.Sorted(maps.Keys(names)), err
}
