package answer

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestCounterRecountsFromItsTemporaryFile(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"TMPDIR", "TMP"} {
		t.Setenv(name, dir)
	}
	at := func(second int64, n uint64) query.Timeline {
		return query.Timeline{Count: n, First: time.Unix(second, 0), Last: time.Unix(second, 0)}
	}
	c, pad := newCounter(10), strings.Repeat("x", 1000)
	add := func(messages query.Timeline, fields ...string) {
		if err := c.add(counted{Timeline: messages, reason: "rejected"}, fields...); err != nil {
			t.Fatal(err)
		}
	}
	for i := range int64(6000) {
		add(at(i, 1), "early", "")
		add(at(i, 1), fmt.Sprint(i), pad)
		if i >= 1000 {
			add(at(i, 2), "", "late\xff")
		}
	}
	if c.spool.file == nil {
		t.Fatal("the counts are all in memory")
	}
	entries, bounded, err := c.finish()
	if err != nil || !bounded || len(entries) != 10 {
		t.Fatalf("%d entries, bounded %t, want 10 and true: %v", len(entries), bounded, err)
	}
	var got []string
	for _, e := range entries[:2] {
		got = append(got, fmt.Sprintf("%q %d %d %d", fieldsOf(e.Key), e.Payload.Count, e.Payload.First.Unix(), e.Payload.Last.Unix()))
	}
	if want := []string{`["" "late\xff"] 10000 1000 5999`, `["early" ""] 6000 0 5999`}; !slices.Equal(got, want) || entries[2].Count != 1 || entries[0].Payload.reason != "rejected" {
		t.Errorf("got %s and then the count %d, want %s and 1", got, entries[2].Count, want)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the temporary directory has %v: %v", left, err)
	}
}
