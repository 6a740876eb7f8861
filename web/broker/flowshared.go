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
// the recent size fit into sharedRoom. It narrows again when the traffic has calmed down.
const (
	sharedRoom   = 1 << 20 // under a second at 10 Mbit/s
	restingWidth = 4
	// elasticGrowth reaches the default prefetch in two steps. Each costs round trips, while the private queue fills.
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
