package broker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/bindingargs"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// vhostListing is what the management API lists of a virtual host. A nil field was not told.
type vhostListing struct {
	broker    source.Broker
	exchanges []listedExchange
	bindings  []listedBinding
	queues    []listedQueue
	policies  *policy.Set
}

// routingModel lists a virtual host. After an error the model is still usable, and answers unknown where it must.
func (m *management) routingModel(ctx context.Context, vhost string, known vhostListing) (*routing.Model, error) {
	err := m.completeListing(ctx, vhost, &known)
	return known.model(), err
}

// completeListing fetches what l lacks, side by side.
func (m *management) completeListing(ctx context.Context, vhost string, l *vhostListing) error {
	var asking sync.WaitGroup
	var exchanges, bindings, queues error
	asking.Go(func() { exchanges = fillList(ctx, m, &l.exchanges, "exchanges", vhost, "name,type,arguments") })
	asking.Go(func() { bindings = fillList(ctx, m, &l.bindings, "bindings", vhost, "") })
	asking.Go(func() {
		queues = fillList(ctx, m, &l.queues, "queues", vhost, "name,type,arguments,exclusive,auto_delete")
	})
	if l.broker.Product == "" {
		asking.Go(func() { l.broker = m.version(ctx) })
	}
	if l.policies == nil {
		l.policies = m.policies(ctx, vhost)
	}
	asking.Wait()

	if err := cmp.Or(exchanges, bindings, queues); err != nil {
		return errors.New(m.dialer.Mask(err.Error()))
	}
	if l.policies == nil {
		return errors.New("the management API does not list the policies")
	}
	return nil
}

// fillList fetches a list that is nil, and leaves it nil after an error.
func fillList[T any](ctx context.Context, m *management, list *[]T, what, vhost, columns string) error {
	if *list != nil {
		return nil
	}

	query := url.Values{"disable_stats": {"true"}}
	if columns != "" {
		query.Set("columns", columns)
	}

	err := m.get(ctx, query, list, "the "+what, what, vhost)
	if err != nil {
		*list = nil
	}
	return err
}

// version returns the zero Broker unless the API is known to be RabbitMQ's or LavinMQ's.
func (m *management) version(ctx context.Context) source.Broker {
	var overview struct {
		RabbitMQ string `json:"rabbitmq_version"`
		LavinMQ  string `json:"lavinmq_version"`
	}
	query := url.Values{"columns": {"rabbitmq_version,lavinmq_version"}, "disable_stats": {"true"}}
	_ = m.get(ctx, query, &overview, "its version", "overview") // it stays unknown

	switch {
	case overview.LavinMQ != "":
		return source.Broker{Product: source.LavinMQ, Version: overview.LavinMQ}
	case overview.RabbitMQ != "":
		return source.Broker{Product: source.RabbitMQ, Version: overview.RabbitMQ}
	}
	return source.Broker{}
}

func (l *vhostListing) model() *routing.Model {
	byHeaders := map[string]bool{}
	for _, x := range l.exchanges {
		byHeaders[x.Name] = x.routingType() == routing.Headers
	}

	return routing.New(routing.Facts{
		Broker:    l.broker,
		Exchanges: convertList(l.exchanges, l.exchange),
		Queues:    convertList(l.queues, l.queue),
		Bindings: convertList(l.bindings, func(b *listedBinding) routing.Binding {
			return b.binding(byHeaders[b.Source])
		}),
	})
}

// convertList keeps nil apart from empty.
func convertList[From, To any](list []From, convert func(*From) To) []To {
	if list == nil {
		return nil
	}

	converted := make([]To, len(list))
	for i := range list {
		converted[i] = convert(&list[i])
	}
	return converted
}

func (b *listedBinding) binding(withArguments bool) routing.Binding {
	binding := routing.Binding{Source: b.Source, Destination: b.Destination, ToExchange: b.Type == "exchange", Key: b.Key}
	if withArguments {
		arguments, rebuilt := bindingargs.Rebuild(b.Arguments, b.PropertiesKey)
		binding.Arguments = bindingargs.Encode(arguments)
		binding.ArgumentsUnknown = !rebuilt
	}
	return binding
}

func (x *listedExchange) routingType() string {
	kind := x.Type
	if kind == "x-delayed-message" { // it routes as the type in this argument
		_ = json.Unmarshal(x.Arguments["x-delayed-type"], &kind)
	}
	return kind
}

func (l *vhostListing) exchange(x *listedExchange) routing.Exchange {
	return routing.Exchange{
		Name:        x.Name,
		Type:        x.routingType(),
		Alternates:  l.alternates(x),
		ForRedrives: strings.HasPrefix(x.Name, ownExchangePrefix),
	}
}

func (l *vhostListing) alternates(x *listedExchange) (names []routing.Name) {
	declared := nameIn(x.Arguments["alternate-exchange"])
	if !declared.Set && l.broker.Product != source.RabbitMQ { // LavinMQ takes both
		declared = nameIn(x.Arguments["x-alternate-exchange"])
	}

	switch {
	case declared.Set:
		return []routing.Name{declared}
	case l.policies == nil:
		return nil
	}

	for _, p := range l.policies.Resolve(x.Name, policy.Exchange) {
		names = appendNew(names, nameIn(p.Definition["alternate-exchange"]))
	}
	return names
}

func (l *vhostListing) queue(q *listedQueue) routing.Queue {
	queue := routing.Queue{
		Name: q.Name,
		Type: q.Type,
		Copy: nameIn(q.Arguments["x-dead-letter-exchange"]).Value == discardExchange,

		Temporary: q.Exclusive || (q.AutoDelete != nil && *q.AutoDelete),
	}
	for _, p := range q.possiblePolicies(l.policies) {
		queue.DeadLettering = appendNew(queue.DeadLettering, q.deadLettering(p))
	}
	return queue
}

func (q *listedQueue) deadLettering(p policy.Effective) (d routing.DeadLettering) {
	if q.Type == "stream" {
		return d
	}

	d.Exchange = nameIn(q.setting("dead-letter-exchange", p))
	d.Key = nameIn(q.setting("dead-letter-routing-key", p))
	if ms := q.lowest("message-ttl", []policy.Effective{p}); ms != unlimited {
		d.HasTTL = true
		d.TTL = time.Duration(ms) * time.Millisecond
	}

	// Releases differ in whether the argument or the policy wins, so either counts.
	strategies := []string{q.word("dead-letter-strategy", p), q.word("dead-letter-strategy", policy.Effective{})}
	d.AtLeastOnce = q.Type == "quorum" && slices.Contains(strategies, "at-least-once")
	return d
}

func nameIn(setting json.RawMessage) (name routing.Name) {
	name.Set = setting != nil && json.Unmarshal(setting, &name.Value) == nil
	return name
}

func appendNew[T comparable](list []T, element T) []T {
	if slices.Contains(list, element) {
		return list
	}
	return append(list, element)
}
