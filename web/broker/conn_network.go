package broker

import (
	"context"
	"net"
	"net/http"
)

// Network is what a Consumer uses in a simulation, in virtual time.
type Network struct {
	Dial       func(ctx context.Context, network, address string) (net.Conn, error)
	Management http.RoundTripper
	Random     func() float64 // from 0 to 1, for the jitter of pauses
}

func (c *Consumer) useNetwork(network *Network) {
	c.dialer.Reach = network.Dial
	if api := c.api(); api != nil {
		api.HTTP.Transport = network.Management
	}
}
