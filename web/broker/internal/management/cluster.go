package management

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Cluster is the kind of broker, by what a node's death does to its queues.
type Cluster int

// The kinds.
const (
	UnknownCluster Cluster = iota
	OneNode
	// KeepsDeadQueues has several nodes with Khepri, from RabbitMQ 4.2 on. It leaves a dead node's queues bound, even
	// exclusive ones.
	KeepsDeadQueues
	// OtherCluster deletes a dead node's exclusive queues, or is another product.
	OtherCluster
)

// ClusterCache learns the Cluster once for all sources. The zero value is ready.
type ClusterCache struct {
	mu      sync.Mutex // held while the API is asked
	kind    Cluster
	askedAt time.Time
}

// Learn takes in the number of nodes, which is 0 if the API has not told it. api may be nil.
// What it does not tell stays as it was, since its node may be the one that has just died.
func (c *ClusterCache) Learn(ctx context.Context, api *Client, b source.Broker, nodes int) Cluster {
	c.mu.Lock()
	defer c.mu.Unlock()
	if b.Product != source.RabbitMQ {
		return OtherCluster
	}
	if nodes == 0 && c.kind == UnknownCluster && api != nil { // the first answer is worth the client's whole timeout
		_, _, nodes = api.vhost(ctx)
	}

	switch {
	case nodes == 0:
	case nodes == 1:
		c.kind = OneNode
	case !b.AtLeast(4, 2):
		c.kind = OtherCluster
	case b.AtLeast(4, 3): // which has no other metadata store
		c.kind = KeepsDeadQueues
	default:
		c.askStore(ctx, api)
	}
	return c.kind
}

// askStore tells Khepri from Mnesia.
func (c *ClusterCache) askStore(ctx context.Context, api *Client) {
	if c.kind == OneNode {
		c.kind = UnknownCluster
	}
	if api == nil || time.Since(c.askedAt) < PollEvery {
		return
	}

	asking := ctx
	if c.kind != UnknownCluster {
		var cancel context.CancelFunc
		asking, cancel = context.WithTimeout(ctx, ProbeTimeout)
		defer cancel()
	}

	type featureFlag struct{ Name, State string }
	var flags []featureFlag
	switch err := api.Get(asking, nil, &flags, "its feature flags", "feature-flags"); {
	case err != nil:
	case slices.Contains(flags, featureFlag{Name: "khepri_db", State: "enabled"}):
		c.kind = KeepsDeadQueues
	default:
		c.kind = OtherCluster
	}
	if ctx.Err() == nil { // one source's end must not leave the others without an answer
		c.askedAt = time.Now()
	}
}
