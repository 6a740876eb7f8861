package management

import (
	"context"
	"net/url"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/web/broker/internal/policy"
)

// QueueWithPolicies reads a queue's entry and lists the policies, side by side.
func (m *Client) QueueWithPolicies(ctx context.Context, queue string, entry any, missing string) (set *policy.Set, err error) {
	var asking sync.WaitGroup
	asking.Go(func() { set = m.Policies(ctx, m.Dialer.VHost()) })
	err = m.Get(ctx, withDepths(url.Values{}), entry, missing, "queues", m.Dialer.VHost(), queue)
	asking.Wait()
	return set, err
}

// NodeMemory is a node's memory, and the limit at which its alarm goes off.
type NodeMemory struct {
	Name  string  `json:"name"`
	Used  float64 `json:"mem_used"`
	Limit float64 `json:"mem_limit"`
}

// NodeMemory lists the nodes that run and have statistics. Without the API or the monitoring tag there are none.
func (m *Client) NodeMemory(ctx context.Context) (nodes []NodeMemory) {
	if m == nil || m.Get(ctx, url.Values{"columns": {"name,mem_used,mem_limit"}}, &nodes, "its nodes", "nodes") != nil {
		return nil
	}
	return slices.DeleteFunc(nodes, func(n NodeMemory) bool { return n.Used <= 0 || n.Limit <= 0 })
}
