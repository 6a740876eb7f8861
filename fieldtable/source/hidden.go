package source

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// Hidden counts the messages that a quorum queue has, and delivers to no client. Only the broker's statistics show them.
type Hidden struct {
	// Unrouted are at-least-once dead letters that no other queue has accepted.
	Unrouted uint64
	// Delayed wait for their delivery time, or for a delayed retry.
	Delayed uint64
	// Either are one or the other. The broker's lists of queues do not tell which.
	Either uint64
}

// Count is how many there are in all.
func (h Hidden) Count() uint64 { return h.Unrouted + h.Delayed + h.Either }

// Add adds those of another queue.
func (h *Hidden) Add(other Hidden) {
	h.Unrouted += other.Unrouted
	h.Delayed += other.Delayed
	h.Either += other.Either
}

// String names them, such as "2 delayed messages". It is empty if there are none.
func (h Hidden) String() string {
	var kinds []string
	if h.Unrouted > 0 {
		kinds = append(kinds, plural.Of(h.Unrouted, "dead letter")+" that no other queue has accepted")
	}
	if h.Delayed > 0 {
		kinds = append(kinds, plural.Of(h.Delayed, "delayed message"))
	}
	if h.Either > 0 {
		kinds = append(kinds, plural.Of(h.Either, "hidden message")+" (delayed, or dead letters that no other queue has accepted)")
	}
	return strings.Join(kinds, ", and ")
}
