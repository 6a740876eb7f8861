package main

import (
	"context"
	"fmt"
	"io"
	"slices"
)

// releaseFlags are the compiler's flags in .goreleaser.yaml. The steps build and release both turn optimization off,
// which saves a third of their time. With the same flags, release finds every package in the build cache and only links.
const (
	releaseFlags      = `-trimpath, '-gcflags=all={{ envOrDefault "` + releaseGCFlagsEnv + `" "-dwarf=false" }}'`
	releaseGCFlagsEnv = "RELEASE_GCFLAGS"
)

func crossBuildFlags() []string { return []string{"-trimpath", "-gcflags=all=" + unoptimized} }

// checkBuilds compiles every package for every platform of a release. It links nothing, because the
// step release links the program for the same platforms.
func checkBuilds(ctx context.Context, out io.Writer) error {
	list := []string{"list", "-export", "-f", "{{/* print only errors */}}"}
	args := slices.Concat(list, crossBuildFlags(), []string{"./..."})
	for _, goos := range []string{"linux", "darwin", "windows"} {
		for _, arch := range []string{"amd64", "arm64"} {
			fmt.Fprintf(out, "%s/%s\n", goos, arch)
			env := append(compilerEnv(), "GOOS="+goos, "GOARCH="+arch, "CGO_ENABLED=0")
			if err := run(ctx, out, env, "go", args...); err != nil {
				return fmt.Errorf("%s/%s: %w", goos, arch, err)
			}
		}
	}
	return nil
}
