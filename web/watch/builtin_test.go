package watch

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// A queue grows where it is deeper than in the ten minutes before, as two looks in a row say.
func TestDeadLettersGrow(t *testing.T) {
	for _, tt := range []struct {
		name   string
		depths []uint64 // every 30 s
		want   uint64   // in all
	}{
		{"nothing", []uint64{0, 0, 0}, 0},
		{"what was there", []uint64{500, 500, 500}, 0},
		{"three more", []uint64{0, 3, 3, 3}, 3},
		{"one after the other", []uint64{7, 8, 9, 10, 10}, 3},
		{"counted twice for a moment", []uint64{7, 9, 7, 7}, 0},
		{"emptied as fast as it fills", []uint64{9, 9, 0, 0, 8, 8, 0, 0, 9, 9}, 0},
		{"emptied, and filled after eleven minutes", append(append([]uint64{50}, make([]uint64, 22)...), 5, 5, 5), 5},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var d deadLetters
			at, got := time.Unix(1_000_000_020, 0), uint64(0)
			for _, depth := range tt.depths {
				at = at.Add(30 * time.Second)
				got += d.grown(source.Status{Depth: depth, ObservedAt: at})
				got += d.grown(source.Status{Depth: depth, ObservedAt: at}) // the broker was not asked again
			}
			if got != tt.want {
				t.Errorf("grew by %d, want %d", got, tt.want)
			}
		})
	}
}

// The built-in watches count without any other: a dead-letter queue that grows, and a layout that
// appears after ten minutes without it.
func TestBuiltIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var depth atomic.Uint64
		q := newQueue("q", archive.Config{})
		q.Status = func() source.Status {
			return source.Status{Mode: source.Peek, Depth: depth.Load(), ObservedAt: time.Now()}
		}
		set := newSet(t, q)
		w, err := New(Config{Sources: set.All()})
		if err != nil {
			t.Fatal(err)
		}
		go w.Run(t.Context(), set)
		for minute := range 15 {
			q.put("NServiceBus.FailedQ", "billing")
			if minute == 12 {
				q.put("x-death-2", "")
				depth.Store(4)
			}
			time.Sleep(time.Minute)
		}
		synctest.Wait()
		for i, want := range []Count{{Watch: Watch{Name: DeadLetters}}, {Watch: Watch{Name: NewKinds}}} {
			n := []uint64{4, 1}[i]
			if got := w.Counts()[i]; got.Name != want.Name || got.Total() != n {
				t.Errorf("%s: %d, want %d", got.Name, got.Total(), n)
			}
		}
	})
}

// A look can fall between two messages that have the same time of receipt.
func TestNewKindWithTheTimeOfTheLastLook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var kinds newKinds
		q := newQueue("q", archive.Config{})
		q.put("tenant", "acme")
		time.Sleep(11 * time.Minute)
		for _, step := range []struct {
			header string
			want   uint64
		}{{"tenant", 0}, {"region", 1}, {"region", 0}} {
			q.put(step.header, "")
			if got := kinds.count(q.Archive.Snapshot()); got != step.want {
				t.Errorf("%s: %d new kinds, want %d", step.header, got, step.want)
			}
		}
	})
}

// Where messages have died in the queue itself, they wait there to be tried again.
func TestPassesOn(t *testing.T) {
	q := newQueue("q", archive.Config{})
	for _, queue := range []string{"orders", "it's retry"} {
		q.store(encode.Table(func(e *encode.Encoder) {
			e.Array("x-death", func(e *encode.Encoder) {
				e.Nested("", func(e *encode.Encoder) { e.Str("queue", "other") })
				e.Nested("", func(e *encode.Encoder) { e.Str("queue", queue) })
			})
		}))
	}
	for queue, want := range map[string]bool{"it's retry": true, "orders.dlq": false, "": false} {
		if got := passesOn(q.Archive.Snapshot(), queue); got != want {
			t.Errorf("%q: %t", queue, got)
		}
	}
}
