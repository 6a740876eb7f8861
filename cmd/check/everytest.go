package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// checkEveryTestRan ends a run of all steps. Steps select their tests by name, package and build tag, so a test that
// is renamed or moved could drop out of every step without failing one.
func checkEveryTestRan(results []result) result {
	checked := result{step: step{name: "every test"}}
	missed, err := testsOfReleaseCheck()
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

// testsOfReleaseCheck returns "package Test" for each test of this platform, except those that need -soak.
func testsOfReleaseCheck() ([]string, error) {
	platform := build.Default
	platform.BuildTags = slices.DeleteFunc(strings.Split(allTags, ","), func(tag string) bool { return tag == "soak" })

	files, err := sourceFiles(".go")
	if err != nil {
		return nil, err
	}

	var tests []string
	for _, file := range files {
		if !strings.HasSuffix(file, "_test.go") || strings.Contains(file, "testdata") {
			continue
		}
		names, err := testsInFile(platform, file)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			tests = append(tests, path.Join(module, filepath.ToSlash(filepath.Dir(file)))+" "+name)
		}
	}
	return tests, nil
}

// testsInFile parses the file, because a string in a test can hold the source of another.
func testsInFile(platform build.Context, file string) (names []string, err error) {
	if built, err := platform.MatchFile(filepath.Split(file)); !built {
		return nil, err
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	for _, declaration := range parsed.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || function.Recv != nil {
			continue
		}
		if name := function.Name.Name; strings.HasPrefix(name, "Test") && name != "TestMain" && name != sparkTest {
			names = append(names, name)
		}
	}
	return names, nil
}
