package main

import (
	"context"
	"io"
	"maps"
	"slices"
)

// precompile fills the build cache for the steps newest, race and fuzz, whose flags change every package of the
// module. Otherwise each would begin by compiling, though the tests before it leave CPU time unused.
func precompile(ctx context.Context, out io.Writer) error {
	raced, err := concurrentPackages()
	if err != nil {
		return err
	}
	if err := compileTests(ctx, out, raceBuildFlags(), raced...); err != nil {
		return err
	}

	targets, err := testFunctions("Fuzz")
	if err != nil {
		return err
	}
	return compileTests(ctx, out, []string{fuzzBuildFlag}, slices.Sorted(maps.Keys(targets))...)
}

// compileTests compiles the packages with their tests, and links nothing.
func compileTests(ctx context.Context, out io.Writer, flags []string, packages ...string) error {
	list := []string{"list", "-export", "-deps", "-test", "-f", "{{/* print only errors */}}"}
	return run(ctx, out, compilerEnv(), "go", slices.Concat(list, flags, packages)...)
}
