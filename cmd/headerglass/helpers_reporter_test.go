package main

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// reporter is a running program of testdata/workers or testdata/tutorials. It stops at the end of its input.
type reporter struct {
	input   io.WriteCloser
	reports chan string
}

// reportPrefix tells a worker's reports from what its framework logs.
const reportPrefix = "report: "

// startReporting returns when the program has reported "ready".
func startReporting(t *testing.T, env []string, program string, args ...string) *reporter {
	w := &reporter{reports: make(chan string, 1000)}
	cmd := exec.CommandContext(t.Context(), program, args...) // #nosec G204 G702 -- the check's own
	cmd.Env = append(os.Environ(), env...)
	var err error
	w.input, err = cmd.StdinPipe()
	noError(t, err)
	output, err := cmd.StdoutPipe()
	noError(t, err)
	cmd.Stderr = cmd.Stdout
	noError(t, cmd.Start())
	var log strings.Builder
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer close(w.reports)
		for lines := bufio.NewScanner(output); lines.Scan(); {
			log.WriteString(lines.Text() + "\n")
			if report, ok := strings.CutPrefix(lines.Text(), reportPrefix); ok {
				w.reports <- report
			}
		}
	}()
	t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has killed it
		<-ended
		if t.Failed() {
			t.Logf("the worker's output ends with:\n%s", log.String()[max(0, log.Len()-8000):])
		}
	})
	w.expect(t, "ready", 1)
	return w
}

// next returns the next report, or "" if the worker has ended.
func (w *reporter) next(t *testing.T, want string) string {
	t.Helper()
	select {
	case report := <-w.reports:
		return report
	case <-time.After(hangTimeout):
		t.Fatalf("the worker reports nothing, want %q", want)
		return ""
	}
}

func (w *reporter) expect(t *testing.T, want string, times int) {
	t.Helper()
	for i := range times {
		if got := w.next(t, want); got != want {
			t.Fatalf("the worker reports %q, want %q (%d of %d)", got, want, i+1, times)
		}
	}
}

// stop checks that the handler has not run more often than the test expected.
func (w *reporter) stop(t *testing.T) {
	noError(t, w.input.Close())
	w.expect(t, "", 1)
}
