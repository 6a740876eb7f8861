package management

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/internal/routing"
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

// Exists asks for one name of a list of the virtual host, such as "queues".
func (m *Client) Exists(ctx context.Context, list, name string) routing.Answer {
	ctx, cancel := context.WithTimeout(ctx, PollTimeout)
	defer cancel()

	var entry struct{}
	err := m.Get(ctx, url.Values{"columns": {"name"}, "disable_stats": {"true"}}, &entry, name, list, m.Dialer.VHost(), name)
	if _, missing := errors.AsType[NotListedError](err); err != nil && !missing {
		return routing.Unknown
	}
	return routing.AnswerOf(err == nil)
}
