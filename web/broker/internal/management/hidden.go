package management

import (
	"net/url"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Totals is the part of a queue's statistics that shows the messages which are neither ready nor unacked.
type Totals struct {
	All int64 `json:"messages"`
	// Only the entry of a single quorum queue has these.
	DeadLetters uint64 `json:"messages_dlx"`
	Delayed     uint64 `json:"messages_delayed"`

	// These have samples if the request was withDepths.
	AllBefore     counterHistory `json:"messages_details"`
	ReadyBefore   counterHistory `json:"messages_ready_details"`
	UnackedBefore counterHistory `json:"messages_unacknowledged_details"`
}

// withDepths asks for a queue's counts of the last minute.
func withDepths(query url.Values) url.Values {
	query.Set("lengths_age", "60")
	query.Set("lengths_incr", "5")
	return query
}

// inTransit reports whether the hidden messages are probably dead letters on their way to the next queue. A busy queue
// often has some, which are no more missing than a message that is being published. Those that are stuck never become
// fewer. If they have only just appeared, it counts whether any message has lately left the queue.
func (t Totals) inTransit() bool {
	all := t.AllBefore.Samples
	ready := t.ReadyBefore.Samples
	unacked := t.UnackedBefore.Samples
	hiddenAt := func(i int) int { return all[i].Sample - ready[i].Sample - unacked[i].Sample }

	for i := 1; i < min(len(all), len(ready), len(unacked)); i++ {
		lasting := hiddenAt(0) > 0 && hiddenAt(1) > 0
		if hiddenAt(i-1) < hiddenAt(i) || (!lasting && all[i-1].Sample < all[i].Sample) {
			return true
		}
	}
	return false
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
	if t.inTransit() && t.Delayed == 0 {
		h.Unrouted = 0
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
