package reading

import (
	"testing"
	"time"
)

func TestSettling(t *testing.T) {
	t.Parallel()
	rising := func(by int) func(int) int { return func(i int) int { return i * by } }
	listed := func(counts ...int) func(int) int { return func(i int) int { return counts[min(i, len(counts)-1)] } }

	for name, c := range map[string]struct {
		every         time.Duration
		ready         func(count int) int
		counts, depth int
	}{
		"at rest":                  {SettlePause, listed(7), 4, 7},
		"requeuing":                {200 * time.Millisecond, listed(0, 1, 8000, 10000, 20000, 20000, 30000), 10, 30000},
		"a publisher":              {SettlePause, rising(5), 4, 15},
		"a publisher far away":     {100 * time.Millisecond, rising(100), 4, 300},
		"a consumer":               {SettlePause, listed(900, 600, 300, 0), 4, 0},
		"as fast as a requeue, on": {SettlePause, rising(1000), mostRises + 1, mostRises * 1000},
	} {
		var settling Settling
		now := time.Unix(1e9, 0)
		counts := 1
		for ; !settling.Settled(now, c.ready(counts-1)); counts++ {
			now = now.Add(c.every)
		}
		if counts != c.counts || c.ready(counts-1) != c.depth {
			t.Errorf("%s: settled at %d after %d counts, want %d after %d", name, c.ready(counts-1), counts, c.depth, c.counts)
		}
	}
}
