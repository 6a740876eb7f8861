package action

import (
	"testing"
	"time"
)

func TestRetryQueuesAreComparedWithTheirEarlierDepth(t *testing.T) {
	for name, c := range map[string]struct {
		depths string // one for each second
		want   bool
	}{
		"idle":                     {"000000000", false},
		"an unrelated retry":       {"011100000", false},
		"an older one circles":     {"111011101", false},
		"older ones leave":         {"332211000", false},
		"all five circle":          {"055555555", true},
		"all five have moved on":   {"055000000", true},
		"one is with its consumer": {"011111110", true},
		"two replace older ones":   {"330022222", true},
	} {
		before := int64(c.depths[0] - '0')
		w := retryWatch{samples: 5, latest: before, baseline: before}
		for second, depth := range c.depths {
			w.observe(time.Unix(int64(second), 0), int64(depth-'0'))
		}

		if got := w.suspicious(time.Unix(8, 0), 8*time.Second); got != c.want {
			t.Errorf("%s: suspicious is %t, want %t", name, got, c.want)
		}
	}
}
