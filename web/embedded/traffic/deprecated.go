// Package traffic generates realistic messages.
//
// Deprecated: Use package web/demoserver/traffic.
package traffic

import (
	"context"

	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// Config is [traffic.Config].
type Config = traffic.Config

// Generator is [traffic.Generator].
type Generator = traffic.Generator

// New calls [traffic.New].
func New(seed uint64) *Generator { return traffic.New(seed) }

// Feed calls [traffic.Feed].
func Feed(ctx context.Context, s *demoserver.Server, queue string, cfg Config) error {
	return traffic.Feed(ctx, s, queue, cfg)
}
