//go:build workers

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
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
	*reporter
	fixed string
}

func startWorker(t *testing.T, command []string, url string, topologies []topology) *worker {
	fixed := filepath.Join(t.TempDir(), "fixed")
	args := slices.Concat(command[1:], []string{url, fixed})
	for _, top := range topologies {
		args = append(args, top.name+":"+top.kind+":"+top.key)
	}

	env := []string{"NODE_PATH=" + installed("node_modules")}
	return &worker{reporter: startReporting(t, env, command[0], args...), fixed: fixed}
}

// sendFailing has the worker publish a message on which its handler fails until fix is called.
func (w *worker) sendFailing(t *testing.T, topology, task string) {
	noError(t, os.RemoveAll(w.fixed))
	_, err := fmt.Fprintln(w.input, topology, task)
	noError(t, err)
}

func (w *worker) fix(t *testing.T) { noError(t, os.WriteFile(w.fixed, nil, 0o600)) }
