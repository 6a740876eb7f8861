// Package copyplan chooses the bindings of a copy's temporary queue. It does no I/O.
package copyplan

import (
	"fmt"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/bindingargs"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Plan is the bindings of a copy.
type Plan []*Binding

// Binding is a binding that the copy's queue should have.
type Binding struct {
	ID
	kind string // of the exchange
	Args amqp.Table
	Skip string // why it is not bound; empty if it can be
	// Denied is set if the broker has refused it. It is not tried again, since each refusal is logged there.
	Denied bool
	// overLimit is set if only the size of the plan has it skipped.
	overLimit bool
}

// ID tells the bindings of one queue apart.
type ID struct{ Exchange, Key, properties string }

// OfExchange binds with the keys that the user has given.
func OfExchange(exchange string, keys []string, kind string) (plan Plan) {
	var args amqp.Table
	if kind == preflight.JMSTopicExchange { // the plugin crashes on a binding without a selector
		args = amqp.Table{"rjms_erlang_selector": "true."}
	}

	for _, key := range keys {
		plan = append(plan, &Binding{ID: ID{Exchange: exchange, Key: key}, Args: args})
	}
	return plan
}

// OfQueue copies the bindings of a queue, and keeps what the previous plan has found out about each.
func OfQueue(accepted []source.Risk, m management.Facts, previous Plan) (plan Plan) {
	planned := previous.byID()
	for _, listed := range m.Bindings {
		id := ID{listed.Source, listed.Key, listed.PropertiesKey}
		exchange, _ := m.Topology.Routes().Exchange(id.Exchange)
		plan = append(plan, twinOf(id, listed, exchange.Type, accepted, planned))
	}
	return plan
}

func (p Plan) byID() map[ID]*Binding {
	planned := map[ID]*Binding{}
	for _, b := range p {
		planned[b.ID] = b
	}
	return planned
}

// twinOf returns a binding with the arguments of a listed one. kind is the type of its exchange.
func twinOf(id ID, listed management.Binding, kind string, accepted []source.Risk, previous map[ID]*Binding) *Binding {
	b := previous[id]
	if b == nil || b.kind != kind || b.overLimit {
		b = &Binding{ID: id, kind: kind}
		b.Args, b.Skip = copyArguments(accepted, listed, kind)
	}
	return b
}

// copyArguments returns the arguments to bind with, or why the binding must be skipped.
func copyArguments(accepted []source.Risk, b management.Binding, kind string) (args amqp.Table, skip string) {
	switch one := preflight.RoutesToOneQueue(kind); {
	case one == routing.Yes:
		return nil, fmt.Sprintf("exchange %q (%s) routes each message to only one queue", b.Source, kind)
	case kind == "":
		return nil, fmt.Sprintf("the type of exchange %q is unknown", b.Source)
	case one == routing.Unknown && !slices.Contains(accepted, source.RiskExchangeType):
		return nil, fmt.Sprintf("exchange %q (%s) may route each message to only one queue", b.Source, kind)
	}

	args, rebuilt := bindingargs.Rebuild(b.Arguments, b.PropertiesKey)
	ignored := preflight.StandardExchange(kind) && kind != amqp.ExchangeHeaders
	if !rebuilt && !ignored {
		return nil, fmt.Sprintf("the arguments of binding %q to exchange %q cannot be rebuilt", b.PropertiesKey, b.Source)
	}
	return args, ""
}

// Deny skips a binding that the broker has refused to this user.
func (b *Binding) Deny(refusal error) {
	b.Denied = true
	b.Skip = fmt.Sprintf("this user has no permission to bind to exchange %q with key %q", b.Exchange, b.Key)
	if dial.RefusesTopic(refusal) {
		b.Skip = fmt.Sprintf("this user has no topic permission to read key %q from exchange %q %s", b.Key, b.Exchange, dial.TopicScopeHint)
	}
}

// DenyExchange is Deny for a routed plan. It spares the broker's log a refusal for each other key of the exchange.
func (p Plan) DenyExchange(refused *Binding, refusal error) {
	if dial.RefusesTopic(refusal) {
		refused.Deny(refusal)
		return
	}

	for _, b := range p {
		if b.Exchange == refused.Exchange {
			b.Denied = true
			b.Skip = fmt.Sprintf("this user may not read exchange %q", b.Exchange)
		}
	}
}

// Usable returns the bindings that are not skipped.
func (p Plan) Usable() Plan {
	return slices.DeleteFunc(slices.Clone(p), func(b *Binding) bool { return b.Skip != "" })
}

// Exchanges returns the names of the exchanges, each once.
func (p Plan) Exchanges() (names []string) {
	for _, b := range p {
		names = append(names, b.Exchange)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// BlindSpots says why the plan misses messages, or returns "".
func (p Plan) BlindSpots() string {
	const mostNamed = 10
	if len(p) == 0 {
		return "it is bound only to the default exchange, which no other queue can bind to"
	}

	var reasons []string
	for _, b := range p {
		if b.Skip != "" {
			reasons = append(reasons, b.Skip)
		}
	}
	slices.Sort(reasons)
	reasons = slices.Compact(reasons)

	if more := len(reasons) - mostNamed; more > 0 {
		reasons = append(reasons[:mostNamed], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(reasons, "; ")
}
