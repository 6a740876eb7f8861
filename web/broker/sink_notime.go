package broker

import (
	"log/slog"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/history"
)

// saveNoTimeEvery spares a scan two more syncs for each batch.
const saveNoTimeEvery = time.Second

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
	if n.scratch.MarkUnlessTimed(n.archive, seq, n.archive.Dialect()) {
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
	if err := n.history.SaveNoTime(n.archive); err != nil {
		n.log.Warn("after a restart, messages without a time will have the time of reading", "error", err)
	}
}

// restore marks the messages of a history that has just been loaded.
func (n *noTimeMarker) restore() {
	n.unsaved = n.history.LoadNoTime(n.archive, n.log)
	n.save(true)
}
