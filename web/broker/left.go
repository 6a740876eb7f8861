package broker

import "slices"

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

// met returns the sorted sequence numbers of the messages that the current peek cycle has received. ok is
// false if some of them cannot be located.
func (s *seen) met() (seqs []uint64, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for h, e := range s.entries {
		if e.look != s.look || e.inLook == 0 {
			continue
		}
		if e.seq == 0 {
			return nil, false
		}
		twins := s.twins[h]
		seqs = append(append(seqs, e.seq), twins[:min(len(twins), int(e.inLook)-1)]...)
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
	snap := c.cfg.Archive.Snapshot()
	var held []uint64
	if s.sink.held() > 0 { // the fingerprints turn to a new cycle only with its first message
		var ok bool
		if held, ok = c.delivered.seen.met(); !ok {
			return
		}
	} else if c.Status().Depth > 0 { // the first message is still in flight
		return
	}
	l.done = true
	l.cycle = cycle
	l.duplicates = duplicates
	c.delivered.seen.dropConsumed()
	first, last := snap.First(), snap.Last()
	from, _ := slices.BinarySearch(held, first)
	to, _ := slices.BinarySearch(held, last+1)
	c.markUnseen(func(seq uint64) bool {
		_, found := slices.BinarySearch(held, seq)
		return seq <= last && !found
	}, uint64(max(snap.Len()-(to-from), 0))) // #nosec G115 -- not negative
}
