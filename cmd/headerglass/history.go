package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/history"
)

// historyFlags say where messages are kept on disk, and for how long.
type historyFlags struct {
	History           string   `placeholder:"DIR"  help:"Keep messages on disk in this folder, so that what left memory is still shown and a restart shows it again. Drain acknowledges only what is synced there. Each source has a folder of its own in it."`
	HistorySize       byteSize `placeholder:"SIZE" default:"${history_size}" help:"How large the history may grow. At the bound the oldest messages go; drain acknowledges nothing more instead (${default})."`
	HistoryAge        age      `placeholder:"AGE"  default:"${history_age}"  help:"After how long messages go from the history; 0s: never (${default})."`
	HistoryDropOldest bool     `                   help:"At the bound, have drain drop the oldest messages of the history and go on; they are lost."`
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

// open opens the folder of one of so many sources, which has a part of the size; nil: none is
// named.
func (f *historyFlags) open(name string, mode source.Mode, of int, log *slog.Logger) (*history.History, error) {
	if f.History == "" {
		return nil, nil
	}
	return history.Open(filepath.Join(f.History, name), history.Config{
		MaxBytes:   max(int64(f.HistorySize)/int64(of), history.MinMaxBytes),
		MaxAge:     time.Duration(f.HistoryAge),
		DropOldest: f.HistoryDropOldest || mode != source.Drain,
		Logger:     log,
	})
}

// openHistories opens the histories among files to read, and returns the other files. A folder may
// be that of one source or have several in it.
func openHistories(names []string, log *slog.Logger) (list []*history.History, files []string, err error) {
	for _, name := range names {
		info, err := os.Stat(name)
		if err != nil || !info.IsDir() {
			files = append(files, name)
			continue
		}
		dirs := []string{name}
		if !history.Is(name) {
			entries, _ := os.ReadDir(name)
			dirs = nil
			for _, e := range entries {
				if dir := filepath.Join(name, e.Name()); history.Is(dir) {
					dirs = append(dirs, dir)
				}
			}
		}
		if len(dirs) == 0 {
			return nil, nil, usageError{fmt.Sprintf("%s is a folder and no history is in it", name)}
		}
		for _, dir := range dirs {
			one, err := history.View(dir, log)
			if err != nil {
				return nil, nil, usageError{err.Error()}
			}
			list = append(list, one)
		}
	}
	return list, files, nil
}

// remembered shows what a history has.
func remembered(kept *history.History, a *archive.Archive) (feed, error) {
	if _, err := kept.Load(a, 0); err != nil {
		return feed{}, err
	}
	now := time.Now()
	return feed{
		archive: a,
		bodies:  kept,
		run: func(ctx context.Context) error {
			<-ctx.Done()
			return nil
		},
		status: func() source.Status {
			stats := kept.Stats()
			return source.Status{
				State: source.Replayed, Since: now, Mode: source.Replay,
				Name: filepath.Base(kept.Dir()), History: &stats,
			}
		},
	}, nil
}
