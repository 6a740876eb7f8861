package action

import (
	"slices"

	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// limitBudget is Request.Limit, over all queues and the interrupted runs that this one goes on with.
type limitBudget struct {
	limit  int // 0: none
	queues []string
	used   int
	// inherited is the part of used that the continued actions have done.
	inherited int
	continued []string
}

// reached reports whether no message may follow so many of the queue that is being planned.
func (b *limitBudget) reached(selected int) bool { return b.limit > 0 && b.used+selected >= b.limit }

// inherit counts what unfinished runs of the same command have done, also in queues that are empty by now.
func (b *limitBudget) inherit(j journal.Journal, now *Record) {
	if b.limit == 0 {
		return
	}

	ours := func(queue string) bool { return queue == now.Queue || slices.Contains(b.queues, queue) }
	records, _ := listRecords(j)
	for _, r := range records {
		same := r.sameCommand(now) && r.Filter == now.Filter && r.Limit == now.Limit && r.VHost == now.VHost
		related := ours(r.Queue) || slices.ContainsFunc(r.Queues, ours)
		if r.Finished || !same || !related || slices.Contains(b.continued, r.ID) {
			continue
		}

		e, err := j.Open(r.ID)
		if err != nil { // it is still running
			continue
		}
		states, _ := j.States(r.ID)
		e.Close()

		done := states.Count(journal.Done) - states.Count(journal.Restored)
		b.used += done
		b.inherited += done
		b.continued = append(b.continued, r.ID)
	}
}
