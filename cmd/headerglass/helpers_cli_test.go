package main

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// byReading is a filter that every message matches. Without one, --count would not read a queue.
const byReading = "--q=$size>=0"

// testEnv is the environment of a command that runs inside the test process. GOMEMLIMIT stops an
// explorer from setting a memory limit, which would apply to every test in the process.
func testEnv(variables ...string) environment {
	return append(environment{"GOMEMLIMIT=off"}, variables...)
}

// asked runs a command that must succeed, and returns its output.
func asked(t *testing.T, input string, args ...string) string {
	t.Helper()
	return askedWith(t, nil, input, args...)
}

// askedWith is asked with environment variables.
func askedWith(t *testing.T, env environment, input string, args ...string) string {
	t.Helper()
	code, out, errs := runCLIWith(t, env, input, args...)
	if code != exitOK {
		t.Fatalf("%q: exit code %d: %s", args, code, errs)
	}
	return out
}

func childCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, os.Args[0], append([]string{"-test.run=^TestChild$", "--"}, args...)...) // #nosec G204 G702 -- this binary
	cmd.Env = append(os.Environ(), "TEST_CHILD=1")
	return cmd
}

func wantSaid(t *testing.T, said string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(said, want) {
			t.Errorf("%q is not in:\n%s", want, said)
		}
	}
}

// dryRun needs no broker.
func dryRun(t *testing.T, args ...string) (code int, said string) {
	t.Helper()
	return dryRunWith(t, nil, args...)
}
