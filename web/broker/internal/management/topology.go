package management

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// Topology is what surrounds a copy in its virtual host.
type Topology struct {
	Listing               Listing
	model                 *routing.Model // nil before the first listing
	listedAt, exchangesAt time.Time
	err                   error // of the latest listing
}

// Listing a large virtual host at every check would cost the broker more than the copy does.
const (
	largeTopology      = 1000 // exchanges, bindings and queues
	largeTopologyEvery = time.Minute
	// An exchange changes only by being deleted, which shows in its bindings unless they are made again at once.
	exchangesEvery = 30 * time.Second
)

func (t Topology) large() bool { return t.Routes().Size() > largeTopology }

// Routes answers unknown before the first listing.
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
	return t.large() && !newExchange && time.Since(t.listedAt) < largeTopologyEvery
}

// refresh completes a listing where that is due. If that fails, it keeps the previous lists.
func (t Topology) refresh(ctx context.Context, api *Client, fresh Listing, watched []Binding, relist bool) Topology {
	policies := fresh.Policies
	if relist || !t.reusable(watched) {
		sameBindings := fresh.bindings != nil && slices.EqualFunc(fresh.bindings, t.Listing.bindings, func(a, b Binding) bool {
			return a.Source == b.Source && a.Destination == b.Destination && a.PropertiesKey == b.PropertiesKey
		})
		if sameBindings && !relist && time.Since(t.exchangesAt) < exchangesEvery {
			fresh.Exchanges = t.Listing.Exchanges
		} else {
			t.exchangesAt = time.Now()
		}

		if t.err = api.completeListing(ctx, api.Dialer.VHost(), &fresh); t.err == nil || !t.Routes().Complete() {
			t.Listing = fresh
		}
		t.listedAt = time.Now()
	} else if policies.Equal(t.Listing.Policies) {
		return t
	}

	t.Listing.Policies = policies
	t.model = t.Listing.model()
	return t
}
