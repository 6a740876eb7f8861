package management

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// Limits are those of the AMQP user and the virtual host. Each is Unlimited if it is not set or not told.
type Limits struct {
	Channels    int64 // of the user
	Connections int64 // the lower of the two
	Queues      int64 // of the virtual host
}

// LimitCache asks for the Limits once for all sources. The zero value is ready.
type LimitCache struct {
	// asking is a lock that is held while the API is asked. Waiting for a mutex would stop the clock of testing/synctest.
	asking      chan struct{}
	once        sync.Once
	user, vhost limitValues
	askedAt     time.Time
}

// Get asks again if the Limits are older than maxAge. What the API does not tell stays as it was.
func (c *LimitCache) Get(ctx context.Context, api *Client, maxAge time.Duration) Limits {
	c.once.Do(func() { c.asking = make(chan struct{}, 1) })
	c.asking <- struct{}{}
	defer func() { <-c.asking }()

	if api == nil || time.Since(c.askedAt) < maxAge || ctx.Err() != nil {
		return c.limits()
	}

	// One source's end must not leave the others without an answer.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ProbeTimeout)
	defer cancel()

	var user limitValues
	var asking sync.WaitGroup
	asking.Go(func() { user = api.userLimits(ctx) })
	vhost := api.limitsOf(ctx, "vhost-limits", api.Dialer.VHost())
	asking.Wait()

	c.askedAt = time.Now()
	c.update(user, vhost)
	return c.limits()
}

func (c *LimitCache) update(user, vhost limitValues) {
	if user != nil {
		c.user = user
	}
	if vhost != nil {
		c.vhost = vhost
	}
}

func (c *LimitCache) limits() Limits {
	return Limits{
		Channels:    c.user.get("max-channels"),
		Connections: min(c.user.get("max-connections"), c.vhost.get("max-connections")),
		Queues:      c.vhost.get("max-queues"),
	}
}

// limitValues is nil if the API does not tell them.
type limitValues map[string]int64

func (l limitValues) get(name string) int64 {
	if most, set := l[name]; set && most >= 0 {
		return most
	}
	return Unlimited
}

func (l limitValues) has(name string) routing.Answer {
	if l == nil {
		return routing.Unknown
	}
	return routing.AnswerOf(l.get(name) != Unlimited)
}

// LimitsChannels reports whether the AMQP user has the limit max-channels.
func (m *Client) LimitsChannels(ctx context.Context) routing.Answer {
	return m.userLimits(ctx).has("max-channels")
}

// LimitsConnections reports whether the AMQP user has the limit max-connections.
func (m *Client) LimitsConnections(ctx context.Context) routing.Answer {
	return m.userLimits(ctx).has("max-connections")
}

func (m *Client) userLimits(ctx context.Context) limitValues {
	if m == nil || m.Dialer.User() == "" {
		return nil
	}
	return m.limitsOf(ctx, "user-limits", m.Dialer.User())
}

func (m *Client) limitsOf(ctx context.Context, kind, name string) limitValues {
	var listed []struct{ Value limitValues }
	err := m.Get(ctx, nil, &listed, "the limits", kind, name)
	if _, missing := errors.AsType[NotListedError](err); err != nil && !missing { // a user of LDAP or OAuth has none
		return nil
	}

	if len(listed) == 0 || listed[0].Value == nil {
		return limitValues{}
	}
	return listed[0].Value
}

// QueueNames returns all queues of the virtual host from a recent Snapshot, or nil. There must be a Client.
func (p *Poller) QueueNames(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, PollTimeout)
	defer cancel()

	oldest := time.Now().Add(-2 * PollEvery)
	snapshot := p.current()
	if !snapshot.At.After(oldest) {
		snapshot = p.poll(ctx, false, func(latest *Snapshot) bool { return latest.At.After(oldest) })
	}
	return convertList(snapshot.topology.Listing.Queues, func(q *Queue) string { return q.Name })
}
