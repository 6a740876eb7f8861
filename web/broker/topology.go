package broker

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// DeadLettering implements action.Inspector.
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

// Bound implements action.Inspector. Only the management API tells bindings.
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
