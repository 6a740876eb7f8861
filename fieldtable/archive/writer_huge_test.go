package archive

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestAHugeHeaderEvictsBeforeItIsCopied(t *testing.T) {
	const bound = 32 << 20
	a := New(Config{MaxBytes: bound})
	fill(a, bound)
	huge := &wire.Delivery{Header: make([]byte, 2*hugeHeader)}
	w := a.Writer()

	w.Begin(huge, epoch)
	if got := a.Stats().Bytes; got > bound-2*hugeHeader {
		t.Errorf("the old messages still take %d bytes", got)
	}

	w.Abort()
	put(a, keys("after an abort"), nil)
	w.Begin(huge, epoch)
	last := w.Commit()
	s := a.Snapshot()
	var read uint64
	for range s.Backward(0) {
		read++
	}
	if want := last - s.First() + 1; read != want || read < 3 {
		t.Errorf("%d messages can be read, want %d", read, want)
	}
}
