package simulation

import (
	"slices"
	"time"
)

// These steps are what an operator does to a queue. None of them makes it a queue in use.

// get fetches a few messages by hand, as the management UI does, and acknowledges or requeues them.
func (s *simulation) get(n int, acknowledges bool) {
	q := s.broker.queue
	s.step(func() {
		s.gets = append(s.gets, time.Now())
		person := &simConsumer{queue: q}
		var taken []*simMessage
		for range min(n, len(q.ready)) {
			q.count("get", "deliver_get")
			m := person.take()
			s.broker.traceDelivery(m)
			taken = append(taken, m)
		}

		if len(taken) < n {
			q.count("get_empty")
		}
		if !acknowledges {
			n = 0
		}
		settleFirst(taken, n)
	}, "a person gets %d, and acknowledges them: %t", n, acknowledges)
}

// redrive is another headerglass process. It holds the ready messages for a while, and removes the first n.
func (s *simulation) redrive(n int, takes time.Duration) (removed []*simMessage) {
	b := s.broker
	var held []*simMessage
	action := &simConsumer{tag: consumerTag, queue: b.queue, deliver: func(m *simMessage) {
		b.traceDelivery(m)
		held = append(held, m)
	}}

	s.step(func() {
		s.redrives++
		b.queue.consumers = append(b.queue.consumers, action)
	}, "headerglass redrives %d in %s", n, takes)
	s.wait(takes)

	b.do(func() {
		action.unsubscribe()
		removed = settleFirst(held, n)
	})
	return removed
}

// act is a redrive by the explorer itself, in the order of the supervisor.
func (s *simulation) act(n int, takes time.Duration) {
	s.step(func() { s.acting = true }, "the explorer suspends its reader")
	s.reader.Suspend(true)
	removed := s.redrive(n, takes)
	s.step(func() { s.redrives-- }, "the explorer resumes its reader")

	var taken []uint64
	for stored := range s.archive.Snapshot().Forward(0) {
		at := slices.IndexFunc(removed, func(m *simMessage) bool { return m.body == string(stored.Body()) })
		if at >= 0 && !stored.Left() {
			taken = append(taken, stored.Seq())
			removed = slices.Delete(removed, at, at+1)
		}
	}
	s.reader.MarkTaken(taken)
	s.reader.Suspend(false)
	s.broker.do(func() { s.acting = false })
}

// settleFirst acknowledges the first n messages, which it returns, and requeues the rest.
func settleFirst(held []*simMessage, n int) []*simMessage {
	n = min(n, len(held))
	for _, m := range held[:n] {
		m.ack()
	}
	for _, m := range held[n:] {
		m.requeue()
	}
	return held[:n]
}
