package capability

import (
	"context"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// ExchangePublisher is an action.Broker that can send through an application's exchange, and through several
// exchanges in one Send: see action.Route.ExchangeOf.
type ExchangePublisher interface {
	// FreshRouting lists the virtual host anew at each call.
	FreshRouting(ctx context.Context) *routing.Model
	MayPublish(ctx context.Context, exchange, key string) bool
}
