package management

import "github.com/headerglass/headerglass/fieldtable/source"

// Totals is the part of a queue's statistics that shows the messages which are neither ready nor unacked.
type Totals struct {
	All int64 `json:"messages"`
	// Only the entry of a single quorum queue has these.
	DeadLetters uint64 `json:"messages_dlx"`
	Delayed     uint64 `json:"messages_delayed"`
}

// hidden is given the ready and the unacked messages. RabbitMQ reports those together with All, so they are of one instant.
func (t Totals) hidden(queueType string, visible int64) source.Hidden {
	if queueType != "quorum" {
		return source.Hidden{}
	}

	h := source.Hidden{Unrouted: t.DeadLetters, Delayed: t.Delayed}
	if h.Count() == 0 {
		h.Either = uint64(max(t.All-visible, 0))
	}
	return h
}

// Hidden returns what the queue delivers to no client.
func (q *Queue) Hidden() source.Hidden {
	if q.Ready == nil {
		return source.Hidden{}
	}
	return q.hidden(q.Type, *q.Ready+q.Unacknowledged)
}

// Hidden returns what the queue delivers to no client.
func (s *Stats) Hidden() source.Hidden { return s.hidden(s.Type, int64(s.Ready+s.Unacked)) }
