// Package deadletters tells from a listing and its routing model which queues hold dead letters. It does no I/O.
package deadletters

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// VHost is every queue of a virtual host, by name.
type VHost struct {
	Name   string
	Queues []source.Queue
	Wiring
	Orders map[string]Order // by queue
}

// Order is what arrivals can do to the positions of the messages that wait in a queue.
type Order uint8

// The orders.
const (
	KeepsPositions Order = iota
	DropsHead            // at a length limit or after a TTL, so that the others advance
	ByPriority           // an arrival can overtake the others
)

// Wiring is how the queues of a virtual host are connected.
type Wiring struct {
	Model      *routing.Model
	Roles      *routing.Roles
	Incomplete error  // why a part is unknown
	OtherVHost string // its name, unless the URL has it
}

// HoldsDeadLetters reports whether failures come to rest in a queue.
func (w Wiring) HoldsDeadLetters(q source.Queue) bool {
	return w.Roles.Of(q.Name) != routing.WorkQueue && (q.Consumers == 0 || routing.NamedForFailures(q.Name))
}

// SetRoles sets what the wiring says of each queue. Only the given queues count as consumed.
func (w Wiring) SetRoles(queues []source.Queue) {
	worked := map[string]bool{}
	for i := range queues {
		q := &queues[i]
		q.HoldsDeadLetters = w.HoldsDeadLetters(*q)
		q.Ambiguous = w.Roles.Of(q.Name) == routing.Ambiguous
		worked[q.Name] = !q.HoldsDeadLetters && (q.Consumers > 0 || q.Polled)
	}

	for i := range queues {
		q := &queues[i]
		if q.LacksConsumer() {
			q.ExpiresInto = w.Roles.ExpiresInto(q.Name)
			q.ExpiresToWorker = w.reachAny(q.ExpiresInto, worked, map[string]bool{}) || (w.Incomplete != nil && q.Delays)
		}
	}
}

// reachAny reports whether one of the queues is wanted, or expires into one that is. Delay queues can form a chain.
func (w Wiring) reachAny(queues []string, wanted, visited map[string]bool) bool {
	return slices.ContainsFunc(queues, func(queue string) bool {
		if visited[queue] {
			return false
		}

		visited[queue] = true
		return wanted[queue] || w.reachAny(w.Roles.ExpiresInto(queue), wanted, visited)
	})
}

// MayHaveAny reports whether a virtual host may have a dead-letter queue, even an empty one or one with a consumer.
func MayHaveAny(host VHost) bool {
	return host.Incomplete != nil || slices.ContainsFunc(host.Queues, func(q source.Queue) bool {
		return host.Roles.Of(q.Name) != routing.WorkQueue
	})
}

// Unattended reports whether messages wait in a queue that nobody consumes.
func Unattended(q source.Queue) bool {
	return q.Depth() > 0 && q.Consumers == 0 && q.Type != "stream" && !q.Exclusive
}

// AddTo adds the virtual host to an overview.
func (host *VHost) AddTo(all *source.DeadLetters) {
	others := 0
	host.SetRoles(host.Queues)
	for _, q := range host.Queues {
		if host.Model.DropsDeadLetters(q.Name) == routing.Yes {
			all.Dropping = append(all.Dropping, source.QueueInVHost{Queue: q, VHost: host.Name})
		}

		if q.HoldsDeadLetters {
			all.Queues = append(all.Queues, source.DeadLetterQueue{
				Queue:    q,
				VHost:    host.Name,
				FedBy:    host.Roles.FedBy(q.Name),
				CopiesOf: host.Roles.CopiesIn(q.Name).Homes,
			})
			continue
		}

		others++
		all.Rest = append(all.Rest, source.QueueInVHost{Queue: q, VHost: host.Name})
	}
	all.Others[host.Name] = others
}

// WithoutPadding removes the zeros that the API makes up for the minutes before a node started. Leading zeros are
// real only if the last of them was measured well after that.
func WithoutPadding(depths []int64, uptime time.Duration) []int64 {
	const startup = time.Minute // until a recovered queue has statistics

	first := slices.IndexFunc(depths, func(n int64) bool { return n != 0 })
	lastZeroAge := time.Duration(len(depths)-first) * time.Minute
	switch {
	case first <= 0, lastZeroAge+startup <= uptime:
		return depths
	case first == len(depths)-1:
		return nil
	}
	return depths[first:]
}
