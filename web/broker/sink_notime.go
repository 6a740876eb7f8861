package broker

import (
	"encoding/binary"
	"log/slog"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/history"
)

const (
	// noTimeState is the state of a history that lists its messages without a time. It has two uvarints for each
	// run of them: the distance from the end of the run before, and the length.
	noTimeState = "no-time"
	// saveNoTimeEvery spares a scan two more syncs for each batch.
	saveNoTimeEvery = time.Second
)

// noTimeMarker marks the messages that were waiting and record no time. It belongs to the goroutine that stores.
//
// The marks are not part of a history's records. If they are lost, those messages have the time of their receipt.
type noTimeMarker struct {
	archive *archive.Archive
	history *history.History // may be nil
	log     *slog.Logger
	scratch query.Scratch

	unsaved bool
	savedAt time.Time
}

// mark is given a stored message that was waiting.
func (n *noTimeMarker) mark(seq uint64) {
	m, err := n.archive.Snapshot().Get(seq)
	if err == nil && !n.scratch.RecordsTime(m, n.archive.Dialect()) {
		n.archive.MarkNoTime(seq)
		n.unsaved = true
	}
}

// save writes the marks into the history. Unless they are final, that may be left to a later call.
func (n *noTimeMarker) save(final bool) {
	if !n.unsaved || (!final && time.Since(n.savedAt) < saveNoTimeEvery) {
		return
	}

	n.unsaved = false
	n.savedAt = time.Now()
	if err := n.history.SaveState(noTimeState, n.encode()); err != nil {
		n.log.Warn("after a restart, messages without a time will have the time of reading", "error", err)
	}
}

func (n *noTimeMarker) encode() (runs []byte) {
	origin := n.archive.Origin()
	var end uint64
	for seq := n.archive.Snapshot().First(); seq <= origin.LastNoTime(); seq++ {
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
	return runs
}

// restore marks the messages of a history that has just been loaded.
func (n *noTimeMarker) restore() {
	runs, err := n.history.State(noTimeState)
	if err != nil {
		n.log.Warn("messages without a time have the time of reading", "error", err)
	}

	stored := n.archive.Snapshot()
	limit := stored.Last() + 1
	var end uint64
	for len(runs) > 0 && !n.unsaved {
		distance, i := binary.Uvarint(runs)
		length, j := binary.Uvarint(runs[max(i, 0):])
		if i <= 0 || j <= 0 {
			return
		}
		runs = runs[i+j:]

		// A history that has lost its end gives those numbers to other messages, so their marks must go.
		n.unsaved = distance > limit-end || length > limit-end-distance
		start := end + min(distance, limit-end)
		end = start + min(length, limit-start)
		for seq := max(start, stored.First()); seq < end; seq++ {
			n.archive.MarkNoTime(seq)
		}
	}
	n.save(true)
}
