package action

import "github.com/headerglass/headerglass/web/internal/capability"

// The broker finds these by type assertions, which would fail silently.
var (
	_ capability.StartObserver     = (*intake)(nil)
	_ capability.LastDeliverySaver = (*intake)(nil)
	_ capability.StayCounter       = (*intake)(nil)
	_ capability.ChannelSharer     = (*intake)(nil)
	_ capability.LimitedReader     = (*intake)(nil)
	_ capability.Planner           = (*intake)(nil)
)
