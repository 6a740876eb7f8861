package unacked

import (
	"math/rand/v2"
	"testing"
)

// fetchingQueue gives a walkingChannel its requeued messages again, except for those that expire.
type fetchingQueue struct {
	ch                *walkingChannel
	lastTag           uint64
	fetched, expiring int
	hasConsumer       bool
}

func (q *fetchingQueue) Alone() (bool, error) { return !q.hasConsumer, nil }

func (q *fetchingQueue) Refetch(n int) (int, error) {
	expired := min(n, q.expiring)
	q.expiring -= expired
	for range n - expired {
		q.lastTag++
		q.ch.unsettled = append(q.ch.unsettled, q.lastTag)
		q.fetched++
	}
	return n - expired, nil
}

func TestRefetch(t *testing.T) {
	const n = 20_000
	random := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- a selection
	aQuarter := func(int) bool { return random.IntN(4) == 0 }

	for name, c := range map[string]struct {
		chosen    func(int) bool
		queue     fetchingQueue
		meanBytes int
		refetches bool
	}{
		"a quarter":         {chosen: aQuarter, meanBytes: 1000, refetches: true},
		"the tail":          {chosen: func(i int) bool { return i > n-3000 }, refetches: true},
		"with expiry":       {chosen: aQuarter, queue: fetchingQueue{expiring: 100}, refetches: true},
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
		if c.refetches && walked > 250*n {
			t.Errorf("%s: %d steps for each message, want at most 250", name, walked/n)
		}
		if set.Requeued() != c.queue.expiring {
			t.Errorf("%s: %d messages were left to the queue, want %d", name, set.Requeued(), c.queue.expiring)
		}
	}
}
