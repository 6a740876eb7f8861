package main

import (
	"fmt"
	"time"

	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/supervisor"
)

// historyFlags say where messages are kept on disk, and for how long.
type historyFlags struct {
	History           string   `placeholder:"DIR"  help:"Keep messages on disk in this folder, so that what left memory is still shown and a restart shows it again. Drain acknowledges only what is synced there. Each source has a folder of its own in it."`
	HistorySize       byteSize `placeholder:"SIZE" default:"${history_size}" help:"How large the histories of all sources may grow together. At the limit the oldest messages are deleted, but not drained ones: drain stops acknowledging instead (${default})."`
	HistoryAge        ageLimit `placeholder:"AGE"  help:"After how long messages are deleted from the history; 0s: never. Without it, drained messages keep the limit that drain ran with (${history_age})."`
	HistoryDropOldest bool     `                   help:"At the size limit, delete the oldest messages even if they were drained; they are lost."`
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
	}
	return nil
}

// history returns where and how long the messages of a source are stored.
func (f *historyFlags) history() supervisor.History {
	h := supervisor.History{Dir: f.History, MaxBytes: int64(f.HistorySize), DropOldest: f.HistoryDropOldest}
	if f.HistoryAge.given {
		h.MaxAge = new(time.Duration(f.HistoryAge.age))
	}
	return h
}
