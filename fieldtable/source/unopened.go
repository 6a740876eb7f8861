package source

import (
	"cmp"
	"slices"
)

// Unopened are the queues with waiting messages that no source reads, and that a search therefore leaves out.
type Unopened struct {
	// Free can be read without consent, and Asking cannot. The user may open each of them.
	Free, Asking []DeadLetterQueue
	// Unreadable have only messages that no read can get: a client holds them, or the queue hides them.
	// Unnamed counts more of those, which the user may not open, or which were not looked into.
	Unreadable []DeadLetterQueue
	Unnamed    int
	// Closed counts those that the user may not open, and Unchecked those beyond the ones that were looked into.
	Closed, Unchecked int
}

// Count is how many there are with waiting messages.
func (u Unopened) Count() int { return len(u.Free) + len(u.Asking) + u.Closed + u.Unchecked }

// SearchedInPart is an open source of which a search has not covered every message.
type SearchedInPart struct {
	Name   string
	Reason string // in a few words
	// Rereadable is set if it can be read again at no cost beyond that of its first read. Failed is set if it holds failures.
	Rereadable, Failed bool
}

// Obstacle says why a queue is not read without consent. The zero value says that it is.
type Obstacle struct {
	// Reason has a few words, such as "in use". Detail has whole sentences, and may be empty.
	Reason, Detail string
}

// Waiting returns the queues in which messages wait, or may: the dead-letter queues first, and then the fullest.
func (d DeadLetters) Waiting() []DeadLetterQueue { return d.those(Queue.waits) }

// Unreadable returns the other queues that have messages, in the same order.
func (d DeadLetters) Unreadable() []DeadLetterQueue {
	return d.those(func(q Queue) bool {
		return !q.waits() && q.Type != "stream" && (q.Unacknowledged > 0 || q.Hidden.Count() > 0)
	})
}

func (q Queue) waits() bool { return q.Ready > 0 || q.DepthUnknown }

func (d DeadLetters) those(wanted func(Queue) bool) []DeadLetterQueue {
	var others []DeadLetterQueue
	for _, q := range d.Rest {
		if wanted(q.Queue) {
			others = append(others, DeadLetterQueue{Queue: q.Queue, VHost: q.VHost})
		}
	}
	slices.SortStableFunc(others, func(a, b DeadLetterQueue) int {
		return cmp.Or(cmp.Compare(b.Ready, a.Ready), cmp.Compare(b.Depth(), a.Depth()))
	})

	failed := slices.DeleteFunc(slices.Clone(d.Queues), func(q DeadLetterQueue) bool { return !wanted(q.Queue) })
	return append(failed, others...)
}
