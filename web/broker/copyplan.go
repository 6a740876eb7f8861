package broker

import (
	"fmt"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/bindingargs"
)

// bindingID tells the bindings of one queue apart.
type bindingID struct{ exchange, key, properties string }

// copyBinding is a binding that the copy's queue should have.
type copyBinding struct {
	bindingID
	kind string // of the exchange
	args amqp.Table
	skip string // why it is not bound; empty if it can be
	// denied is set if the broker has refused it. It is not tried again, since each refusal is logged there.
	denied bool
}

// copyPlan is the bindings of a copy.
type copyPlan []*copyBinding

const jmsTopicExchange = "x-jms-topic"

func exchangePlan(cfg *Config, kind string) (plan copyPlan) {
	var args amqp.Table
	if kind == jmsTopicExchange { // the plugin crashes on a binding without a selector
		args = amqp.Table{"rjms_erlang_selector": "true."}
	}

	for _, key := range cfg.Bindings {
		plan = append(plan, &copyBinding{bindingID: bindingID{exchange: cfg.Exchange, key: key}, args: args})
	}
	return plan
}

// queuePlan copies the bindings of a queue, and keeps what the previous plan has found out about each.
func queuePlan(cfg *Config, m managed, previous copyPlan) (plan copyPlan) {
	planned := map[bindingID]*copyBinding{}
	for _, b := range previous {
		planned[b.bindingID] = b
	}

	for _, listed := range m.bindings {
		id := bindingID{listed.Source, listed.Key, listed.PropertiesKey}
		exchange, _ := m.topology.routes().Exchange(id.exchange)
		kind := exchange.Type

		b := planned[id]
		if b == nil || b.kind != kind {
			b = &copyBinding{bindingID: id, kind: kind}
			b.args, b.skip = copyArguments(cfg, listed, kind)
		}
		plan = append(plan, b)
	}
	return plan
}

// copyArguments returns the arguments to bind with, or why the binding must be skipped.
func copyArguments(cfg *Config, b listedBinding, kind string) (args amqp.Table, skip string) {
	switch one := routesToOneQueue(kind); {
	case one == yes:
		return nil, fmt.Sprintf("exchange %q (%s) routes each message to only one queue", b.Source, kind)
	case kind == "":
		return nil, fmt.Sprintf("the type of exchange %q is unknown", b.Source)
	case one == unknown && !slices.Contains(cfg.Accept, source.RiskExchangeType):
		return nil, fmt.Sprintf("exchange %q (%s) may route each message to only one queue", b.Source, kind)
	}

	args, rebuilt := bindingargs.Rebuild(b.Arguments, b.PropertiesKey)
	ignored := standardExchange(kind) && kind != amqp.ExchangeHeaders
	if !rebuilt && !ignored {
		return nil, fmt.Sprintf("the arguments of binding %q to exchange %q cannot be rebuilt", b.PropertiesKey, b.Source)
	}
	return args, ""
}

func (b *copyBinding) deny() {
	b.denied = true
	b.skip = fmt.Sprintf("this user has no permission to bind to exchange %q with key %q", b.exchange, b.key)
}

// usable returns the bindings that are not skipped.
func (p copyPlan) usable() copyPlan {
	return slices.DeleteFunc(slices.Clone(p), func(b *copyBinding) bool { return b.skip != "" })
}

// exchanges returns the names of the exchanges, each once.
func (p copyPlan) exchanges() (names []string) {
	for _, b := range p {
		names = append(names, b.exchange)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// blindSpots says why the plan misses messages, or returns "".
func (p copyPlan) blindSpots() string {
	const mostNamed = 10
	if len(p) == 0 {
		return "it is bound only to the default exchange, which no other queue can bind to"
	}

	var reasons []string
	for _, b := range p {
		if b.skip != "" {
			reasons = append(reasons, b.skip)
		}
	}
	slices.Sort(reasons)
	reasons = slices.Compact(reasons)

	if more := len(reasons) - mostNamed; more > 0 {
		reasons = append(reasons[:mostNamed], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(reasons, "; ")
}
