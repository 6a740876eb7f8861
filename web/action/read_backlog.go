package action

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Backlog is what a queue held when a run began. The zero value is unknown, and takes every message for old.
//
// Queues are read one after the other, so a later failure can reach its home queue after that was read, and still be
// read from a catch-all. Its position tells such a copy from an old one. Its time would not: x-death has whole seconds
// from the broker's clock, and other failures have no time at all.
type Backlog struct {
	Counted time.Time
	// Depth is the last position at which an old message can be.
	Depth uint64
	// Inexact says that new messages can be within Depth too, as in a full queue that drops its head. Only there
	// does the time of a failure count.
	Inexact bool
}

// arrivedLater takes a message whose number is its position in the queue.
func (b Backlog) arrivedLater(m archive.Message, failed time.Time) bool {
	if b.Counted.IsZero() {
		return false
	}

	// The upper limit keeps a clock that is ahead of ours from making every recent failure new.
	duringRun := !failed.Before(b.Counted.Truncate(time.Second)) && !failed.After(m.Received())
	return m.Seq() > b.Depth || (b.Inexact && duringRun)
}
