package watch

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/web/sources"
)

// The broker's product, and with it the dialect, is known only after the watcher was made.
func TestWatcher_FollowsTheSourceDialect(t *testing.T) {
	q, dialect := newQueue("orders", archive.Config{}), fieldtable.Lenient()
	q.Dialect = func() *fieldtable.Dialect { return dialect }
	w, err := New(Config{Watches: watches(t, "old=sent < '2027-01-01'"), Sources: []sources.Source{q.Source}})
	if err != nil {
		t.Fatal(err)
	}
	dialect = fieldtable.QpidJava()
	sent := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	q.store(encode.Table(func(e *encode.Encoder) { e.Timestamp("sent", sent) }))
	w.followed[q.Archive].look(t.Context(), w)
	if n := w.Counts()[0].Total(); n != 1 {
		t.Errorf("the watch matched %d messages, want 1", n)
	}
}
