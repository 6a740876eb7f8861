package action

import (
	"slices"
)

func (r *chosenRoute) sharesExchange(other *chosenRoute) bool {
	return r.exchange == other.exchange && (r.kind == byExchange) == (other.kind == byExchange)
}

func (it *item) usesOwnExchange() bool { return it.route.kind == byExchange }

// nextLeg returns the messages of the next Send, and their route.
//
// RabbitMQ routes a channel's messages one after the other, so a queue gets them in order through any mix of exchanges.
func (t *transfer) nextLeg() (leg []*item, route Route) {
	first := t.items[0].route
	route = Route{Queue: t.queue, OwnExchange: first.kind == byExchange, Exchange: first.exchange, InFlight: maxInFlight}

	leg = slices.Clone(t.items)
	if !slices.ContainsFunc(leg, func(it *item) bool { return !it.route.sharesExchange(first) }) {
		return leg, route
	}

	route.Exchange = ""
	route.OwnExchange = slices.ContainsFunc(leg, (*item).usesOwnExchange)
	route.ExchangeOf = func(index int) (string, bool) { return leg[index].route.exchange, leg[index].usesOwnExchange() }
	return leg, route
}

// afterLeg returns the messages that are still to be sent. Its cost is that of the leg, which may be one of thousands.
func afterLeg(items, leg []*item) []*item {
	unsent := slices.DeleteFunc(slices.Clone(leg), func(it *item) bool { return it.state != "" })
	rest := items[len(leg)-len(unsent):]
	copy(rest, unsent)
	return rest
}
