package capability

import (
	"context"
	"net"
	"net/http"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// The simulations reach into web/action and web/broker through these interfaces. Exported fields would do the same,
// but would be public API for good.

// SimulatedDisk is an action.Broker that brings a disk for the journal.
type SimulatedDisk interface {
	JournalDisk() durable.FS
}

// SimulatedNetwork is the handler of a broker.Config's Logger that brings a network. Such a Consumer logs nothing.
type SimulatedNetwork interface {
	Network() Network
}

// Network is what a broker.Consumer uses in virtual time.
type Network struct {
	Dial       func(ctx context.Context, network, address string) (net.Conn, error)
	Management http.RoundTripper
	Random     func() float64 // from 0 to 1, for the jitter of pauses
}
