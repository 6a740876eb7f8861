package broker

import (
	"slices"
	"sync"
)

// locate records where the latest copy of a message is stored.
func (s *seen) locate(h, seq uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e, ok := s.entries[h]
	switch {
	case !ok:
	case e.seq == 0:
		e.seq = seq
		s.entries[h] = e
	default:
		s.twins[h] = append(s.twins[h], seq)
	}
}

// seqOf returns where the first message with this fingerprint is stored, or 0.
func (s *seen) seqOf(h uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.entries[h].seq
}

// met returns the sorted sequence numbers of the messages that the current peek cycle has received. ok is
// false if some of them cannot be located.
func (s *seen) met() (seqs []uint64, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for h, e := range s.entries {
		if e.look != s.look || e.InPass == 0 {
			continue
		}
		if e.seq == 0 {
			return nil, false
		}
		twins := s.twins[h]
		if int(e.InPass) > len(twins) { // otherwise the oldest have left
			seqs = append(seqs, e.seq)
		}
		seqs = append(seqs, twins[max(len(twins)-int(e.InPass), 0):]...)
	}
	slices.Sort(seqs)
	return seqs, true
}

// leftMarker marks stored messages that have left the queue. It belongs to the observer.
type leftMarker struct {
	done          bool
	cycle         uint32
	duplicates    uint64 // Consumer.counts.known when it was done
	storedAtStart uint64 // by earlier cycles
}

// observe is called when peek holds the whole queue. Whatever is stored and was not received again has
// left it.
func (l *leftMarker) observe(s *session) {
	c := s.c
	cycle, duplicates := s.sink.looks.Load(), c.counts.known.Load()
	nothingEarlier := cycle == 0 && l.storedAtStart == 0
	if nothingEarlier || (l.done && l.cycle == cycle && l.duplicates == duplicates) {
		return
	}
	last := c.cfg.Archive.Snapshot().Last()
	switch {
	case s.sink.held() > 0: // the fingerprints turn to a new cycle only with its first message
		l.done = c.markLeftUpTo(last)
	case c.Status().Depth == 0: // otherwise the first message is still in flight
		l.done = true
		c.markAllLeft()
	default:
		return
	}
	l.cycle = cycle
	l.duplicates = duplicates
}

// markLeftUpTo marks the stored messages that the current read has not received, and reports whether it could tell.
func (c *Consumer) markLeftUpTo(last uint64) bool {
	held, ok := c.delivered.seen.met()
	if !ok {
		return false
	}

	snap := c.cfg.Archive.Snapshot()
	from, _ := slices.BinarySearch(held, snap.First())
	to, _ := slices.BinarySearch(held, last+1)
	left := unsigned(snap.Len() - asCount(snap.Last()-last) - max(to-from, 0))
	if left > 0 || c.status.snapshot().Left > 0 {
		c.markUnseen(func(seq uint64) bool {
			_, found := slices.BinarySearch(held, seq)
			return seq <= last && !found
		}, left)
	}
	return true
}

// leftMarks is which stored messages have left the queue: those that the latest complete reading did not find, and
// those that an action has taken since.
type leftMarks struct {
	mu      sync.Mutex
	unseen  func(seq uint64) bool // nil before a second reading
	counted uint64                // of unseen
	taken   []uint64              // sorted
}

// MarkTaken marks stored messages as having left the queue, without reading it again. The next complete reading
// replaces all marks.
func (c *Consumer) MarkTaken(seqs []uint64) {
	m := &c.left
	m.mu.Lock()
	defer m.mu.Unlock()
	before := len(m.taken)
	taken := slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.taken, seqs))))
	m.taken = slices.DeleteFunc(taken, func(seq uint64) bool { return m.unseen != nil && m.unseen(seq) })
	if c.follower != nil {
		c.delivered.seen.cannotReturn(m.taken)
	}
	c.status.taken(unsigned(len(m.taken) - before))
	c.publishLeft()
}

func (c *Consumer) markUnseen(unseen func(seq uint64) bool, count uint64) {
	m := &c.left
	m.mu.Lock()
	defer m.mu.Unlock()
	m.unseen = unseen
	m.counted = count
	m.taken = nil
	c.publishLeft()
}

// publishLeft needs the lock of c.left.
func (c *Consumer) publishLeft() {
	unseen, taken := c.left.unseen, c.left.taken
	c.cfg.Archive.MarkLeft(func(seq uint64) bool {
		_, found := slices.BinarySearch(taken, seq)
		return found || (unseen != nil && unseen(seq))
	})
	c.status.left(c.left.counted + uint64(len(taken)))
}
