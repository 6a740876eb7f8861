package action

import (
	"context"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// maxLookups limits how many queues the headers of messages can make one plan ask the broker about.
const maxLookups = 1000

// lookups caches what a plan has asked the broker. What could not be asked stays unknown.
type lookups struct {
	depths        map[string]Depth
	deadLettering map[string]DeadLettering
}

func cached[T any](cache *map[string]T, name string, ask func() T) T {
	value, asked := (*cache)[name]
	if asked || len(*cache) >= maxLookups {
		return value
	}
	if *cache == nil {
		*cache = map[string]T{}
	}
	(*cache)[name] = ask()
	return (*cache)[name]
}

// depth returns a count that is not Counted if the queue cannot be asked.
func (x *execution) depth(ctx context.Context, queue string) (d Depth) {
	if x.inspector != nil {
		d, _ = x.inspector.Depth(ctx, queue)
	}
	return d
}

// depthOnce is depth as it was when the plan first asked.
func (x *execution) depthOnce(ctx context.Context, queue string) Depth {
	return cached(&x.lookups.depths, queue, func() Depth {
		if x.inspector != nil {
			return x.depth(ctx, queue)
		}
		exists, err := x.Broker.Exists(ctx, queue)
		return Depth{Gone: !exists && err == nil}
	})
}

func (x *execution) exists(ctx context.Context, queue string) answer {
	switch d := x.depthOnce(ctx, queue); {
	case d.Gone:
		return no
	case d.Counted, d.Locked:
		return yes
	}
	return unknown
}

func (x *execution) deadLettering(ctx context.Context, queue string) DeadLettering {
	return cached(&x.lookups.deadLettering, queue, func() (d DeadLettering) {
		if x.inspector != nil && x.exists(ctx, queue) != no {
			d, _ = x.inspector.DeadLettering(ctx, queue)
		}
		return d
	})
}

// model returns one that knows nothing if the broker has no management API.
func (x *execution) model(ctx context.Context) *routing.Model {
	if b, ok := x.Broker.(interface {
		Routing(context.Context) *routing.Model
	}); ok {
		return b.Routing(ctx)
	}
	return routing.New(routing.Facts{})
}

// bound returns the queues that a message is routed to, or nil if there is none or that is unknown.
func (x *execution) bound(ctx context.Context, m routing.Message) []string {
	if m.Exchange == "" && x.exists(ctx, m.Key) == yes {
		return []string{m.Key}
	}
	if queues, complete := x.model(ctx).Route(m).Certain(); complete {
		return queues
	}
	if m.Exchange == "" || x.inspector == nil {
		return nil
	}
	return x.inspector.Bound(ctx, m.Exchange, m.Key)
}

// deadLettersTo is bound for a message that a queue rejects.
func (x *execution) deadLettersTo(ctx context.Context, queue string, m routing.Message) []string {
	if queues, complete := x.model(ctx).DeadLetter(queue, routing.Rejected, m).Certain(); complete {
		return queues
	}

	// AMQP alone tells a queue's arguments, and where the default exchange leads.
	d := x.deadLettering(ctx, queue)
	if !d.HasExchange {
		return nil
	}
	m.Exchange = d.Exchange
	m.Hidden = routing.AnyHeaders
	if d.HasKey {
		m.Key = d.Key
	}
	return x.bound(ctx, m)
}

// published returns the message as it would be routed with this exchange and key.
func (t *trail) published(exchange, key string) routing.Message {
	return routing.Message{Exchange: exchange, Key: key, Headers: t.headers.Encoded()}
}

func (x *execution) cluster(ctx context.Context) (string, error) {
	if x.inspector == nil {
		return "", nil
	}
	return x.inspector.Cluster(ctx)
}
