package answer

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

func TestBatchSumRecountsFromItsTemporaryFile(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"TMPDIR", "TMP"} {
		t.Setenv(name, dir)
	}
	at := func(second int64, n uint64) query.Timeline {
		return query.Timeline{Count: n, First: time.Unix(second, 0), Last: time.Unix(second, 0)}
	}
	sum := newBatchSum(10)
	add := func(messages query.Timeline, key string) {
		group := &sources.FailureGroup{Cause: query.Cause{Reason: "rejected"}, Timeline: messages}
		if err := sum.add(keyCount{Key: key, Count: messages.Count, Payload: group}); err != nil {
			t.Fatal(err)
		}
	}
	random := rand.NewChaCha8([32]byte{})
	incompressible := make([]byte, 1000)
	for i := range int64(6000) {
		_, _ = random.Read(incompressible) // it never fails
		add(at(i, 1), "early")
		add(at(i, 1), string(incompressible))
		if i >= 1000 {
			add(at(i, 2), "late\xff")
		}
	}
	if sum.overflow.spool.file == nil {
		t.Fatal("the counts are all in memory")
	}
	entries, bounded, err := sum.finish()
	sum.overflow.spool.discard()
	if err != nil || !bounded || len(entries) != 10 {
		t.Fatalf("%d entries, bounded %t, want 10 and true: %v", len(entries), bounded, err)
	}
	var got []string
	for _, e := range entries[:2] {
		got = append(got, fmt.Sprintf("%q %d %d %d", e.Key, e.Payload.Count, e.Payload.First.Unix(), e.Payload.Last.Unix()))
	}
	if want := []string{`"late\xff" 10000 1000 5999`, `"early" 6000 0 5999`}; !slices.Equal(got, want) || entries[2].Count != 1 || entries[0].Payload.Reason != "rejected" {
		t.Errorf("got %s and then the count %d, want %s and 1", got, entries[2].Count, want)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the temporary directory has %v: %v", left, err)
	}
}

func TestBatchesKeepTheTextThatTheyShare(t *testing.T) {
	sum := newBatchSum(1)
	for _, text := range []string{"status 503 for 17", "status 503 for 18"} {
		group := &sources.FailureGroup{Cause: query.Cause{Template: "status # for #"}, Timeline: query.Timeline{Count: 1}, Text: text}
		sum.addToTable(&keyCount{Count: 1, Payload: group})
	}
	if got, want := sum.table.Entries()[0].Payload.Text, "status 503 for #"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
