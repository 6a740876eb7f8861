package watch

import (
	"log/slog"
	"sort"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// backlog tells the messages that a source already had from those that have arrived since.
//
// The backlog of a followed queue may be read late, or never, while copies arrive from the start. So a message that this
// run has copied is new, even if it was stored before the end of the backlog.
type backlog struct {
	end     uint64 // its last message
	read    bool   // end is final
	copies  bool   // the source has followed its queue
	loading bool
}

// observeBacklog moves the end of the backlog, until all of it is stored.
func (f *follower) observeBacklog(log *slog.Logger) {
	b := &f.backlog
	beforeStatus := f.source.Archive.Snapshot().Last()
	s := f.status()
	b.loading = s.Loading()
	if s.Following != nil {
		b.copies = true
		b.loading = s.FirstArrival == 0 && (b.loading || s.Following.Waiting)
	}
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
	case s.Following != nil:
		b.end = beforeStatus // a later message may be the first arrival
	case b.loading || s.Mode == source.Replay:
	case s.Relay != nil || s.Mode == source.Copy: // only a history has older messages
		b.end = lastReceivedBefore(snap, f.since)
		b.read = true
	default:
		waiting := s.Unread > 0 || (s.Mode == source.Drain && s.Ready > 0) || (s.Mode.Shared() && s.ObservedAt.IsZero())
		b.read = !waiting
	}

	if b.read {
		log.Debug("backlog is read: watching for new causes", "source", f.name, "last", b.end)
	}
}

// copiesIn returns a filter for the arrivals in a batch of the backlog that ends at last. It is empty if there can
// be none, so that a history's index answers for the batch.
func (f *follower) copiesIn(snap archive.Snapshot, last uint64) string {
	if !f.backlog.copies {
		return ""
	}
	for segment := range snap.SegmentsForward(last - 1) {
		if _, newest := segment.Received(); newest.UnixNano() < f.since {
			return ""
		}
	}

	since := time.Unix(0, f.since).UTC().Format(time.RFC3339Nano)
	return "$consumer_tag LIKE " + query.Text(source.CopyConsumerTag+"%") + " AND $received >= " + query.Text(since)
}

// lastReceivedBefore returns a sequence number, which may be that of an evicted message.
func lastReceivedBefore(snap archive.Snapshot, unixNano int64) uint64 {
	fromEnd := func(n int) uint64 { return snap.Last() - uint64(max(n, 0)) }
	return fromEnd(sort.Search(snap.Len(), func(n int) bool {
		m, err := snap.Get(fromEnd(n))
		return err != nil || m.ReceivedUnixNano() < unixNano
	}))
}
