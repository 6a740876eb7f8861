package broker

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// observe asks on a channel of its own how many messages wait and who else reads, until it may not
// or the connection ends.
func (s *session) observe(ctx context.Context) {
	ticker := time.NewTicker(observeEvery)
	defer ticker.Stop()
	ch, err := s.conn.Channel()
	if err != nil {
		return
	}
	silent := 0
	var idle idle
	var tail unreadTail
	for {
		began := s.changes.Load()
		q, err := ch.QueueDeclarePassive(s.queue, false, false, false, false, nil)
		if err != nil {
			s.missing(err)
			return
		}
		next := ticker.C
		if own := s.ownConsumers(); began%2 == 0 && s.changes.Load() == began {
			others := max(q.Consumers-own, s.waitingConsumers(ctx))
			s.c.status.observed(q.Messages, others)
			idle.observe(s, q.Messages, others)
			tail.observe(s, q.Messages)
			if silent++; q.Messages == 0 || others == 0 || s.sink.arrived.Load() > 0 {
				silent = 0
			}
			s.c.status.standby(silent >= silentLooks)
			if s.facts.queue.SingleActive && s.c.cfg.Mode == source.Peek && others > 0 && s.sink.held() > 0 {
				select {
				case s.yield <- struct{}{}:
				default:
				}
			}
		} else {
			next = time.After(observeAgain) // what the broker counts of this explorer is not known
		}
		select {
		case <-next:
		case <-ctx.Done():
			return
		}
	}
}

// waitingConsumers returns how many other consumers the management API lists for a quorum queue
// with a single active consumer, and 0 for any other. Before RabbitMQ 4.3 a passive declare does
// not count those that wait their turn.
func (s *session) waitingConsumers(ctx context.Context) (n int) {
	c, q := s.c, s.facts.queue
	if !q.SingleActive || q.Type != "quorum" || q.FreeRequeue || c.management == nil {
		return 0
	}
	var listed struct {
		Consumers []struct {
			Tag string `json:"consumer_tag"`
		} `json:"consumer_details"`
	}
	// If it fails, the other consumers wait until the hold ends, as the preflight warning says.
	_ = c.management.get(ctx, nil, &listed, c.target(), "queues", c.endpoint.vhost, s.queue)
	for _, consumer := range listed.Consumers {
		if !strings.HasPrefix(consumer.Tag, consumerTag) {
			n++
		}
	}
	return n
}

// retire records the subscription that was just cancelled. The caller holds subscribing.
func (s *session) retire() {
	last := s.sink.arrived.Load()
	if s.facts.queue.Type != "quorum" || last == s.readingFrom {
		return
	}
	retired := append(s.unsettledRetired(), last)
	s.retired.Store(&retired)
}

// unsettledRetired returns a copy of the entries of retired that the broker still counts.
func (s *session) unsettledRetired() []uint64 {
	retired := s.retired.Load()
	if retired == nil {
		return nil
	}
	settled := s.sink.settled.Load()
	return slices.DeleteFunc(slices.Clone(*retired), func(last uint64) bool { return last <= settled })
}

// ownConsumers returns how many of the consumers that the broker counts are this session's.
func (s *session) ownConsumers() int { return int(s.own.Load()) + len(s.unsettledRetired()) }

// silentLooks is how often in a row messages must wait, another consumer be there, and nothing
// arrive, before this one is taken for a standby.
const silentLooks = 2
