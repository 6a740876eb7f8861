package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/lake"
)

// keepers write what the feeds bring into --lake; none where there is none. The status of a feed
// then says how that goes.
func (f *explorerFlags) keepers(
	feeds []feed, d *fieldtable.Dialect, log *slog.Logger,
) (list []*lake.Keeper, err error) {
	if f.Lake == "" {
		return nil, nil
	}
	for i := range feeds {
		one := &feeds[i]
		k, err := lake.New(lake.Config{
			Dir: f.Lake, Archive: one.archive, Dialect: d, Logger: log,
			HistoryID: historyID(one.archive), Status: one.status,
		})
		if err != nil {
			for _, opened := range list {
				_ = opened.Close()
			}
			return nil, usageError{"--lake: " + err.Error()}
		}
		status := one.status
		one.status = func() source.Status {
			s, stats := status(), k.Stats()
			s.Lake, s.Notes = &stats, append(slices.Clip(s.Notes), lake.Notes(stats)...)
			return s
		}
		list = append(list, k)
	}
	return list, nil
}

// historyID identifies the history behind an archive without revealing its key; empty: it has none.
func historyID(a *archive.Archive) string {
	h, ok := a.Shelf().(interface{ Key() [32]byte })
	if !ok {
		return ""
	}
	key := h.Key()
	sum := sha256.Sum256(append([]byte("lake"), key[:]...))
	return hex.EncodeToString(sum[:16])
}

// keep runs the keepers until the function that it returns is called, which waits until all that
// has come is written.
func keep(list []*lake.Keeper) (end func()) {
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for _, k := range list {
		running.Go(func() { k.Run(ctx) })
	}
	return func() {
		stop()
		running.Wait()
	}
}
