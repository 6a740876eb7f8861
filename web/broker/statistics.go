package broker

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// listedStats is the statistics of a queue or an exchange.
type listedStats struct {
	Type      string `json:"type"`
	Consumers *int   `json:"consumers"` // absent without statistics
	Unacked   int    `json:"messages_unacknowledged"`
	Details   []struct {
		Tag     string `json:"consumer_tag"`
		Channel object `json:"channel_details"`
	} `json:"consumer_details"`

	Messages struct {
		IntoQueue    int `json:"publish"`
		IntoExchange int `json:"publish_in"`
		Delivered    int `json:"deliver_get"`
		Redelivered  int `json:"redeliver"`
		Ack          int `json:"ack"`
		DeliverNoAck int `json:"deliver_no_ack"`
		GetNoAck     int `json:"get_no_ack"`

		Publishes counterHistory `json:"publish_details"`
		Acks      counterHistory `json:"ack_details"`
		Gets      counterHistory `json:"get_details"`
		NoAckGets counterHistory `json:"get_no_ack_details"`
		EmptyGets counterHistory `json:"get_empty_details"`
	} `json:"message_stats"`
}

// counterHistory is the rate of a counter and its recent values, the latest first.
type counterHistory struct {
	Rate    float64
	Samples []struct{ Sample int }
}

// rise returns by how much the counter has risen, and in how many intervals.
func (h counterHistory) rise() (by, intervals int) {
	for i := 1; i < len(h.Samples); i++ {
		if step := h.Samples[i-1].Sample - h.Samples[i].Sample; step > 0 {
			by += step
			intervals++
		}
	}
	return by, intervals
}

func (c *Consumer) statsOf(ctx context.Context, kind, name string) (stats listedStats, ok bool) {
	err := c.management.get(ctx, url.Values{"columns": {"name,message_stats"}}, &stats, kind, kind, c.dialer.VHost(), name)
	return stats, err == nil
}

// askStatistics asks about the queue first, so that a report in between never makes it seem ahead of the others.
func (f *follower) askStatistics(ctx context.Context) reading.Statistics {
	c := f.c
	ctx, cancel := context.WithTimeout(ctx, recheckTimeout)
	defer cancel()

	before := f.view()
	bound := f.arrivals.status.boundCopy()
	failed := reading.Statistics{Asked: c.now(), Queue: bound.private, Unacked: before.Statistics.Unacked}
	var listed listedStats
	lastMinute := url.Values{"msg_rates_age": {"60"}, "msg_rates_incr": {"5"}, "enable_queue_totals": {"true"}}
	if c.management.get(ctx, lastMinute, &listed, c.target(), "queues", c.dialer.VHost(), c.cfg.Queue) != nil {
		return failed
	}

	s := listed.statistics()
	s.Asked, s.Queue = failed.Asked, failed.Queue
	switch suspected := s.Unacked > 0 || before.HeldElsewhere > 0 || before.CountedAt.IsZero(); {
	case listed.Type == "quorum" && before.Consumers+len(s.WorkerNodes) == 0: // it counts every holder as a consumer
		s.Unacked = 0
	case listed.Type == "classic" && suspected:
		if current := c.unackedNow(ctx); current != nil {
			s.Unacked = asCount(*current)
		}
	}

	if bound.private != "" && (bound.Bindings > 0 || c.delivered.seen.arrivalTotals().Copies > 0) {
		private, ok := c.statsOf(ctx, "queues", bound.private)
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

	stats, ok := c.statsOf(ctx, "exchanges", "amq.default")
	s.Default = stats.Messages.IntoExchange
	s.Exchanges = ok
	for _, name := range named[:min(len(named), mostAsked)] {
		stats, ok := c.statsOf(ctx, "exchanges", name)
		s.Named += stats.Messages.IntoExchange
		s.Exchanges = s.Exchanges && ok
	}
}

func (q *listedStats) statistics() reading.Statistics {
	m := q.Messages
	s := reading.Statistics{
		Answered: true, Collected: q.Consumers != nil, Unacked: q.Unacked, Rate: max(m.Publishes.Rate, m.Acks.Rate),
		Published: m.IntoQueue, FirstDelivered: m.Delivered - m.Redelivered, Acked: m.Ack + m.DeliverNoAck + m.GetNoAck,
	}

	acks, _ := m.Acks.rise()
	noAckGets, noAckIntervals := m.NoAckGets.rise()
	_, getIntervals := m.Gets.rise()
	s.RecentAck = acks+noAckGets > 0
	s.GetIntervals = max(getIntervals, noAckIntervals)
	s.EmptyGets, _ = m.EmptyGets.rise()

	for _, consumer := range q.Details {
		if !strings.HasPrefix(consumer.Tag, consumerTag) {
			s.WorkerNodes = append(s.WorkerNodes, strings.Trim(string(consumer.Channel["node"]), `"`))
		}
	}
	slices.Sort(s.WorkerNodes)
	s.WorkerNodes = slices.Compact(s.WorkerNodes)
	return s
}
