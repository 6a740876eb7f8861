package supervisor

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/web/broker"
)

const (
	// checkEvery is how often queues are counted that are not being read.
	checkEvery = 5 * time.Second
	// checkPerQueue spaces the checks of many queues, up to listEvery.
	checkPerQueue = 250 * time.Millisecond
)

// watchChanges keeps Status.Change current until ctx is done.
func (s *Supervisor) watchChanges(ctx context.Context) {
	defer s.changes.Close()

	for wait := checkEvery; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}

		var consumers []*broker.Consumer
		for _, m := range s.all() {
			if m.consumer != nil {
				consumers = append(consumers, m.consumer)
			}
		}
		checked := s.changes.Check(ctx, consumers)
		wait = min(max(checkEvery, time.Duration(checked)*checkPerQueue), listEvery)

		for _, m := range s.all() {
			if m.spec.rereads {
				m.reread(m.spec.Broker.Hold)
			}
		}
	}
}

// reread reads a queue again that has changed and was left alone for so long, unless that counts as a delivery or
// would compete with a consumer.
func (m *member) reread(after time.Duration) {
	s := m.Status()
	outdated := s.Change.Any() || s.HeldElsewhere > 0 || s.TakenMeanwhile || s.Consumers > 0
	if s.Released && outdated && !s.Change.Unknown && !s.RefreshCounts && m.consumer.Unattended() && time.Since(s.ReadAt) >= after {
		_ = m.lookOn() // somebody else was first
	}
}
