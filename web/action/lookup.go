package action

import "context"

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

// bound returns the queues that an exchange routes a key to, or nil if that is unknown.
func (x *execution) bound(ctx context.Context, exchange, key string) (queues []string) {
	switch {
	case exchange == "" && x.exists(ctx, key) == yes:
		return []string{key}
	case exchange != "" && x.inspector != nil:
		queues = x.inspector.Bound(ctx, exchange, key)
	}
	return queues
}

// deadLettersTo returns the queues that a queue dead-letters a message with this key to, or nil if that is unknown.
func (x *execution) deadLettersTo(ctx context.Context, queue, key string) []string {
	d := x.deadLettering(ctx, queue)
	if !d.HasExchange {
		return nil
	}
	if d.HasKey {
		key = d.Key
	}
	return x.bound(ctx, d.Exchange, key)
}

func (x *execution) cluster(ctx context.Context) (string, error) {
	if x.inspector == nil {
		return "", nil
	}
	return x.inspector.Cluster(ctx)
}
