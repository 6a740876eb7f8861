package explain

import (
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// stratum is a uniform sample of some messages, within a number of bytes. It has the messages whose priority is
// below a threshold, and lowers that by fixed steps until they fit. So the sample does not depend on the order in
// which workers meet the messages.
type stratum struct {
	// budget is in bytes, and each row costs at least leastCost, which limits their number.
	budget, leastCost int

	// threshold has the bits of a float64. It changes under mu, but most messages are refused without the lock.
	threshold atomic.Uint64
	seen      atomic.Uint64

	mu   sync.Mutex
	used int
	rows []sampledRow
}

type sampledRow struct {
	contrast.Row
	priority float64
	queue    string
	// source and distance are for ClosestHealthy.
	source, distance int
}

// newStratum takes about how many messages there are, so that it need not read those that it would drop.
func newStratum(mostRows, budget int, messages float64) *stratum {
	s := &stratum{budget: budget, leastCost: budget / mostRows}
	s.threshold.Store(math.Float64bits(min(1, float64(mostRows)/max(messages, 1))))
	return s
}

// takes reports whether a message belongs in the sample. Once that is false for a priority, it stays so.
func (s *stratum) takes(priority float64) bool {
	return priority < math.Float64frombits(s.threshold.Load())
}

// offer counts a message, and reports whether to add it.
func (s *stratum) offer(priority float64) bool {
	s.seen.Add(1)
	return s.takes(priority)
}

func (s *stratum) cost(r *sampledRow) int { return max(len(r.Fields), s.leastCost) }

func (s *stratum) add(r sampledRow) {
	const step = 0.8
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.takes(r.priority) {
		return
	}
	s.rows, s.used = append(s.rows, r), s.used+s.cost(&r)
	for s.used > s.budget {
		s.threshold.Store(math.Float64bits(step * math.Float64frombits(s.threshold.Load())))
		s.rows = slices.DeleteFunc(s.rows, func(r sampledRow) bool {
			if !s.takes(r.priority) {
				s.used -= s.cost(&r)
			}
			return !s.takes(r.priority)
		})
	}
}

func (s *stratum) unweighted() []contrast.Row {
	rows := make([]contrast.Row, len(s.rows))
	for i, r := range s.rows {
		rows[i] = r.Row
	}
	return rows
}

// weighted returns the rows, which together stand for all messages that were offered.
func (s *stratum) weighted() []contrast.Row {
	rows := s.unweighted()
	for i := range rows {
		rows[i].Weight = float64(s.seen.Load()) / float64(len(rows))
	}
	return rows
}
