//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A script stands for the test program, since no real run can be made to lose the fuzzer's race.
func TestFuzzTellsItsDeadlineFromAFind(t *testing.T) {
	const (
		failed   = "fuzz: elapsed: 2s, execs: 25771 (12345/sec)\n--- FAIL: FuzzX (2.10s)\n"
		timeIsUp = failed + "    context deadline exceeded\nFAIL\n"
		found    = failed + "    context deadline exceeded\n    Failing input written to testdata\nFAIL\n"
		ownError = failed + "    x_test.go:9: context deadline exceeded\nFAIL\n"
		unguided = "warning: fuzzing will run without coverage guidance\n" + timeIsUp
	)
	for _, c := range []struct{ name, log, corpus, want string }{
		{"the time is up", timeIsUp, "true", ""},
		{"a find at the last moment", timeIsUp, "echo out of range; false", "out of range\n"},
		{"a find", found, "true", found},
		{"a deadline of the target", ownError, "true", ownError},
		{"no guidance", unguided, "true", unguided},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			script := fmt.Sprintf("#!/bin/sh\nif [ \"$*\" = '-test.run=^FuzzX$' ]; then %s; else printf %%s '%s'; false; fi\n",
				c.corpus, c.log)
			if err := os.WriteFile(filepath.Join(dir, filepath.Base(dir)+".test"), []byte(script), 0o700); err != nil {
				t.Fatal(err)
			}
			var out strings.Builder
			err := fuzz(t.Context(), &out, dir, dir, "FuzzX", time.Second)
			if out.String() != c.want || (err != nil) != (c.want != "") {
				t.Errorf("printed %q with the error %v, want %q", &out, err, c.want)
			}
		})
	}
}
