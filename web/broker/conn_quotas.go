package broker

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/quota"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// limitsEvery is how often the limits are asked for while no source is opened.
const limitsEvery = time.Minute

// claims are a Consumer's shares of its host's limits. Each is nil if it takes no part in that limit.
type claims struct {
	channels *quota.ChannelClaim
	queue    *quota.QueueClaim
	// limitsAge is how old the limits may be for the next session.
	limitsAge time.Duration
}

// lasts is false for a Consumer that reads once, or for an action. It is soon gone and claims nothing.
func (c *Consumer) lasts() bool { return !c.cfg.Snapshot && c.holder == nil && !c.checkOnly }

// claimChannels returns nil if the Consumer takes no part in max-channels. A follower claims for its temporary queue too.
func (c *Consumer) claimChannels() *quota.ChannelClaim {
	const countAndRead = 2

	switch {
	case !c.lasts(), c.cfg.Hosts == nil, c.cfg.sharesWith != nil:
		return nil
	case c.cfg.Mode == source.Copy, c.follower != nil && c.follower.style == reading.CopyOnly:
		return c.host.channels.Claim(1)
	case c.follower.adaptive():
		return c.host.channels.Claim(countAndRead)
	}
	return c.host.channels.ClaimSteady(countAndRead)
}

// reserveChannels is called by New, so that sources get channels in the order given. Their Runs begin in any order.
func (c *Consumer) reserveChannels() {
	if c.reserved = c.claimChannels(); c.reserved != nil {
		runtime.AddCleanup(c, (*quota.ChannelClaim).Release, c.reserved) // it may never be run
	}
}

// claimQuotas is called by Run.
func (c *Consumer) claimQuotas() (release func()) {
	c.claims = claims{limitsAge: management.PollEvery, channels: c.reserved}
	c.reserved = nil
	if c.claims.channels == nil {
		c.claims.channels = c.claimChannels()
	}
	if c.lasts() && c.cfg.Mode == source.Copy {
		c.claims.queue = c.host.queues.Claim(c.copyPriority())
	}

	claimed := c.claims
	return func() {
		if claimed.channels != nil {
			claimed.channels.Release()
		}
		if claimed.queue != nil {
			claimed.queue.Release()
		}
	}
}

func (c *Consumer) copyPriority() quota.Priority {
	switch reader := c.cfg.sharesWith; {
	case !c.cfg.traceSuffices:
		return quota.Requested
	case reader.follower.inUse.Load():
		return quota.InUse
	}
	return quota.Unused
}

// learnQuotas returns max-queues.
func (c *Consumer) learnQuotas(ctx context.Context, maxAge time.Duration) (queues int64) {
	limits := c.host.limits.Get(ctx, c.api(), maxAge)
	c.host.channels.SetLimits(limits)

	if claim := c.claims.queue; claim != nil {
		claim.SetPriority(c.copyPriority())
	}
	if limits.Queues == management.Unlimited {
		c.host.queues.SetLimit(limits.Queues, nil)
	} else if listed := c.host.api.QueueNames(ctx); listed != nil {
		c.host.queues.SetLimit(limits.Queues, listed)
	}
	return limits.Queues
}

// sessionWithinQuotas is session, unless a limit has no room for it. A copy also ends when its temporary queue is
// needed elsewhere.
func (c *Consumer) sessionWithinQuotas(ctx context.Context) (attempt, *Error) {
	if c.claims.channels == nil && c.claims.queue == nil {
		return c.session(ctx)
	}

	maxQueues := c.learnQuotas(ctx, c.claims.limitsAge)
	c.claims.limitsAge = limitsEvery
	if e := c.checkChannels(); e != nil {
		return attempt{}, e
	}
	if c.claims.queue == nil {
		return c.session(ctx)
	}

	copying, end := context.WithCancelCause(ctx)
	defer end(nil)
	if !c.acquireQueue(ctx, func() { end(errQueueRevoked) }) {
		return attempt{}, c.noPrivateQueue(maxQueues)
	}
	defer c.claims.queue.Return()

	a, e := c.session(copying)
	if errors.Is(context.Cause(copying), errQueueRevoked) {
		e = c.noPrivateQueue(c.learnQuotas(ctx, limitsEvery))
	}
	return a, e
}

var errQueueRevoked = errors.New("the temporary queue is needed elsewhere")

func (c *Consumer) acquireQueue(ctx context.Context, revoke func()) bool {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.CloseTimeout)
	defer cancel()

	answer := c.claims.queue.Acquire(revoke)
	for answer == quota.Soon && pause(ctx, observeAgain) {
		answer = c.claims.queue.Acquire(revoke)
	}
	return answer == quota.Granted
}

func (c *Consumer) noPrivateQueue(limit int64) *Error {
	return &Error{Kind: KindAccess, overQuota: true, Msg: fmt.Sprintf(
		"vhost %q has the limit max-queues %d, and temporary queues take at most half of what is free; open fewer queues, or raise the limit",
		c.dialer.VHost(), limit)}
}

// checkChannels refuses a source whose channels the broker would refuse.
func (c *Consumer) checkChannels() *Error {
	claim := c.claims.channels
	if reader := c.cfg.sharesWith; reader != nil {
		claim = reader.claims.channels
	}
	if claim == nil {
		return nil
	}

	fits, limit := claim.Fits()
	if fits {
		return nil
	}
	return &Error{Kind: KindAccess, overQuota: true, Msg: fmt.Sprintf(
		"%s is not read yet: user %q has the limit max-channels %d, which the other open queues need; open fewer queues, or raise the limit",
		c.target(), c.dialer.User(), limit)}
}

// awaitProbeChannels delays a copy that joins others where the limit cannot be asked for. Without the management API,
// the queue's reader has just probed on a channel of its own. That has shown that there is room for one more, but
// only once the broker has counted its closing.
func (s *session) awaitProbeChannels(ctx context.Context) {
	if s.lease != nil && s.c.cfg.sharesWith != nil && s.c.host.api.Client() == nil && !s.lease.alone() {
		pause(ctx, channels.ClosingTime)
	}
}

// noteChannelRefusal tells the other sources of a limit that the management API has not shown.
func (c *Consumer) noteChannelRefusal(e *Error) (refused bool) {
	if e == nil {
		return false
	}
	limit, refused := channels.RefusedAt(e)
	if refused {
		c.host.channels.Refused(limit)
	}
	return refused
}
