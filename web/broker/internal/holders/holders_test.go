package holders

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyOtherLiveReadersCount(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "queue")
	var self, other, crashed Holder
	expect := func(want uint64, wantUsed bool) {
		t.Helper()
		if got, used := self.Others(dir); got != want || used != wantUsed {
			t.Fatalf("got %d, %t, want %d, %t", got, used, want, wantUsed)
		}
	}
	expect(0, false)

	for h, n := range map[*Holder]int{&self: 1, &other: 20, &crashed: 300} {
		if err := h.Hold(dir, n); err != nil {
			t.Fatal(err)
		}
	}
	expect(320, true)
	crashed.unlock()
	expect(20, true)
	other.Release()
	expect(0, true)

	self.Release()
	if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
