// Package testhook lets web/broker/internal/simulation replace the network of a broker.Consumer. An exported field
// would do the same, but would be public API for good.
package testhook

import (
	"context"
	"net"
	"net/http"
)

// Environment is what a Consumer uses in virtual time.
type Environment struct {
	Dial       func(ctx context.Context, network, address string) (net.Conn, error)
	Management http.RoundTripper
	Random     func() float64 // from 0 to 1, for the jitter of pauses
}

// NewConsumer is broker.New in an Environment. It takes a broker.Config and returns a *broker.Consumer.
// Package broker sets it, so those types cannot be named here.
var NewConsumer func(config any, env Environment) (consumer any, err error)
