package source

import (
	"cmp"
	"slices"
)

// Unopened are the queues with waiting messages that no source reads, and that a search therefore leaves out.
type Unopened struct {
	// Free can be read without consent, and Asking cannot. The user may open each of them.
	Free, Asking []DeadLetterQueue
	// Closed counts those that the user may not open, and Unchecked those beyond the ones that were looked into.
	Closed, Unchecked int
}

// Count is how many there are in all.
func (u Unopened) Count() int { return len(u.Free) + len(u.Asking) + u.Closed + u.Unchecked }

// Obstacle says why a queue is not read without consent. The zero value says that it is.
type Obstacle struct {
	// Reason has a few words, such as "in use". Detail has whole sentences, and may be empty.
	Reason, Detail string
}

// Waiting returns the queues in which messages wait, or may: the dead-letter queues first, and then the fullest.
func (d DeadLetters) Waiting() []DeadLetterQueue {
	waits := func(q Queue) bool { return q.Ready > 0 || q.DepthUnknown }

	var others []DeadLetterQueue
	for _, q := range d.Rest {
		if waits(q.Queue) {
			others = append(others, DeadLetterQueue{Queue: q.Queue, VHost: q.VHost})
		}
	}
	slices.SortStableFunc(others, func(a, b DeadLetterQueue) int { return cmp.Compare(b.Ready, a.Ready) })

	failed := slices.DeleteFunc(slices.Clone(d.Queues), func(q DeadLetterQueue) bool { return !waits(q.Queue) })
	return append(failed, others...)
}
