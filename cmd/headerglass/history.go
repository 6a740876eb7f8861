package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/history"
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

// config returns the settings of the history of a source.
func (f *historyFlags) config(src history.Source, log *slog.Logger) history.Config {
	cfg := history.Config{
		MaxBytes: int64(f.HistorySize), MaxAge: time.Duration(f.HistoryAge.age), DropOldest: f.HistoryDropOldest,
		Source: &src, Logger: log,
	}
	if !f.HistoryAge.given {
		cfg.MaxAge, src.DefaultAge = history.DefaultMaxAge, true
	}
	return cfg
}

// openHistory opens the history of the relay to a broker, or returns nil without --history.
func (c *relayCmd) openHistory(name, address string, log *slog.Logger) (*history.History, error) {
	if c.History == "" {
		return nil, nil
	}
	src := history.Source{Origin: history.Origin{Nodes: []string{address}}, Mode: source.Relayed, Dialect: c.Dialect}
	dir, owner := history.Locate(c.History, name, src.Origin)
	dir = filepath.Join(c.History, dir)
	logOtherOwner(log, dir, owner)
	return history.Open(dir, c.config(src, log))
}

// logOtherOwner says why a source starts a history under a name with a suffix.
func logOtherOwner(log *slog.Logger, dir string, owner *history.Origin) {
	if owner != nil && !history.Is(dir) {
		log.Warn("the history of this name belongs to another source, so a new one is started",
			"folder", dir, "other", owner.String())
	}
}

// recordProduct adds to run that the history learns the broker's product, once that is known.
func recordProduct(f feed, kept *history.History, log *slog.Logger) func(context.Context) error {
	return func(ctx context.Context) error {
		ctx, stop := context.WithCancel(ctx)
		var recording sync.WaitGroup
		defer recording.Wait()
		defer stop()
		recording.Go(func() {
			tick := time.NewTicker(time.Second)
			defer tick.Stop()
			product := ""
			for product == "" && ctx.Err() == nil {
				select {
				case <-ctx.Done():
				case <-tick.C:
				}
				product = f.status().Product
			}
			if product == "" {
				return
			}
			if err := kept.SetProduct(product); err != nil {
				log.Warn("the history cannot record the broker's product", "error", err)
			}
		})
		return f.run(ctx)
	}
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
				Name: filepath.Base(kept.Dir()), History: &stats, Product: kept.Product(),
			}
		},
	}, nil
}
