package management

import (
	"context"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// MayKeepDeadQueues reports whether a cluster of this version, if it uses Khepri, leaves a dead node's exclusive queues bound.
func MayKeepDeadQueues(b source.Broker) bool { return b.Product == source.RabbitMQ && b.AtLeast(4, 2) }

// ClusterCache asks once for all sources whether the broker is a cluster with Khepri. The zero value is ready.
type ClusterCache struct {
	mu      sync.Mutex // held while the API is asked
	khepri  routing.Answer
	askedAt time.Time
}

// KeepsDeadQueues says whether the broker leaves a dead node's exclusive queues bound. api may be nil.
// What it does not tell stays as it was, since its node may be the one that has just died.
func (c *ClusterCache) KeepsDeadQueues(ctx context.Context, api *Client, b source.Broker) routing.Answer {
	if !MayKeepDeadQueues(b) {
		return routing.No
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if api != nil && time.Since(c.askedAt) >= PollEvery {
		c.ask(ctx, api, b)
	}
	return c.khepri
}

func (c *ClusterCache) ask(ctx context.Context, api *Client, b source.Broker) {
	asking := ctx
	if c.khepri != routing.Unknown { // the first answer is worth the client's whole timeout
		var cancel context.CancelFunc
		asking, cancel = context.WithTimeout(ctx, ProbeTimeout)
		defer cancel()
	}

	if answer := api.isKhepriCluster(asking, b); answer != routing.Unknown {
		c.khepri = answer
	}
	if ctx.Err() == nil { // one source's end must not leave the others without an answer
		c.askedAt = time.Now()
	}
}

// isKhepriCluster needs only the tag management, which may not list /api/nodes.
func (m *Client) isKhepriCluster(ctx context.Context, b source.Broker) routing.Answer {
	var vhosts []struct {
		Nodes Object `json:"cluster_state"`
	}
	query := url.Values{"columns": {"cluster_state"}, "disable_stats": {"true"}}
	if m.Get(ctx, query, &vhosts, "its virtual hosts", "vhosts") != nil || len(vhosts) == 0 {
		return routing.Unknown
	}

	several := len(vhosts[0].Nodes) > 1
	if !several || b.AtLeast(4, 3) { // which has no other metadata store
		return routing.AnswerOf(several)
	}

	type featureFlag struct{ Name, State string }
	var flags []featureFlag
	if m.Get(ctx, nil, &flags, "its feature flags", "feature-flags") != nil {
		return routing.Unknown
	}
	return routing.AnswerOf(slices.Contains(flags, featureFlag{Name: "khepri_db", State: "enabled"}))
}
