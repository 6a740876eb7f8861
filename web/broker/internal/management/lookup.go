package management

import (
	"context"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/web/broker/internal/policy"
)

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

// UnackedNow returns how many messages of a classic queue are unacked, or nil if the API does not tell. With
// statistics disabled in the request, RabbitMQ asks the queue itself. The statistics would lag by seconds, and
// still show messages that an earlier run has requeued.
func (m *Client) UnackedNow(ctx context.Context, queue string) *uint64 {
	if m == nil {
		return nil
	}
	type entry struct {
		Name    string  `json:"name"`
		Unacked *uint64 `json:"messages_unacknowledged"`
	}
	var q entry
	query := WithTotals(url.Values{"columns": {"name,messages_unacknowledged"}})
	if m.Get(ctx, query, &q, "the queue", "queues", m.Dialer.VHost(), queue) != nil {
		return nil
	}
	if q.Unacked == nil { // older versions of RabbitMQ give totals only in the list, which costs them more
		var page struct{ Items []entry }
		maps.Copy(query, url.Values{"page": {"1"}, "name": {"^" + regexp.QuoteMeta(queue) + "$"}, "use_regex": {"true"}})
		if m.Get(ctx, query, &page, "the queue", "queues", m.Dialer.VHost()) != nil {
			return nil
		}
		if at := slices.IndexFunc(page.Items, func(e entry) bool { return e.Name == queue }); at >= 0 {
			q = page.Items[at]
		}
	}
	return q.Unacked
}
