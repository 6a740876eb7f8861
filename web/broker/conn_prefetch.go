package broker

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// On a shared connection, every reply and every other copy waits behind the deliveries in flight. But RabbitMQ counts
// the prefetch only in messages, and what it has sent cannot be called back: with a prefetch of 1,000, a burst of 50
// large messages is on its way before the size of the first is known.
//
// So a copy rests at a small prefetch. It widens only while the subscription is full, and only as far as messages of
// the recent size fit into sharedRoom, or into what a fast link has just carried in linkInterval.
// It narrows again when the traffic has calmed down.
const (
	sharedRoom   = 1 << 20 // under a second at 10 Mbit/s
	linkInterval = 500 * time.Millisecond
	restingWidth = 4
	// elasticGrowth reaches the default prefetch in two steps. Each costs round trips, while the temporary queue fills.
	elasticGrowth = 16
	relaxEvery    = 10 * time.Second
)

// chooseFlow is called before the first subscription. Only RabbitMQ is known to keep a classic queue's order when a
// subscription is replaced while deliveries are in flight.
func (s *session) chooseFlow() {
	elastic := s.lease != nil && s.c.cfg.Mode == source.Copy && s.broker().Product == source.RabbitMQ
	s.sink.elastic.Store(elastic)

	f := s.c.flow
	f.mu.Lock()
	defer f.mu.Unlock()
	f.elastic = elastic
}

// throughput counts the bytes of the current and the previous linkInterval.
type throughput struct {
	since             time.Time
	current, previous int64
}

func (t *throughput) add(now time.Time, bytes int64) {
	switch age := now.Sub(t.since); {
	case age >= 2*linkInterval:
		*t = throughput{since: now}
	case age >= linkInterval:
		*t = throughput{since: now, previous: t.current}
	}
	t.current += bytes
}

// room lets a fast but distant link be filled. A fixed bound would allow only that much in each round trip.
func (t *throughput) room() int64 { return max(sharedRoom, t.current, t.previous) }

// arrivedAt is arrived for an elastic flow.
func (f *flow) arrivedAt(now time.Time, bytes int) {
	f.arrived(bytes)

	f.mu.Lock()
	defer f.mu.Unlock()
	f.link.add(now, int64(bytes))
}

// growth needs mu.
func (f *flow) growth() int {
	if f.elastic {
		return elasticGrowth
	}
	return growth
}

// relax is called every relaxEvery. It returns the width of the subscription, and the one that it should have.
func (f *flow) relax() (now, next int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	next = f.width
	if f.recent < f.width/2 { // a second's traffic rarely fills a subscription between two acks
		next = min(max(f.recent/int(relaxEvery/time.Second), restingWidth), f.width)
	}
	f.recent = 0
	return f.width, next
}
