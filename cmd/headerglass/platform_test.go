package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

func TestPlatformExpandsFiles(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "dumps [1]") + string(filepath.Separator)
	noError(t, os.Mkdir(dir, 0o700))
	for _, name := range []string{"a.jsonl", "b[2].JSONL", "c.zip"} {
		noError(t, os.WriteFile(dir+name, nil, 0o600))
	}

	for _, tc := range []struct {
		on                     platform
		command, pattern, want string
	}{
		{windows, "query", "*.jsonl", "a.jsonl b[2].JSONL"},
		{windows, "replay", "?.*", "a.jsonl c.zip"},
		{windows, "export --out=x", "b[2]*", "b[2].JSONL"},
		{windows, "publish --exchange=x", "*.zip", "c.zip"},
		{windows, "query", "[ab].jsonl", "[ab].jsonl"},
		{windows, "query", "*.csv", "no file matches *.csv"},
		{"linux", "query", "*.jsonl", "*.jsonl"},
	} {
		var c cli
		parser, err := newParser(&c, nil)
		noError(t, err)
		kctx, err := parser.Parse(append(strings.Fields(tc.command), dir+tc.pattern))
		noError(t, err)

		err = tc.on.expandFiles(kctx.Selected())
		got := strings.Join(slices.Concat(c.Query.Sources, c.Replay.Files, c.Export.Sources, c.Publish.Files), " ")
		if err != nil {
			got = err.Error()
		}
		if got = strings.ReplaceAll(got, dir, ""); got != tc.want {
			t.Errorf("%+v: got %s", tc, got)
		}
	}
}

func TestPlatformKnowsAClosedPipe(t *testing.T) {
	t.Parallel()
	for errno, closedOn := range map[syscall.Errno]platform{109: windows, 232: windows, syscall.EPIPE: "linux", syscall.ENOSPC: ""} {
		for _, on := range []platform{windows, "linux"} {
			if got := on.isClosedPipe(&fs.PathError{Op: "write", Err: errno}); got != (on == closedOn) {
				t.Errorf("error %d on %s: got %t", errno, on, got)
			}
		}
	}
}

// openFileWatcher notes whether this process has a file open when something is written. It sees that only on Linux.
type openFileWatcher struct {
	path string
	open bool
}

func (w *openFileWatcher) Write(p []byte) (int, error) {
	descriptors, _ := filepath.Glob("/proc/self/fd/*")
	for _, descriptor := range descriptors {
		target, _ := os.Readlink(descriptor)
		w.open = w.open || strings.HasPrefix(target, w.path)
	}
	return len(p), nil
}

// Windows does not replace an open file.
func TestExportClosesTheInputThatItReplaces(t *testing.T) {
	t.Parallel()
	address, management := brokerWithOneDeadLetter(t)
	file := filepath.Join(t.TempDir(), "a.jsonl")
	if code, _, errs := runCLI(t, "", "export", address, "orders.dlq", "--management", management, "--out", file); code != exitOK {
		t.Fatalf("exit code %d: %s", code, errs)
	}

	var errs strings.Builder
	out := &openFileWatcher{path: file}
	code := run(t.Context(), []string{"export", file, "--out", file, "--overwrite"}, stdio{nil, out, &errs, testEnv()})
	if code != exitOK || out.open {
		t.Errorf("exit code %d, input open: %t: %s", code, out.open, &errs)
	}
	if _, count, _ := runCLI(t, "", "query", file, "--count"); count != "1\n" {
		t.Errorf("the file has %q messages, want 1", count)
	}
}
