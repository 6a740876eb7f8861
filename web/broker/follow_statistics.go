package broker

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// firstStatistics does not wait for the poller: the audit needs the counters as they were at the binding.
func (f *follower) firstStatistics(ctx context.Context) reading.Statistics {
	ctx, cancel := context.WithTimeout(ctx, management.PollTimeout)
	defer cancel()

	return f.statistics(ctx, f.c.now(), func(queue string) (stats *management.Stats) {
		if api := f.c.api(); api != nil {
			stats, _ = api.QueueStats(ctx, queue) // the copy reports a failing API
		}
		return stats
	})
}

func (f *follower) watchStatistics(ctx context.Context) {
	watch := f.c.host.api.Watch(management.Subject{Queue: f.c.cfg.Queue})
	defer watch.Close()

	for snapshot := watch.Next(ctx, f.hurry); snapshot != nil; snapshot = watch.Next(ctx, f.hurry) {
		if private := f.arrivals.status.boundCopy().private; private == "" || snapshot.Has(private) {
			f.step(f.statistics(ctx, snapshot.At, snapshot.Stats))
			f.logNotes()
		}
	}
}

// statistics adds what a snapshot lacks, and asks for that only while it matters.
func (f *follower) statistics(ctx context.Context, at time.Time, statsOf func(queue string) *management.Stats) reading.Statistics {
	c := f.c
	ctx, cancel := context.WithTimeout(ctx, management.PollTimeout)
	defer cancel()

	before := f.view()
	bound := f.arrivals.status.boundCopy()
	failed := reading.Statistics{Asked: at, Queue: bound.private, Unacked: before.Statistics.Unacked}
	listed := statsOf(c.cfg.Queue)
	if listed == nil {
		return failed
	}

	c.status.hidden(listed.Hidden())
	s := statisticsOf(listed)
	s.Asked, s.Queue = failed.Asked, failed.Queue
	if s.Collected && s.Published+s.FirstDelivered+s.Gets == 0 {
		s.Collected = c.api().CountsMessages(ctx)
	}

	if before.CountedAt.IsZero() {
		s.OwnAction = s.RecentAck && c.actedWithin(ackMemory)
	} else {
		s.OwnAction = s.Acked > before.Statistics.Acked && before.Consumers == 0 && c.actedWithin(ackLag)
	}

	// A worker always has some unacked, and a lagging count does for that. It does not after our own read.
	worked := before.Consumers > 0 && at.Sub(before.ReadAt) > time.Minute
	busy := worked && before.Unverified == ""
	switch suspected := (s.Unacked > 0 && !busy) || before.HeldElsewhere > 0 || before.Waiting || before.CountedAt.IsZero(); {
	case listed.Type == "quorum" && before.Consumers+len(s.WorkerNodes) == 0: // it counts every holder as a consumer
		s.Unacked = 0
	case listed.Type == "classic" && suspected:
		count := c.api().UnackedNow
		if worked {
			count = c.api().UnackedLately
		}
		if current := count(ctx, c.cfg.Queue); current != nil {
			s.Unacked = asCount(*current)
		}
	}

	if bound.private != "" && (bound.Bindings > 0 || c.delivered.seen.arrivalTotals().Copies > 0) {
		private := statsOf(bound.private)
		if private == nil {
			return failed
		}
		s.Copied = private.Messages.IntoQueue
	}
	if bound.Bindings > 0 && before.WantsExchanges {
		c.countExchanges(ctx, bound.exchanges, &s)
	}
	return s
}

const (
	// ackLag is how long after an action its acks may reach the statistics.
	ackLag = 30 * time.Second
	// ackMemory is how long they then show as recent.
	ackMemory = ackLag + time.Minute
)

// actedWithin reports whether the journal has an action on the queue that was running at most so long ago.
func (c *Consumer) actedWithin(d time.Duration) bool {
	dir := c.cfg.JournalDir
	return dir != "" && action.RanSince(dir, c.dialer.VHost(), c.cfg.Queue, time.Now().Add(-d))
}

func (c *Consumer) countExchanges(ctx context.Context, named []string, s *reading.Statistics) {
	const mostAsked = 20

	stats, ok := c.api().StatsOf(ctx, "exchanges", "amq.default")
	s.Default = stats.Messages.IntoExchange
	s.Exchanges = ok
	for _, name := range named[:min(len(named), mostAsked)] {
		stats, ok := c.api().StatsOf(ctx, "exchanges", name)
		s.Named += stats.Messages.IntoExchange
		s.Exchanges = s.Exchanges && ok
	}
}

func statisticsOf(q *management.Stats) reading.Statistics {
	m := q.Messages
	s := reading.Statistics{
		Answered: true, Collected: q.Consumers != nil, Unacked: q.Unacked,
		Rate:      max(m.Publishes.Rate, m.Acks.Rate, m.AutoAcks.Rate),
		Published: m.IntoQueue, FirstDelivered: m.Delivered - m.Redelivered, Acked: m.Ack + m.DeliverNoAck + m.GetNoAck,
		Gets: m.Get + m.GetNoAck + m.GetEmpty, EmptyGetsEver: m.GetEmpty,
		SinceGet: min(m.Gets.SinceRise(), m.NoAckGets.SinceRise(), m.EmptyGets.SinceRise()),
	}

	acks, _ := m.Acks.Rise()
	noAckGets, noAckIntervals := m.NoAckGets.Rise()
	_, getIntervals := m.Gets.Rise()
	s.RecentAck = acks+noAckGets > 0
	s.GetIntervals = max(getIntervals, noAckIntervals)
	s.EmptyGets, _ = m.EmptyGets.Rise()

	for _, consumer := range q.Details {
		if strings.HasPrefix(consumer.Tag, consumerTag) {
			s.ListsHeaderglass = true
		} else {
			s.WorkerNodes = append(s.WorkerNodes, strings.Trim(string(consumer.Channel["node"]), `"`))
		}
	}
	slices.Sort(s.WorkerNodes)
	s.WorkerNodes = slices.Compact(s.WorkerNodes)
	return s
}
