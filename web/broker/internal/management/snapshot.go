package management

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// For a list, however it is filtered, the broker goes through all queues or bindings of the virtual host.
const (
	// fewQueues are cheaper to ask about one by one.
	fewQueues = 4
	// Without statistics, a list of depths also calls the process of every queue. It is worth the requests that it
	// saves only if the virtual host has at most so many queues for each watched one.
	listedPerWatched = 50
)

// Snapshot is what the API has said about a virtual host and its watched subjects. It is never changed.
type Snapshot struct {
	// At is when the first request was sent.
	At time.Time

	vhost     *VHost // nil if unknown
	tracing   routing.Answer
	nodes     int   // 0 if unknown
	login     login // zero unless a Subject has asked for it
	err       error // why nothing is known
	policies  *policy.Set
	topology  Topology
	queues    map[string]*watchedQueue
	exchanges map[string]Facts

	uncollected bool // the broker has no statistics, as far as the watched queues show
}

type watchedQueue struct {
	stats    *Stats // nil if unknown
	bindings []Binding
	err      error
}

// Facts returns what a copy of the Subject is checked by.
func (s *Snapshot) Facts(subject Subject) Facts {
	facts := s.exchanges[subject.Exchange]
	if q := s.queues[subject.Queue]; q != nil {
		facts = Facts{Bindings: q.bindings, Err: q.err}
		if q.err == nil && s.topology.Listing.Exchanges == nil {
			facts.Err = errors.New("the management API does not list exchanges")
		}
	}
	if subject.AllBindings {
		facts = Facts{Bindings: s.topology.Listing.bindings, Err: s.topology.err}
	}
	// A proxy that changes the path gets RabbitMQ's own 404, but for everything.
	if missing, is := errors.AsType[NotListedError](facts.Err); is && s.policies == nil {
		facts.Err = StrayNotFoundError(missing)
	}
	if err := cmp.Or(s.err, facts.Err); err != nil {
		return Facts{Err: err}
	}

	facts.Policies = s.policies
	facts.Tracing = s.tracing
	facts.Nodes = s.nodes
	facts.Topology = s.topology
	return facts
}

// Nodes returns how many nodes the API's own can reach, or 0 if that is unknown.
func (s *Snapshot) Nodes() int { return s.nodes }

// Has reports whether the API was asked about a queue.
func (s *Snapshot) Has(queue string) bool { return s.err != nil || s.queues[queue] != nil }

// Stats returns nil if they are unknown.
func (s *Snapshot) Stats(queue string) *Stats {
	if q := s.queues[queue]; q != nil {
		return q.stats
	}
	return nil
}

// Bindings returns those of a watched queue to named exchanges, or nil if they are unknown.
func (s *Snapshot) Bindings(queue string) []Binding {
	if q := s.queues[queue]; q != nil {
		return q.bindings
	}
	return nil
}

// take fills a new Snapshot. The lists of the whole virtual host come last, since a timeout may cut them off.
func (s *Snapshot) take(ctx context.Context, api *Client, subjects []Subject, previous *Snapshot, relist bool) {
	s.queues = map[string]*watchedQueue{}
	s.exchanges = map[string]Facts{}
	for _, subject := range subjects {
		s.queues[subject.Queue] = &watchedQueue{}
		s.queues[subject.Private] = &watchedQueue{}
		s.exchanges[subject.Exchange] = Facts{}
	}
	delete(s.queues, "")
	delete(s.exchanges, "")

	vhost := api.Dialer.VHost()
	fresh := Listing{Broker: previous.topology.Listing.Broker}
	var asking sync.WaitGroup
	asking.Go(func() { s.policies = api.Policies(ctx, vhost) })
	asking.Go(func() {
		s.vhost, s.tracing, s.nodes = api.vhost(ctx)
		s.tracing = cmp.Or(s.tracing, previous.tracing)
	})
	s.login = previous.login
	if slices.ContainsFunc(subjects, func(subject Subject) bool { return subject.Login }) {
		asking.Go(func() { s.login = previous.login.refreshed(ctx, api) })
	}
	byName := previous.spares(len(s.queues))
	if !byName {
		asking.Go(func() { _ = fillList(ctx, api, &fresh.bindings, "bindings", vhost, "") }) // else they are asked for one by one
	}
	s.takeStats(ctx, api, subjects, previous, byName)
	asking.Wait()

	watched := s.takeBindings(ctx, api, fresh.bindings)
	s.takeExchanges(ctx, api)
	fresh.Policies = s.policies
	s.topology = previous.topology.refresh(ctx, api, fresh, watched, relist)
}

// spares reports whether asking about so many queues by name spares the broker much of the work for lists.
func (s *Snapshot) spares(watched int) bool {
	if watched <= fewQueues && s.topology.large() {
		return true
	}
	return s.uncollected && len(s.topology.Listing.Queues) > listedPerWatched*watched && s.topology.large()
}

// takeBindings returns those of all watched queues. all may be nil.
func (s *Snapshot) takeBindings(ctx context.Context, api *Client, all []Binding) (watched []Binding) {
	listed := all != nil
	for name, q := range s.queues {
		var own []Binding
		if !listed && q.err == nil {
			q.err = api.Get(ctx, nil, &own, api.describe("queue", name), "queues", api.Dialer.VHost(), name, "bindings")
			all = append(all, own...)
			if q.err == nil && slices.ContainsFunc(own, func(b Binding) bool { return IsCopyName(b.Source) }) {
				own, q.err = api.inletBindings(ctx, name)
				all = append(all, own...)
			}
		}
		if q.err == nil {
			q.bindings = []Binding{}
		}
	}

	for _, b := range all {
		if q := s.queues[b.Destination]; q != nil && q.err == nil && b.Type == "queue" && b.Source != "" {
			q.bindings = append(q.bindings, b)
			watched = append(watched, b)
		}
	}
	return slices.DeleteFunc(watched, func(b Binding) bool { return IsCopyName(b.Source) })
}

// inletBindings returns none if the inlet has been deleted.
func (m *Client) inletBindings(ctx context.Context, queue string) (list []Binding, err error) {
	err = m.Get(ctx, nil, &list, "the exchange", "exchanges", m.Dialer.VHost(), queue+InletSuffix, "bindings", "destination")
	if _, deleted := errors.AsType[NotListedError](err); deleted {
		return nil, nil
	}
	return list, err
}

func (s *Snapshot) takeExchanges(ctx context.Context, api *Client) {
	vhost := api.Dialer.VHost()
	for name, facts := range s.exchanges {
		missing := api.describe("exchange", name)
		if facts.Err = api.Get(ctx, nil, &facts.Exchange, missing, "exchanges", vhost, name); facts.Err == nil {
			// Without the bindings, every key counts as one that changes routing.
			facts.Bindings, _ = api.Bindings(ctx, vhost, name, missing)
		}
		s.exchanges[name] = facts
	}
}

func (m *Client) describe(kind, name string) string {
	return fmt.Sprintf("%s %q in vhost %q", kind, name, m.Dialer.VHost())
}
