package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A new file with the name of a deleted one would escape the linters.
func TestOlderFilesExist(t *testing.T) {
	for line := range strings.Lines(olderFiles) {
		if file := strings.TrimSpace(line); !strings.HasPrefix(file, "#") {
			if _, err := os.Stat(filepath.Join("..", "..", file)); err != nil {
				t.Errorf("older.txt lists %s, which is gone: remove that line", file)
			}
		}
	}
}

func TestEachCheckoutHasItsOwnLintCache(t *testing.T) {
	for _, variable := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(variable, t.TempDir())
	}
	cacheOf := func(checkout string) string {
		t.Chdir(checkout)
		cache, err := lintCache()
		if err != nil {
			t.Fatal(err)
		}
		return cache
	}

	checkout := t.TempDir()
	first := cacheOf(checkout)
	if other := cacheOf(t.TempDir()); other == first {
		t.Errorf("two checkouts share %s, want a cache for each", first)
	}
	if again := cacheOf(checkout); again != first {
		t.Errorf("the second run uses %s, want the first run's %s", again, first)
	}
}
