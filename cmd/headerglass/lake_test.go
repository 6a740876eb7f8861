package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// What an explorer shows is in its lake once it has ended, each source in a folder of its own, and
// another one reads it from there.
func TestLake(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first, second := filepath.Join(dir, "first.jsonl"), filepath.Join(dir, "second.jsonl")
	for name, text := range map[string]string{first: exportedLine("a") + exportedLine("b"), second: exportedLine("c")} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	folder := filepath.Join(dir, "lake")
	r := replayFiles(t, "--lake", folder, first, second)
	r.awaitReplayed(t)
	if metrics := string(get(t, r.site+"/metrics", http.StatusOK)); !strings.Contains(metrics,
		`headerglass_lake_failing{source="first.jsonl"} 0`) {
		t.Error("the metrics do not tell of the lake")
	}
	if code, log := r.end(t); code != exitOK {
		t.Fatalf("exit code %d: %s", code, log)
	}
	files, err := filepath.Glob(filepath.Join(folder, "source=*", "date=2026-03-01", "hour=12", "*.parquet"))
	if err != nil || len(files) != 2 {
		t.Fatalf("%v: the lake has %q", err, files)
	}
	out := filepath.Join(dir, "all.csv")
	if code, said := exporting(t, append(files, "--out", out)...); code != exitOK {
		t.Fatalf("exit code %d: %s", code, said)
	}
	all, err := os.ReadFile(out)
	if err != nil || strings.Count(string(all), "\n") != 4 {
		t.Errorf("%v: %s", err, all)
	}
}
