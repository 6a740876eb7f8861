package management

import (
	"context"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"sync"
	"time"
)

// A count from the list of manyQueues costs the broker as much as 50 other requests.
const (
	manyQueues            = 500
	listedUnackedLifetime = 30 * time.Second
)

// UnackedLately is UnackedNow for a caller that a lagging count will do for. It reuses a count that was expensive.
func (m *Client) UnackedLately(ctx context.Context, queue string) *uint64 {
	if unacked := m.listedUnacked.load(queue); unacked != nil {
		return unacked
	}
	return m.UnackedNow(ctx, queue)
}

// UnackedNow returns how many messages of a classic queue are unacked, or nil if the API does not tell.
func (m *Client) UnackedNow(ctx context.Context, queue string) *uint64 {
	return m.CountsNow(ctx, queue).Unacked
}

// Counts are the messages of a classic queue at one instant, so a message that is being requeued is in one of them.
type Counts struct {
	Ready int `json:"messages_ready"`
	// Unacked is nil if the API does not tell.
	Unacked *uint64 `json:"messages_unacknowledged"`
}

// CountsNow disables statistics in its request, so RabbitMQ asks the queue itself. The statistics would lag by
// seconds, and still show messages that an earlier run has requeued.
func (m *Client) CountsNow(ctx context.Context, queue string) Counts {
	if m == nil {
		return Counts{}
	}
	type entry struct {
		Name string `json:"name"`
		Counts
	}
	var q entry
	query := WithTotals(url.Values{"columns": {"name,messages_unacknowledged,messages_ready"}})
	if m.Get(ctx, query, &q, "the queue", "queues", m.Dialer.VHost(), queue) != nil {
		return Counts{}
	}
	if q.Unacked == nil { // older versions of RabbitMQ give totals only in the list, which costs them more
		var page struct {
			Items []entry
			Total int `json:"total_count"`
		}
		maps.Copy(query, url.Values{"page": {"1"}, "name": {"^" + regexp.QuoteMeta(queue) + "$"}, "use_regex": {"true"}})
		if m.Get(ctx, query, &page, "the queue", "queues", m.Dialer.VHost()) != nil {
			return Counts{}
		}
		if at := slices.IndexFunc(page.Items, func(e entry) bool { return e.Name == queue }); at >= 0 {
			q = page.Items[at]
		}
		if page.Total >= manyQueues {
			m.listedUnacked.store(queue, q.Unacked)
		}
	}
	return q.Counts
}

// unackedCache has counts by queue, each for listedUnackedLifetime.
type unackedCache struct {
	mu     sync.Mutex
	counts map[string]cachedUnacked
}

type cachedUnacked struct {
	unacked *uint64
	at      time.Time
}

func (c *unackedCache) store(queue string, unacked *uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = map[string]cachedUnacked{}
	}
	c.counts[queue] = cachedUnacked{unacked: unacked, at: time.Now()}
}

func (c *unackedCache) load(queue string) *uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.counts, func(_ string, count cachedUnacked) bool { return time.Since(count.at) >= listedUnackedLifetime })
	return c.counts[queue].unacked
}
