package history

import (
	"errors"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Commit appends sealed records to the log, syncs it, and then adds them to the archive through w,
// blocking while too many segments wait for the disk.
//
// It calls each for every record in order, before that record is in the archive: with nil if the
// record is on disk, or with an ErrTooLarge if it was skipped. It returns the number of these calls,
// and why the remaining records were not written.
func (s *History) Commit(records []*Record, w *archive.Writer, each func(i int, skipped error)) (done int, err error) {
	for done < len(records) {
		n, err := s.Append(records[done:])
		for _, r := range records[done : done+n] {
			each(done, nil)
			done++
			if err := r.Store(w); err != nil {
				s.cfg.Logger.Warn("a message is on disk, and cannot be shown before a restart",
					"folder", s.Dir(), "error", err)
			}
			_ = s.Pace() // the next Append reports the failure
		}
		if errors.Is(err, ErrTooLarge) {
			each(done, err)
			done++
		} else if err != nil {
			return done, err
		}
	}
	return done, nil
}
