package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// compilerEnv trades memory for the time that the compiler, the linker and the linters spend on garbage collection.
// It does not change their output. Tests do not get it, because some measure their memory.
func compilerEnv() []string { return []string{"GOGC=400", "GOMEMLIMIT=3GiB"} }

// browserLibraryFlag spares the compiler its largest job, a library that only the browser tests use.
const browserLibraryFlag = "-gcflags=github.com/chromedp/...=" + unoptimized

// buildFlags shorten the compilation. Of those that match a package, the last one counts.
func (o options) buildFlags() []string {
	if o != (options{}) {
		return []string{browserLibraryFlag}
	}

	// The default tier measures no speed, and often starts with a cold cache.
	flags := []string{"-gcflags=github.com/...=-dwarf=false", browserLibraryFlag}
	for _, rarelyRun := range []string{
		module + "/cmd/...", "github.com/Azure/...", "github.com/Shopify/...", "github.com/rs/...", "github.com/getkin/...",
		"google.golang.org/protobuf/...", "golang.org/x/tools/...", "go.yaml.in/...",
	} {
		flags = append(flags, "-gcflags="+rarelyRun+"="+unoptimized)
	}
	return flags
}

// shareBuildFlags gives the flags to every go command, including those that linters and tests start, so that none
// compiles a package again.
func shareBuildFlags(flags []string) error {
	// The variable hides what go env -w has stored, so that is read first.
	configured, err := exec.Command("go", "env", "GOFLAGS").Output()
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}

	quoted := "'" + strings.Join(flags, "' '") + "'"
	return os.Setenv("GOFLAGS", quoted+" "+strings.TrimSpace(string(configured)))
}
