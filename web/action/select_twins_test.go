package action

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/action/internal/journal"
)

func TestTwins_OnlyOldCopiesNeedOne(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 3, 1, 12, 0, 0, 5e8, time.UTC)
	sameSecond := start.Truncate(time.Second)
	exact := Backlog{Counted: start, Depth: 2}
	inexact := Backlog{Counted: start, Depth: 2, Inexact: true}

	for name, test := range map[string]struct {
		backlog  Backlog
		position uint64
		failed   time.Time
		reported bool
	}{
		"old, in the second of the start": {exact, 2, sameSecond, true},
		"old, by a clock that is ahead":   {exact, 2, start.Add(time.Second), true},
		"old, without a time":             {exact, 2, time.Time{}, true},
		"new, in the second of the start": {exact, 3, sameSecond, false},
		"new, by a clock that is behind":  {exact, 3, start.Add(-time.Hour), false},
		"new, without a time":             {exact, 3, time.Time{}, false},
		"advanced in a full queue":        {inexact, 2, sameSecond, false},
		"old in a full queue":             {inexact, 2, sameSecond.Add(-time.Second), true},
		"in the future, in a full queue":  {inexact, 2, start.Add(time.Hour), true},
		"in a queue that was not counted": {Backlog{}, 3, start, true},
	} {
		twins := NewTwins("", "/")
		twins.SetBacklog("all.dlq", test.backlog)
		m := bareDeadLetter(t, "dlx", start.Add(2*time.Second))
		twins.AddCopy("all.dlq", m.As(test.position, m.Origin()), test.failed)

		if got := twins.Unmatched(); (len(got) > 0) != test.reported {
			t.Errorf("%s: got %q, want reported: %t", name, got, test.reported)
		}
	}
}

func TestTwins_ARestoredMessageCountsOnceAgainstADepth(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	deleted := Record{Format: journal.Format, Verb: Delete, VHost: "/", Queue: "pay.dlq"}
	deleted.Runs = []Result{{Verb: Delete, Done: 3}, {Verb: Restore, Done: 2}}
	journaled{Record: deleted}.writeTo(t, onDisk(dir))

	for surplus, want := range map[int]int{1: 0, 2: 1} {
		twins := NewTwins(dir, "/")
		twins.AddUnread("all.dlq", []string{"pay.dlq"}, surplus)
		if got := twins.Unmatched(); len(got) != want {
			t.Errorf("a surplus of %d: got %q, want %d notes", surplus, got, want)
		}
	}
}
