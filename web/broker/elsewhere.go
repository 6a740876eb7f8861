package broker

import (
	"context"
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// consumerCounts is what the statistics of the management API say about a queue's consumers.
type consumerCounts struct {
	// explorers counts the subscriptions of headerglass, this one's included.
	explorers, applications int
	unacked                 uint64
	ready                   int
}

// listConsumers returns zeros if the management API cannot be asked.
func (s *session) listConsumers(ctx context.Context) (n consumerCounts) {
	c := s.c
	var listed struct {
		Unacked   uint64 `json:"messages_unacknowledged"`
		Ready     int    `json:"messages_ready"`
		Consumers []struct {
			Tag string `json:"consumer_tag"`
		} `json:"consumer_details"`
	}
	if c.api() == nil || c.api().Get(ctx, nil, &listed, c.target(), "queues", c.dialer.VHost(), s.queue) != nil {
		return n
	}
	for _, consumer := range listed.Consumers {
		if strings.HasPrefix(consumer.Tag, consumerTag) {
			n.explorers++
		} else {
			n.applications++
		}
	}
	n.unacked = listed.Unacked
	n.ready = listed.Ready
	return n
}

// waitingConsumers returns how many other consumers the management API lists for a quorum queue
// with a single active consumer, and 0 for any other. A passive declare does
// not count those that wait their turn.
func (s *session) waitingConsumers(ctx context.Context) int {
	if q := s.facts.Queue; !q.SingleActive || q.Type != "quorum" {
		return 0
	}
	// If it fails, the other consumers wait until the hold ends, as the preflight warning says.
	return s.listConsumers(ctx).applications
}

// heldElsewhere explains a queue that looks empty, or shorter than it is, because others hold its
// messages. It returns "" if there is nothing to explain.
func (s *session) heldElsewhere(ctx context.Context, ready, others int) string {
	if others == 0 || ready > 0 {
		return ""
	}
	held, listed := s.sink.held(), s.listConsumers(ctx)
	switch {
	case listed.applications == 0 && listed.explorers > 1 && listed.unacked > held:
		return otherExplorerNote(listed.unacked - held)
	case held > 0 || (listed.explorers > 0 && listed.unacked == 0):
		return ""
	}
	return fmt.Sprintf("No message is ready, but the queue has %s. Messages that a consumer or another headerglass "+
		"holds unacked cannot be seen here.", plural.Of(others, "other consumer"))
}

func otherExplorerNote(held uint64) string {
	return fmt.Sprintf("Another headerglass holds %s of this queue unacked. Press Release there to see all of it here.",
		plural.Of(held, "message"))
}

func heldElsewhereNote(held uint64) string {
	return fmt.Sprintf("Another client holds %s of this queue unacked, which cannot be seen here.", plural.Of(held, "message"))
}
