package broker

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/ackproof"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// leaderTimeout is how long RabbitMQ waits for the leader of a quorum queue before it answers a
// passive declare with 0 messages and 0 consumers (stat in rabbit_quorum_queue.erl).
const leaderTimeout = 250 * time.Millisecond

// Depth implements action.Broker.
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

// Content implements action.Broker. For a quorum queue, the management API has only lagging counts.
func (r *Router) Content(ctx context.Context, queue string) action.Content {
	if r.broker.Product != source.RabbitMQ || !r.broker.AtLeast(3, 8) {
		return action.Content{}
	}
	var listed management.Queue
	if !r.getQueue(ctx, queue, &listed) || listed.Type != "classic" {
		return action.Content{}
	}

	counts := r.management.CountsNow(ctx, queue)
	if counts.Unacked == nil {
		return action.Content{}
	}
	return action.Content{Counted: true, Ready: int64(counts.Ready), Unacked: int64(asCount(*counts.Unacked))}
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

// AckStatistics returns what a trial judges a queue by. available is false without RabbitMQ's management API.
// An API that fails stays available, since a trial must not fall back to the weaker rule.
func (r *Router) AckStatistics(ctx context.Context, queue string) (_ ackproof.Statistics, available bool) {
	// The demo's broker has a name of its own, and RabbitMQ's API.
	if r.management == nil || (r.broker.Product != source.RabbitMQ && r.management.Version(ctx).Product != source.RabbitMQ) {
		return ackproof.Statistics{}, false
	}

	var listed struct {
		Consumers  *int              `json:"consumers"` // absent without statistics
		Unacked    int64             `json:"messages_unacknowledged"`
		Delayed    int64             `json:"messages_delayed"`
		Retry      string            `json:"delayed_retry"` // such as "all (min: 1000ms, max: 5000ms)"
		Reductions int64             `json:"reductions"`    // the work of its process, which every count by a trial adds to
		Arguments  management.Object `json:"arguments"`
		Totals     struct {
			Ack          int64 `json:"ack"`
			DeliverNoAck int64 `json:"deliver_no_ack"`
			GetNoAck     int64 `json:"get_no_ack"`
			Redeliver    int64 `json:"redeliver"`
		} `json:"message_stats"`
	}
	err := r.management.Get(ctx, nil, &listed, "the queue", "queues", r.dialer.VHost(), queue)
	retryType, _, _ := strings.Cut(listed.Retry, " ")

	return ackproof.Statistics{
		Failed:        err != nil,
		Collected:     err == nil && listed.Consumers != nil,
		Acked:         listed.Totals.Ack + listed.Totals.DeliverNoAck + listed.Totals.GetNoAck,
		Redelivered:   listed.Totals.Redeliver,
		Unacked:       listed.Unacked,
		Delayed:       listed.Delayed,
		DelaysRetries: preflight.DelaysRetries(retryType),
		Report:        listed.Reductions,
		Prioritized:   listed.Arguments["x-max-priority"] != nil,
	}, true
}

// DelaysRetries tells by AMQP alone whether a queue hides requeued messages. That shows an argument, but not a policy.
func (r *Router) DelaysRetries(ctx context.Context, queue string) routing.Answer {
	if r.broker.Product != source.RabbitMQ || !r.broker.AtLeast(4, 3) {
		return no
	}

	const argument = "x-delayed-retry-type"
	declared, _ := r.declaredQueue(ctx, queue, argument) // what fails stays unknown
	var retryType string
	if json.Unmarshal(declared.Arguments[argument], &retryType) == nil && preflight.DelaysRetries(retryType) {
		return yes
	}

	// A classic queue does not compare that argument, and so tells as little as a refused declare. It compares this one.
	if declared.Type == "" {
		declared, _ = r.declaredQueue(ctx, queue, "x-max-length")
	}
	if declared.Type == "" || declared.Type == "quorum" {
		return unknown
	}
	return no
}
