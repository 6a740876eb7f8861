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
	files, err := sourceFiles(".go")
	if err != nil {
		return nil, err
	}
	declaration := regexp.MustCompile(`(?m)^func (` + regexp.QuoteMeta(prefix) + `\w*)\(`)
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
