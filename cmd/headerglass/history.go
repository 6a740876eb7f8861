package main

import (
	"fmt"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/web/history"
)

// historyFlags say where messages are kept on disk, and for how long.
type historyFlags struct {
	History            string   `placeholder:"DIR"  help:"Store messages in this directory, so that you still have them after a restart, or after headerglass drops them from memory. With --mode drain, a message is acknowledged only after it is synced to disk."`
	HistorySize        byteSize `placeholder:"SIZE" default:"${history_size}" help:"Size limit for the histories of all sources together (${default}). At the limit, the oldest messages are deleted, unless --mode drain stored them. If nothing can be deleted, draining pauses, and further messages stay in the queue."`
	HistoryAge         ageLimit `placeholder:"AGE"  help:"Delete messages from the history after this time; 0s for never. By default, drained messages have no age limit, and the others have ${history_age}."`
	HistoryDropOldest  bool     `                   help:"When the history reaches --history-size, delete the oldest messages even if --mode drain stored them. Those messages are then lost."`
	HistoryIndexBodies bool     `help:"Add the words of message bodies to the history's index, so that searches in $$body are faster. The index then takes more disk space."`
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
