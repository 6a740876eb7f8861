package contrast

import (
	"slices"
	"strings"
)

// One dead-letter queue often serves several work queues, and Spring records none of them. The messages of another
// work queue differ in every field, so each of their fields would "explain" a failure. Without the name of a queue,
// only the route tells which messages belong together.

// Routes is the exchanges and routing keys of some messages. An empty exchange may be unknown, so it fits any other.
// The zero value is empty.
type Routes struct {
	// exchangesOf has the exchanges of each key.
	exchangesOf map[string][]string
	exchanges   map[string]bool
}

// More than mostRoutes keys are ids.
const mostRoutes = 64

// Add adds the route of a message.
func (r *Routes) Add(exchange, key string) {
	if r.exchanges == nil {
		r.exchangesOf = map[string][]string{}
		r.exchanges = map[string]bool{}
	}

	if len(r.exchanges) <= mostRoutes && !r.exchanges[exchange] {
		r.exchanges[strings.Clone(exchange)] = true
	}

	known := r.exchangesOf[key]
	if len(r.exchangesOf) <= mostRoutes && len(known) <= mostRoutes && !slices.Contains(known, exchange) {
		r.exchangesOf[strings.Clone(key)] = append(known, strings.Clone(exchange))
	}
}

// Has reports whether a message probably went to the same queue. Keys that are empty or ids leave it to the exchange.
func (r *Routes) Has(exchange, key string) bool {
	if len(r.exchangesOf) > mostRoutes || key == "" {
		return len(r.exchanges) <= mostRoutes && r.exchanges[exchange]
	}
	return r.HasKey(exchange, key)
}

// HasKey is Has for a message that is known to have gone to another queue, so that its exchange alone says nothing.
func (r *Routes) HasKey(exchange, key string) bool {
	if key == "" || len(r.exchangesOf) > mostRoutes {
		return false
	}
	return slices.ContainsFunc(r.exchangesOf[key], func(own string) bool { return own == exchange || own == "" || exchange == "" })
}

func routeOf(r *Row) (exchange, key string) {
	for f := range r.fields() {
		switch {
		case f.Path == failurePrefix+"exchange":
			exchange = f.Value
		case f.Path == failurePrefix+"routing_key":
			key = f.Value
		case f.Section != Property: // properties come first
			return exchange, key
		}
	}
	return exchange, key
}

// onRoutesOf returns those of some rows that took a route of others.
func onRoutesOf(rows, others []Row) []Row {
	var routes Routes
	for i := range others {
		routes.Add(routeOf(&others[i]))
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r Row) bool { return !routes.Has(routeOf(&r)) })
}

// ofSameQueue takes failures that name the group's queue, and returns those that are known to have failed there.
func (g *group) ofSameQueue(rows []Row) []Row {
	if g.queue != "" {
		return rows
	}
	return onRoutesOf(rows, g.rows)
}

// servedBy returns the group's current failures that some healthy rows are a baseline for. A cause without a queue may
// have failed in several. If it shares no route with the rows, those are the traffic of a queue that was looked up.
func (g *group) servedBy(healthy []Row) []Row {
	failed := g.current()
	if g.queue != "" {
		return failed
	}

	if served := onRoutesOf(failed, healthy); len(served) > 0 {
		return served
	}
	return failed
}
