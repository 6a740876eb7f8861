package broker

import "github.com/headerglass/headerglass/fieldtable/source"

// noteBacklog records how many messages the queue had before it was first read.
func (t *tracker) noteBacklog(ready int) {
	stored := t.c.cfg.Archive.Snapshot().Last()

	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.hasRead {
		t.afterBacklog = stored + uint64(max(ready, 0)) + 1
	}
}

// firstArrival corrects s.FirstArrival for the part of the backlog that a history already had, which takes
// no new sequence numbers. After a requeue the same message may be counted as a duplicate several times.
func firstArrival(s *source.Status) uint64 {
	if s.GivenBack > 0 || s.Reconnects > 0 {
		return s.FirstArrival
	}
	return s.FirstArrival - min(s.FirstArrival, s.Known)
}
