package broker

import (
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/capability"
)

// An action finds these by type assertions, which would fail silently.
var (
	_ capability.ConnectionSharer             = (*Router)(nil)
	_ capability.DepthCounter[action.Depth]   = (*Router)(nil)
	_ capability.ExchangePublisher            = (*Router)(nil)
	_ capability.HoldPreparer                 = (*Router)(nil)
	_ capability.SendPreparer                 = (*Router)(nil)
	_ capability.RoutingProvider              = (*Router)(nil)
	_ capability.AckCounter                   = (*Router)(nil)
	_ capability.BlockRequeuer                = (*holder)(nil)
	_ capability.Warner                       = (*holder)(nil)
	_ capability.ArrivalReader[action.Writer] = (*holder)(nil)
)
