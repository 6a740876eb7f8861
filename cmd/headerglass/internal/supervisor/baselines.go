package supervisor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// mostBaselines is how many copies of live traffic an explorer keeps.
const mostBaselines = 4

// baselines are the copies of live traffic, the oldest first. They are not sources: no list or count includes them.
type baselines struct {
	mu      sync.Mutex
	list    []*baseline
	copying sync.WaitGroup
}

type baseline struct {
	of      *member // whose failures it is for
	archive *archive.Archive
	state   atomic.Pointer[source.Baseline]
}

// memberBaselines implements [sources.Baselines].
type memberBaselines struct {
	s *Supervisor
	m *member
}

func (b memberBaselines) List() (list []sources.Baseline) {
	all := &b.s.baselines
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, one := range all.list {
		if one.of == b.m {
			list = append(list, sources.Baseline{Baseline: *one.state.Load(), Archive: one.archive})
		}
	}
	return list
}

func (b memberBaselines) Copy(queue string) error {
	s := b.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil || s.running.ctx.Err() != nil {
		return errors.New("the explorer is not running")
	}

	cfg := *b.m.spec.Broker
	cfg.Queue = queue
	cfg.Logger = b.m.log.With("baseline", queue)
	cfg.Version = s.cfg.Version
	return s.baselines.start(s.running.ctx, b.m, cfg, archive.Config{
		Pool: s.pool, BodyLimit: s.cfg.BodyLimit, Dialect: s.cfg.Dialect, Redact: s.cfg.Redact, Origin: archive.Origin{Queue: queue},
	})
}

// lookUpOrigin is sources.Source.FailedIn.
func (m *member) lookUpOrigin(failed archive.Message) []string {
	const timeout = 10 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()

	router, err := broker.NewRouter(*m.spec.Broker)
	if err != nil {
		return nil
	}
	defer router.Close()
	return action.FailedIn(ctx, router, failed)
}

// start replaces an earlier copy of the same queue, or else at the limit the oldest one.
func (all *baselines) start(ctx context.Context, m *member, cfg broker.Config, storage archive.Config) error {
	all.mu.Lock()
	defer all.mu.Unlock()

	replaced := slices.IndexFunc(all.list, func(b *baseline) bool { return b.of == m && b.state.Load().Queue == cfg.Queue })
	switch {
	case replaced >= 0 && all.list[replaced].state.Load().Running:
		return nil
	case replaced < 0 && len(all.list) == mostBaselines:
		replaced = slices.IndexFunc(all.list, func(b *baseline) bool { return !b.state.Load().Running })
		if replaced < 0 {
			return errors.New("other comparisons are running; try again in half a minute")
		}
	}
	if replaced >= 0 {
		all.list[replaced].archive.Leave()
		all.list = slices.Delete(all.list, replaced, replaced+1)
	}

	b := &baseline{of: m, archive: archive.New(storage)}
	b.state.Store(&source.Baseline{Queue: cfg.Queue, Running: true})
	all.list = append(all.list, b)

	cfg.Archive = b.archive
	all.copying.Go(func() {
		broker.CopyBaseline(ctx, cfg, func(state source.Baseline) { b.state.Store(&state) })
		if b.state.Load().Copied > 0 {
			m.refreshSnapshot(ctx)
		}
	})
	return nil
}

// refreshSnapshot lets a source that does not follow its queue see the arrivals that failed during a copy.
func (m *member) refreshSnapshot(ctx context.Context) {
	select {
	case <-ctx.Done():
		return
	case <-time.After(source.BaselineGrace):
	}

	cfg := m.spec.Broker
	if s := m.Status(); cfg.Snapshot && s.Released && !s.RefreshCounts && len(cfg.Accept) == 0 {
		_ = m.consumer.LookOn() // the page says if the snapshot is out of date
	}
}
