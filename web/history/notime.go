package history

import (
	"encoding/binary"
	"log/slog"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// noTimeState is the state that lists the messages without a time. It has two uvarints for each run of them: the
// distance from the end of the run before, and the length.
const noTimeState = "no-time"

// SaveNoTime stores which messages of the history's archive have no time.
func (s *History) SaveNoTime(a *archive.Archive) error {
	origin := a.Origin()
	var runs []byte
	var end uint64
	for seq := a.Snapshot().First(); seq <= origin.LastNoTime(); seq++ {
		start := seq
		for origin.NoTime(seq) {
			seq++
		}
		if seq > start {
			runs = binary.AppendUvarint(runs, start-end)
			runs = binary.AppendUvarint(runs, seq-start)
			end = seq
		}
	}
	return s.SaveState(noTimeState, runs)
}

// LoadNoTime marks the messages that have just been loaded into a. outdated says that a writer must save the marks
// again: a history that has lost its end gives those numbers to other messages.
func (s *History) LoadNoTime(a *archive.Archive, log *slog.Logger) (outdated bool) {
	runs, err := s.State(noTimeState)
	if err != nil {
		log.Warn("messages without a time have the time of reading", "error", err)
	}

	stored := a.Snapshot()
	limit := stored.Last() + 1
	var end uint64
	for len(runs) > 0 && !outdated {
		distance, i := binary.Uvarint(runs)
		length, j := binary.Uvarint(runs[max(i, 0):])
		if i <= 0 || j <= 0 {
			return false
		}
		runs = runs[i+j:]

		outdated = distance > limit-end || length > limit-end-distance
		start := end + min(distance, limit-end)
		end = start + min(length, limit-start)
		for seq := max(start, stored.First()); seq < end; seq++ {
			a.MarkNoTime(seq)
		}
	}
	return outdated
}
