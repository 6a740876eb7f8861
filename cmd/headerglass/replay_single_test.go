package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReplaySingle(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first, second := filepath.Join(dir, "first.jsonl"), filepath.Join(dir, "second.jsonl")
	for name, text := range map[string]string{first: exportedLine("a") + exportedLine("b"), second: exportedLine("c")} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	several := replayFiles(t, first, second)
	several.awaitReplayed(t)
	if said := string(get(t, several.site+"/m/1", http.StatusNotFound)); !strings.Contains(said, "replay --single") {
		t.Errorf("the 404 says: %s", said)
	}
	third := get(t, several.site+"/s/second.jsonl/m/1/content-header.bin", http.StatusOK)
	several.end(t)

	one := replayFiles(t, "--single", first, second)
	one.awaitReplayed(t)
	get(t, one.site+"/m/1", http.StatusOK)
	if got := get(t, one.site+"/m/3/content-header.bin", http.StatusOK); string(got) != string(third) {
		t.Errorf("message 3 is %q, want %q", got, third)
	}
	if code, log := one.end(t); code != exitOK {
		t.Errorf("exit code %d: %s", code, log)
	}
}
