package broker

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// routingLifetime lets a reader step through messages on one listing, and still see a corrected binding soon.
const routingLifetime = 3 * time.Second

// routingCache shares one listing of a virtual host among the requests of a few seconds, and then frees it.
type routingCache struct {
	api atomic.Pointer[management.Client] // Consumer.management, for goroutines other than Run

	mu      sync.Mutex
	current *routingLoad
}

type routingLoad struct {
	done  chan struct{} // closed once the other fields are set
	model *routing.Model
	err   error
}

// Routing returns the loader of the virtual host's routing, for sources.Source. It is nil while no management API
// is known.
func (c *Consumer) Routing() routing.Loader {
	if c.routes.api.Load() == nil {
		return nil
	}
	return c.routes.load
}

// useManagement sets the management API, or none for an empty URL.
func (c *Consumer) useManagement(url string) (err error) {
	c.management, err = management.New(url, c.dialer, c.dialer.ManagementClient())
	c.routes.api.Store(c.management)
	return err
}

func (r *routingCache) load(ctx context.Context) (*routing.Model, error) {
	r.mu.Lock()
	if r.current == nil {
		r.current = &routingLoad{done: make(chan struct{})}
		go r.fetch(context.WithoutCancel(ctx), r.current) // others wait for it too, and the HTTP client has a timeout
	}
	load := r.current
	r.mu.Unlock()

	select {
	case <-load.done:
		return load.model, load.err
	case <-ctx.Done():
		return routing.New(routing.Facts{}), ctx.Err()
	}
}

func (r *routingCache) fetch(ctx context.Context, load *routingLoad) {
	api := r.api.Load()
	load.model, load.err = api.RoutingModel(ctx, api.Dialer.VHost(), management.Listing{})
	close(load.done)

	time.AfterFunc(routingLifetime, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.current = nil
	})
}
