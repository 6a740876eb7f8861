package broker

import "github.com/headerglass/headerglass/fieldtable/source"

// observation is one count of a queue by the broker.
type observation struct {
	ready, others int
	// deliveredBefore is how many messages were held or acknowledged before the broker was asked.
	deliveredBefore uint64
	// Unless the counts are settled, messages are in flight that the ready count or the held count may have or
	// lack, so their sum is not a peeked queue's depth.
	settled bool
}

// observed updates the status from the broker's counts.
func (t *tracker) observed(o observation) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Ready = uint64(max(o.ready, 0))
	t.s.Consumers = uint64(max(o.others, 0))
	t.s.ObservedAt = t.c.now()
	if t.s.Mode == source.Copy && int64(o.ready) >= t.c.cfg.CopyMaxLength {
		t.copyFull = true
	}

	held, acknowledged, _ := t.c.counts.deliveries(t.c.current.Load())
	if t.s.Mode != source.Peek || o.settled {
		// Messages that were delivered while the broker answered may be among the ready ones.
		t.s.Depth = max(t.s.Ready+o.deliveredBefore, held+acknowledged)
	} else {
		t.s.Depth = max(t.s.Depth, held)
	}
}
