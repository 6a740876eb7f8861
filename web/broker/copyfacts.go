package broker

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// vhostTopology is what surrounds a copy in its virtual host.
type vhostTopology struct {
	listing  vhostListing
	model    *routing.Model // nil before the first listing
	listedAt time.Time
}

// Listing a large virtual host at every check would cost the broker more than the copy does.
const (
	largeTopology      = 1000 // exchanges, bindings and queues
	largeTopologyEvery = time.Minute
)

func (t vhostTopology) routes() *routing.Model {
	if t.model == nil {
		return routing.New(routing.Facts{})
	}
	return t.model
}

// reusable reports whether the lists need not be fetched again to judge these bindings.
func (t vhostTopology) reusable(bindings []listedBinding) bool {
	newExchange := slices.ContainsFunc(bindings, func(b listedBinding) bool {
		_, exists := t.routes().Exchange(b.Source)
		return exists != yes
	})
	return t.routes().Size() > largeTopology && !newExchange && time.Since(t.listedAt) < largeTopologyEvery
}

// refresh lists the virtual host where that is due. If that fails, it keeps the previous lists.
func (t vhostTopology) refresh(ctx context.Context, api *management, told managed) vhostTopology {
	if !t.reusable(told.bindings) {
		fresh := vhostListing{broker: t.listing.broker, policies: told.policies}
		if api.completeListing(ctx, api.dialer.VHost(), &fresh) == nil || !t.routes().Complete() {
			t.listing = fresh
		}
		t.listedAt = time.Now()
	} else if told.policies.Equal(t.listing.policies) {
		return t
	}

	t.listing.policies = told.policies
	t.model = t.listing.model()
	return t
}

// askAboutCopy fetches the bindings of the copied queue or exchange, and what is needed to judge them.
func (c *Consumer) askAboutCopy(ctx context.Context, previous managed) (m managed, err error) {
	api := c.management
	vhost := c.dialer.VHost()
	missing := fmt.Sprintf("%s in vhost %q", c.target(), vhost)

	if c.cfg.copiesQueue() {
		if err = api.get(ctx, nil, &m.bindings, missing, "queues", vhost, c.cfg.Queue, "bindings"); err == nil && len(m.bindings) <= 1 {
			// Some releases list the default binding of a queue that does not exist.
			err = api.get(ctx, url.Values{"columns": {"name"}}, &struct{}{}, missing, "queues", vhost, c.cfg.Queue)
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
	m.topology = previous.topology.refresh(ctx, api, m)

	switch {
	case m.policies == nil && previous.policies != nil, m.bindings == nil && previous.bindings != nil:
		return managed{}, errors.New("the management API no longer lists bindings and policies")
	case m.topology.listing.exchanges == nil && c.cfg.copiesQueue():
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
		err = c.useManagement(found)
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
	x.Alternate = believedOf(b, (&vhostListing{broker: b, policies: m.policies}).exchange(m.exchange).HasAlternate())
	x.AutoDelete = answerOf(m.exchange.AutoDelete)
	if m.bindings != nil {
		x.Bound = no
	}

	for _, binding := range m.bindings {
		// Two copies must not take each other's bindings for an application's.
		switch q, _ := m.topology.routes().Queue(binding.Destination); {
		case binding.Type != "queue": // a bound exchange may still route a message nowhere
			x.Bound = yes
		case binding.Destination != own && !q.Copy:
			x.Bound = yes
			x.Keys = append(x.Keys, binding.Key)
		}
	}
	slices.Sort(x.Keys)
	x.Keys = slices.Compact(x.Keys)
	return x
}

// believedOf doubts that an exchange has no alternate at a broker whose settings are not known.
func believedOf(b source.Broker, alternate answer) answer {
	if b.Product != source.RabbitMQ && b.Product != source.LavinMQ {
		return max(alternate, unknown)
	}
	return alternate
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
	name, found := m.topology.routes().AlternateUpstream(exchange)
	return involvement{believedOf(b, found), name}
}

// atLeastOnce looks for a queue whose at-least-once dead letters can reach an exchange.
func (m managed) atLeastOnce(exchange string, b source.Broker) involvement {
	if b.Product != source.RabbitMQ || !b.AtLeast(3, 10) || strings.HasPrefix(exchange, "amq.rabbitmq.") {
		return involvement{answer: no}
	}

	queue, found := m.topology.routes().AtLeastOnceUpstream(exchange)
	return involvement{found, queue}
}

// uncopiedDeadLetters reports whether dead letters may reach a queue through the default exchange.
func (m managed) uncopiedDeadLetters(queue string) bool {
	routes := m.topology.routes()
	return !routes.Complete() || slices.ContainsFunc(routes.Feeders(queue), func(feeder routing.Reached) bool {
		q, _ := routes.Queue(feeder.Name)
		return slices.ContainsFunc(q.DeadLettering, func(d routing.DeadLettering) bool { return d.Exchange.Set && d.Exchange.Value == "" })
	})
}
