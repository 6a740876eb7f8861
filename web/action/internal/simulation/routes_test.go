package simulation

import (
	"bytes"
	"context"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// When another subscriber is bound to the exchange that the messages came through.
const (
	neverBound = iota
	boundEarly
	boundAfterPlan
	explorerAfterPlan // the subscriber is an explorer's temporary queue
)

// shopExchange checks the route and the headers of what is redriven.
type shopExchange struct {
	subscriber int
	err        error
}

func (l letter) encodeAddress(e *encode.Encoder) {
	key := l.origin()
	if l.message%3 > 0 {
		key += ".placed"
	}

	e.Str("exchange", "shop")
	e.Array("routing-keys", func(e *encode.Encoder) { e.Str("", key) })
}

// encodeMisleading adds headers of the publisher that look like a record of the failure.
func (l letter) encodeMisleading(e *encode.Encoder) {
	e.Str("failure_reason", "card_declined")
	e.Str("x-original-queue", "audit")
	e.Str("original-routing-key", "audit")
	e.Int64("failure_count", int64(l.group()))
}

func withShop(facts routing.Facts, subscribed, explorer bool) routing.Facts {
	facts.Exchanges = append(facts.Exchanges, routing.Exchange{Name: "shop", Type: routing.Topic})
	for _, queue := range []string{work, other} {
		facts.Bindings = append(facts.Bindings, routing.Binding{Source: "shop", Destination: queue, Key: queue + ".#"})

		own := "headerglass.to." + queue
		facts.Exchanges = append(facts.Exchanges, routing.Exchange{Name: own, Type: routing.Fanout, ForRedrives: true})
		facts.Bindings = append(facts.Bindings, routing.Binding{Source: own, Destination: queue})
	}

	if subscribed {
		facts.Queues = append(facts.Queues, routing.Queue{Name: "audit", Copy: explorer})
		facts.Bindings = append(facts.Bindings, routing.Binding{Source: "shop", Destination: "audit", Key: "#"})
	}
	return facts
}

func (c wiredConnection) FreshRouting(context.Context) *routing.Model {
	facts := routing.Facts{Queues: []routing.Queue{{Name: work}, {Name: other}}}
	return routing.New(withShop(facts, c.b.shop.subscriber != neverBound, c.b.shop.subscriber == explorerAfterPlan))
}

func (wiredConnection) MayPublish(context.Context, string, string) bool { return true }

func (s *shopExchange) check(route action.Route, index int, m action.Message) {
	bound := route.OwnExchange
	if route.ExchangeOf != nil {
		route.Exchange, route.OwnExchange = route.ExchangeOf(index)
	}

	var right bool
	switch key := string(m.RoutingKey); {
	case key == route.Queue:
		right = route.Exchange == "" && !route.OwnExchange
	case key != route.Queue+".placed":
	case s.subscriber == neverBound:
		right = route.Exchange == "shop"
	default:
		right = route.OwnExchange && bound
	}

	if !right || !bytes.Contains(m.Header, []byte("card_declined")) {
		s.err = fmt.Errorf("%w, or was changed: route %+v, key %q, header %q", errTarget, route, m.RoutingKey, m.Header)
	}
}
