package broker

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/capability"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

const (
	scanStepSize = 10_000
	// heldMessageBytes is the broker's peak memory for an unacked message of 1 KiB on a classic queue.
	heldMessageBytes = 7 << 10
	// blindScan is where a scan stops if the broker's memory is unknown.
	blindScan = 100_000
	// maxScan keeps the fingerprints of a scan within their limit.
	maxScan = 1_000_000
	// Each step is a subscription, and a quorum queue requeues those of at most 32 in their order.
	maxQuorumScan = 300_000
)

// scanStep returns by how much the window may grow. If it may not, halt says why, unless the window
// has merely reached what is held unasked.
func (s *session) scanStep(ctx context.Context, window, ready int, asked bool) (step int, halt string) {
	c := s.c
	step = scanStepSize - window%scanStepSize
	limit := maxScan
	if s.facts.Queue.Type == "quorum" {
		limit = maxQuorumScan
		if window >= blindScan { // leaves subscriptions for the small steps at the start
			step = min(step+scanStepSize, limit-window)
		}
	}
	if window >= limit {
		return 0, fmt.Sprintf("The scan stopped at its limit of %d messages.", limit)
	}
	// A step that does not fit is not made smaller: each costs a subscription.
	if !c.canStore(window + min(step, ready)) {
		return 0, remedied("The scan stopped before it would evict its own messages", c.cfg.Remedies.ScanMemory) + "."
	}
	use, known := s.memory.use(ctx, c.api(), window, step)
	accepted := slices.Contains(c.cfg.Accept, source.RiskBrokerMemory)
	// A memory alarm blocks every publisher, so a scan stays well below it, and further if unasked.
	switch {
	case known && asked && use > 0.7:
		return 0, "The scan stopped to keep the broker below its memory alarm."
	case known && !asked && use > 0.5, !known && !asked && window >= AutoWindow:
		return 0, ""
	case !known && window >= blindScan && !accepted:
		return 0, remedied("The scan stopped because the broker's memory is unknown",
			strings.ReplaceAll(c.cfg.Remedies.Accept, "RISK", string(source.RiskBrokerMemory))) + "."
	}
	return step, ""
}

// wantedStep returns the largest step that the Writer of a snapshot has use for, or 0 if reading can stop.
//
// Where stopping could reorder the queue, reading goes on until a message is not redelivered. Whatever it reads, the
// next reader has to pass too, so the steps begin with one message and double. They are not limited any more once a
// quorum queue needs its remaining subscriptions to reach the end.
func (s *session) wantedStep(stepsLeft int) int {
	reader, limited := s.c.cfg.Writer.(capability.LimitedReader)
	if !limited || !s.c.cfg.Snapshot {
		return math.MaxInt
	}

	more, passed := reader.Wanted()
	mayBeQuorum := s.facts.Queue.Type != "classic"
	reservedSteps := unacked.OrderedSubscriptions/2 + s.knownDepth()/scanStepSize

	switch {
	case more > 0:
		return more
	case !unacked.StopMayReorder(mayBeQuorum, s.sink.lastRedelivered.Load()):
		return 0
	case stepsLeft <= reservedSteps:
		return math.MaxInt
	}
	return max(passed, 1)
}

// canStore reports whether so many messages like those stored fit, with a tenth to spare.
func (c *Consumer) canStore(messages int) bool {
	stats := c.cfg.Archive.Stats()
	used := stats.Bytes - stats.Rests
	limit := stats.MaxBytes
	stored := float64(c.cfg.Archive.Snapshot().Len())
	if c.cfg.History != nil {
		h := c.cfg.History.Stats()
		used = h.Bytes
		limit = h.MaxBytes
		stored = float64(h.Messages)
	}
	return limit <= 0 || stored == 0 || float64(used)/stored*float64(messages) <= 0.9*float64(limit)
}

// brokerMemory predicts the memory of the broker's nodes during a scan. It belongs to the observer.
type brokerMemory struct {
	// before is each node's memory when it was first asked. The management API lags by seconds, in
	// which a scan reads many steps, so the estimate for what is held is added to it.
	before map[string]float64
}

// use returns the highest share of its limit that a node would use with more messages held.
func (b *brokerMemory) use(ctx context.Context, m *management.Client, held, more int) (share float64, known bool) {
	if b.before == nil {
		b.before = map[string]float64{}
	}
	for _, n := range m.NodeMemory(ctx) {
		if _, ok := b.before[n.Name]; !ok {
			b.before[n.Name] = n.Used
		}
		used := max(n.Used, b.before[n.Name]+float64(held*heldMessageBytes))
		share, known = max(share, (used+float64(more*heldMessageBytes))/n.Limit), true
	}
	return share, known
}
