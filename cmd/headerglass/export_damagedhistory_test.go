package main

import (
	"os"
	"path/filepath"
	"testing"
)

// A history finds a damaged block only when it is read, which an indexed count does not do.
func TestTheExportOfADamagedHistoryIsMarked(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(storedBy(t, "84886e1"), "indexed", "orders")
	segments, err := filepath.Glob(filepath.Join(dir, "*.seg"))
	noError(t, err)
	content, err := os.ReadFile(segments[0])
	noError(t, err)
	content[len(content)/3] ^= 0xff
	writeFile(t, segments[0], string(content))

	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		file := filepath.Join(t.TempDir(), "saved."+format)
		code, _, said := runCLI(t, "", "export", dir, "--out", file)
		if ofFile, _, _ := runCLI(t, "", "query", file, "--count"); code != exitIncomplete || ofFile != exitIncomplete {
			t.Errorf("%s: export exits with %d, and a query of its file with %d: %s", format, code, ofFile, said)
		}
	}
}
