package broker

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/declare"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Exists reports whether a queue may exist: it is false only if the broker says that it does not.
func (r *Router) Exists(ctx context.Context, queue string) (bool, error) {
	d, err := r.Depth(ctx, queue)
	return !d.Gone, err
}

// Target implements action.Broker. For a queue with a byte limit that is not empty, it waits for
// statistics as long as they can lag.
func (r *Router) Target(ctx context.Context, queue string) (action.Target, error) {
	return r.target(ctx, queue, &sync.Mutex{})
}

// Targets implements action.Subscribers. The queues wait for their statistics together.
func (r *Router) Targets(ctx context.Context, queues []string) ([]action.Target, error) {
	targets := make([]action.Target, len(queues))
	errs := make([]error, len(queues))

	var turn sync.Mutex
	var all sync.WaitGroup
	for i, queue := range queues {
		all.Go(func() { targets[i], errs[i] = r.target(ctx, queue, &turn) })
	}
	all.Wait()
	return targets, cmp.Or(errs...)
}

// target uses the Router only while it holds turn.
func (r *Router) target(ctx context.Context, queue string, turn *sync.Mutex) (action.Target, error) {
	turn.Lock()
	defer turn.Unlock()

	var listed management.Queue
	var possible []policy.Effective
	var managed bool
	depth, err := r.DepthDuring(ctx, queue, func() { listed, possible, managed = r.listedQueue(ctx, queue) })

	t := action.Target{Missing: depth.Gone, Room: management.Unlimited, RoomBytes: management.Unlimited, Depth: depth, Exclusive: depth.Locked}
	if err != nil || t.Missing {
		return t, err
	}
	if !managed {
		listed, err = r.declaredQueue(ctx, queue, "x-max-length", "x-max-length-bytes", "x-overflow", "x-message-ttl", "x-expires")
	}
	if err != nil {
		return t, err
	}
	t.LimitKnown = possible != nil
	t.Exclusive = t.Exclusive || listed.Exclusive
	t.AutoDelete = listed.AutoDelete != nil && *listed.AutoDelete
	if t.Stream = listed.Type == "stream"; t.Stream { // its limits are a retention, which every stream is meant to reach
		return t, nil
	}
	t.ExactDepth = listed.Type == "quorum" || listed.Type == "classic"
	t.MessageTTL = listed.Lowest("message-ttl", possible) != management.Unlimited
	t.QueueTTL = listed.Lowest("expires", possible) != management.Unlimited
	t.Overflow = listed.Overflow(possible)

	maxLength, maxBytes := listed.Lowest("max-length", possible), listed.Lowest("max-length-bytes", possible)
	t.HeadersCount = maxBytes != management.Unlimited && listed.Type == "quorum" && r.broker.AtLeast(4, 3)
	var usedBytes int64
	bytesKnown := depth.Counted && depth.Ready == 0
	// A queue that rejects what does not fit loses nothing, which is not worth the wait.
	if maxBytes != management.Unlimited && depth.Ready > 0 && managed && t.Overflow != "reject-publish" {
		bytesTold := false
		turn.Unlock()
		usedBytes, bytesKnown, err = awaitReadyBytes(ctx, func() (s *queueStatistics, live action.Depth, err error) {
			turn.Lock()
			defer turn.Unlock()

			if !r.getQueue(ctx, queue, &s) {
				s = nil
			}
			bytesTold = bytesTold || (s != nil && s.ReadyBytes > 0)
			t.Depth, err = r.Depth(ctx, queue)
			return s, t.Depth, err
		})
		turn.Lock()
		t.NoStatistics = !bytesKnown && !bytesTold
	}
	room := func(limit, used int64, known bool) int64 {
		switch {
		case limit == management.Unlimited:
			return management.Unlimited
		case !known:
			t.UsageUnknown = true
			return 0
		}
		return max(limit-used, 0)
	}
	t.Missing = t.Depth.Gone
	t.Room = room(maxLength, t.Depth.Ready, t.Depth.Counted)
	t.RoomBytes = room(maxBytes, usedBytes, bytesKnown)
	return t, err
}

// listedQueue returns the queue's entry in the management API, and the policies that may apply to it.
func (r *Router) listedQueue(ctx context.Context, queue string) (listed management.Queue, possible []policy.Effective, told bool) {
	if r.management == nil {
		return listed, nil, false
	}

	policies, err := r.management.QueueWithPolicies(ctx, queue, &listed, "the queue")
	if err != nil {
		return listed, nil, false
	}
	return listed, listed.PossiblePolicies(policies), true
}

// getQueue reads the queue's entry in the management API, and reports whether it could.
func (r *Router) getQueue(ctx context.Context, queue string, entry any) bool {
	return r.management != nil && r.management.Get(ctx, nil, entry, "the queue", "queues", r.dialer.VHost(), queue) == nil
}

// validatesRequests reports whether the broker is known to refuse requests that are wrong on purpose. Another
// one might carry them out.
func (r *Router) validatesRequests() bool {
	return r.broker.Product == source.RabbitMQ && r.broker.AtLeast(3, 7)
}

// declaredQueue returns as much of the queue's entry in the management API as failing declares tell.
func (r *Router) declaredQueue(ctx context.Context, queue string, arguments ...string) (q management.Queue, err error) {
	if err := r.connect(ctx); err != nil || !r.validatesRequests() {
		return q, err
	}
	_, err = r.within(ctx, 3*r.dialer.Timeout(), func() error {
		w := declare.NewWalk(r.conn, queue, "")
		if err := w.Learn(arguments...); err != nil {
			return err
		}
		complete := !w.Ended
		if !r.broker.AtLeast(3, 13) { // these compare the type after all of those, and before the guard
			if err := w.Learn(declare.CreationGuard); err != nil {
				return err
			}
		}
		if complete || w.Set[declare.QueueTypeArgument] != unknown { // otherwise it is only the walk's first guess
			q.Type = cmp.Or(text(w.Values, declare.QueueTypeArgument), "classic")
		}
		q.AutoDelete, q.Arguments = new(w.AutoDelete == yes), w.Arguments()
		return nil
	})
	return q, err
}

// queueStatistics is the lagging part of a queue's entry. A new queue has none yet, which reads as zeros.
type queueStatistics struct {
	Ready      int64 `json:"messages_ready"`
	ReadyBytes int64 `json:"message_bytes_ready"`
}

// awaitReadyBytes polls until the statistics of a queue can be believed, and returns the bytes of its ready
// messages. poll returns nil statistics if the API did not answer.
//
// Statistics lag by up to 10 seconds, and do not say how old they are. Just after a move they show the
// queue as it was before or during it, and a second move would overfill it. An equal count does not prove them
// fresh, since large messages may have replaced small ones. Nor does a changed count: the bytes are collected
// separately, up to one period later. So the whole lag is always waited for, and one period after the count
// has caught up.
func awaitReadyBytes(ctx context.Context, poll func() (*queueStatistics, action.Depth, error)) (bytes int64, known bool, err error) {
	const (
		maxLag   = 11 * time.Second
		period   = 6 * time.Second
		interval = 250 * time.Millisecond
	)
	var first *queueStatistics
	agreed, caughtUp := true, false
	for deadline := time.Now().Add(maxLag); ; {
		now := time.Now()
		s, live, err := poll()
		if err != nil || !live.Counted || live.Ready == 0 {
			return 0, live.Counted, err
		}
		first = cmp.Or(first, s)
		agreed = agreed && s != nil && s.Ready == live.Ready
		if !caughtUp && s != nil && *s != *first && s.Ready >= live.Ready {
			caughtUp = true
			deadline = now.Add(max(period, deadline.Sub(now)))
		}
		if !now.Before(deadline) {
			if s == nil || s.Ready < live.Ready || (!agreed && !caughtUp) {
				return 0, false, nil
			}
			// Messages whose bytes are not told are not known to be empty.
			return s.ReadyBytes, s.ReadyBytes > 0, nil
		}
		select {
		case <-ctx.Done():
			return 0, false, context.Cause(ctx)
		case <-time.After(interval):
		}
	}
}

// DeadLettering implements action.Broker.
func (r *Router) DeadLettering(ctx context.Context, queue string) (d action.DeadLettering, err error) {
	if r.routes != nil {
		if q, _ := r.routes.Queue(queue); len(q.DeadLettering) == 1 {
			known := q.DeadLettering[0]
			return action.DeadLettering{
				HasExchange: known.Exchange.Set, Exchange: known.Exchange.Value, HasKey: known.Key.Set, Key: known.Key.Value, TTL: known.TTL,
			}, nil
		}
	}

	listed, possible, managed := r.listedQueue(ctx, queue)
	if !managed {
		listed, err = r.declaredQueue(ctx, queue, "x-message-ttl", "x-dead-letter-exchange", "x-dead-letter-routing-key")
	}
	if err != nil {
		return d, err
	}

	var applied policy.Effective // with several that may apply, only the arguments are certain
	if len(possible) == 1 {
		applied = possible[0]
	}
	d.HasExchange = json.Unmarshal(listed.Setting("dead-letter-exchange", applied), &d.Exchange) == nil
	d.HasKey = json.Unmarshal(listed.Setting("dead-letter-routing-key", applied), &d.Key) == nil
	if ms := listed.Lowest("message-ttl", possible); ms != management.Unlimited {
		d.TTL = time.Duration(ms) * time.Millisecond
	}
	return d, nil
}

// Routing returns the model of the virtual host as it was at the first call. Without the management API it answers
// every question with unknown.
func (r *Router) Routing(ctx context.Context) *routing.Model {
	if r.routes == nil {
		r.routes = r.FreshRouting(ctx)
	}
	return r.routes
}

// FreshRouting is Routing as it is now.
func (r *Router) FreshRouting(ctx context.Context) *routing.Model {
	if r.management == nil {
		return routing.New(routing.Facts{})
	}

	model, _ := r.management.RoutingModel(ctx, r.dialer.VHost(), management.Listing{Broker: r.broker}) // the rest is unknown
	return model
}

// Bound implements action.Broker. Only the management API tells bindings.
func (r *Router) Bound(ctx context.Context, exchange, key string) []string {
	if queue, ours := strings.CutPrefix(exchange, management.OwnExchangePrefix); ours && r.management == nil {
		return []string{queue}
	}

	queues, complete := r.Routing(ctx).Route(routing.Message{Exchange: exchange, Key: key, Hidden: routing.AnyHeaders}).Certain()
	if !complete {
		return nil
	}
	return queues
}
