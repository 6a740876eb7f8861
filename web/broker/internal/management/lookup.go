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

// LimitsChannels reports whether the AMQP user has the limit max-channels.
func (m *Client) LimitsChannels(ctx context.Context) routing.Answer {
	return m.limitsUser(ctx, "max-channels")
}

// LimitsConnections reports whether the AMQP user has the limit max-connections.
func (m *Client) LimitsConnections(ctx context.Context) routing.Answer {
	return m.limitsUser(ctx, "max-connections")
}

func (m *Client) limitsUser(ctx context.Context, name string) routing.Answer {
	if m == nil || m.Dialer.User() == "" {
		return routing.Unknown
	}

	var limits []struct{ Value map[string]int64 }
	err := m.Get(ctx, nil, &limits, "the user", "user-limits", m.Dialer.User())
	if _, external := errors.AsType[NotListedError](err); err != nil && !external { // only internal users have limits
		return routing.Unknown
	}

	for _, limit := range limits {
		if most, set := limit.Value[name]; set && most >= 0 {
			return routing.Yes
		}
	}
	return routing.No
}

// QueueWithPolicies reads a queue's entry and lists the policies, side by side.
func (m *Client) QueueWithPolicies(ctx context.Context, queue string, entry any, missing string) (set *policy.Set, err error) {
	var asking sync.WaitGroup
	asking.Go(func() { set = m.Policies(ctx, m.Dialer.VHost()) })
	err = m.Get(ctx, nil, entry, missing, "queues", m.Dialer.VHost(), queue)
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
