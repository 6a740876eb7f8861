package broker

import "testing"

func TestUnreadCopies_Since(t *testing.T) {
	t.Parallel()
	first := UnreadCopies{Depth: 10, Surplus: 2}

	for name, test := range map[string]struct{ depth, surplus, want int }{
		"the home's statistics lack five arrivals": {15, 7, 2},
		"the home has five arrivals":               {15, 2, 2},
		"the home was purged":                      {10, 10, 10},
		"the home was purged after five arrivals":  {15, 15, 10},
		"the copies were deleted":                  {8, 0, 0},
	} {
		later := UnreadCopies{Depth: test.depth, Surplus: test.surplus}
		if got := later.Since(first).Surplus; got != test.want {
			t.Errorf("%s: got a surplus of %d, want %d", name, got, test.want)
		}
	}
}
