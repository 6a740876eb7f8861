package sources

import (
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestRiseAllowsForMessagesWithoutATime(t *testing.T) {
	start := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)
	minute := func(n int) time.Time { return start.Add(time.Duration(n) * time.Minute) }
	even := func(count uint64, bars int) []uint64 { return slices.Repeat([]uint64{count}, bars) }

	for _, tt := range []struct {
		name   string
		counts []uint64
		noTime uint64 // read at minute 60
		want   time.Time
	}{
		{"both publishers go on", slices.Concat(even(30, 60), even(60, 30)), 1800, time.Time{}},
		{"the same bars where nothing is left out", slices.Concat(even(30, 60), even(60, 30)), 0, minute(60)},
		{"a rise at the first read", slices.Concat(even(30, 60), even(200, 30)), 1800, minute(60)},
		{"a rise among later arrivals", slices.Concat(even(30, 60), even(60, 20), even(150, 10)), 1800, minute(80)},
		{"a rise in a small part of the backlog", slices.Concat(even(10, 40), even(40, 20)), 600_000, minute(40)},
		{"no message has a time", even(0, 60), 1800, time.Time{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := query.Histogram{Start: start, Width: time.Minute, Counts: tt.counts}
			if tt.noTime > 0 {
				h.NoTime = query.NoTime{Count: tt.noTime, From: minute(60), To: minute(60)}
			}
			if got := riseIn(&h); !got.Equal(tt.want) {
				t.Errorf("the rise is at %v, want %v", got, tt.want)
			}
		})
	}
}
