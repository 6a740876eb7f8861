package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/tools/cover"
)

// checkCoverage measures which share of the program's handwritten statements the lower tiers execute. It compiles every
// package anew, so no tier includes it.
func checkCoverage(ctx context.Context, out io.Writer) (err error) {
	dir, err := os.MkdirTemp("", "headerglass-coverage-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	profile := filepath.Join(dir, "profile")

	const ownPackages = "{{if and .Module .Module.Main}}{{.ImportPath}}{{end}}"
	listed, err := newCommand(ctx, "go", "list", "-deps", "-f", ownPackages, "./cmd/headerglass").Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	packages := strings.Join(strings.Fields(string(listed)), ",")

	covered := coverage{}
	var misses []error
	for _, tests := range []struct {
		name    string
		run     func(context.Context, io.Writer, ...string) error
		minimum float64
	}{
		{"the fast tests", runFastTests, 85},
		{"the fast tests and the journeys", runJourneys, 88},
	} {
		if err := tests.run(ctx, out, "-count", "1", "-coverpkg", packages, "-coverprofile", profile); err != nil {
			return err
		}
		files, err := cover.ParseProfiles(profile)
		if err != nil {
			return err
		}
		covered.add(files)

		fmt.Fprintf(out, "%s cover %.1f %% of the handwritten statements\n", tests.name, covered.percent())
		if covered.percent() < tests.minimum {
			misses = append(misses, fmt.Errorf("%s cover less than %v %%", tests.name, tests.minimum))
		}
	}
	return errors.Join(misses...)
}

// coverage says for each handwritten block whether any test has executed it.
type coverage map[block]bool

type block struct {
	file                     string
	line, column, statements int
}

func (c coverage) add(files []*cover.Profile) {
	for _, file := range files {
		if strings.HasSuffix(file.FileName, "_templ.go") {
			continue
		}
		for _, b := range file.Blocks {
			key := block{file.FileName, b.StartLine, b.StartCol, b.NumStmt}
			c[key] = c[key] || b.Count > 0
		}
	}
}

func (c coverage) percent() float64 {
	var all, executed int
	for b, covered := range c {
		all += b.statements
		if covered {
			executed += b.statements
		}
	}
	return 100 * float64(executed) / float64(max(all, 1))
}
