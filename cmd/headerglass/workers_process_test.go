//go:build workers

package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// installed returns a path in the directory that the step "workers" of cmd/check fills.
func installed(path ...string) string {
	return filepath.Join(os.Getenv("HEADERGLASS_VENV"), filepath.Join(path...))
}

func pythonWorker(script string) []string {
	return []string{installed("bin", "python"), "testdata/workers/" + script}
}

func javaWorker(source string) []string {
	return []string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto", "-cp", installed("spring", "*"), "testdata/workers/" + source}
}

// worker is a running program of testdata/workers. It serves all topologies of its framework, because starting it
// costs more than the tests do.
//
// Its arguments are the broker's URL, the path of a file, and NAME:KIND:KEY for each topology. It reports "ready"
// once it has declared its queues. For each line "NAME TASK" of its input it publishes a message. Its handler fails
// unless the file exists, and reports "NAME failed" or "NAME succeeded". It stops at the end of its input.
type worker struct {
	input   io.WriteCloser
	reports chan string
	fixed   string
}

// reportPrefix tells a worker's reports from what its framework logs.
const reportPrefix = "report: "

func startWorker(t *testing.T, command []string, url string, topologies []topology) *worker {
	dir := t.TempDir()
	w := &worker{reports: make(chan string, 1000), fixed: filepath.Join(dir, "fixed")}
	args := slices.Concat(command[1:], []string{url, w.fixed})
	for _, top := range topologies {
		args = append(args, top.name+":"+top.kind+":"+top.key)
	}
	cmd := exec.CommandContext(t.Context(), command[0], args...) // #nosec G204 G702 -- the check's own
	cmd.Env = append(os.Environ(), "NODE_PATH="+installed("node_modules"))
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
func (w *worker) next(t *testing.T, want string) string {
	t.Helper()
	select {
	case report := <-w.reports:
		return report
	case <-time.After(hangTimeout):
		t.Fatalf("the worker reports nothing, want %q", want)
		return ""
	}
}

func (w *worker) expect(t *testing.T, want string, times int) {
	t.Helper()
	for i := range times {
		if got := w.next(t, want); got != want {
			t.Fatalf("the worker reports %q, want %q (%d of %d)", got, want, i+1, times)
		}
	}
}

// sendFailing has the worker publish a message on which its handler fails until fix is called.
func (w *worker) sendFailing(t *testing.T, topology, task string) {
	noError(t, os.RemoveAll(w.fixed))
	_, err := fmt.Fprintln(w.input, topology, task)
	noError(t, err)
}

func (w *worker) fix(t *testing.T) { noError(t, os.WriteFile(w.fixed, nil, 0o600)) }

// stop checks that the handler has not run more often than the test expected.
func (w *worker) stop(t *testing.T) {
	noError(t, w.input.Close())
	w.expect(t, "", 1)
}
