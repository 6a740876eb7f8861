package management

import (
	"context"
	"encoding/json"
	"net/url"
	"slices"
)

// Leadership is what the API shows of a quorum queue that counts no message and no consumer.
type Leadership uint8

// The findings.
const (
	// LeaderUnknown also stands for a queue whose latest report had messages. It has been emptied since, or has stopped.
	LeaderUnknown Leadership = iota
	NoLeader
	LeaderOfEmptyQueue
)

// quorumState has the members as of the request, and the messages as of the leader's latest report.
type quorumState struct {
	Leader  *string   `json:"leader"`
	Members []string  `json:"members"`
	Online  firstList `json:"online"`
	Ready   *int64    `json:"messages_ready"`
}

// firstList keeps the first value of a repeated member. RabbitMQ 4.0 has "online" twice: as of the request, and then
// as of the latest report.
type firstList []string

// UnmarshalJSON implements json.Unmarshaler.
func (l *firstList) UnmarshalJSON(text []byte) error {
	if *l != nil {
		return nil
	}
	return json.Unmarshal(text, (*[]string)(l))
}

// Leadership is unknown for a nil Client, and if the request fails.
func (m *Client) Leadership(ctx context.Context, vhost, queue string) Leadership {
	var q quorumState
	query := WithTotals(url.Values{"columns": {"leader,members,online,messages_ready"}})
	if m == nil || m.Get(ctx, query, &q, "the queue", "queues", vhost, queue) != nil {
		return LeaderUnknown
	}
	return q.leadership()
}

func (q quorumState) leadership() Leadership {
	switch {
	case len(q.Members) == 0:
		return LeaderUnknown
	case q.Leader == nil, !slices.Contains(q.Online, *q.Leader), 2*len(q.Online) <= len(q.Members):
		return NoLeader
	case q.Ready != nil && *q.Ready > 0:
		return LeaderUnknown
	}
	return LeaderOfEmptyQueue
}
