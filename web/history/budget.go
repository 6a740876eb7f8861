package history

import (
	"slices"
	"sync"
	"time"
)

// Budget is a size limit that several open histories share by need. Each may grow until the sum
// reaches the limit, which is the largest Config.MaxBytes among them. From then on the largest
// history whose oldest messages may be deleted makes room. The zero value is ready for use.
type Budget struct {
	mu      sync.Mutex
	members []*History
}

// grantBytes is how much a history is granted beyond its need, so that it seldom has to ask.
const grantBytes = 1 << 20

func (b *Budget) join(s *History) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.members = append(slices.Clip(b.members), s)
}

func (b *Budget) leave(s *History) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.members = slices.DeleteFunc(slices.Clone(b.members), func(m *History) bool { return m == s })
}

// list returns the members and their limit.
func (b *Budget) list() (members []*History, limit int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.members, b.limitLocked()
}

func (b *Budget) limitLocked() (limit int64) {
	for _, m := range b.members {
		limit = max(limit, m.cfg.MaxBytes)
	}
	return limit
}

// footprintLocked returns the most that the files can take without a further claim. The caller
// holds mu.
func (s *History) footprintLocked() int64 { return s.usedLocked() + s.room + s.claimed + reserve }

// claim reserves bytes for the next record of s, and reports whether they were available.
func (b *Budget) claim(s *History, bytes int64) bool {
	s.mu.Lock()
	s.claimed = 0
	ok := s.footprintLocked()+bytes <= s.granted
	if ok {
		s.claimed = bytes
	}
	s.mu.Unlock()
	if ok {
		return true
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.Contains(b.members, s) {
		return true // not loaded: only its own limit applies
	}
	for _, revoke := range []bool{false, true} {
		free := b.limitLocked() - bytes
		for _, m := range b.members {
			m.mu.Lock()
			if has := m.footprintLocked(); revoke || m == s || has > m.granted {
				m.granted = has
			}
			free -= m.granted
			m.mu.Unlock()
		}
		if free >= 0 {
			s.mu.Lock()
			s.claimed, s.granted = bytes, s.granted+bytes+min(grantBytes, free/2)
			s.mu.Unlock()
			return true
		}
	}
	return false
}

// free revokes all grants, and returns the bytes that no member has.
func (b *Budget) free() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	free := b.limitLocked()
	for _, m := range b.members {
		m.mu.Lock()
		m.granted = m.footprintLocked()
		free -= m.granted
		m.mu.Unlock()
	}
	return free
}

// mayDrop reports whether any member has messages that may be deleted to make room.
func (b *Budget) mayDrop() bool {
	members, _ := b.list()
	return slices.ContainsFunc(members, (*History).mayDropOldest)
}

// A member that is busy writing is asked again so often, with this pause.
const (
	busyAttempts = 100
	busyPause    = 5 * time.Millisecond
)

// makeRoom frees space until s can claim bytes, or returns ErrFull. The caller holds s.writing.
//
// Moving a log into segment files frees space and loses nothing, but done too often it makes tiny
// files. It comes first while logs take a quarter of the limit, and last otherwise.
func (b *Budget) makeRoom(s *History, bytes int64) error {
	done := map[*History]bool{}  // flushed, or failed to
	stuck := map[*History]bool{} // failed to delete
	for waited := 0; !b.claim(s, bytes); {
		members, limit := b.list()
		toDrop := largestToDrop(members, stuck)
		var toFlush *History
		var largestLog, logs int64
		for _, m := range members {
			m.mu.Lock()
			log := m.footprintLocked() - m.sealedBytes
			hasLog := slices.ContainsFunc(m.files, func(l *logFile) bool { return l.messages > 0 })
			m.mu.Unlock()
			logs += log
			if hasLog && !done[m] && log > largestLog {
				toFlush, largestLog = m, log
			}
		}
		switch {
		case toFlush != nil && (toDrop == nil || logs > limit/4):
			ok, err := toFlush.flushFor(s)
			if err != nil && toFlush == s {
				return err
			}
			if done[toFlush] = ok || waited >= busyAttempts; !done[toFlush] {
				waited++
				time.Sleep(busyPause)
			}
		case toDrop != nil:
			ok, err := toDrop.dropForBudget()
			if err != nil && toDrop == s {
				return err
			}
			stuck[toDrop] = !ok
		default:
			return ErrFull
		}
	}
	return nil
}

// largestToDrop returns the largest member whose oldest segment file may be deleted, or nil.
func largestToDrop(members []*History, except map[*History]bool) (found *History) {
	var largest int64
	for _, m := range members {
		m.mu.Lock()
		size := m.footprintLocked()
		m.mu.Unlock()
		if f := m.oldestSealed(); f != nil && m.mayDrop(f.first) && !except[m] && size > largest {
			found, largest = m, size
		}
	}
	return found
}

// flushFor flushes the log of s on behalf of the appending history, and returns false if s is busy.
func (s *History) flushFor(appending *History) (ok bool, err error) {
	s.sealing.Lock()
	defer s.sealing.Unlock()
	if s.leaving {
		return true, nil
	}
	defer s.measure()
	if s == appending {
		return true, s.flushTail()
	}
	ok = s.whileIdle(func() {
		if !s.broken {
			err = s.flushTail()
		}
	})
	return ok, err
}

// dropForBudget deletes the oldest segment file if that is allowed, and reports whether it did.
func (s *History) dropForBudget() (bool, error) {
	s.sealing.Lock()
	defer s.sealing.Unlock()
	f := s.oldestSealed()
	if s.leaving || f == nil || !s.mayDrop(f.first) {
		return false, nil
	}
	defer s.measure()
	err := s.dropSealed(f, reasonSize)
	return err == nil, err
}
