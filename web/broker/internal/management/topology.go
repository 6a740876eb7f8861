package management

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// Topology is what surrounds a copy in its virtual host.
type Topology struct {
	Listing  Listing
	model    *routing.Model // nil before the first listing
	listedAt time.Time
}

// Listing a large virtual host at every check would cost the broker more than the copy does.
const (
	largeTopology      = 1000 // exchanges, bindings and queues
	largeTopologyEvery = time.Minute
)

func (t Topology) Routes() *routing.Model {
	if t.model == nil {
		return routing.New(routing.Facts{})
	}
	return t.model
}

// reusable reports whether the lists need not be fetched again to judge these bindings.
func (t Topology) reusable(bindings []Binding) bool {
	newExchange := slices.ContainsFunc(bindings, func(b Binding) bool {
		_, exists := t.Routes().Exchange(b.Source)
		return exists != routing.Yes
	})
	return t.Routes().Size() > largeTopology && !newExchange && time.Since(t.listedAt) < largeTopologyEvery
}

// Refresh lists the virtual host where that is due. If that fails, it keeps the previous lists.
func (t Topology) Refresh(ctx context.Context, api *Client, told Facts) Topology {
	if !t.reusable(told.Bindings) {
		fresh := Listing{Broker: t.Listing.Broker, Policies: told.Policies}
		if api.completeListing(ctx, api.Dialer.VHost(), &fresh) == nil || !t.Routes().Complete() {
			t.Listing = fresh
		}
		t.listedAt = time.Now()
	} else if told.Policies.Equal(t.Listing.Policies) {
		return t
	}

	t.Listing.Policies = told.Policies
	t.model = t.Listing.model()
	return t
}
