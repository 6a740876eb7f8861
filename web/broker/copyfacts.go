package broker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
)

// vhostTopology is what surrounds a copy in its virtual host. A nil field was not told.
type vhostTopology struct {
	exchanges map[string]*listedExchange
	bindings  []listedBinding
	queues    []listedQueue
	listedAt  time.Time
}

// Listing a large virtual host at every check would cost the broker more than the copy does.
const (
	largeTopology      = 1000 // exchanges, bindings and queues
	largeTopologyEvery = time.Minute
)

func (t vhostTopology) complete() bool {
	return t.exchanges != nil && t.bindings != nil && t.queues != nil
}

// reusable reports whether the lists need not be fetched again to judge these bindings.
func (t vhostTopology) reusable(bindings []listedBinding) bool {
	large := len(t.exchanges)+len(t.bindings)+len(t.queues) > largeTopology
	newExchange := slices.ContainsFunc(bindings, func(b listedBinding) bool { return t.exchanges[b.Source] == nil })
	return large && !newExchange && time.Since(t.listedAt) < largeTopologyEvery
}

// listOf returns nil if the list cannot be fetched.
func listOf[T any](ctx context.Context, m *management, what, columns string) (list []T) {
	query := url.Values{"disable_stats": {"true"}, "columns": {columns}}
	if m.get(ctx, query, &list, what, what, m.dialer.VHost()) != nil {
		return nil
	}
	return list
}

// topology lists the virtual host. If that fails, it keeps the previous lists.
func (m *management) topology(ctx context.Context, previous vhostTopology) (t vhostTopology) {
	if exchanges := listOf[listedExchange](ctx, m, "exchanges", "name,type,auto_delete,arguments"); exchanges != nil {
		t.exchanges = map[string]*listedExchange{}
		for _, x := range exchanges {
			t.exchanges[x.Name] = &x
		}
	}
	t.bindings = listOf[listedBinding](ctx, m, "bindings", "source,destination,destination_type")
	t.queues = listOf[listedQueue](ctx, m, "queues", "name,type,arguments")

	if !t.complete() && previous.complete() {
		t = previous
	}
	t.listedAt = time.Now()
	return t
}

// askAboutCopy fetches the bindings of the copied queue or exchange, and what is needed to judge them.
func (c *Consumer) askAboutCopy(ctx context.Context, previous managed) (m managed, err error) {
	api := c.management
	vhost := c.dialer.VHost()
	missing := fmt.Sprintf("%s in vhost %q", c.target(), vhost)

	if c.cfg.copiesQueue() {
		if err = api.get(ctx, statsColumns(), &m.stats, missing, "queues", vhost, c.cfg.Queue); err == nil {
			err = api.get(ctx, nil, &m.bindings, missing, "queues", vhost, c.cfg.Queue, "bindings")
		}
		m.bindings = slices.DeleteFunc(m.bindings, func(b listedBinding) bool { return b.Source == "" })
	} else if err = api.get(ctx, nil, &m.exchange, missing, "exchanges", vhost, c.cfg.Exchange); err == nil {
		// Without the bindings, every key counts as one that changes routing.
		m.bindings, _ = api.bindings(ctx, vhost, c.cfg.Exchange, missing)
	}
	if err != nil {
		return managed{}, err
	}

	m.policies = api.policies(ctx, vhost)
	m.topology = previous.topology
	if !m.topology.reusable(m.bindings) {
		m.topology = api.topology(ctx, previous.topology)
	}

	switch {
	case m.policies == nil && previous.policies != nil, m.bindings == nil && previous.bindings != nil:
		return managed{}, errors.New("the management API no longer lists bindings and policies")
	case m.topology.exchanges == nil && c.cfg.copiesQueue():
		return managed{}, errors.New("the management API does not list exchanges")
	}
	return m, nil
}

// seekManagement looks for the management API if the copy of a queue has none yet.
func (c *Consumer) seekManagement(ctx context.Context) error {
	if c.management != nil || !c.cfg.copiesQueue() {
		return nil
	}
	if !c.cfg.SeekManagement {
		return errors.New("only the management API lists its bindings")
	}

	found, err := FindManagement(ctx, c.cfg)
	if err == nil {
		c.management, err = newManagement(found, c.dialer, c.dialer.ManagementClient())
	}
	return err
}

// exchangeFacts returns what the management API said about the copied exchange. own is the copy's queue.
func (m managed) exchangeFacts(name, own string, b source.Broker) (x exchangeFacts) {
	x.AtLeastOnce = m.atLeastOnce(name, b)
	if m.exchange == nil {
		if strings.HasPrefix(name, "amq.") { // the broker's own
			x.AutoDelete = no
		}
		return x
	}

	x.Type = m.exchange.routingType()
	x.Alternate = m.alternate(name, m.exchange, b)
	x.AutoDelete = answerOf(m.exchange.AutoDelete)
	if m.bindings != nil {
		x.Bound = no
	}

	// Two copies must not take each other's bindings for an application's.
	copies := map[string]bool{own: true}
	for _, q := range m.topology.queues {
		if q.word("dead-letter-exchange", policy.Effective{}) == discardExchange {
			copies[q.Name] = true
		}
	}

	for _, binding := range m.bindings {
		switch {
		case binding.Type != "queue": // a bound exchange may still route a message nowhere
			x.Bound = yes
		case !copies[binding.Destination]:
			x.Bound = yes
			x.Keys = append(x.Keys, binding.Key)
		}
	}
	slices.Sort(x.Keys)
	x.Keys = slices.Compact(x.Keys)
	return x
}

// routingType returns "" for nil.
func (x *listedExchange) routingType() string {
	if x == nil {
		return ""
	}

	kind := x.Type
	if kind == "x-delayed-message" { // it routes as the type in this argument
		_ = json.Unmarshal(x.Arguments["x-delayed-type"], &kind)
	}
	return kind
}

// alternate reports whether an exchange has an alternate exchange.
func (m managed) alternate(name string, x *listedExchange, b source.Broker) answer {
	rabbit := b.Product == source.RabbitMQ
	byPolicy := m.policySets("alternate-exchange", name, policy.Exchange)

	switch {
	case x == nil:
		return unknown
	case x.Arguments["alternate-exchange"] != nil, !rabbit && x.Arguments["x-alternate-exchange"] != nil: // LavinMQ takes both
		return yes
	case !rabbit && b.Product != source.LavinMQ && byPolicy == no:
		return unknown
	}
	return byPolicy
}

// feeders maps each exchange to the exchanges that it is bound to.
func (t vhostTopology) feeders() map[string][]string {
	feeders := map[string][]string{}
	for _, b := range t.bindings {
		if b.Type == "exchange" {
			feeders[b.Destination] = append(feeders[b.Destination], b.Source)
		}
	}
	return feeders
}

// upstream returns an exchange and all that feed it, nearest first.
func upstream(exchange string, feeders map[string][]string) []string {
	found := []string{exchange}
	for i := 0; i < len(found); i++ {
		for _, name := range feeders[found[i]] {
			if !slices.Contains(found, name) {
				found = append(found, name)
			}
		}
	}
	return found
}

// involvement says whether some exchange or queue has a property, and which one.
type involvement struct {
	answer answer
	name   string
}

// include keeps the first yes, or else an unknown.
func (i *involvement) include(other involvement) {
	if i.answer != yes && other.answer != no {
		*i = other
	}
}

// alternateUpstream looks for an alternate exchange on the way to and at an exchange.
func (m managed) alternateUpstream(exchange string, b source.Broker) involvement {
	found := involvement{answer: no}
	if m.topology.bindings == nil {
		found.answer = unknown
	}

	for _, name := range upstream(exchange, m.topology.feeders()) {
		found.include(involvement{m.alternate(name, m.topology.exchanges[name], b), name})
	}
	return found
}

// atLeastOnce looks for a queue whose at-least-once dead letters can reach an exchange.
func (m managed) atLeastOnce(exchange string, b source.Broker) involvement {
	found := involvement{answer: no}
	if b.Product != source.RabbitMQ || !b.AtLeast(3, 10) || strings.HasPrefix(exchange, "amq.rabbitmq.") {
		return found
	}
	if !m.topology.complete() {
		found.answer = unknown
	}

	feeders := m.topology.feeders()
	for name, x := range m.topology.exchanges {
		for _, alternate := range m.alternatesOf(x) {
			feeders[alternate] = append(feeders[alternate], name)
		}
	}
	sources := upstream(exchange, feeders)

	for _, q := range m.topology.queues {
		if q.Type != "quorum" {
			continue
		}

		sends := anyPolicy(q.possiblePolicies(m.policies), func(p policy.Effective) bool {
			// Releases differ in whether the argument or the policy wins, so either counts.
			says := func(key string, values ...string) bool {
				return slices.Contains(values, q.word(key, p)) || slices.Contains(values, q.word(key, policy.Effective{}))
			}
			return says("dead-letter-strategy", "at-least-once") && says("dead-letter-exchange", sources...)
		})
		found.include(involvement{sends, q.Name})
	}
	return found
}

// alternatesOf returns each name that may be the alternate exchange of x.
func (m managed) alternatesOf(x *listedExchange) (names []string) {
	settings := []json.RawMessage{x.Arguments["alternate-exchange"]}
	if m.policies != nil && x.Name != "" { // the default exchange ignores policies
		for _, p := range m.policies.Resolve(x.Name, policy.Exchange) {
			settings = append(settings, p.Definition["alternate-exchange"])
		}
	}

	for _, raw := range settings {
		var name string
		if json.Unmarshal(raw, &name) == nil {
			names = append(names, name)
		}
	}
	return names
}
