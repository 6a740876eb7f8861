package watch

import (
	"log/slog"
	"sort"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// backlog tells the messages that a source already had from those that have arrived since.
type backlog struct {
	end     uint64 // its last message
	read    bool   // end is final
	loading bool
}

// observeBacklog moves the end of the backlog, until all of it is stored.
func (f *follower) observeBacklog(log *slog.Logger) {
	b := &f.backlog
	s := f.status()
	b.loading = s.Loading()
	if b.read || f.source.Appeared {
		return
	}

	snap := f.source.Archive.Snapshot()
	b.end = snap.Last()
	switch {
	case s.FirstArrival > 0 && b.end+1 >= s.FirstArrival:
		// Waiting for an empty queue would take the first arrivals for old, and never end in a flood.
		b.end = s.FirstArrival - 1
		b.read = true
	case b.loading || s.Mode == source.Replay:
	case s.Relay != nil || (s.Mode == source.Copy && !s.Adaptive): // only a history has older messages
		b.end = lastReceivedBefore(snap, f.since)
		b.read = true
	default:
		waiting := s.Unread > 0 || (s.Mode == source.Drain && s.Ready > 0) || (s.Mode.Shared() && s.ObservedAt.IsZero())
		inUse := s.CopiesQueue() || s.OnlySamples() // the rest of its backlog goes to its consumer
		b.read = !waiting || inUse
	}

	if b.read {
		log.Debug("backlog is read: watching for new causes", "source", f.name, "last", b.end)
	}
}

// lastReceivedBefore returns a sequence number, which may be that of an evicted message.
func lastReceivedBefore(snap archive.Snapshot, unixNano int64) uint64 {
	fromEnd := func(n int) uint64 { return snap.Last() - uint64(max(n, 0)) }
	return fromEnd(sort.Search(snap.Len(), func(n int) bool {
		m, err := snap.Get(fromEnd(n))
		return err != nil || m.ReceivedUnixNano() < unixNano
	}))
}
