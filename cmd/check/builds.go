package main

import (
	"context"
	"fmt"
	"io"
	"strings"
)

// releaseFlags are the compiler's flags in .goreleaser.yaml. With the same flags, the step release
// finds every package in the build cache and only links.
const releaseFlags = "-trimpath, -gcflags=all=-dwarf=false"

// checkBuilds compiles every package for every platform of a release. It links nothing, because the
// step release links the program for the same platforms.
func checkBuilds(ctx context.Context, out io.Writer) error {
	args := append([]string{"list", "-export", "-f", "{{/* print only errors */}}"}, strings.Split(releaseFlags, ", ")...)
	args = append(args, browserLibraryFlag, "./...")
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
