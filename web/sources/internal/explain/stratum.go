package explain

import (
	"slices"
	"sync"

	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// stratum is a uniform sample of some messages, within a number of bytes. It has the messages whose priority is
// below a threshold, and lowers that by fixed steps until they fit. So the sample does not depend on the order in
// which workers meet the messages.
type stratum struct {
	// budget is in bytes, and each row costs at least leastCost, which limits their number.
	budget, leastCost int

	mu        sync.Mutex
	threshold float64
	seen      uint64
	used      int
	rows      []sampledRow
}

type sampledRow struct {
	contrast.Row
	priority float64
	queue    string
}

// newStratum takes about how many messages there are, so that it need not read those that it would drop.
func newStratum(mostRows, budget int, messages float64) *stratum {
	return &stratum{budget: budget, leastCost: budget / mostRows, threshold: min(1, float64(mostRows)/max(messages, 1))}
}

// offer counts a message, and reports whether to add it.
func (s *stratum) offer(priority float64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen++
	return priority < s.threshold
}

func (s *stratum) cost(r *sampledRow) int { return max(len(r.Fields), s.leastCost) }

func (s *stratum) add(r sampledRow) {
	const step = 0.8
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.priority >= s.threshold {
		return
	}
	s.rows, s.used = append(s.rows, r), s.used+s.cost(&r)
	for s.used > s.budget {
		s.threshold *= step
		s.rows = slices.DeleteFunc(s.rows, func(r sampledRow) bool {
			if r.priority >= s.threshold {
				s.used -= s.cost(&r)
			}
			return r.priority >= s.threshold
		})
	}
}

// weighted returns the rows, which together stand for all messages that were offered.
func (s *stratum) weighted() []contrast.Row {
	rows := make([]contrast.Row, len(s.rows))
	for i, r := range s.rows {
		rows[i] = r.Row
		rows[i].Weight = float64(s.seen) / float64(len(rows))
	}
	return rows
}
