package main

import (
	"os"
	"strings"
)

// compilerEnv trades memory for the time that the compiler, the linker and the linters spend on garbage collection.
// It does not change their output. Tests do not get it, because some measure their memory.
func compilerEnv() []string { return []string{"GOGC=400", "GOMEMLIMIT=3GiB"} }

// browserLibraryFlag spares the compiler its largest job, a library that only the browser tests use.
const browserLibraryFlag = "-gcflags=github.com/chromedp/...=" + unoptimized

// shareBuildFlags gives browserLibraryFlag to every go command, including those that linters and tests start, so that
// none compiles the library again.
func shareBuildFlags() error {
	return os.Setenv("GOFLAGS", strings.TrimSpace(os.Getenv("GOFLAGS")+" '"+browserLibraryFlag+"'"))
}
