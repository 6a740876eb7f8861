package supervisor

import (
	"context"
	"path/filepath"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/history"
)

// openHistory opens the history that a source writes or, for Spec.Stored, only reads.
func (s *Supervisor) openHistory(m *member, r registration) (err error) {
	switch {
	case m.spec.Stored != "":
		if m.history, err = history.View(m.spec.Stored, s.cfg.Logger); err != nil {
			return &SpecError{err}
		}
	case r.dir != "":
		if m.history, err = s.writableHistory(m.spec, r); err != nil {
			return err
		}
	default:
		return nil
	}
	m.closers = append(m.closers, func() { _ = m.history.Close() }) // every message was synced before
	return nil
}

func (s *Supervisor) writableHistory(spec Spec, r registration) (*history.History, error) {
	src := history.Source{Origin: r.origin, Mode: source.Relayed, Dialect: "auto", DefaultAge: spec.History.MaxAge == nil}
	src.KeepAll = spec.History.KeepAll
	switch {
	case spec.Demo:
		src.Mode = source.Demo
	case spec.Broker != nil:
		src.Mode = spec.Broker.Mode
	}
	if s.cfg.Dialect != nil {
		src.Dialect = s.cfg.Dialect.Name()
	}
	cfg := history.Config{
		MaxBytes: spec.History.MaxBytes, MaxAge: history.DefaultMaxAge, DropOldest: spec.History.DropOldest,
		Source: &src, Logger: s.cfg.Logger, Index: true, IndexBodies: spec.History.IndexBodies,
	}
	if !src.DefaultAge {
		cfg.MaxAge = *spec.History.MaxAge
	}
	root, err := filepath.Abs(spec.History.Dir)
	if err != nil {
		return nil, err
	}
	budget, _ := s.budgets.LoadOrStore(root, new(history.Budget))
	cfg.Budget, _ = budget.(*history.Budget)
	return history.Open(r.dir, cfg)
}

// openStored loads a history that nothing is added to.
func (m *member) openStored() error {
	if _, err := m.history.Load(m.Archive, 0); err != nil {
		return err
	}
	m.history.LoadNoTime(m.Archive, m.log)
	opened := time.Now()
	m.read = func(ctx context.Context) error {
		<-ctx.Done()
		return nil
	}
	m.Status = func() source.Status {
		stats := m.history.Stats()
		return source.Status{
			State: source.Replayed, Since: opened, Mode: source.Replay,
			Name: filepath.Base(m.history.Dir()), History: &stats, Product: m.history.Product(),
		}
	}
	return nil
}

// recordProduct stores the broker's product in the history as soon as it is known, so that a
// replay chooses the same dialect. The result ends the wait.
func (m *member) recordProduct() (stop func()) {
	if m.history == nil || m.spec.Broker == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var recording sync.WaitGroup
	recording.Go(func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case <-tick.C:
			}
			if product := m.Status().Product; product != "" {
				if err := m.history.SetProduct(product); err != nil {
					m.log.Warn("the history cannot record the broker's product", "error", err)
				}
				return
			}
		}
	})
	return func() {
		cancel()
		recording.Wait()
	}
}
