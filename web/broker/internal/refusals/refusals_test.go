package refusals

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func at(seconds float64, depth int) Queue {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	return Queue{At: start.Add(time.Duration(seconds * float64(time.Second))), Depth: depth, Limit: 20, LimitKnown: true}
}

func listed(seconds float64, depth int) Queue {
	q := at(seconds, depth)
	q.FromStatistics = true
	return q
}

func refused(key Key) (*Store, error) {
	s := &Store{}
	return s, s.Remember(key, Record{Limit: 20, Count: 11, Depth: 5}, at(0, 0).At)
}

func TestRefusalEndsWithItsCause(t *testing.T) {
	notADirectory := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(notADirectory, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	raised := at(1, 5)
	raised.Limit = 100

	for name, c := range map[string]struct {
		watched bool
		stands  []Queue
		ends    Queue
	}{
		"a count just after the requeue is stale": {false, []Queue{at(0.1, 4), at(3, 5)}, at(4, 4)},
		"arrivals do not hide a removal":          {false, []Queue{at(3, 9)}, at(4, 8)},
		"an unknown depth keeps it":               {false, []Queue{at(3, -1)}, at(4, 0)},
		"statistics lag":                          {true, []Queue{listed(11, 4), listed(13, 4), listed(24, 4)}, listed(25, 4)},
		"the limit is raised":                     {false, nil, raised},
		"another reader holds messages":           {true, []Queue{at(3, 0), at(4, 5), at(6, 4), at(7, 4)}, at(8, 4)},
	} {
		for _, dir := range []string{t.TempDir(), "", notADirectory} {
			key := Key{dir, "q.json"}
			s, err := refused(key)
			if (err != nil) != (dir == notADirectory) {
				t.Errorf("%s in %q: Remember returned %v", name, dir, err)
			}

			var watch *Watch
			if c.watched {
				watch = &Watch{}
			}
			for _, q := range c.stands {
				if got := s.Recall(key, q, watch); got != (Standing{Count: 11, Own: true}) {
					t.Errorf("%s in %q: got %+v at %+v, want the refusal", name, dir, got, q)
				}
			}
			for _, q := range []Queue{c.ends, at(60, 50)} {
				if got := s.Recall(key, q, watch); got != (Standing{}) {
					t.Errorf("%s in %q: got %+v at %+v, want none", name, dir, got, q)
				}
			}
		}
	}
}

func TestProcessesShareARefusal(t *testing.T) {
	key := Key{t.TempDir(), "q.json"}
	first, err := refused(key)
	if err != nil {
		t.Fatal(err)
	}

	var second Store
	if got := second.Recall(key, at(1, 5), nil); got != (Standing{Count: 11}) {
		t.Errorf("the second process got %+v, want the first one's refusal", got)
	}
	second.Recall(key, at(5, 0), nil)
	if got := first.Recall(key, at(9, 5), nil); got != (Standing{}) {
		t.Errorf("got %+v after the second process had seen the queue empty, want none", got)
	}
}
