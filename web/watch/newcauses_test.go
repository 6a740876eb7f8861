package watch

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// fail stores n messages with an exception that records no time.
func (q queue) fail(kind string, n int) {
	for range n {
		q.put("NServiceBus.FailedQ", kind)
	}
}

// announced waits for the built-in watches, and returns the queue and the count of each cause that the webhook would get.
func announced(t *testing.T, w *Watcher) (causes []string) {
	t.Helper()
	time.Sleep(3 * builtInEvery)
	synctest.Wait()
	var event struct {
		Data struct {
			Watches []struct{ Causes []causeNotice }
		}
	}
	if body := w.event(time.Now()); body != nil {
		if err := json.Unmarshal(body, &event); err != nil {
			t.Fatal(err)
		}
	}
	for _, one := range event.Data.Watches {
		for _, c := range one.Causes {
			causes = append(causes, fmt.Sprint(c.Queues, c.Count))
		}
	}
	return causes
}

func TestNewCauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var unread atomic.Uint64
		start := func(ctx context.Context) (queue, *Watcher) {
			q := newQueue("dlq", archive.Config{})
			q.Status = func() source.Status {
				return source.Status{Mode: source.Peek, State: source.WindowFull, Unread: unread.Load(), ObservedAt: time.Now()}
			}
			set := newSet(t, q)
			w, err := New(Config{Sources: set.All()})
			if err != nil {
				t.Fatal(err)
			}
			w.Counts() // a reader stands in for the webhook
			go w.Run(ctx, set)
			return q, w
		}
		expect := func(w *Watcher, when string, want ...string) {
			t.Helper()
			if got := announced(t, w); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
		}
		first, stop := context.WithCancel(t.Context())
		q, w := start(first)
		q.fail("old", 5)
		expect(w, "the backlog")
		q.fail("old", 1)
		q.fail("billing", 3)
		q.fail("mail", 4)
		expect(w, "two new causes", "[mail] 4", "[billing] 3")
		q.fail("billing", 2)
		q.fail("search", 1)
		expect(w, "while the watch is above its rate", "[search] 1")
		time.Sleep(2 * time.Minute)
		q.fail("billing", 1)
		expect(w, "after a quiet minute")
		if got := w.Counts()[2]; got.Name != NewCauses || got.Total() != 11 {
			t.Errorf("%s counts %d, want 11", got.Name, got.Total())
		}

		stop()
		unread.Store(1)
		q, w = start(t.Context())
		q.fail("billing", 6)
		expect(w, "after a restart")
		q.fail("mail", 4)
		unread.Store(0)
		expect(w, "after the rest is scanned")
		q.fail("mail", 1)
		q.fail("audit", 2)
		expect(w, "afterwards", "[audit] 2")
	})
}

func TestAUsersWatchMayBeNamedNewCauses(t *testing.T) {
	w, err := New(Config{Watches: watches(t, "new-causes=a = 1")})
	if err != nil || len(w.Counts()) != 3 || w.Counts()[0].Filter == nil {
		t.Errorf("got %v, %v, want the user's watch and the two other built-in ones", w, err)
	}
}

// watching runs a watcher of one source with a fixed status.
func watching(t *testing.T, q queue, status source.Status) *Watcher {
	t.Helper()
	q.Status = func() source.Status { return status }
	set := newSet(t, q)
	w, err := New(Config{Sources: set.All()})
	if err != nil {
		t.Fatal(err)
	}

	w.Counts() // a reader stands in for the webhook
	go w.Run(t.Context(), set)
	return w
}

func TestACauseDirectlyAfterTheBacklogIsNew(t *testing.T) {
	for name, status := range map[string]source.Status{
		"peek":                      {Mode: source.Peek, FirstArrival: 6},
		"drain that is never empty": {Mode: source.Drain, FirstArrival: 6, Ready: 1000},
		"copy":                      {Mode: source.Copy},
		"relay":                     {Relay: &source.Relay{}},
	} {
		synctest.Test(t, func(t *testing.T) {
			q := newQueue("dlq", archive.Config{})
			q.fail("old", 4)
			q.fail("last", 1)
			time.Sleep(time.Second)

			status.State = source.Consuming
			w := watching(t, q, status)
			q.fail("new", 1)
			q.fail("old", 1)
			if got := announced(t, w); !slices.Equal(got, []string{"[new] 1"}) {
				t.Errorf("%s: got %q, want the new cause", name, got)
			}
		})
	}
}

func TestACauseInAFloodIsAnnounced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue("dlq", archive.Config{MaxBytes: 1 << 20})
		q.fail("old", 1)
		w := watching(t, q, source.Status{State: source.Consuming, Mode: source.Drain, FirstArrival: 2})

		q.fail("rare", 1)
		for range 30 {
			q.fail("old", 1000)
			time.Sleep(lookEvery)
			synctest.Wait()
		}
		if q.Archive.Snapshot().First() <= 2 {
			t.Fatal("the flood has not evicted the rare cause")
		}
		if got := announced(t, w); !slices.Equal(got, []string{"[rare] 1"}) || w.Missed()["dlq"] != 0 {
			t.Errorf("got %q and missed %v, want the rare cause", got, w.Missed())
		}

		checked := q.Archive.Snapshot().Last()
		q.fail("old", 30_000)
		announced(t, w)
		if want := q.Archive.Snapshot().First() - checked - 1; w.Missed()["dlq"] != want {
			t.Errorf("of a burst larger than the memory, missed %v, want %d", w.Missed(), want)
		}
	})
}

func TestACallAccountsForEveryCause(t *testing.T) {
	for format, causes := range map[string]int{StandardFormat: groupingBatch + 25, "slack": 25, "teams": 25, "mattermost": 25, "discord": 19} {
		synctest.Test(t, func(t *testing.T) {
			q := newQueue("dlq", archive.Config{})
			w := watching(t, q, source.Status{State: source.Consuming, Mode: source.Peek, FirstArrival: 1})
			for i := range causes {
				q.fail(fmt.Sprint(strings.Repeat("@", 50), i), 1)
			}
			time.Sleep(2 * builtInEvery)
			synctest.Wait()

			w.cfg.Hook = &Hook{}
			if err := w.cfg.Hook.SetFormat(format); err != nil {
				t.Fatal(err)
			}
			body := string(w.event(time.Now()))
			named := strings.Count(body, "New cause:")
			want := fmt.Sprintf("and %d more new causes", causes-named)
			if named == 0 || !strings.Contains(strings.ReplaceAll(body, ",", ""), want) {
				t.Errorf("%s: got %s, want %q", format, body, want)
			}
			if format == StandardFormat && !strings.Contains(body, fmt.Sprintf(`"more_causes":%d}`, causes-named)) {
				t.Errorf("got %s, want more_causes", body)
			}
		})
	}
}

func TestArrivalsAreGroupedOnlyForAReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue("dlq", archive.Config{})
		q.fail("old", 5)
		w := watching(t, q, source.Status{Mode: source.Peek, State: source.Consuming, FirstArrival: 6})
		time.Sleep(demandLasts + builtInEvery)

		q.fail("old", 1)
		q.fail("billing", 3)
		if got := announced(t, w); len(got) > 0 {
			t.Errorf("without a reader: got %q, want nothing grouped", got)
		}
		if got := w.Counts()[2].Total(); got != 3 {
			t.Errorf("the first reader gets %d, want 3", got)
		}
	})
}
