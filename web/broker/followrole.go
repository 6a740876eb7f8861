package broker

import (
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// role tells whether the followed queue is a dead-letter queue, by its wiring or by its messages.
func (f *follower) role() reading.DeadLetterQueue {
	queue := f.c.cfg.Queue
	wired := f.c.host.api.LatestRoutes().KeepsFailures(queue)
	return reading.DeadLetterQueue(wired || f.failures.only(f.c.cfg.Archive.Snapshot(), queue))
}

// failureCheck finds out whether every message of a queue is a failure that has come to rest there.
type failureCheck struct {
	mu      sync.Mutex
	checked uint64 // the latest sequence number
	refuted bool
}

// only reports false for a queue without messages. Of a flood it checks the newest, since the next count waits for it.
func (c *failureCheck) only(stored archive.Snapshot, queue string) bool {
	const mostAtOnce = 2000

	c.mu.Lock()
	defer c.mu.Unlock()
	last := stored.Last()
	if c.refuted || stored.Len() == 0 {
		return false
	}

	for m := range stored.Forward(max(c.checked, excess(last, mostAtOnce))) {
		if c.refuted = !restsIn(m, queue); c.refuted {
			return false
		}
	}
	c.checked = last
	return true
}

// restsIn is false for a delayed job and a retry, which a worker is still to get, and for a failure that is only guessed.
func restsIn(m archive.Message, queue string) bool {
	failure := query.FailureOf(m, nil)
	if failure == nil || failure.Queue == queue || failure.Reason == "expired" {
		return false
	}

	encoded, _ := m.HeaderTable()
	latest := firstElement(fieldtable.View(encoded, fieldtable.Lenient()), "x-death")
	death, died := latest.Table()
	if !died {
		return !guessedFromNames(failure)
	}
	reason, _ := death.Get("reason")
	return string(reason.Raw()) != "expired"
}
