package broker

import (
	"context"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

// leaderTimeout is how long RabbitMQ waits for the leader of a quorum queue before it answers a
// passive declare with 0 messages and 0 consumers (stat in rabbit_quorum_queue.erl).
const leaderTimeout = 250 * time.Millisecond

// Depth implements action.Inspector.
func (r *Router) Depth(ctx context.Context, queue string) (d action.Depth, err error) {
	if queue == "" { // to queue.declare, the empty name is the channel's last queue
		return action.Depth{Gone: true}, nil
	}
	var q amqp.Queue
	refusal, timedOut, err := r.onChannel(ctx, func(ch *amqp.Channel) (err error) {
		q, err = awaitCount(ch, queue)
		return err
	})
	switch {
	case timedOut, err != nil:
		return d, err
	case refusal != nil:
		return action.Depth{Gone: saysNoQueue(refusal), Locked: refusal.Code == amqp.ResourceLocked}, nil
	}
	return action.Depth{Counted: true, Ready: int64(q.Messages), Consumers: int64(q.Consumers)}, nil
}

// DepthDuring is Depth in the same round trip as work, which may settle held messages but not call the Router.
func (r *Router) DepthDuring(ctx context.Context, queue string, work func()) (d action.Depth, err error) {
	var counting sync.WaitGroup
	counting.Go(func() { d, err = r.Depth(ctx, queue) })
	work()
	counting.Wait()
	return d, err
}

func declarePassive(ch *amqp.Channel, queue string) (amqp.Queue, error) {
	return ch.QueueDeclarePassive(queue, false, false, false, false, nil)
}

// awaitCount repeats a passive declare until the queue itself answers, or the channel is closed.
func awaitCount(ch *amqp.Channel, queue string) (amqp.Queue, error) {
	return awaitCountWhile(ch, queue, func() bool { return true })
}

// awaitCount also ends when the session's time is over, which need not close a shared connection.
func (s *session) awaitCount(ch *amqp.Channel, queue string) (amqp.Queue, error) {
	return awaitCountWhile(ch, queue, func() bool { return s.lease == nil || s.lease.overdue.Load() == 0 })
}

func awaitCountWhile(ch *amqp.Channel, queue string, wanted func() bool) (amqp.Queue, error) {
	link := time.Duration(math.MaxInt64) // the shortest round trip
	for tries := 1; ; tries++ {
		start := time.Now()
		q, err := declarePassive(ch, queue)
		took := time.Since(start)
		if err != nil || q.Messages > 0 || q.Consumers > 0 || took < leaderTimeout {
			return q, err
		}
		if !wanted() {
			return q, context.DeadlineExceeded
		}
		// On a slow link every answer takes that long. basic.qos does not involve the queue, so it
		// tells how much of the time was the link's. One slow round trip may be chance.
		if err := ch.Qos(0, 0, false); err != nil {
			return q, err
		}
		link = min(link, time.Since(start)-took)
		if tries >= 3 && took-link < leaderTimeout/2 {
			return q, nil
		}
	}
}

// saysNoQueue reports whether a refusal means that the queue does not exist. RabbitMQ also answers
// 404 for a queue whose node or process is down, and whose messages are still there.
func saysNoQueue(reply *amqp.Error) bool {
	unavailable := []string{"- home node '", "' process is stopped", "' has crashed", "- failed to perform operation"}
	return reply.Code == amqp.NotFound &&
		!slices.ContainsFunc(unavailable, func(words string) bool { return strings.Contains(reply.Reason, words) })
}

// within runs f on the connection, and closes the connection if ctx ends or f takes longer than limit.
// That timeout is not an error. f runs again, on a new connection, if it is refused a channel.
func (r *Router) within(ctx context.Context, limit time.Duration, f func() error) (timedOut bool, err error) {
	err = channels.RetryAtLimit(ctx, func() (err error) {
		timedOut, err = r.onceWithin(ctx, limit, f)
		return err
	})
	return timedOut, err
}

func (r *Router) onceWithin(ctx context.Context, limit time.Duration, f func() error) (timedOut bool, err error) {
	if ctx.Err() != nil {
		return false, context.Cause(ctx)
	}
	if err := r.connect(ctx); err != nil {
		return false, err
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	raw := r.raw
	stop := context.AfterFunc(limited, func() { _ = raw.Close() })
	err = f()
	if !stop() {
		r.conn = nil
		return ctx.Err() == nil, context.Cause(ctx)
	}
	if err != nil {
		return false, r.explain(err)
	}
	return false, nil
}
