package action

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/headeredit"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// maxLookups limits how many queues the headers of messages can make one plan ask the broker about.
const maxLookups = 1000

// lookup asks the broker, and caches the answers for one plan. What could not be asked stays unknown.
type lookup struct {
	// broker is nil while it is closed. A plan and a trial can outlast that, and then learn nothing more.
	broker Broker

	depths   map[string]Depth
	settings map[string]DeadLettering
	bindings freshBindings

	// asksForBCC is set while a page plans, and ticked has what its user has accepted with the confirmation.
	asksForBCC bool
	ticked     []source.Risk
}

// accepts reports whether the user has accepted a risk, with a flag or on the page.
func (l *lookup) accepts(risk source.Risk) bool {
	return (l.broker != nil && l.broker.Accepts(risk)) || slices.Contains(l.ticked, risk)
}

func (l *lookup) closeBroker() {
	if l.broker != nil {
		l.broker.Close()
		l.broker = nil
	}
}

func (c *common) closeConnections() {
	for _, connection := range c.connections {
		_ = connection.Close() // nothing is held or in flight any more
	}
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
func (l *lookup) depth(ctx context.Context, queue string) (d Depth) {
	if l.broker != nil {
		d, _ = l.broker.Depth(ctx, queue)
	}
	return d
}

// depthOnce is depth as it was when the plan first asked.
func (l *lookup) depthOnce(ctx context.Context, queue string) Depth {
	return cached(&l.depths, queue, func() Depth { return l.depth(ctx, queue) })
}

func (l *lookup) exists(ctx context.Context, queue string) answer {
	if _, counted := l.depths[queue]; !counted {
		if _, listed := l.model(ctx).Queue(queue); listed != unknown {
			return listed
		}
	}

	switch d := l.depthOnce(ctx, queue); {
	case d.Gone:
		return no
	case d.Counted, d.Locked:
		return yes
	}
	return unknown
}

func (l *lookup) deadLettering(ctx context.Context, queue string) DeadLettering {
	return cached(&l.settings, queue, func() (d DeadLettering) {
		if l.broker != nil && l.exists(ctx, queue) != no {
			d, _ = l.broker.DeadLettering(ctx, queue)
		}
		return d
	})
}

// model returns one that knows nothing if the broker has no management API.
func (l *lookup) model(ctx context.Context) *routing.Model {
	if l.broker == nil {
		return routing.New(routing.Facts{})
	}
	return l.broker.Routing(ctx)
}

// bound returns the queues that a message is routed to, or nil if there is none or that is unknown.
func (l *lookup) bound(ctx context.Context, m routing.Message) []string {
	if m.Exchange == "" && l.exists(ctx, m.Key) == yes {
		return []string{m.Key}
	}
	if queues, complete := l.model(ctx).Route(m).Certain(); complete {
		return queues
	}
	if m.Exchange == "" || l.broker == nil {
		return nil
	}
	return l.broker.Bound(ctx, m.Exchange, m.Key)
}

// deadLettersTo is bound for a message that a queue rejects.
func (l *lookup) deadLettersTo(ctx context.Context, queue string, m routing.Message) []string {
	if queues, complete := l.model(ctx).DeadLetter(queue, routing.Rejected, m).Certain(); complete {
		return queues
	}

	// AMQP alone tells a queue's arguments, and where the default exchange leads.
	d := l.deadLettering(ctx, queue)
	if !d.HasExchange {
		return nil
	}
	m.Exchange = d.Exchange
	m.Hidden = routing.AnyHeaders
	if d.HasKey {
		m.Key = d.Key
	}
	return l.bound(ctx, m)
}

// published returns the message as it would be routed with this exchange and key.
func (t *trail) published(exchange, key string) routing.Message {
	headers := t.headers.Encoded()
	// After a dead-letter routing key, RabbitMQ 4.3 still delivers CC but no longer routes by it.
	if _, has := t.headers.Get("CC"); has && len(t.deaths) > 0 && !t.deaths[0].copied {
		headers = headeredit.Without(headers, "CC")
	}
	return routing.Message{Exchange: exchange, Key: key, Headers: headers}
}
