package unacked

import (
	"math/rand/v2"
	"testing"
)

// fetchingQueue gives a walkingChannel its requeued messages again, except for those that another client takes.
type fetchingQueue struct {
	ch                     *walkingChannel
	lastTag                uint64
	fetched, taken         int
	hasConsumer, overtaken bool
}

func (q *fetchingQueue) Alone() (bool, error) { return !q.hasConsumer, nil }

func (q *fetchingQueue) Refetch(n int) (got int, arrivals bool, err error) {
	got = max(n-q.taken, 0)
	for range got {
		q.lastTag++
		q.ch.unsettled = append(q.ch.unsettled, q.lastTag)
		q.fetched++
	}
	return got, q.overtaken, nil
}

func TestRefetch(t *testing.T) {
	const n = 20_000
	random := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- a selection
	aQuarter := func(int) bool { return random.IntN(4) == 0 }

	for name, c := range map[string]struct {
		chosen           func(int) bool
		queue            fetchingQueue
		meanBytes        int
		refetches, stops bool
	}{
		"a quarter":         {chosen: aQuarter, meanBytes: 1000, refetches: true},
		"the tail":          {chosen: func(i int) bool { return i > n-3000 }, refetches: true},
		"one is taken":      {chosen: aQuarter, queue: fetchingQueue{taken: 1}, refetches: true, stops: true},
		"overtaken":         {chosen: aQuarter, queue: fetchingQueue{overtaken: true}, refetches: true, stops: true},
		"a few":             {chosen: func(i int) bool { return i%400 == 0 }},
		"all":               {chosen: func(int) bool { return true }},
		"large messages":    {chosen: aQuarter, meanBytes: 1 << 20},
		"beside a consumer": {chosen: aQuarter, queue: fetchingQueue{hasConsumer: true}},
	} {
		q := c.queue
		q.lastTag = n
		var set *Set
		_, walked := settle(t, Classic, n, 0, c.chosen, func(s *Set) {
			set = s
			q.ch = s.lanes[0].Channel.(*walkingChannel)
			s.RefetchWith(&q, c.meanBytes)
			s.KeepFrom(n + 1)
		})

		if refetched := q.fetched > 0; refetched != c.refetches || q.fetched > n {
			t.Errorf("%s: %d messages were fetched again, want refetches to be %t", name, q.fetched, c.refetches)
		}
		if c.stops && q.fetched > refetchBlock {
			t.Errorf("%s: %d messages were fetched again, want one block", name, q.fetched)
		}
		if c.refetches && !c.stops && walked > 250*n {
			t.Errorf("%s: %d steps for each message, want at most 250", name, walked/n)
		}
		if set.Requeued() != c.queue.taken {
			t.Errorf("%s: %d messages were left to the queue, want %d", name, set.Requeued(), c.queue.taken)
		}
	}
}
