package unacked

// Fetcher reads a classic queue with basic.get, on the set's only channel.
//
// Such deliveries cannot be requeued in blocks. RabbitMQ requeues each on its own, and walks all that are back already.
// Nor can they stay where they are, because each acknowledgement walks the unsettled deliveries before it. So a small
// block is requeued and fetched again at once. That keeps the queue empty, and moves the block to the end of the
// channel's list, where no acknowledgement passes it.
type Fetcher interface {
	// Alone reports whether the queue seems to have no consumer, which a fetch would compete with.
	Alone() (bool, error)
	// Refetch takes up to n messages that the action is not shown, and returns how many have arrived. arrivals reports
	// that one of them had never been delivered.
	Refetch(n int) (got int, arrivals bool, err error)
}

const (
	// refetchBlock is small, since requeueing a block is quadratic, and all of it is fetched in one round trip.
	refetchBlock = 64
	// Fetching a message again costs the broker as much as passing it refetchCost times, and that much again for each
	// refetchBytes of its size.
	refetchCost  = 200
	refetchBytes = 8 << 10
)

// RefetchWith lets Ack move the deliveries that it has passed, once passing them has cost as much as that will. An
// action that removes few messages therefore moves none.
func (s *Set) RefetchWith(f Fetcher, meanBytes int) {
	s.fetcher = f
	s.fetchAfter = refetchCost + refetchCost*meanBytes/refetchBytes
}

func (s *Set) refetchThrough(last int) error {
	l := s.lanes[0]
	if l.passingAcks < s.fetchAfter || l.settledThrough >= last {
		return nil
	}
	l.passingAcks = 0

	alone, err := s.fetcher.Alone()
	for alone && s.fetcher != nil && err == nil && l.settledThrough < last {
		err = s.refetchNext(min(last, l.settledThrough+refetchBlock))
	}
	return err
}

// refetchNext ends all refetching unless the block has come back. Another client may have taken of it, and would get
// every further block before the earlier ones. Or arrivals have a higher priority, and each would be marked.
func (s *Set) refetchNext(last int) error {
	n, err := s.lanes[0].requeueNext(s.kind, last)
	s.requeued += n
	if err != nil {
		return err
	}

	got, arrivals, err := s.fetcher.Refetch(n)
	s.Add("", got, false)
	s.requeued -= got
	if got < n || arrivals {
		s.fetcher = nil
	}
	return err
}
