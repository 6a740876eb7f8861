package broker

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// askStatistics asks about the queue first, so that a report in between never makes it seem ahead of the others.
func (f *follower) askStatistics(ctx context.Context) reading.Statistics {
	c := f.c
	ctx, cancel := context.WithTimeout(ctx, recheckTimeout)
	defer cancel()

	before := f.view()
	bound := f.arrivals.status.boundCopy()
	failed := reading.Statistics{Asked: c.now(), Queue: bound.private, Unacked: before.Statistics.Unacked}
	var listed management.Stats
	lastMinute := url.Values{"msg_rates_age": {"60"}, "msg_rates_incr": {"5"}, "enable_queue_totals": {"true"}}
	if c.management.Get(ctx, lastMinute, &listed, c.target(), "queues", c.dialer.VHost(), c.cfg.Queue) != nil {
		return failed
	}

	s := statisticsOf(&listed)
	s.Asked, s.Queue = failed.Asked, failed.Queue
	switch suspected := s.Unacked > 0 || before.HeldElsewhere > 0 || before.CountedAt.IsZero(); {
	case listed.Type == "quorum" && before.Consumers+len(s.WorkerNodes) == 0: // it counts every holder as a consumer
		s.Unacked = 0
	case listed.Type == "classic" && suspected:
		if current := c.management.UnackedNow(ctx, c.cfg.Queue); current != nil {
			s.Unacked = asCount(*current)
		}
	}

	if bound.private != "" && (bound.Bindings > 0 || c.delivered.seen.arrivalTotals().Copies > 0) {
		private, ok := c.management.StatsOf(ctx, "queues", bound.private)
		if !ok {
			return failed
		}
		s.Copied = private.Messages.IntoQueue
	}
	if bound.Bindings > 0 && before.WantsExchanges {
		c.countExchanges(ctx, bound.exchanges, &s)
	}
	return s
}

func (c *Consumer) countExchanges(ctx context.Context, named []string, s *reading.Statistics) {
	const mostAsked = 20

	stats, ok := c.management.StatsOf(ctx, "exchanges", "amq.default")
	s.Default = stats.Messages.IntoExchange
	s.Exchanges = ok
	for _, name := range named[:min(len(named), mostAsked)] {
		stats, ok := c.management.StatsOf(ctx, "exchanges", name)
		s.Named += stats.Messages.IntoExchange
		s.Exchanges = s.Exchanges && ok
	}
}

func statisticsOf(q *management.Stats) reading.Statistics {
	m := q.Messages
	s := reading.Statistics{
		Answered: true, Collected: q.Consumers != nil, Unacked: q.Unacked, Rate: max(m.Publishes.Rate, m.Acks.Rate),
		Published: m.IntoQueue, FirstDelivered: m.Delivered - m.Redelivered, Acked: m.Ack + m.DeliverNoAck + m.GetNoAck,
	}

	acks, _ := m.Acks.Rise()
	noAckGets, noAckIntervals := m.NoAckGets.Rise()
	_, getIntervals := m.Gets.Rise()
	s.RecentAck = acks+noAckGets > 0
	s.GetIntervals = max(getIntervals, noAckIntervals)
	s.EmptyGets, _ = m.EmptyGets.Rise()

	for _, consumer := range q.Details {
		if !strings.HasPrefix(consumer.Tag, consumerTag) {
			s.WorkerNodes = append(s.WorkerNodes, strings.Trim(string(consumer.Channel["node"]), `"`))
		}
	}
	slices.Sort(s.WorkerNodes)
	s.WorkerNodes = slices.Compact(s.WorkerNodes)
	return s
}
