package main

import (
	"fmt"
	"time"

	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/supervisor"
)

// historyFlags say where messages are kept on disk, and for how long.
type historyFlags struct {
	History            string   `placeholder:"DIR"  help:"Store messages in this directory, one subdirectory per source, so that they outlast eviction and restarts. Drain acknowledges a message only after it is synced there."`
	HistorySize        byteSize `placeholder:"SIZE" default:"${history_size}" help:"Size limit for the histories of all sources together. At the limit the oldest messages are deleted, but not drained ones: drain stops acknowledging instead (${default})."`
	HistoryAge         ageLimit `placeholder:"AGE"  help:"Delete messages from the history after this time; 0s for never. Without it, drained messages keep the limit that drain ran with (${history_age})."`
	HistoryDropOldest  bool     `                   help:"At the size limit, delete the oldest messages even if they were drained; they are lost."`
	HistoryIndexBodies bool     `help:"Index the words of bodies too, so that a search of $$body skips most of the history. It takes more disk."`
}

// ageLimit is an age that knows whether it was given: the default must not delete drained messages.
type ageLimit struct {
	age   age
	given bool
}

// UnmarshalText reads an age.
func (a *ageLimit) UnmarshalText(text []byte) error {
	a.given = true
	return a.age.UnmarshalText(text)
}

func (f *historyFlags) check() error {
	switch {
	case f.History != "" && f.HistorySize < history.MinMaxBytes:
		return usageError{fmt.Sprintf("--history-size must be at least %dMiB", history.MinMaxBytes>>20)}
	case f.History == "" && f.HistoryDropOldest:
		return usageError{"--history-drop-oldest needs --history"}
	case f.History == "" && f.HistoryIndexBodies:
		return usageError{"--history-index-bodies needs --history"}
	}
	return nil
}

// history returns where and how long the messages of a source are stored.
func (f *historyFlags) history() supervisor.History {
	h := supervisor.History{Dir: f.History, MaxBytes: int64(f.HistorySize), DropOldest: f.HistoryDropOldest, IndexBodies: f.HistoryIndexBodies}
	if f.HistoryAge.given {
		h.MaxAge = new(time.Duration(f.HistoryAge.age))
	}
	return h
}
