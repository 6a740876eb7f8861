package broker

import "time"

// Before RabbitMQ 4.3, a quorum queue that loses a node requeues the messages of that node's consumers, except of
// cancelled ones (rabbit_fifo.erl, "noconnection"). Theirs stay unacked, even after the node is back. So a step of
// reading stays subscribed once its prefetch count is used up.
//
// A queue with a single active consumer would then not serve the next step. It does not have the fault either.

// competingWait is how long a step may get nothing before the step before it is taken to be in its way.
const competingWait = 250 * time.Millisecond

// keepsFullSteps reports whether steps should stay subscribed.
func (s *session) keepsFullSteps() bool {
	q := s.facts.Queue
	if s.brief() && !s.consumersCompete() { // it has no time to find that out
		return false
	}
	return q.Type == "quorum" && !q.FreeRequeue && !q.SingleActive
}

// consumersCompete reports whether the queue is known to serve several consumers at a time.
func (s *session) consumersCompete() bool {
	return s.steps.competing || (s.managed.Queue != nil && !s.facts.Queue.SingleActive)
}

// awaitCompeting is consumersCompete after a step has subscribed beside the one before. Without the management API,
// only a delivery shows it. received is the sink's count before the step.
func (s *session) awaitCompeting(received uint64) bool {
	for start := time.Now(); !s.consumersCompete() && time.Since(start) < competingWait; time.Sleep(time.Millisecond) {
		s.steps.competing = s.sink.received.Load() != received
	}
	return s.consumersCompete()
}
