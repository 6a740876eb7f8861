package supervisor

import (
	"maps"
	"sync"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// skipper applies a dead-letter rule to the stored messages of a source. It implements [sources.Skipper].
type skipper struct {
	of   *member
	rule atomic.Pointer[broker.DeadLetterRule] // nil: nothing is skipped

	mu      sync.Mutex
	counts  sources.SkipCounts // nil: the count starts again
	counted uint64             // the last sequence number in counts
	left    uint64             // how many messages had left the queue then
}

func (s *skipper) use(rule *broker.DeadLetterRule) {
	if rule == nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.of.Archive.MarkSkipped(rule.Skip)
	s.rule.Store(rule)
	s.counts = nil
}

func (s *skipper) Leave(m archive.Message) string {
	if rule := s.rule.Load(); rule != nil {
		return rule.Leave(m)
	}
	return ""
}

func (s *skipper) Skipped() sources.SkipCounts {
	if s.rule.Load() == nil {
		return nil
	}
	left := s.of.Status().Left

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.counts == nil || s.left != left {
		s.counts = sources.SkipCounts{}
		s.counted = 0
		s.left = left
	}

	snap := s.of.Archive.Snapshot()
	for seq := max(s.counted+1, snap.First()); seq <= snap.Last(); seq++ {
		if m, err := snap.Get(seq); err == nil {
			s.count(m)
		}
	}
	s.counted = snap.Last()
	return maps.Clone(s.counts)
}

func (s *skipper) count(m archive.Message) {
	why := m.Skipped()
	if why == "" {
		return
	}

	n := s.counts[why]
	if !m.Left() {
		n++
	}
	s.counts[why] = n
}
