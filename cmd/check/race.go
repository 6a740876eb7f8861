package main

import (
	"context"
	"io"
	"slices"
)

// raceEnv removes the second that a program under the race detector sleeps before it exits. It also has the detector
// clear up to 64 MiB of shadow memory in place: mapping it anew costs a page fault for each page of a large buffer.
const raceEnv = "GORACE=atexit_sleep_ms=0 clear_shadow_mmap_threshold=67108864"

// crashTests matches the names of crash matrices, which are too slow under the race detector.
const crashTests = `(WhenKilled|Kills)$`

// raceFlags are the flags of go test for the race detector. The steps race and newest both use
// them, and so share their compilation.
func raceFlags() []string { return append(raceBuildFlags(), "-timeout", "45m") }

func raceBuildFlags() []string {
	flags := []string{"-race", browserLibraryFlag}
	// These libraries only compute, and instrumenting them would take much of the step's time.
	for _, library := range []string{
		"regexp/...", "compress/...", "github.com/klauspost/compress/...", "github.com/alecthomas/kong", "github.com/yuin/goldmark/...",
		"github.com/tdewolff/...", "golang.org/x/net/html/...",
	} {
		flags = append(flags, "-gcflags="+library+"=-race=false")
	}
	return flags
}

// checkRaces leaves out the browser tests, whose time goes into Chromium, the crash matrices, and
// the tests of other RabbitMQ versions and of PowerShell. The step newest runs the TestNode tests under the detector.
//
// Generated tests get their few cases. The step test runs all of them, and further seeds mostly repeat the same goroutines.
func checkRaces(ctx context.Context, out io.Writer) error {
	packages, err := concurrentPackages()
	if err != nil {
		return err
	}

	env := []string{requireEnv, withoutEnv + "=browser,versions,pwsh", casesEnv + "=few", raceEnv}
	selection := []string{"-p", "3", "-skip", crashTests + "|^" + nodeTest}
	return goTest(ctx, out, env, slices.Concat(raceFlags(), selection, packages)...)
}
