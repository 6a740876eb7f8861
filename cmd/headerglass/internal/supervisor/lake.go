package supervisor

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/lake"
)

// openLake prepares the source's Parquet writer, if there is a lake, and adds it to the status.
func (s *Supervisor) openLake(m *member) (err error) {
	if s.cfg.Lake == "" {
		return nil
	}
	status := m.Status
	m.lake, err = lake.New(lake.Config{
		Dir: s.cfg.Lake, Archive: m.Archive, SourceDialect: m.Dialect, Logger: s.cfg.Logger,
		HistoryID: m.historyID(), Status: status, Mode: s.cfg.LakeMode,
	})
	if err != nil {
		return specErrorf("%s: %w", s.cfg.Hints.Lake, err)
	}
	m.closers = append(m.closers, func() { _ = m.lake.Close() }) // only a lock is left to release
	m.Status = func() source.Status {
		s, stats := status(), m.lake.Stats()
		s.Lake = &stats
		for _, note := range lake.Notes(stats) {
			s.AddNote(source.NoteLake, note)
		}
		return s
	}
	return nil
}

// historyID identifies the source's history without revealing its key; empty if it has none.
func (m *member) historyID() string {
	if m.history == nil {
		return ""
	}
	key := m.history.Key()
	sum := sha256.Sum256(append([]byte("lake"), key[:]...))
	return hex.EncodeToString(sum[:16])
}

// writeLake runs the Parquet writer. The result waits until all that has arrived is written.
func (m *member) writeLake() (finish func()) {
	if m.lake == nil {
		return func() {}
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { m.lake.Run(ctx) })
	return func() {
		stop()
		running.Wait()
	}
}
