package deadletters

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

const (
	// RequeueTime is how long a classic queue may look empty and unused while a reader that has left requeues its messages.
	RequeueTime = time.Second
	// PassTime is how long a consumer is given to leave.
	PassTime = 3 * time.Second
	// ReportTime is how long the statistics may take to list a new consumer. They are collected every 5 seconds.
	ReportTime = 7 * time.Second
)

// Holder is whose consumers a queue has. A later constant outranks an earlier one.
type Holder uint8

// The holders.
const (
	Unlisted Holder = iota
	Headerglass
	Application
)

// Holders is what the statistics say of each queue. It is nil if there are none.
type Holders map[string]Holder

// MayBeReread reports whether a queue's count may have met another reader of its dead letters. listed is the queue as
// the management API had it just before. Only a classic queue tells the API its depth of the moment.
func (w Wiring) MayBeReread(counted, listed source.Queue) bool {
	switch {
	case w.Roles.Of(counted.Name) == routing.WorkQueue, counted.Type == "stream":
		return false
	case counted.Consumers == 0:
		return counted.Type == "classic" && counted.Ready == 0 && listed.Depth() > 0
	}
	return counted.Ready > 0 || listed.Depth() > 0 || listed.DepthUnknown || counted.Type != "classic"
}

// WorthWaiting reports whether a queue that may be reread is to be counted once more.
func (h Holders) WorthWaiting(q source.Queue, waited time.Duration) bool {
	switch {
	case q.Consumers == 0:
		return q.Ready == 0 && q.Type == "classic" && waited < RequeueTime
	case h == nil:
		return waited < PassTime
	case h[q.Name] == Application: // it may be about to leave, which matters only if the queue would be named as skipped
		return waited < PassTime && q.Depth() > 0 && routing.NamedForFailures(q.Name)
	}
	return waited < ReportTime
}
