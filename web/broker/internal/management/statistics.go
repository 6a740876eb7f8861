package management

import (
	"context"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Stats is the statistics of a queue or an exchange.
type Stats struct {
	Totals
	detailedAt time.Time // when Details were listed

	Name      string `json:"name"`
	Type      string `json:"type"`
	State     string `json:"state"`
	Consumers *int   `json:"consumers"` // absent without statistics
	Ready     int    `json:"messages_ready"`
	Unacked   int    `json:"messages_unacknowledged"`
	Details   []struct {
		Tag     string `json:"consumer_tag"`
		Channel Object `json:"channel_details"`
	} `json:"consumer_details"`

	Messages struct {
		IntoQueue    int `json:"publish"`
		IntoExchange int `json:"publish_in"`
		Delivered    int `json:"deliver_get"`
		Redelivered  int `json:"redeliver"`
		Ack          int `json:"ack"`
		DeliverNoAck int `json:"deliver_no_ack"`
		Get          int `json:"get"`
		GetNoAck     int `json:"get_no_ack"`
		GetEmpty     int `json:"get_empty"`

		Publishes counterHistory `json:"publish_details"`
		Acks      counterHistory `json:"ack_details"`
		AutoAcks  counterHistory `json:"deliver_no_ack_details"`
		Gets      counterHistory `json:"get_details"`
		NoAckGets counterHistory `json:"get_no_ack_details"`
		EmptyGets counterHistory `json:"get_empty_details"`
	} `json:"message_stats"`
}

// counterHistory is the rate of a counter and its recent values, the latest first.
type counterHistory struct {
	Rate    float64
	Samples []struct{ Sample int }
}

// Rise returns by how much the counter has risen, and in how many intervals.
func (h counterHistory) Rise() (by, intervals int) {
	for i := 1; i < len(h.Samples); i++ {
		if step := h.Samples[i-1].Sample - h.Samples[i].Sample; step > 0 {
			by += step
			intervals++
		}
	}
	return by, intervals
}

// SinceRise returns how long ago the counter last rose, or sampledTime if it has not.
func (h counterHistory) SinceRise() time.Duration {
	for i := 1; i < len(h.Samples); i++ {
		if h.Samples[i-1].Sample > h.Samples[i].Sample {
			return time.Duration(i-1) * sampleEvery
		}
	}
	return sampledTime
}

// StatsOf returns only the Messages of a queue or an exchange.
func (m *Client) StatsOf(ctx context.Context, kind, name string) (stats Stats, ok bool) {
	err := m.Get(ctx, url.Values{"columns": {"name,message_stats"}}, &stats, kind, kind, m.Dialer.VHost(), name)
	return stats, err == nil
}

// These are what lastMinute asks for.
const (
	sampledTime = time.Minute
	sampleEvery = 5 * time.Second
)

func lastMinute() url.Values {
	return url.Values{"msg_rates_age": {"60"}, "msg_rates_incr": {"5"}, "enable_queue_totals": {"true"}}
}

// QueueStats returns nil after an error.
func (m *Client) QueueStats(ctx context.Context, name string) (*Stats, error) {
	stats := &Stats{detailedAt: time.Now()}
	if err := m.Get(ctx, withDepths(lastMinute()), stats, m.describe("queue", name), "queues", m.Dialer.VHost(), name); err != nil {
		return nil, err
	}
	return stats, nil
}

// IsDown reports whether the API's node cannot reach that of a queue. Only a list says so: asked for by name, such a
// queue is "running".
func (m *Client) IsDown(ctx context.Context, queue string) (down, listed bool) {
	query := url.Values{"page": {"1"}, "name": {queue}, "columns": {"name,state"}, "disable_stats": {"true"}}
	var page struct{ Items []Stats }
	if m.Get(ctx, query, &page, "the queues", "queues", m.Dialer.VHost()) != nil {
		return false, false
	}

	at := slices.IndexFunc(page.Items, func(q Stats) bool { return q.Name == queue })
	return at >= 0 && page.Items[at].State == "down", at >= 0
}

// takeStats asks about temporary queues last, so that a report in between never makes a queue seem ahead of its copy.
func (s *Snapshot) takeStats(ctx context.Context, api *Client, subjects []Subject, previous *Snapshot, byName bool) {
	var names, private []string
	for _, subject := range subjects {
		names = appendNew(names, subject.Queue)
		private = appendNew(private, subject.Private)
	}
	isEmpty := func(name string) bool { return name == "" }
	names = slices.DeleteFunc(names, isEmpty)
	private = slices.DeleteFunc(private, isEmpty)

	if !byName && (len(names) > 1 || len(names)+len(private) > fewQueues) {
		s.listStats(ctx, api, slices.Concat(names, private))
	}
	s.completeStats(ctx, api, names)
	s.uncollected = s.lacksStatistics(names, previous)

	if byName && s.uncollected && previous.uncollected { // only the counters of a temporary queue are of use
		for _, name := range private {
			s.queues[name].stats = &Stats{Name: name}
		}
	}
	s.completeStats(ctx, api, private)
	s.addDetails(ctx, api, names, previous)
}

// completeStats asks about the queues that no list has had, which also tells why.
func (s *Snapshot) completeStats(ctx context.Context, api *Client, names []string) {
	for _, name := range names {
		if q := s.queues[name]; q.stats == nil {
			q.stats, q.err = api.QueueStats(ctx, name)
		}
	}
}

// lacksStatistics goes by the previous Snapshot if no queue has answered.
func (s *Snapshot) lacksStatistics(names []string, previous *Snapshot) bool {
	lacks := previous.uncollected
	for _, name := range names {
		if stats := s.Stats(name); stats != nil {
			if stats.Consumers != nil {
				return false
			}
			lacks = true
		}
	}
	return lacks
}

func (s *Snapshot) listStats(ctx context.Context, api *Client, names []string) {
	const longestPattern, pageSize = 750, 500 // RabbitMQ 4.3 refuses a pattern over 1,024 bytes, and one more name is added

	for len(names) > 0 {
		var quoted []string
		for length := 0; len(names) > 0 && length < longestPattern && len(quoted) < pageSize; names = names[1:] {
			quoted = append(quoted, regexp.QuoteMeta(names[0]))
			length += len(url.QueryEscape(quoted[len(quoted)-1] + "|"))
		}

		query := lastMinute()
		maps.Copy(query, url.Values{
			"page": {"1"}, "page_size": {strconv.Itoa(pageSize)}, "name": {"^(" + strings.Join(quoted, "|") + ")$"}, "use_regex": {"true"},
			"columns": {"name,type,state,consumers,messages,messages_ready,messages_unacknowledged,message_stats"},
		})
		var page struct{ Items []*Stats }
		_ = api.Get(ctx, query, &page, "the queues", "queues", api.Dialer.VHost()) // they are then asked for one by one
		for _, stats := range page.Items {
			// Only its own entry tells whether a queue's hidden messages are on their way.
			if stats != nil && s.queues[stats.Name] != nil && stats.Hidden().Count() == 0 {
				s.queues[stats.Name].stats = stats
			}
		}
	}
}

// addDetails names the consumers, which a list leaves out. It asks when their number has changed, and once a minute.
func (s *Snapshot) addDetails(ctx context.Context, api *Client, names []string, previous *Snapshot) {
	const mostAsked = 16

	asked := 0
	for _, name := range names {
		stats := s.Stats(name)
		if stats == nil || !stats.detailedAt.IsZero() || stats.Consumers == nil || *stats.Consumers == 0 {
			continue
		}

		detailed := previous.Stats(name)
		outdated := detailed == nil || len(detailed.Details) != *stats.Consumers || time.Since(detailed.detailedAt) > time.Minute
		if outdated && asked < mostAsked {
			asked++
			detailed, _ = api.QueueStats(ctx, name) // the next Snapshot asks again
		}
		if detailed != nil {
			stats.Details, stats.detailedAt = detailed.Details, detailed.detailedAt
		}
	}
}
