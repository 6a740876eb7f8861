package reading

import (
	"slices"
	"testing"
	"time"
)

func TestNewcomers(t *testing.T) {
	const never = -1
	seconds := func(n int, s Subscribers) []Subscribers { return slices.Repeat([]Subscribers{s}, n) }
	none := Subscribers{}
	unlisted := Subscribers{Others: 1, Listed: true}

	for name, c := range map[string]struct {
		earlier int
		counts  [][]Subscribers // a second apart
		want    int
	}{
		"a worker without statistics": {0, [][]Subscribers{seconds(2, none), seconds(9, Subscribers{Others: 1})}, 6},
		"short visits":                {0, slices.Repeat([][]Subscribers{seconds(3, Subscribers{Others: 1}), seconds(1, none)}, 5), never},
		"a listed worker":             {0, [][]Subscribers{seconds(1, unlisted), seconds(1, Subscribers{Others: 1, Listed: true, Applications: 1})}, 1},
		"a worker that is not listed": {0, [][]Subscribers{seconds(20, unlisted)}, 8},
		"a peek that is listed late":  {0, [][]Subscribers{seconds(6, unlisted), seconds(60, Subscribers{Others: 1, Listed: true, Readers: 1})}, never},
		"earlier workers":             {2, [][]Subscribers{seconds(60, Subscribers{Others: 2})}, never},
		"a peek beside them":          {2, [][]Subscribers{seconds(60, Subscribers{Others: 3, Listed: true, Applications: 2, Readers: 1})}, never},
		"one that leaves and returns": {1, [][]Subscribers{seconds(1, none), seconds(9, Subscribers{Others: 1})}, 5},
	} {
		newcomers := NewNewcomers(c.earlier)
		now := time.Unix(1, 0)
		got := slices.IndexFunc(slices.Concat(c.counts...), func(s Subscribers) bool {
			now = now.Add(time.Second)
			return newcomers.ShowWorker(now, s)
		})
		if got != c.want {
			t.Errorf("%s: a worker shows after %d s, want %d", name, got, c.want)
		}
	}
}
