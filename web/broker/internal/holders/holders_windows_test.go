package holders

import (
	"os"
	"testing"
	"testing/synctest"
)

func TestWindowsHeldFileIsRemovedByTheNextReader(t *testing.T) {
	dir := t.TempDir()
	var first, next Holder
	if err := first.Hold(dir, 5); err != nil {
		t.Fatal(err)
	}

	scanner, err := os.Open(first.file)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(*testing.T) { first.Release() })
	_ = scanner.Close()

	held, _ := next.Others(dir)
	if left, err := os.ReadDir(dir); held != 0 || len(left) != 0 || err != nil {
		t.Errorf("got %d held messages and the files %v, %v, want none", held, left, err)
	}
}
