package management

import (
	"context"
	"net/url"
)

// Stats is the statistics of a queue or an exchange.
type Stats struct {
	Type      string `json:"type"`
	Consumers *int   `json:"consumers"` // absent without statistics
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
		GetNoAck     int `json:"get_no_ack"`

		Publishes counterHistory `json:"publish_details"`
		Acks      counterHistory `json:"ack_details"`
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

func (m *Client) StatsOf(ctx context.Context, kind, name string) (stats Stats, ok bool) {
	err := m.Get(ctx, url.Values{"columns": {"name,message_stats"}}, &stats, kind, kind, m.Dialer.VHost(), name)
	return stats, err == nil
}
