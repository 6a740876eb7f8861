package sources

import (
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	// failureCheckTime is how long one page may wait for the check. The next page continues it.
	failureCheckTime = 20 * time.Millisecond
	// betweenClockReads messages are checked however busy the machine is.
	betweenClockReads = 1024
	// mostUnchecked keeps the check from reading a long history.
	mostUnchecked = 250_000
)

// FailureCheck tells whether any stored message records a failure. It checks each message at most once, and stops
// at the first failure. The zero value is ready, and it is safe for concurrent use.
type FailureCheck struct {
	mu       sync.Mutex
	progress map[int]failureProgress // by the source's ordinal
}

type failureProgress struct {
	checked uint64 // the sequence number of the last message checked
	failed  bool   // that message records a failure, or has damage that may hide one
}

// None reports whether it is known that nothing has failed in v.
func (c *FailureCheck) None(v View) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.progress == nil {
		c.progress = map[int]failureProgress{}
	}

	deadline := time.Now().Add(failureCheckTime)
	for i, snap := range v.snaps {
		m := v.members[i]
		if hasUnreadBacklog(v.status(i)) {
			return false
		}

		p := c.progress[m.ordinal].advance(m, snap, deadline)
		c.progress[m.ordinal] = p
		if p.failed || p.checked < snap.Last() {
			return false
		}
	}
	return len(v.snaps) > 0
}

// hasUnreadBacklog reports whether failures may wait among messages that were not read. Of a queue in use, only
// those count that the user can still have read.
func hasUnreadBacklog(s source.Status) bool {
	if s.Kept.Messages > 0 { // or each arrival would make a tab come and go
		s = s.Steady()
	}

	switch {
	case s.Rereading():
		return false
	case s.Mode == source.Copy, s.Sampling != nil:
		return s.Following != nil && s.Following.ReadOffered && s.Unread > 0
	}

	u := s.Unseen()
	return s.Loading() || s.Scan.Asking || u.Queued > 0 || u.Uncounted || u.Change.Any()
}

func (p failureProgress) advance(of *member, snap archive.Snapshot, deadline time.Time) failureProgress {
	if p.checked < snap.First() { // what was checked has been evicted
		p = failureProgress{checked: max(snap.First(), 1) - 1}
	}
	if p.failed || p.checked >= snap.Last() || snap.Last()-p.checked > mostUnchecked {
		return p
	}

	convention, _ := query.CompileOperand("$failure.convention") // it is valid
	dialect := of.dialect()
	start := p.checked
	var scratch query.Scratch

	for m := range snap.Forward(start) {
		p.checked = m.Seq()
		p.failed = m.Marks().Damaged || convention.Cell(m, dialect, &scratch).Set
		if p.failed || ((p.checked-start)%betweenClockReads == 0 && time.Now().After(deadline)) {
			break
		}
	}
	return p
}
