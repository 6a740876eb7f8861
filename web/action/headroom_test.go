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
	for ; sent < n && !h.full() && steps < mostSteps; steps++ {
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
				if q.dropped > limit/20 {
					t.Errorf("%s, %d of %d waiting: got %d drops, want %d at most", name, waiting, limit, q.dropped, limit/20)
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

func TestHeadroomFindsALowLimit(t *testing.T) {
	t.Parallel()
	for _, limit := range []int64{10, 30, 60} {
		q := workerCases()["a slow worker"]
		q.limit = limit

		var h headroom
		q.receive(&h, 2000)
		if !h.full() || q.dropped > assumedLimit+limit {
			t.Errorf("limit %d: got %d drops, full %t, want it found within %d", limit, q.dropped, h.full(), assumedLimit+limit)
		}
	}
}
