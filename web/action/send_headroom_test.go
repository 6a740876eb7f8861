package action

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

// cappedQueue drops its oldest messages at a limit, and has a worker that takes batches at a steady pace.
type cappedQueue struct {
	limit, ready, dropped int64
	batch                 int64
	every                 time.Duration // 0: no worker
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

// receive sends up to n messages as h allows, and returns how many went in how many steps.
func (q *cappedQueue) receive(h *headroom, n int64) (sent int64, steps int) {
	const roundTrip, mostSteps = 5 * time.Millisecond, 10_000

	h.begin(tally{q.ready, q.now})
	for ; sent < n && !h.full && steps < mostSteps; steps++ {
		size := min(h.allowance(), max(sent, 1), n-sent, maxInFlight)
		sent += size

		q.pass(roundTrip)
		q.dropped += max(q.ready+size-q.limit, 0)
		q.ready = min(q.ready+size, q.limit)
		q.pass(roundTrip)
		h.observe(size, tally{}, tally{q.ready, q.now})
	}
	return sent, steps
}

func workerCases() map[string]cappedQueue {
	return map[string]cappedQueue{
		"no worker":         {},
		"a slow worker":     {batch: 1, every: 47 * time.Millisecond},
		"a busy worker":     {batch: 1, every: 3 * time.Millisecond},
		"a batching worker": {batch: 20, every: 700 * time.Millisecond},
		"a fast worker":     {batch: 100, every: time.Millisecond},
	}
}

func TestHeadroomLosesATwentiethOfALimitAtMost(t *testing.T) {
	t.Parallel()
	for name, worker := range workerCases() {
		for limit := int64(100); limit < 1500; limit += limit / 7 {
			for _, waiting := range []int64{0, 90, limit} {
				q := worker
				q.limit, q.ready = limit, waiting

				var h headroom
				q.receive(&h, 2000)
				q.receive(&h, 50) // the next queue of the run

				most := limit / 20
				if name == "a batching worker" { // a batch between a drop and its count hides that step
					most *= 2
				}
				if q.dropped > most {
					t.Errorf("%s, %d of %d waiting: got %d drops, want %d at most", name, waiting, limit, q.dropped, most)
				}
			}
		}
	}
}

func TestHeadroomFillsAQueueWithoutALimit(t *testing.T) {
	t.Parallel()
	const n, mostSteps = 2000, 120
	for name, q := range workerCases() {
		q.limit = math.MaxInt64

		var h headroom
		if sent, steps := q.receive(&h, n); sent != n || steps > mostSteps || h.spent() {
			t.Errorf("%s: got %d messages in %d steps, spent %t, want %d in %d at most", name, sent, steps, h.spent(), n, mostSteps)
		}
	}
}

func TestHeadroomTakesNoIrregularWorkerForALimit(t *testing.T) {
	t.Parallel()
	const n = 500
	for seed := range uint64(200) {
		q := cappedQueue{limit: math.MaxInt64, batch: 1, every: 6 * time.Millisecond}
		q.random = rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a model

		var h headroom
		if sent, _ := q.receive(&h, n); sent != n {
			t.Errorf("seed %d: got %d messages sent, want %d", seed, sent, n)
		}
	}
}

// unevenWorkers take batches, or so many jobs that no two steps are alike. A step of the model takes 10 ms.
func unevenWorkers() map[string]cappedQueue {
	return map[string]cappedQueue{
		"10 in every twentieth step": {batch: 10, every: 200 * time.Millisecond},
		"10 in every seventh step":   {batch: 10, every: 70 * time.Millisecond},
		"10 in every other step":     {batch: 10, every: 20 * time.Millisecond},
		"3 in every fifth step":      {batch: 3, every: 50 * time.Millisecond},
		"one job in two steps":       {batch: 1, every: 20 * time.Millisecond},
		"five jobs in a step":        {batch: 1, every: 2 * time.Millisecond},
		"eight jobs in a step":       {batch: 1, every: 1250 * time.Microsecond},
	}
}

// varied returns the queue with a backlog and a rhythm that follow from the seed. With an odd one, jobs vary in length.
func (q *cappedQueue) varied(seed uint64, limit int64) *cappedQueue {
	random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a model

	v := *q
	v.limit = limit
	v.ready = random.Int64N(assumedLimit)
	v.worked = v.now.Add(-time.Duration(random.Int64N(int64(v.every))))
	if seed%2 == 1 {
		v.random = random
	}
	return &v
}

func TestHeadroomOutrunsUnevenWorkers(t *testing.T) {
	t.Parallel()
	const n, seeds = 2000, 40
	const mostSteps = 300 // on average; slow ones would need thousands at their pace
	for name, worker := range unevenWorkers() {
		var allSteps int
		for seed := range uint64(seeds) {
			var h headroom
			sent, steps := worker.varied(seed, math.MaxInt64).receive(&h, n)
			if sent != n {
				t.Errorf("%s, seed %d: got %d messages sent, want %d", name, seed, sent, n)
			}
			allSteps += steps
		}

		if allSteps/seeds > mostSteps {
			t.Errorf("%s: got %d steps on average, want %d at most", name, allSteps/seeds, mostSteps)
		}
	}
}

func TestHeadroomLosesLittleBesideUnevenWorkers(t *testing.T) {
	t.Parallel()
	const n, seeds = 1000, 10
	const limit = 100
	const mostLost = 40 // on average
	for name, worker := range unevenWorkers() {
		var lost int64
		for seed := range uint64(seeds) {
			var h headroom
			q := worker.varied(seed, limit)
			q.receive(&h, n)
			lost += q.dropped
		}

		if lost/seeds > mostLost {
			t.Errorf("%s: got %d drops on average, want %d at most", name, lost/seeds, mostLost)
		}
	}
}

func TestHeadroomEndsAtALimitBesideRestingWorkers(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"no worker", "a slow worker", "a batching worker"} {
		for _, limit := range []int64{100, 1000} {
			q := workerCases()[name]
			q.limit = limit

			var h headroom
			sent, _ := q.receive(&h, 2000)
			if !h.full {
				t.Errorf("%s, limit %d: got %d messages sent, want the queue found full", name, limit, sent)
			}
		}
	}
}

func TestHeadroomFindsALowLimit(t *testing.T) {
	t.Parallel()
	for _, limit := range []int64{10, 30, 60} {
		q := workerCases()["a slow worker"]
		q.limit = limit

		var h headroom
		q.receive(&h, 2000)
		if !h.full || q.dropped > assumedLimit+limit {
			t.Errorf("limit %d: got %d drops, full %t, want it found within %d", limit, q.dropped, h.full, assumedLimit+limit)
		}
	}
}
