package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// fuzzBuildFlag adds the coverage counters of go test -fuzz, but only to the module's own code: everything else is
// compiled already.
const fuzzBuildFlag = "-gcflags=" + module + "/...=-d=libfuzzer -dwarf=false"

// fuzzStep runs every fuzz target in the module for a while, starting from the seeds in the code
// and in testdata.
func fuzzStep(d time.Duration) func(context.Context, io.Writer) error {
	return func(ctx context.Context, out io.Writer) error {
		targets, err := testFunctions("Fuzz")
		if err != nil {
			return err
		}
		if len(targets) == 0 {
			return fmt.Errorf("no fuzz target was found")
		}
		tmp, err := os.MkdirTemp("", "headerglass-fuzz-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(tmp)
		folders := slices.Sorted(maps.Keys(targets))
		build := []string{"test", "-c", "-vet=off", fuzzBuildFlag, "-ldflags", "-s -w", "-o", tmp + "/"}
		if err := run(ctx, out, compilerEnv(), "go", append(build, folders...)...); err != nil {
			return err
		}
		var failed []string
		for _, folder := range folders {
			for _, name := range targets[folder] {
				fmt.Fprintf(out, "%s %s\n", folder, name)
				if err := fuzz(ctx, out, tmp, folder, name, d); err != nil {
					failed = append(failed, name)
				}
			}
		}
		if len(failed) > 0 {
			return fmt.Errorf("failed: %s", strings.Join(failed, ", "))
		}
		return nil
	}
}

// fuzz runs one target of the folder's test program in tmp.
func fuzz(ctx context.Context, out io.Writer, tmp, folder, name string, d time.Duration) error {
	test := func(args ...string) ([]byte, error) {
		program := filepath.Join(tmp, filepath.Base(folder)+".test")
		cmd := newCommand(ctx, program, args...)
		defer addCPUTime(ctx, cmd)
		cmd.Dir = folder // an input that fails is written into its testdata
		return cmd.CombinedOutput()
	}
	log, err := test("-test.run=^$", "-test.fuzz=^"+name+"$", "-test.fuzztime="+d.String(),
		"-test.fuzzminimizetime=10x", "-test.fuzzcachedir="+filepath.Join(tmp, "found", folder))
	switch {
	case bytes.Contains(log, []byte("without coverage guidance")):
		err = errors.New("go test -c has left out what fuzzing is guided by")
	case bytes.Contains(log, []byte("no fuzz tests to fuzz")):
		err = errNoTestRan
	case err != nil && fuzzTimeIsUp.Match(log):
		// An input that was being minimized at that moment is in testdata, but not in the log.
		log, err = test("-test.run=^" + name + "$")
	}
	if err != nil {
		_, _ = out.Write(log)
	}
	return err
}

// fuzzTimeIsUp matches the end of a run that took its whole time and has no other complaint. Before
// Go 1.27 the fuzzer now and then reports that as a failure (go.dev/issue/75804).
var fuzzTimeIsUp = regexp.MustCompile(`(?m)^--- FAIL: \w+ \(\S+\)\n +context deadline exceeded\nFAIL\n\z`)
