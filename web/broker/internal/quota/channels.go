// Package quota shares the limits of a user and a virtual host among the sources of one explorer. It has no
// connection: the limits are told to it.
package quota

import (
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

const (
	// spareChannels are left for a pass.
	spareChannels = 1
	// wideMargin is assumed to cover what an application with the same login has open. No API tells that without lag.
	wideMargin = 32
	// A limit that only a refusal has shown may have been raised since, and nothing but another attempt would tell.
	refusedLimitLasts = time.Minute
	scarcityLasts     = time.Hour
)

// Channels decides which sources fit into the user's max-channels. RabbitMQ refuses a channel by closing its whole
// connection, so on a shared connection a newcomer must not find the limit by trying. The zero value is ready.
type Channels struct {
	mu      sync.Mutex
	claims  []*ChannelClaim // the oldest first
	listed  *management.Limits
	refusal struct {
		at    time.Time
		limit int64
	}
}

// ChannelClaim is one source's place in the order in which Channels are given out.
type ChannelClaim struct {
	of       *Channels
	channels int64
	// steady is set for a source that never needs the spare channel.
	steady bool
}

// Claim adds a source that keeps so many channels open, and now and then needs the spare one.
func (c *Channels) Claim(channels int64) *ChannelClaim {
	return c.add(&ChannelClaim{of: c, channels: channels})
}

// ClaimSteady adds a source that never has more than so many channels open.
func (c *Channels) ClaimSteady(channels int64) *ChannelClaim {
	return c.add(&ChannelClaim{of: c, channels: channels, steady: true})
}

func (c *Channels) add(claim *ChannelClaim) *ChannelClaim {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.claims = append(c.claims, claim)
	return claim
}

// Release may be called more than once.
func (claim *ChannelClaim) Release() {
	c := claim.of
	c.mu.Lock()
	defer c.mu.Unlock()
	c.claims = slices.DeleteFunc(c.claims, func(other *ChannelClaim) bool { return other == claim })
}

// Fits reports whether the limit has room for this source after all older ones. The oldest may always try.
func (claim *ChannelClaim) Fits() (fits bool, limit int64) {
	c := claim.of
	c.mu.Lock()
	defer c.mu.Unlock()
	place := slices.Index(c.claims, claim)
	admitted := c.claims[:place+1]
	needed := channelsOf(admitted)
	if slices.ContainsFunc(admitted, func(other *ChannelClaim) bool { return !other.steady }) {
		needed += spareChannels
	}
	return place <= 0 || needed <= c.limit(), c.limit()
}

// SetLimits takes in what the management API lists.
func (c *Channels) SetLimits(limits management.Limits) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.listed = &limits
}

// Refused takes in that the broker has refused a channel. limit is management.Unlimited unless it was the user's.
func (c *Channels) Refused(limit int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refusal.at = time.Now()
	c.refusal.limit = limit
}

// Scarce reports whether the next channel may be refused.
func (c *Channels) Scarce() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.refusal.at) < scarcityLasts || channelsOf(c.claims)+wideMargin > c.limit()
}

// Isolate reports whether a source should have connections of its own, so that a refusal hits nobody else. That must
// not use up a limit on connections instead, which applications share too.
func (c *Channels) Isolate() bool {
	scarce := c.Scarce()

	c.mu.Lock()
	defer c.mu.Unlock()
	mostConnections := min(channelsOf(c.claims), c.limit()) + spareChannels
	return scarce && (c.listed == nil || mostConnections <= c.listed.Connections/2)
}

func (c *Channels) limit() int64 {
	limit := int64(management.Unlimited)
	if c.listed != nil {
		limit = c.listed.Channels
	}
	if time.Since(c.refusal.at) < refusedLimitLasts {
		limit = min(limit, c.refusal.limit)
	}
	return limit
}

func channelsOf(claims []*ChannelClaim) (channels int64) {
	for _, claim := range claims {
		channels += claim.channels
	}
	return channels
}
