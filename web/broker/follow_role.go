package broker

import (
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// role tells whether the followed queue is a dead-letter queue, by its wiring or by its messages.
func (f *follower) role() reading.DeadLetterQueue {
	queue := f.c.cfg.Queue
	named := f.c.cfg.Writer != nil && routing.RoleByName(queue) == routing.DeadLetterQueue // as for every command
	wired := named || f.c.host.api.LatestRoutes().KeepsFailures(queue)
	return reading.DeadLetterQueue(wired || f.failures.only(f.c.cfg.Archive.Snapshot(), queue, restsIn))
}

// errorQueue takes an origin, and not just an error header, because an event such as payment.failed may have that too.
func (f *follower) errorQueue() reading.ErrorQueue {
	queue := f.c.cfg.Queue
	return reading.ErrorQueue(routing.NamedForFailures(queue) && f.origins.only(f.c.cfg.Archive.Snapshot(), queue, failedElsewhere))
}

// failureCheck finds out whether every message of a queue is a failure of one kind.
type failureCheck struct {
	mu      sync.Mutex
	checked uint64 // the latest sequence number
	refuted bool
}

// only reports false for a queue without messages. Of a flood it checks the newest, since the next count waits for it.
func (c *failureCheck) only(stored archive.Snapshot, queue string, isOfKind func(archive.Message, string) bool) bool {
	const mostAtOnce = 2000

	c.mu.Lock()
	defer c.mu.Unlock()
	last := stored.Last()
	if c.refuted || stored.Len() == 0 {
		return false
	}

	for m := range stored.Forward(max(c.checked, excess(last, mostAtOnce))) {
		if c.refuted = !isOfKind(m, queue); c.refuted {
			return false
		}
	}
	c.checked = last
	return true
}

// restsIn is false for a failure that is only guessed.
func restsIn(m archive.Message, queue string) bool {
	failure, died := lastingFailure(m, queue)
	return failure != nil && (died || !guessedFromNames(failure))
}

func failedElsewhere(m archive.Message, queue string) bool {
	failure, _ := lastingFailure(m, queue)
	return failure != nil && failure.Queue != ""
}

// lastingFailure is nil for a delayed job and a retry, which a worker is still to get. died says that the broker has recorded it.
func lastingFailure(m archive.Message, queue string) (failure *query.Failure, died bool) {
	failure = query.FailureOf(m, nil)
	if failure == nil || failure.Queue == queue || failure.Reason == "expired" {
		return nil, false
	}

	encoded, _ := m.HeaderTable()
	latest := firstElement(fieldtable.View(encoded, fieldtable.Lenient()), "x-death")
	death, died := latest.Table()
	if !died {
		return failure, false
	}
	if reason, _ := death.Get("reason"); string(reason.Raw()) == "expired" {
		return nil, false
	}
	return failure, true
}
