package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// heldRelease is a release whose files are in testdata/releases.
type heldRelease struct {
	name         string
	indexVersion int // 0 if it wrote no index
}

// releasesSince returns the release first and all later ones, oldest first. A test names the release that introduced
// what it checks, and so covers each release that is added here.
func releasesSince(t *testing.T, first string) []heldRelease {
	t.Helper()
	all := []heldRelease{
		{"e44430a", 0},
		{"b182346", 0},
		{"faf471e", 2},
		{"2abac08", 4},
		{"19136d8", 5},
		{"6dc49e1", 6},
		{"694f3ea", 7},
		{"fee19a8", 8},
		{"84886e1", 9},
		{"abe6269", 11},
		{"c38b438", 11},
		{"b2365a8", 15},
	}

	i := slices.IndexFunc(all, func(r heldRelease) bool { return r.name == first })
	if i < 0 {
		t.Fatalf("got the release %s, want one of %v", first, all)
	}
	return all[i:]
}

// forReleasesSince runs a test, in parallel, for the release first and all later ones.
func forReleasesSince(t *testing.T, first string, test func(t *testing.T, release string)) {
	t.Parallel()
	for _, release := range releasesSince(t, first) {
		t.Run(release.name, func(t *testing.T) {
			t.Parallel()
			test(t, release.name)
		})
	}
}

var releaseBinary = flag.String("release.binary", "", "start this binary, to check what a release does")

// startReleased starts the program that -release.binary names, or else this one.
func startReleased(t *testing.T, env []string, args ...string) *child {
	t.Helper()
	return startChildWith(t, func(cmd *exec.Cmd) {
		cmd.Env = append(cmd.Env, env...)
		if *releaseBinary != "" {
			cmd.Path, cmd.Args = *releaseBinary, append([]string{*releaseBinary}, args...)
		}
	}, args...)
}

// storedBy unpacks the files that a release wrote; see testdata/releases/README.md.
func storedBy(t *testing.T, release string) string {
	t.Helper()
	packed, err := fs.ReadFile(os.DirFS("testdata/releases"), release+".tar.gz")
	noError(t, err)
	unzipped, err := gzip.NewReader(bytes.NewReader(packed))
	noError(t, err)
	root, err := os.OpenRoot(t.TempDir())
	noError(t, err)
	defer func() { noError(t, root.Close()) }()
	for files := tar.NewReader(unzipped); ; {
		f, err := files.Next()
		if errors.Is(err, io.EOF) {
			return root.Name()
		}
		noError(t, err)
		if f.Typeflag == tar.TypeReg {
			data, err := io.ReadAll(files)
			noError(t, errors.Join(err, root.MkdirAll(filepath.Dir(f.Name), 0o700)))
			noError(t, root.WriteFile(f.Name, data, 0o600))
		}
	}
}

// moveHistoryTo makes a release's history of the queue orders that of the test's broker. Only a start on a history's own
// broker reads its state files.
func moveHistoryTo(t *testing.T, dir, address, vhost string) {
	t.Helper()
	const name = "orders/manifest.json"
	origin := fmt.Sprintf(`"origin": {"nodes": [%q], "vhost": %q, "queue": "orders"}`, address, vhost)
	writeFile(t, filepath.Join(dir, name), regexp.MustCompile(`"origin": \{[^}]*\}`).ReplaceAllString(contentsOf(t, dir)[name], origin))
}

func readJSONL(t *testing.T, dir, name string) (messages []storedMessage) {
	t.Helper()
	data, err := fs.ReadFile(os.DirFS(dir), name)
	noError(t, err)
	for line := range bytes.Lines(data) {
		var m storedMessage
		noError(t, json.Unmarshal(line, &m))
		messages = append(messages, m)
	}
	return messages
}

func exportOf(t *testing.T, path string, flags ...string) []storedMessage {
	t.Helper()
	dir := t.TempDir()
	args := append([]string{"export", "--out", filepath.Join(dir, "x.jsonl"), path}, flags...)
	code, _, said := runCLI(t, "", args...)
	if code != exitOK || strings.Contains(said, "damaged") {
		t.Fatalf("export %s: exit code %d: %s", path, code, said)
	}
	return readJSONL(t, dir, "x.jsonl")
}
