package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// exporting runs the command and returns its exit code and what it said.
func exporting(t *testing.T, args ...string) (code int, said string) {
	t.Helper()
	var out bytes.Buffer
	code = run(t.Context(), append([]string{"export"}, args...), stdio{strings.NewReader(""), &out, &out, testEnv()})
	return code, out.String()
}

// Messages go from form to form and are the same in the end.
func TestExport(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := func(name string) string { return filepath.Join(dir, name) }
	lines := exportedLine("a") + exportedLine("b") + exportedLine("c")
	if err := os.WriteFile(file("first.jsonl"), []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ from, to, said string }{
		{"first.jsonl", "rows.parquet", "3 messages in "},
		{"rows.parquet", "folders.zip", "3 messages in "},
		{"folders.zip", "packets.pcapng", "3 messages in "},
		{"packets.pcapng", "last.jsonl", "3 messages in "},
		{"last.jsonl", "cells.csv", "3 messages in "},
	} {
		t.Run(step.to, func(t *testing.T) {
			if code, said := exporting(t, "--out", file(step.to), file(step.from)); code != exitOK ||
				!strings.Contains(said, step.said) {
				t.Fatalf("exit code %d: %s", code, said)
			}
		})
	}
	last, err := os.ReadFile(file("last.jsonl"))
	if err != nil || strings.Count(string(last), "\n") != 3 || strings.Count(string(last), "2026-03-01T12:00:00.0") != 3 {
		t.Errorf("%v: %s", err, last)
	}
	cells, err := os.ReadFile(file("cells.csv"))
	if err != nil || strings.Count(string(cells), "\n") != 4 || !strings.HasPrefix(string(cells), "seq,received,") {
		t.Errorf("%v: %s", err, cells)
	}
	// Of two sources each line says which one it is from.
	code, said := exporting(t, "--out", file("two.csv"), "--q", "$routing_key = b", file("first.jsonl"), file("rows.parquet"))
	cells, err = os.ReadFile(file("two.csv"))
	if code != exitOK || err != nil || !strings.Contains(said, "2 messages in ") ||
		!strings.Contains(string(cells), "\nfirst.jsonl,2,") || !strings.Contains(string(cells), "\nrows.parquet,2,") {
		t.Errorf("exit code %d, %v: %s\n%s", code, err, said, cells)
	}
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != 7 {
		t.Errorf("%v: %d files, want 7: none is left over", err, len(entries))
	}
}

func TestExportRefuses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	source, there, broken := filepath.Join(dir, "a.jsonl"), filepath.Join(dir, "there.zip"), filepath.Join(dir, "b.jsonl")
	for name, text := range map[string]string{source: exportedLine("a"), there: "mine", broken: exportedLine("a") + "{"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	none := filepath.Join(dir, "none.parquet")
	for _, tt := range []struct {
		name string
		args []string
		code int
		want string
	}{
		{"a file that is there", []string{"--out", there, source}, exitUsage, "already exists; add --overwrite"},
		{"no format", []string{"--out", filepath.Join(dir, "x"), source}, exitUsage, "add --format"},
		{"an unknown format", []string{"--out", none, "--format", "xml", source}, exitUsage, "must be one of"},
		{"a filter that does not read", []string{"--out", none, "--q", "(", source}, exitUsage, "headerglass: -q: "},
		{"a column that does not read", []string{"--out", none, "--cols", "a[", source}, exitUsage, "--cols a["},
		{"no source", []string{"--out", none, filepath.Join(dir, "nothing")}, exitUsage, "nothing"},
		{"a damaged source", []string{"--out", none, broken}, exitFailed, "line 2"},
		{"a folder that is none", []string{"--out", none, dir}, exitUsage, "contains no history"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if code, said := exporting(t, tt.args...); code != tt.code || !strings.Contains(said, tt.want) {
				t.Errorf("exit code %d, want %d: %s", code, tt.code, said)
			}
			if _, err := os.Lstat(none); err == nil {
				t.Error("there is a file")
			}
		})
	}
	if code, said := exporting(t, "--out", there, "--overwrite", source); code != exitOK {
		t.Errorf("exit code %d: %s", code, said)
	}
	if b, err := os.ReadFile(there); err != nil || !bytes.HasPrefix(b, []byte("PK")) {
		t.Errorf("%v: %q is still there", err, b)
	}
}

// An incomplete export stays incomplete from format to format.
func TestIncompleteExportIsIncomplete(t *testing.T) {
	t.Parallel()
	for name, lines := range map[string]string{
		"cut off": exportedLine("a") + `{"missing":2,"reason":"evicted"}` + "\n",
		"limited": strings.TrimSuffix(exportedLine("a"), "}\n") + `,"incomplete":"incomplete (limit): only the newest 1 of the matches"}` + "\n",
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			from := filepath.Join(dir, "first.jsonl")
			if err := os.WriteFile(from, []byte(lines), 0o600); err != nil {
				t.Fatal(err)
			}
			for _, to := range []string{"rows.parquet", "folders.zip", "packets.pcapng", "last.jsonl", "cells.csv"} {
				code, out, said := runCLI(t, "", "query", "--count", from)
				if code != exitIncomplete || strings.TrimSpace(out) != "1" || !strings.Contains(said, "incomplete (export)") {
					t.Errorf("query %s: exit code %d, want %d: %s%s", from, code, exitIncomplete, out, said)
				}
				to = filepath.Join(dir, to)
				if code, said := exporting(t, "--out", to, from); code != exitIncomplete {
					t.Fatalf("export %s: exit code %d, want %d: %s", from, code, exitIncomplete, said)
				}
				from = to
			}
		})
	}
}

func TestExport_RefusesAZipThatWouldLoseMessages(t *testing.T) {
	t.Parallel()
	const most = 16_383

	dir := t.TempDir()
	file := writeFile(t, filepath.Join(dir, "many.jsonl"), strings.Repeat(exportedLine("a"), most)+exportedLine("b"))
	for _, out := range []string{filepath.Join(dir, "all.zip"), "-"} {
		if code, said := exporting(t, file, "--out", out, "--format", "zip"); code != exitFailed || !strings.HasPrefix(said, "headerglass: a zip file holds at most") {
			t.Errorf("--out %s: got exit code %d, want %d and only the refusal: %.200s", out, code, exitFailed, said)
		}
	}
	if left := contentsOf(t, dir); len(left) != 1 {
		t.Errorf("got %d files, want only the input", len(left))
	}
	if code, said := exporting(t, file, "--out", filepath.Join(dir, "b.zip"), "-q", "$routing_key = b"); code != exitOK {
		t.Errorf("one match: got exit code %d, want 0: %s", code, said)
	}
}
