package history

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Why messages are deleted, for the log.
const (
	reasonAge  = "age limit"
	reasonSize = "size limit"
)

// ageSteps is how many files at least the messages of one age limit are spread over. A file is
// deleted when its newest message has expired, so its oldest stays a tenth of the limit longer.
const ageSteps = 10

// maxAge returns the age limit for the messages of a run, 0 for none.
func (s *History) maxAge(r run) time.Duration {
	if src := s.cfg.Source; src != nil && src.DefaultAge && r.Drained {
		return r.MaxAge
	}
	return s.cfg.MaxAge
}

// expired reports whether the messages from first to last, the newest received at that time, have
// all passed their age limit.
func (s *History) expired(first, last uint64, newest time.Time) bool {
	now := s.cfg.Now()
	return !slices.ContainsFunc(s.runsOf(first, last), func(r run) bool {
		limit := s.maxAge(r)
		return limit <= 0 || now.Sub(newest) <= limit || now.Sub(r.DrainedAt) <= limit
	})
}

// ageStep returns how many tenths of its age limit a message has lived, at most ageSteps.
func (s *History) ageStep(seq uint64, received time.Time) int {
	step := s.maxAge(s.runsOf(seq, seq)[0]) / ageSteps
	if step <= 0 {
		return 0
	}
	return int(min(max(s.cfg.Now().Sub(received)/step, 0), ageSteps))
}

// upkeepPeriod is how often the files are checked for their age and their presence.
func (s *History) upkeepPeriod() time.Duration {
	if s.cfg.MaxAge <= 0 {
		return 5 * time.Second
	}
	return min(max(s.cfg.MaxAge/ageSteps, 100*time.Millisecond), 5*time.Second)
}

// oldestLocked returns the number of the oldest message. If there is none it returns false, and the
// number of the next one if that is known. The caller holds mu.
func (s *History) oldestLocked() (uint64, bool) {
	if len(s.sealed) > 0 {
		return s.sealed[0].first, true
	}
	for _, l := range s.files {
		if l.messages > 0 {
			return l.first, true
		}
	}
	if n := len(s.files); n > 0 {
		return s.files[n-1].first, false
	}
	return s.sealedTo.Load() + 1, false
}

// mayDrop reports whether a message may be deleted to make room.
func (s *History) mayDrop(seq uint64) bool {
	src := s.cfg.Source
	return s.cfg.DropOldest || (src != nil && src.Mode != source.Drain && !src.KeepAll && !s.runsOf(seq, seq)[0].Drained)
}

// mayDropOldest reports whether there is a message that may be deleted to make room. Only the
// oldest is considered: a gap in the numbers would read as damage.
func (s *History) mayDropOldest() bool {
	s.mu.Lock()
	oldest, ok := s.oldestLocked()
	ok = ok || s.pending > 0
	s.mu.Unlock()
	return ok && s.mayDrop(oldest)
}

func (s *History) oldestSealed() *sealedFile {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.sealed) == 0 {
		return nil
	}
	return s.sealed[0]
}

// expire deletes the oldest segment files: those whose messages have all expired, and as many as
// the size limit demands and allows.
func (s *History) expire() error {
	for f := s.oldestSealed(); f != nil; f = s.oldestSealed() {
		reason := reasonAge
		if !s.expired(f.first, f.last(), time.Unix(0, f.newest)) {
			reason = reasonSize
			if !s.mayDrop(f.first) || s.used() <= s.largestLog()-s.sealRoom() {
				return nil
			}
		}
		if err := s.dropSealed(f, reason); err != nil {
			return err
		}
	}
	return nil
}

// dropSealed deletes the oldest segment file.
func (s *History) dropSealed(f *sealedFile, reason string) error {
	s.dropping.Lock()
	defer s.dropping.Unlock()
	if s.oldestSealed() != f {
		return nil // another goroutine was first
	}
	if err := s.disk.remove(f.name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.mu.Lock()
	s.sealed = s.sealed[1:]
	missing := f.missing
	if !missing {
		s.sealedBytes, s.sealedMessages = s.sealedBytes-f.size, s.sealedMessages-f.messages
		s.stats.Dropped += f.messages
	}
	s.mu.Unlock()
	if !missing {
		s.logDeletion(f.name, f.first, f.messages, reason)
	}
	if a := s.sealer.archive; a != nil && reason == reasonAge {
		a.Expire(f.last() + 1)
	} else if a != nil {
		a.Forget(f.last() + 1)
	}
	_ = s.dropIndexOf(f) // keepIndexed tries again
	return nil
}

// followRetention evicts from a read-only history the segments that the writer has deleted since it was opened.
// Retention deletes the oldest file first, so a file that is missing after an older one is left to be reported as damage.
func (s *History) followRetention() {
	s.dropping.Lock()
	defer s.dropping.Unlock()

	names, err := s.disk.names()
	if err != nil {
		return
	}
	oldestKept := uint64(math.MaxUint64)
	for _, name := range names {
		if first, ok := parseSealedName(name); ok {
			oldestKept = min(oldestKept, first)
		}
	}

	for f := s.oldestSealed(); f != nil && f.first < oldestKept; f = s.oldestSealed() {
		// The archive is first: a query that no longer finds the file must see the eviction in its coverage.
		if a := s.sealer.archive; a != nil {
			a.Forget(f.last() + 1)
		}

		s.mu.Lock()
		s.sealed = s.sealed[1:]
		s.sealedBytes -= f.size
		s.sealedMessages -= f.messages
		s.stats.Dropped += f.messages
		s.mu.Unlock()
	}
	s.measure()
}

// dropOldest deletes the oldest file, a log file if there is no segment file.
func (s *History) dropOldest() error {
	if f := s.oldestSealed(); f != nil {
		return s.dropSealed(f, reasonSize)
	}
	if len(s.list()) == 1 {
		if err := s.begin(); err != nil {
			return err
		}
	}
	l := s.list()[0]
	s.mu.Lock()
	s.stats.Dropped += l.messages
	s.logged = slices.DeleteFunc(slices.Clone(s.logged), func(m logged) bool {
		if m.log == l {
			s.room -= m.room()
		}
		return m.log == l
	})
	s.mu.Unlock()
	s.logDeletion(l.name, l.first, l.messages, reasonSize)
	s.retireOldestLog()
	return s.removeRetired()
}

func (s *History) logDeletion(file string, first, messages uint64, reason string) {
	level, drained := slog.LevelInfo, s.runsOf(first, first)[0].Drained
	if drained {
		level = slog.LevelWarn
	}
	s.cfg.Logger.Log(context.Background(), level, "messages were deleted from the history", "folder", s.dir,
		"file", file, "first", first, "messages", messages, "reason", reason, "drained", drained)
}

func (s *History) logLeftover(file string, why error) {
	s.cfg.Logger.Info("a deleted file of the history stays on disk until it can be removed", "folder", s.dir,
		"file", file, "error", why)
}

// trim removes the log files of which every message is in a segment file. The caller holds writing.
func (s *History) trim() {
	for files := s.list(); len(files) > 1 && files[1].first <= s.sealedTo.Load()+1; files = files[1:] {
		s.retireOldestLog()
	}
	_ = s.removeRetired() // makeRoom tries again, and reports it
}

// retireOldestLog closes the oldest log file and queues it for removal: Windows cannot remove a
// file that is open.
func (s *History) retireOldestLog() {
	s.mu.Lock()
	l := s.files[0]
	s.files, s.retired = s.files[1:], append(s.retired, l)
	s.mu.Unlock()
	_ = l.f.Close() // it is synced
}

// removeRetired removes retired log files in order, so that those left over have no gap.
func (s *History) removeRetired() error {
	for len(s.retired) > 0 {
		if err := s.disk.remove(s.retired[0].name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		s.mu.Lock()
		s.retired = s.retired[1:]
		s.mu.Unlock()
	}
	return nil
}

// tailIsOld reports whether the log has a message that must move to a segment file to expire in
// time. The caller holds writing.
func (s *History) tailIsOld() bool {
	for _, l := range s.list() {
		if !l.oldest.IsZero() {
			return s.ageStep(l.first, l.oldest) > 0
		}
	}
	return false
}

// flushTail moves the messages that the archive has from the log into segment files. The caller
// holds writing and sealing, and no Record.Store is in progress.
func (s *History) flushTail() error {
	if err := s.sealEach(); err != nil {
		return err
	}
	s.sealer.archive.Writer().Seal()
	if err := s.sealEach(); err != nil {
		return err
	}
	if l := s.newest(); l != nil && s.next > l.first {
		err := s.begin()
		if err == nil {
			err = s.mark(kindOpened) // a log without a frame counts as cut off
		}
		if err != nil {
			s.broken = true
			return err
		}
	}
	s.trim()
	return nil
}

// whileIdle calls f unless messages are being appended or stored, and reports whether it did. It
// never waits, because Append may itself be waiting for the caller.
func (s *History) whileIdle(f func()) bool {
	if !s.writing.TryLock() {
		return false
	}
	defer s.writing.Unlock()
	if s.unstored.Load() > 0 {
		return false
	}
	f()
	return true
}

// upkeep does for an idle history what appending does for a busy one. The caller holds sealing.
func (s *History) upkeep() (err error) {
	s.disk.sweep()
	s.whileIdle(func() {
		_ = s.removeRetired() // makeRoom reports it
		if !s.broken && s.tailIsOld() {
			err = s.flushTail()
		}
	})
	return err
}
