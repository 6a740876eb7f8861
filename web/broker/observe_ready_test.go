package broker

import "testing"

func TestReadyWatch(t *testing.T) {
	type answer struct {
		own, ready int
	}
	for name, c := range map[string]struct {
		start   int
		answers []answer
		want    bool
	}{
		"alone":                        {3, []answer{{0, 3}, {1, 2}, {1, 1}, {1, 0}, {0, 0}}, false},
		"with arrivals":                {2, []answer{{1, 1}, {1, 5}, {0, 6}, {1, 5}}, false},
		"uncounted at first":           {unknownDepth, []answer{{1, 7}, {1, 6}}, false},
		"before the first get":         {3, []answer{{1, 1}}, true},
		"between two gets":             {9, []answer{{1, 8}, {1, 6}}, true},
		"the last message":             {2, []answer{{1, 1}, {0, 0}}, true},
		"although they have come back": {9, []answer{{1, 5}, {1, 7}}, true},
	} {
		var w readyWatch
		w.restart(c.start)
		for _, a := range c.answers {
			w.add(a.ready, a.own)
		}
		if got := w.othersTook(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
