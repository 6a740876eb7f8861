package broker

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
)

// DeadLettering implements action.Inspector.
func (r *Router) DeadLettering(ctx context.Context, queue string) (d action.DeadLettering, err error) {
	var listed listedQueue
	var possible []policy.Effective
	if r.getQueue(ctx, queue, &listed) {
		possible = listed.possiblePolicies(r.management.policies(ctx, r.dialer.VHost()))
	} else if listed, err = r.declaredQueue(ctx, queue, "x-message-ttl", "x-dead-letter-exchange", "x-dead-letter-routing-key"); err != nil {
		return d, err
	}
	var applied policy.Effective // with several that may apply, only the arguments are certain
	if len(possible) == 1 {
		applied = possible[0]
	}
	d.HasExchange = json.Unmarshal(listed.setting("dead-letter-exchange", applied), &d.Exchange) == nil
	d.HasKey = json.Unmarshal(listed.setting("dead-letter-routing-key", applied), &d.Key) == nil
	if ms := listed.lowest("message-ttl", possible); ms != unlimited {
		d.TTL = time.Duration(ms) * time.Millisecond
	}
	return d, nil
}

// exchangeRoutes is an exchange with its bindings. kind is empty if it could not be listed.
type exchangeRoutes struct {
	kind     string
	bindings []listedBinding
}

// maxExchanges limits how many exchanges the headers of messages can make a Router look up.
const maxExchanges = 200

// Bound implements action.Inspector. Only the management API tells bindings.
func (r *Router) Bound(ctx context.Context, exchange, key string) (queues []string) {
	if queue, ours := strings.CutPrefix(exchange, ownExchangePrefix); ours && r.management == nil {
		return []string{queue}
	}
	for next, i := []string{exchange}, 0; i < len(next); i++ {
		x := r.routesOf(ctx, next[i])
		if x.kind != amqp.ExchangeDirect && x.kind != amqp.ExchangeTopic && x.kind != amqp.ExchangeFanout {
			return nil
		}
		for _, b := range x.bindings {
			switch {
			case x.kind == amqp.ExchangeDirect && b.Key != key, x.kind == amqp.ExchangeTopic && !topicMatches(b.Key, key):
			case b.Type == "queue":
				queues = append(queues, b.Destination)
			case !slices.Contains(next, b.Destination):
				next = append(next, b.Destination)
			}
		}
	}
	slices.Sort(queues)
	return slices.Compact(queues)
}

func (r *Router) routesOf(ctx context.Context, exchange string) exchangeRoutes {
	x, asked := r.exchanges[exchange]
	if asked || r.management == nil || len(r.exchanges) >= maxExchanges {
		return x
	}
	var listed listedExchange
	vhost := r.dialer.VHost()
	err := r.management.get(ctx, nil, &listed, "the exchange", "exchanges", vhost, exchange)
	if err == nil {
		x.bindings, err = r.management.bindings(ctx, vhost, exchange, "the exchange")
	}
	if err == nil {
		x.kind = listed.Type
	}
	r.exchanges[exchange] = x
	return x
}

// topicMatches takes time in proportion to the product of the word counts, whatever the pattern is.
func topicMatches(pattern, key string) bool {
	split := func(s string) []string {
		if s == "" {
			return nil
		}
		return strings.Split(s, ".")
	}
	words := split(key)
	matched := make([]bool, len(words)+1) // by how many words the pattern so far can take
	matched[0] = true
	for _, part := range split(pattern) {
		next := make([]bool, len(matched))
		for n := range next {
			switch {
			case part == "#":
				next[n] = matched[n] || (n > 0 && next[n-1])
			case n > 0:
				next[n] = matched[n-1] && (part == "*" || part == words[n-1])
			}
		}
		matched = next
	}
	return matched[len(words)]
}
