package archive

import (
	"fmt"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestRecordedSourcesStayWithTheirMessagesAndAreEvictedWithThem(t *testing.T) {
	const messages = 50_000

	nameOf := func(seq uint64) string {
		if seq%5 == 0 {
			return ""
		}
		return fmt.Sprint("queue-", seq/2)
	}
	a := New(Config{MaxBytes: minMaxBytes})
	w := a.Writer()
	for seq := uint64(1); seq <= messages; seq++ {
		w.SetRecordedSource(nameOf(seq))
		w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0)}, time.Unix(1, 0))
		w.Commit()
	}

	kept := 0
	for m := range a.Snapshot().Forward(0) {
		kept++
		if got, want := m.Origin().RecordedSource(m.Seq()), nameOf(m.Seq()); got != want {
			t.Fatalf("message %d: got %q, want %q", m.Seq(), got, want)
		}
	}
	if runs := len(a.Origin().recordedRuns()); kept == 0 || runs > 3*kept {
		t.Errorf("got %d runs for %d kept messages, want at most three times as many", runs, kept)
	}
}
