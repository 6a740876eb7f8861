package copyplan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// mostRouted bounds the bindings of a routed plan, since each is a write to the broker's metadata store.
const mostRouted = 1000

// routedPlanner collects bindings that change no routing, because they match only what reaches a lasting queue anyway.
type routedPlanner struct {
	accepted []source.Risk
	routes   *routing.Model
	previous map[ID]*Binding
	planned  map[ID]bool
	plan     Plan
}

func newRoutedPlanner(accepted []source.Risk, m management.Facts, previous Plan) *routedPlanner {
	return &routedPlanner{accepted: accepted, routes: m.Topology.Routes(), previous: previous.byID(), planned: map[ID]bool{}}
}

// Routed copies what an exchange routes to lasting queues, also through other exchanges.
func Routed(exchange string, accepted []source.Risk, m management.Facts, previous Plan) Plan {
	p := newRoutedPlanner(accepted, m, previous)
	walk := p.routes.WalkFrom(exchange)

	for _, listed := range m.Bindings {
		twin := walk.Through(&routing.Binding{
			Source: exchange, Destination: listed.Destination, ToExchange: listed.Type == "exchange", Key: listed.Key,
		})
		for _, key := range twin.Keys() {
			p.add(listed, key)
		}
		if twin.Partial {
			p.skip(listed.Destination, fmt.Sprintf("exchange %q passes on only some of what it gets from here", listed.Destination))
		}
	}
	return p.limited()
}

// OfVHost has the firehose first, and then the bindings of every exchange to lasting queues. A message that passes
// several exchanges is copied at the last. It skips the exchanges that would need consent.
func OfVHost(accepted []source.Risk, m management.Facts, b source.Broker, previous Plan) Plan {
	p := newRoutedPlanner(accepted, m, previous)
	risks := map[string]string{}

	for _, listed := range m.Bindings {
		name := listed.Source
		ours := management.IsCopyName(name) || strings.HasPrefix(name, management.OwnExchangePrefix)
		if name == "" || ours || preflight.FedByBroker(name) || listed.Type != "queue" || !p.routes.IsLasting(listed.Destination) {
			continue
		}

		if _, checked := risks[name]; !checked {
			risks[name] = unacceptedRisk(name, accepted, m, b)
		}
		if risks[name] != "" {
			p.skip(name, risks[name])
		} else {
			p.add(listed, listed.Key)
		}
	}

	if b.Product != source.RabbitMQ {
		return p.limited()
	}
	id := ID{Exchange: archive.TraceExchange, Key: "publish.#"}
	return append(Plan{cmp.Or(p.previous[id], &Binding{ID: id})}, p.limited()...)
}

// Firehose splits a plan of OfVHost. The binding is nil at a broker that has no firehose.
func (p Plan) Firehose() (firehose *Binding, copies Plan) {
	if len(p) > 0 && p[0].Exchange == archive.TraceExchange {
		return p[0], p[1:]
	}
	return nil, p
}

// unacceptedRisk says what harm a copy could do once an application's binding is removed, or returns "".
func unacceptedRisk(exchange string, accepted []source.Risk, m management.Facts, b source.Broker) string {
	if x, _ := m.Topology.Routes().Exchange(exchange); x.AutoDelete && !slices.Contains(accepted, source.RiskAutoDelete) {
		return fmt.Sprintf("exchange %q is auto-delete, and could end with the copy", exchange)
	}

	if !slices.Contains(accepted, source.RiskAlternate) {
		switch alternate := m.AlternateUpstream(exchange, b); {
		case alternate.Answer == routing.Unknown:
			return fmt.Sprintf("exchange %q may have an alternate exchange", exchange)
		case alternate.Name == exchange:
			return fmt.Sprintf("exchange %q has an alternate exchange", exchange)
		case alternate.Answer == routing.Yes:
			return fmt.Sprintf("exchange %q is fed by %q, which has an alternate exchange", exchange, alternate.Name)
		}
	}

	if m.AtLeastOnce(exchange, b).Answer != routing.No && !slices.Contains(accepted, source.RiskAtLeastOnce) {
		return fmt.Sprintf("exchange %q can receive at-least-once dead letters", exchange)
	}
	return ""
}

// add plans a twin of a binding, unless another has its effect.
func (p *routedPlanner) add(listed management.Binding, key string) {
	exchange, _ := p.routes.Exchange(listed.Source)
	id := ID{listed.Source, key, listed.PropertiesKey}
	switch exchange.Type {
	case routing.Fanout:
		id = ID{Exchange: listed.Source}
		listed.Arguments = nil
	case routing.Direct, routing.Topic:
		id.properties = ""
		listed.Arguments = nil
	}

	if !p.planned[id] {
		p.planned[id] = true
		p.plan = append(p.plan, twinOf(id, listed, exchange.Type, p.accepted, p.previous))
	}
}

// skip records what no binding can copy of an exchange.
func (p *routedPlanner) skip(exchange, reason string) {
	if id := (ID{Exchange: exchange, properties: "skipped"}); !p.planned[id] {
		p.planned[id] = true
		p.plan = append(p.plan, &Binding{ID: id, Skip: reason})
	}
}

// limited skips the usable bindings beyond mostRouted. Those of the exchanges with the fewest go first, so that one
// exchange with a binding for each device does not hide all others.
func (p *routedPlanner) limited() Plan {
	sizes := map[string]int{}
	for _, b := range p.plan {
		sizes[b.Exchange]++
	}
	slices.SortFunc(p.plan, func(a, b *Binding) int {
		return cmp.Or(cmp.Compare(sizes[a.Exchange], sizes[b.Exchange]), cmp.Compare(a.Exchange, b.Exchange),
			cmp.Compare(a.Key, b.Key), cmp.Compare(a.properties, b.properties))
	})

	usable := 0
	for i, b := range p.plan {
		if b.Skip != "" {
			continue
		}
		usable++
		if usable > mostRouted {
			reason := fmt.Sprintf("bindings of exchange %q are beyond the limit of %s", b.Exchange, plural.Of(mostRouted, "binding"))
			p.plan[i] = &Binding{ID: b.ID, Skip: reason, overLimit: true}
		}
	}
	return p.plan
}

// MatchesAll reports whether a plan of one exchange gets its every message.
func (p Plan) MatchesAll() bool {
	return slices.ContainsFunc(p.Usable(), func(b *Binding) bool {
		return b.kind == routing.Fanout || (b.kind == routing.Topic && routing.Covers(routing.Topic, []string{b.Key}, "#"))
	})
}
