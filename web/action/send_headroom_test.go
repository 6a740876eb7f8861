package action

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

// cappedQueue drops its oldest messages at a limit, and has a worker that takes batches.
type cappedQueue struct {
	limit, ready, dropped int64
	batch                 int64
	every                 time.Duration // 0: no worker
	polls                 bool          // the worker is no consumer
	deadLettersHere       bool
	now, worked           time.Time
	random                *rand.Rand // if set, jobs vary in length
}

func (q *cappedQueue) pass(d time.Duration) {
	q.now = q.now.Add(d)
	for q.every > 0 && q.now.Sub(q.worked) >= q.every {
		job := q.every
		if q.random != nil {
			job = time.Duration(q.random.ExpFloat64() * float64(job))
		}
		q.worked = q.worked.Add(job)
		q.ready = max(q.ready-q.batch, 0)
	}
}

func (q *cappedQueue) count() Depth {
	d := Depth{Counted: true, Ready: q.ready}
	if q.every > 0 && !q.polls {
		d.Consumers = 1
	}
	return d
}

// receive sends up to n messages as h allows, and returns how many went in how many steps.
func (q *cappedQueue) receive(h *headroom, n int64) (sent int64, steps int) {
	const roundTrip = 5 * time.Millisecond

	h.observe(0, q.count())
	for lastSent := q.now; sent < n && q.now.Sub(lastSent) < longestWait; steps++ {
		size := min(h.allowance(q.deadLettersHere && q.dropped == 0), max(sent, 1), n-sent, maxInFlight)
		sent += size
		if size > 0 {
			lastSent = q.now
		}

		q.pass(roundTrip)
		q.dropped += max(q.ready+size-q.limit, 0)
		q.ready = min(q.ready+size, q.limit)
		q.pass(roundTrip)
		h.observe(size, q.count())
	}
	return sent, steps
}

// eachWorker runs a test for workers of every rhythm. A step of the model takes 10 ms.
func eachWorker(test func(name string, q cappedQueue)) {
	for name, q := range map[string]cappedQueue{
		"slow":                       {batch: 1, every: 47 * time.Millisecond},
		"busy":                       {batch: 1, every: 3 * time.Millisecond},
		"batching":                   {batch: 20, every: 700 * time.Millisecond},
		"fast":                       {batch: 100, every: time.Millisecond},
		"10 in every twentieth step": {batch: 10, every: 200 * time.Millisecond},
		"10 in every other step":     {batch: 10, every: 20 * time.Millisecond},
		"3 in every fifth step":      {batch: 3, every: 50 * time.Millisecond},
		"eight jobs in a step":       {batch: 1, every: 1250 * time.Microsecond},
	} {
		test(name, q)
		for seed := range uint64(2) {
			q.random = rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a model
			test(name+", irregular", q)
		}
	}
}

func eachLimit(test func(limit, waiting int64)) {
	for limit := int64(assumedRoom); limit < 1500; limit += limit / 2 {
		for _, waiting := range []int64{0, limit - 10, limit} {
			test(limit, waiting)
		}
	}
}

func TestHeadroomLosesNothingBesideAConsumer(t *testing.T) {
	t.Parallel()
	eachWorker(func(name string, worker cappedQueue) {
		eachLimit(func(limit, waiting int64) {
			q := worker
			q.limit, q.ready = limit, waiting

			var h headroom
			first, _ := q.receive(&h, 2000)
			second, _ := q.receive(&h, 50) // the next queue of the run
			if q.dropped > 0 || first+second != 2050 {
				t.Errorf("%s, %d of %d waiting: sent %d, dropped %d", name, waiting, limit, first+second, q.dropped)
			}
		})
	})
}

func TestHeadroomStopsAtTheFirstDropWithoutAWorker(t *testing.T) {
	t.Parallel()
	check := func(limit, waiting, most int64) {
		q := cappedQueue{limit: limit, ready: waiting}

		var h headroom
		q.receive(&h, 2000)
		q.receive(&h, 50)
		if !h.mayHaveDropped() || q.dropped > most {
			t.Errorf("%d of %d waiting: dropped %d, want %d at most; noticed: %t", waiting, limit, q.dropped, most, h.mayHaveDropped())
		}
	}

	eachLimit(func(limit, waiting int64) { check(limit, waiting, max(limit/32, 1)) })
	for limit := int64(1); limit < assumedRoom; limit++ {
		check(limit, 0, limit)
	}
}

func TestHeadroomLosesOneStepAtMostBesideAPoller(t *testing.T) {
	t.Parallel()
	eachWorker(func(name string, worker cappedQueue) {
		eachLimit(func(limit, waiting int64) {
			q := worker
			q.limit, q.ready = limit, waiting
			q.polls = true

			var h headroom
			if sent, _ := q.receive(&h, 2000); sent != 2000 || q.dropped > max(limit/32, 1) {
				t.Errorf("%s, %d of %d waiting: sent %d, dropped %d", name, waiting, limit, sent, q.dropped)
			}
		})
	})
}

func TestHeadroomGrowsUntilADeadLetterArrives(t *testing.T) {
	t.Parallel()
	eachWorker(func(name string, worker cappedQueue) {
		worker.deadLettersHere = true
		eachLimit(func(limit, waiting int64) {
			q := worker
			q.limit, q.ready = limit, waiting
			most := int64(maxInFlight) // a worker that pauses leaves a whole step in the queue
			if name == "slow" {
				most = limit/20 + 1
			}
			if sent, _ := q.receive(new(headroom), 2000); sent != 2000 || q.dropped > most {
				t.Errorf("%s, %d of %d waiting: sent %d, dead-lettered %d", name, waiting, limit, sent, q.dropped)
			}
		})

		const mostSteps = 150
		worker.limit = math.MaxInt64
		if _, steps := worker.receive(new(headroom), 2000); steps > mostSteps {
			t.Errorf("%s, no limit: %d steps, want %d at most", name, steps, mostSteps)
		}
	})
}

func TestHeadroomFillsAQueueWithoutALimitOrAWorker(t *testing.T) {
	t.Parallel()
	const n, mostSteps = 2000, 200
	q := cappedQueue{limit: math.MaxInt64}
	if sent, steps := q.receive(new(headroom), n); sent != n || steps > mostSteps {
		t.Errorf("got %d messages in %d steps, want %d in %d at most", sent, steps, n, mostSteps)
	}
}

func TestHeadroomTakesOnlyALateCountForAStream(t *testing.T) {
	t.Parallel()
	type count struct{ sent, ready, consumers int64 }
	for name, tt := range map[string]struct {
		counts []count
		lags   bool
	}{
		"a stream":                       {[]count{{0, 150, 0}, {1, 150, 0}, {0, 151, 0}}, true},
		"an empty stream":                {[]count{{0, 0, 0}, {20, 0, 0}, {20, 40, 0}}, true},
		"a full queue":                   {[]count{{0, 150, 0}, {1, 150, 0}, {0, 150, 0}}, false},
		"a job taken since the plan":     {[]count{{0, 90, 0}, {0, 89, 0}, {1, 90, 0}}, false},
		"a poller and another publisher": {[]count{{0, 90, 0}, {0, 89, 0}, {0, 95, 0}}, false},
		"a worker and another publisher": {[]count{{0, 0, 1}, {5, 4, 1}, {0, 30, 1}}, false},
	} {
		var h headroom
		for _, c := range tt.counts {
			h.observe(c.sent, Depth{Counted: true, Ready: c.ready, Consumers: c.consumers})
		}
		if h.lags() != tt.lags {
			t.Errorf("%s: lags is %t", name, h.lags())
		}
	}
}
