package unacked

import "math"

// BlockSize returns how many deliveries to requeue with one nack. An acknowledgement walks its block, and a nack to a
// classic queue walks all blocks before it, so the cheapest size grows with the square root of the depth.
func BlockSize(depth int) int {
	const (
		least   = 500
		perRoot = 1.5
	)
	return max(least, int(perRoot*math.Sqrt(float64(depth))))
}

// RequeueInBlocks lets Ack requeue the deliveries that it has passed, once they span this many. The set must have one
// channel, and its queue must keep the order of nacked messages.
func (s *Set) RequeueInBlocks(size int) { s.block = size }

// KeepFrom promises that after the next Ack, no delivery before this one will be acknowledged.
func (s *Set) KeepFrom(number uint64) { s.pending = number }

// Requeued returns how many deliveries Ack has requeued.
func (s *Set) Requeued() int { return s.requeued }

func (s *Set) requeueBefore(number uint64) error {
	l := s.lanes[0]
	last := int(number) - 1 // #nosec G115 -- at most the number of deliveries
	if s.fetcher != nil {
		return s.refetchThrough(last)
	}
	if s.block == 0 || last-l.settledThrough < s.block {
		return nil
	}

	for l.settledThrough < last {
		n, err := l.requeueNext(s.kind, last)
		s.requeued += n
		if err != nil {
			return err
		}
	}
	return nil
}

// requeueNext requeues the first unsettled deliveries up to last, as far as they belong to one subscription.
func (l *lane) requeueNext(kind Kind, last int) (n int, err error) {
	first := l.settledThrough + 1
	sub := l.subscriptionOf(first)
	last = min(last, sub.lastTag)
	for l.settled[last-1] { // a nack of a settled tag closes the channel
		last--
	}

	// The commands that a channel keeps beyond its limit reach the queue in another order.
	if kind != Classic && l.unproven >= maxCommands {
		if err := l.prove(kind); err != nil {
			return 0, err
		}
	}
	if err := l.cancel(sub); err != nil {
		return 0, err
	}

	n = l.settle(sub, first, last)
	return n, l.RequeueThrough(uint64(last), n) // #nosec G115 -- a tag
}
