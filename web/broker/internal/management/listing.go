package management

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

// Listing is what the management API lists of a virtual host. A nil field was not told.
type Listing struct {
	Broker    source.Broker
	Exchanges []Exchange
	bindings  []Binding
	Queues    []Queue
	Policies  *policy.Set
}

// DiscardExchange is the dead-letter exchange of the copy's queue. The argument overrides any
// policy, and no client can create an exchange of this name, so dropped copies go nowhere. A user
// who may bind an amq.gen-… queue usually has the write permission that naming it needs.
const DiscardExchange = "amq.gen-headerglass-discard"

// Exchange is an exchange as the API lists it.
type Exchange struct {
	Name       string `json:"name"`
	AutoDelete bool   `json:"auto_delete"`
	Type       string `json:"type"`
	Arguments  Object `json:"arguments"`
}

// Binding is a binding as the API lists it.
type Binding struct {
	Source      string `json:"source"`
	Destination string `json:"destination"`
	Type        string `json:"destination_type"`
	Key         string `json:"routing_key"`
	Arguments   Object `json:"arguments"`
	// PropertiesKey is the key and a hash of the typed arguments.
	PropertiesKey string `json:"properties_key"`
}

// Bindings returns the bindings whose source is the exchange.
func (m *Client) Bindings(ctx context.Context, vhost, exchange, missing string) (list []Binding, err error) {
	err = m.Get(ctx, nil, &list, missing, "exchanges", vhost, exchange, "bindings", "source")
	return list, err
}

// Policies returns the policies of a virtual host, or nil if they cannot be listed.
func (m *Client) Policies(ctx context.Context, vhost string) *policy.Set {
	var user, operator []policy.Policy
	var asking sync.WaitGroup
	var userErr error
	asking.Go(func() { userErr = m.Get(ctx, nil, &user, "policies", "policies", vhost) })
	operatorErr := m.Get(ctx, nil, &operator, "operator policies", "operator-policies", vhost)
	asking.Wait()

	if userErr != nil || operatorErr != nil {
		return nil
	}
	return policy.NewSet(user, operator)
}

const OwnExchangePrefix = "headerglass.to."

// RoutingModel lists a virtual host. After an error the model is still usable, and answers unknown where it must.
func (m *Client) RoutingModel(ctx context.Context, vhost string, known Listing) (*routing.Model, error) {
	err := m.completeListing(ctx, vhost, &known)
	return known.model(), err
}

// completeListing fetches what l lacks, side by side.
func (m *Client) completeListing(ctx context.Context, vhost string, l *Listing) error {
	var asking sync.WaitGroup
	var exchanges, bindings, queues error
	asking.Go(func() {
		exchanges = fillList(ctx, m, &l.Exchanges, "exchanges", vhost, "name,type,arguments,auto_delete")
	})
	asking.Go(func() { bindings = fillList(ctx, m, &l.bindings, "bindings", vhost, "") })
	asking.Go(func() {
		queues = fillList(ctx, m, &l.Queues, "queues", vhost, "name,type,arguments,exclusive,auto_delete")
	})
	if l.Broker.Product == "" {
		asking.Go(func() { l.Broker = m.Version(ctx) })
	}
	if l.Policies == nil {
		l.Policies = m.Policies(ctx, vhost)
	}
	asking.Wait()

	if err := cmp.Or(exchanges, bindings, queues); err != nil {
		return errors.New(err.Error()) // a 404 for a list does not say that a queue is deleted
	}
	if l.Policies == nil {
		return errors.New("the management API does not list the policies")
	}
	return nil
}

// fillList fetches a list that is nil, and leaves it nil after an error.
func fillList[T any](ctx context.Context, m *Client, list *[]T, what, vhost, columns string) error {
	if *list != nil {
		return nil
	}

	query := url.Values{"disable_stats": {"true"}}
	if columns != "" {
		query.Set("columns", columns)
	}

	err := m.Get(ctx, query, list, "the "+what, what, vhost)
	if err != nil {
		*list = nil
	}
	return err
}

// Version returns the zero Broker unless the API is known to be RabbitMQ's or LavinMQ's.
func (m *Client) Version(ctx context.Context) source.Broker {
	var overview struct {
		RabbitMQ string `json:"rabbitmq_version"`
		LavinMQ  string `json:"lavinmq_version"`
	}
	query := url.Values{"columns": {"rabbitmq_version,lavinmq_version"}, "disable_stats": {"true"}}
	_ = m.Get(ctx, query, &overview, "its version", "overview") // it stays unknown

	switch {
	case overview.LavinMQ != "":
		return source.Broker{Product: source.LavinMQ, Version: overview.LavinMQ}
	case overview.RabbitMQ != "":
		return source.Broker{Product: source.RabbitMQ, Version: overview.RabbitMQ}
	}
	return source.Broker{}
}

func (l *Listing) model() *routing.Model {
	byHeaders := map[string]bool{}
	for _, x := range l.Exchanges {
		byHeaders[x.Name] = x.routingType() == routing.Headers
	}

	exchanges, bindings := l.withoutCopyParts()
	return routing.New(routing.Facts{
		Broker:    l.Broker,
		Exchanges: convertList(exchanges, l.exchange),
		Queues:    convertList(l.Queues, l.queue),
		Bindings: convertList(bindings, func(b *Binding) routing.Binding {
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

func (b *Binding) binding(withArguments bool) routing.Binding {
	binding := routing.Binding{Source: b.Source, Destination: b.Destination, ToExchange: b.Type == "exchange", Key: b.Key}
	if withArguments {
		arguments, rebuilt := bindingargs.Rebuild(b.Arguments, b.PropertiesKey)
		binding.Arguments = bindingargs.Encode(arguments)
		binding.ArgumentsUnknown = !rebuilt
	}
	return binding
}

func (x *Exchange) routingType() string {
	kind := x.Type
	if kind == "x-delayed-message" { // it routes as the type in this argument
		_ = json.Unmarshal(x.Arguments["x-delayed-type"], &kind)
	}
	return kind
}

func (l *Listing) exchange(x *Exchange) routing.Exchange {
	return routing.Exchange{
		Name:        x.Name,
		Type:        x.routingType(),
		Alternates:  l.alternates(x),
		AutoDelete:  x.AutoDelete,
		Delays:      x.Type == "x-delayed-message",
		ForRedrives: strings.HasPrefix(x.Name, OwnExchangePrefix),
	}
}

func (l *Listing) alternates(x *Exchange) (names []routing.Name) {
	declared := nameIn(x.Arguments["alternate-exchange"])
	if !declared.Set && l.Broker.Product != source.RabbitMQ { // LavinMQ takes both
		declared = nameIn(x.Arguments["x-alternate-exchange"])
	}

	switch {
	case declared.Set:
		return []routing.Name{declared}
	case l.Policies == nil:
		return nil
	}

	for _, p := range l.Policies.Resolve(x.Name, policy.Exchange) {
		names = appendNew(names, nameIn(p.Definition["alternate-exchange"]))
	}
	return names
}

func (l *Listing) queue(q *Queue) routing.Queue {
	queue := routing.Queue{
		Name: q.Name,
		Type: q.Type,
		Copy: nameIn(q.Arguments["x-dead-letter-exchange"]).Value == DiscardExchange || q.IsPrivate(),

		Temporary: q.Exclusive || (q.AutoDelete != nil && *q.AutoDelete),
	}

	possible := q.PossiblePolicies(l.Policies)
	queue.HasLengthLimit = min(q.Lowest("max-length", possible), q.Lowest("max-length-bytes", possible)) != Unlimited
	for _, p := range possible {
		queue.DeadLettering = appendNew(queue.DeadLettering, q.deadLettering(p))
	}
	return queue
}

func (q *Queue) deadLettering(p policy.Effective) (d routing.DeadLettering) {
	if q.Type == "stream" {
		return d
	}

	d.Exchange = nameIn(q.Setting("dead-letter-exchange", p))
	d.Key = nameIn(q.Setting("dead-letter-routing-key", p))
	if ms := q.Lowest("message-ttl", []policy.Effective{p}); ms != Unlimited {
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
