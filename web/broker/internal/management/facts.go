package management

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Facts is what the management API said about a source. A nil field was not asked or not told.
type Facts struct {
	Queue    *Queue
	Exchange *Exchange
	Bindings []Binding
	Policies *policy.Set
	Topology Topology
	Tracing  routing.Answer
	Nodes    int   // of the cluster; 0 if unknown
	Err      error // why nothing was told
}

// ExchangeFacts returns what the management API said about the copied exchange. own is the copy's queue.
func (m Facts) ExchangeFacts(name, own string, b source.Broker) (x preflight.Exchange) {
	x.AtLeastOnce = m.AtLeastOnce(name, b)
	if m.Exchange == nil {
		if strings.HasPrefix(name, "amq.") { // the broker's own
			x.AutoDelete = routing.No
		}
		return x
	}

	x.Type = m.Exchange.routingType()
	x.Alternate = believedOf(b, (&Listing{Broker: b, Policies: m.Policies}).exchange(m.Exchange).HasAlternate())
	x.AutoDelete = routing.AnswerOf(m.Exchange.AutoDelete)
	if m.Bindings != nil {
		x.Bound = routing.No
	}

	for _, binding := range m.Bindings {
		// Two copies must not take each other's bindings for an application's.
		switch q, _ := m.Topology.Routes().Queue(binding.Destination); {
		case binding.Type != "queue": // a bound exchange may still route a message nowhere
			x.Bound = routing.Yes
		case binding.Destination != own && !q.Copy && !IsCopyName(binding.Destination):
			x.Bound = routing.Yes
			x.Keys = append(x.Keys, binding.Key)
		}
	}
	slices.Sort(x.Keys)
	x.Keys = slices.Compact(x.Keys)
	return x
}

// believedOf doubts that an exchange has no alternate at a broker whose settings are not known.
func believedOf(b source.Broker, alternate routing.Answer) routing.Answer {
	if b.Product != source.RabbitMQ && b.Product != source.LavinMQ {
		return max(alternate, routing.Unknown)
	}
	return alternate
}

// AlternateUpstream looks for an alternate exchange on the way to and at an exchange.
func (m Facts) AlternateUpstream(exchange string, b source.Broker) preflight.Involvement {
	name, found := m.Topology.Routes().AlternateUpstream(exchange)
	return preflight.Involvement{Answer: believedOf(b, found), Name: name}
}

// AtLeastOnce looks for a queue whose at-least-once dead letters can reach an exchange.
func (m Facts) AtLeastOnce(exchange string, b source.Broker) preflight.Involvement {
	if b.Product != source.RabbitMQ || !b.AtLeast(3, 10) || strings.HasPrefix(exchange, "amq.rabbitmq.") {
		return preflight.Involvement{Answer: routing.No}
	}

	queue, found := m.Topology.Routes().AtLeastOnceUpstream(exchange)
	return preflight.Involvement{Answer: found, Name: queue}
}

// UncopiedDeadLetters reports whether dead letters may reach a queue through the default exchange.
func (m Facts) UncopiedDeadLetters(queue string) bool {
	routes := m.Topology.Routes()
	return !routes.Complete() || slices.ContainsFunc(routes.Feeders(queue), func(feeder routing.Reached) bool {
		q, _ := routes.Queue(feeder.Name)
		return slices.ContainsFunc(q.DeadLettering, func(d routing.DeadLettering) bool { return d.Exchange.Set && d.Exchange.Value == "" })
	})
}

// QueueFacts returns what the management API said about a queue of broker b.
func (m Facts) QueueFacts(b source.Broker) preflight.Queue {
	q := m.Queue
	if q == nil {
		return preflight.Queue{DeliveryLimit: preflight.UnknownLimit}
	}
	possible := q.PossiblePolicies(m.Policies)
	f := preflight.Queue{
		Type: q.Type, Policy: q.policyName(possible), DeliveryLimit: q.DeliveryLimit(possible, b), Delays: q.delays(possible),
	}
	if q.AutoDelete != nil {
		f.AutoDelete = routing.AnswerOf(*q.AutoDelete)
	}
	_ = json.Unmarshal(q.Arguments["x-single-active-consumer"], &f.SingleActive) // absent: false
	retries := func(applies func(retryType string) bool) routing.Answer {
		return anyPolicy(possible, func(p policy.Effective) bool { return applies(q.word("delayed-retry-type", p)) })
	}
	f.DelayedRetry, f.DelaysRequeue = retries(preflight.DelaysRetries), retries(preflight.DelaysRequeue) == routing.Yes
	if b.Product == source.LavinMQ && q.Arguments["x-delayed-retry-min"] != nil { // a policy can only tune it
		f.HasRetryQueue = true
		f.DelayedRetry, f.DelaysRequeue = routing.Yes, true
	}
	f.Federated = anyPolicy(possible, func(p policy.Effective) bool {
		return q.Type != "stream" && slices.ContainsFunc(
			[]string{"federation-upstream", "federation-upstream-set", "federation-upstream-pattern"},
			func(key string) bool { return p.Definition[key] != nil })
	})
	return f
}

// PolicySets reports whether a policy sets key for the named queue or exchange.
func (m Facts) PolicySets(key, name, kind string) routing.Answer {
	if m.Policies == nil {
		return routing.Unknown
	}
	return routing.AnswerOf(slices.ContainsFunc(m.Policies.Resolve(name, kind), func(p policy.Effective) bool {
		return p.Definition[key] != nil
	}))
}
