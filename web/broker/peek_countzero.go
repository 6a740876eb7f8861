package broker

import (
	"context"
	"fmt"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// RabbitMQ counts a quorum queue without a leader as having no message and no consumer, at once and without an error.
// An alert on that count would go quiet in an outage.

// confirmZero follows such a count. It returns the queue's own count, or an error if the queue gives none.
//
// Only a subscription proves that the queue answers, but it can take a message that has just arrived. So it is used
// where the management API leaves a doubt, and only on a dead-letter queue.
func (s *session) confirmZero(ctx context.Context) (amqp.Queue, *Error) {
	c := s.c
	switch c.api().Leadership(ctx, c.dialer.VHost(), s.queue) {
	case management.LeaderOfEmptyQueue:
		return s.countSettled(ctx) // the leader may be newer than the first count
	case management.NoLeader:
		return amqp.Queue{}, s.errNoLeader("the management API shows that it has no leader", nil)
	}

	if routing.RoleByName(s.queue) == routing.DeadLetterQueue || c.wiredRole(ctx) == reading.DeadLetters {
		return s.countSubscribed(ctx)
	}

	hint := "only the management API can tell the two apart"
	if c.api() != nil {
		hint = "the management API has not shown that it is empty"
	}
	c.cfg.Logger.Warn(fmt.Sprintf("the count of 0 is not confirmed: %s is a quorum queue, which also counts 0 while it has no leader; %s",
		c.target(), hint))
	return amqp.Queue{}, nil
}

// countSubscribed counts beside a consumer of its own, which a real answer includes.
func (s *session) countSubscribed(ctx context.Context) (q amqp.Queue, e *Error) {
	s.sink.withheld.Store(true)
	e = s.within(ctx, s.c.dialer.Timeout(), func() *Error {
		if e := s.consume(1); e != nil {
			return e
		}

		var err error
		if q, err = s.awaitCount(s.ch, s.queue); err != nil {
			return s.explain(err)
		}
		return nil
	})

	defer s.deadline()()
	s.closeChannel(true)
	switch {
	case e != nil && (e.Kind == KindAccess || ctx.Err() != nil):
		return q, e
	case e != nil:
		return q, s.errNoLeader("it does not answer, as happens without a leader ("+e.Msg+")", e.Err)
	case s.unanswered(q):
		return q, s.errNoLeader("it has lost its leader", nil)
	}

	// A message that the subscription has taken is not among the ready ones.
	q.Messages += asCount(s.sink.arrived.Load())
	q.Consumers = max(q.Consumers-1, 0)
	return q, nil
}

// doubtZeros makes the depth of the dead-letter queues without a leader unknown, so that a search does not skip them.
func (l *Lister) doubtZeros(ctx context.Context, counter *depthCounter, host *deadletters.VHost, listed []source.Queue) {
	for i := range host.Queues {
		q := &host.Queues[i]
		isZero := q.Type == "quorum" && q.Ready == 0 && q.Consumers == 0
		if isZero && host.HoldsDeadLetters(*q) && l.lacksLeader(ctx, host.Name, listed[i]) {
			q.DepthUnknown = true
			counter.backlogs[q.Name] = backlogOf(*q, host.Orders[q.Name], counter.backlogs[q.Name].Counted)
		}
	}
}

// lacksLeader costs a request only where the listing does not agree with the zero. Its state can be that of the last report.
func (l *Lister) lacksLeader(ctx context.Context, vhost string, listed source.Queue) bool {
	if slices.Contains([]string{"down", "minority", "noproc", "timeout"}, listed.State) {
		return true
	}
	agrees := listed.Depth() == 0 && !listed.DepthUnknown
	return !agrees && l.api().Leadership(ctx, vhost, listed.Name) == management.NoLeader
}

func (s *session) errNoLeader(why string, cause error) *Error {
	return &Error{Kind: KindPrecondition, Err: cause, Msg: fmt.Sprintf("quorum %s cannot be counted: %s", s.c.target(), why)}
}
