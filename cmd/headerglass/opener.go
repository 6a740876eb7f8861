package main

import (
	"context"
	"log/slog"
	"path/filepath"
	"runtime/debug"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// reading is one source of a broker, as a command starts it.
type reading struct {
	origin archive.Origin // Source is its name in addresses
	cfg    broker.Config  // Archive, History, Logger and Version are filled in by opener
	// draw is how the page shows the consumer's status. Nil: as it is.
	draw func(source.Status) source.Status
	// history is where it is kept on disk.
	history historyFlags
	// demo says that the broker is the built-in one, whose messages are not worth protecting.
	demo bool
	// search: this is no source, but finds some; nil: it is one.
	search *search
}

// opener opens sources: those that the flags name, and those that come while the explorer runs.
type opener struct {
	flags  *explorerFlags
	memory *memory
	log    *slog.Logger
	// listed is the broker and virtual host whose queues the page lists; nil: it lists none.
	listed *history.Origin

	set *sources.Set // where those that come later are shown

	registry registry
	budgets  sync.Map // a *history.Budget for each --history directory
}

// openHistory opens the history of a registered source, or returns nil without --history.
func (o *opener) openHistory(one reading, r registration) (*history.History, error) {
	if r.dir == "" {
		return nil, nil
	}
	src := history.Source{Origin: r.origin, Mode: one.cfg.Mode, Dialect: o.flags.Dialect}
	if one.demo {
		src.Mode = source.Demo
	}
	root, err := filepath.Abs(one.history.History)
	if err != nil {
		return nil, err
	}
	cfg := one.history.config(src, o.log)
	budget, _ := o.budgets.LoadOrStore(root, new(history.Budget))
	cfg.Budget, _ = budget.(*history.Budget)
	return history.Open(r.dir, cfg)
}

// open makes the archive of a source and its consumer, which nothing runs yet. The source's name,
// which is that of the archive's origin, may get a suffix. Unless the source is alone, its log
// lines carry that name.
func (o *opener) open(one reading, alone bool) (feed, error) {
	r, owner, err := o.registry.register(one)
	if err != nil {
		return feed{}, err
	}
	one.origin.Source = r.name
	log := o.log
	if !alone {
		log = log.With("source", r.name)
	}
	logOtherOwner(log, r.dir, owner)
	f := feed{close: func() { o.registry.unregister(r.name) }}
	if o.listed != nil {
		f.unlisted = !o.listed.Same(history.Origin{Nodes: r.origin.Nodes, VHost: r.origin.VHost})
	}
	kept, err := o.openHistory(one, r)
	if err != nil {
		f.close()
		return feed{}, err
	}
	var shelf archive.Shelf
	if kept != nil {
		shelf, f.bodies = kept, kept
		f.close = func() {
			_ = kept.Close()
			o.registry.unregister(r.name)
		}
	}
	f.archive = o.memory.archive(one.origin, shelf)
	cfg := one.cfg
	cfg.Archive, cfg.History, cfg.Logger, cfg.Version = f.archive, kept, log, buildVersion(debug.ReadBuildInfo())
	consumer, err := broker.New(cfg)
	if err != nil {
		f.archive.Leave()
		f.close()
		return feed{}, usageError{err.Error()}
	}
	f.run, f.status, f.lookOn = consumer.Run, consumer.Status, consumer.LookOn
	if kept != nil {
		f.run = recordProduct(f, kept, log)
	}
	if one.draw != nil {
		f.status = func() source.Status { return one.draw(consumer.Status()) }
	}
	return f, nil
}

// start opens a source while the explorer runs, shows it and reads until ctx is done. It returns
// the source's name, and a function that ends it, requeues what it holds and takes it away.
func (o *opener) start(ctx context.Context, one reading) (name string, end func(), err error) {
	if err := o.memory.fits(1); err != nil {
		return "", nil, err
	}
	d, err := o.flags.dialect()
	if err != nil {
		return "", nil, err
	}
	opened, err := o.open(one, false)
	if err != nil {
		return "", nil, err
	}
	name = opened.archive.Origin().Source
	feeds := []feed{opened} // whose status keepers adds to
	keepers, err := o.flags.keepers(feeds, d, o.log)
	if err == nil {
		err = o.set.Add(feeds[0].shown())
	}
	if err != nil {
		for _, k := range keepers {
			_ = k.Close()
		}
		opened.archive.Leave()
		opened.close()
		return "", nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer keep(keepers)()
		if err := opened.run(ctx); err != nil && ctx.Err() == nil {
			o.log.Error("a source has ended", "source", name, "error", err)
		}
	}()
	return name, func() {
		cancel()
		<-done
		o.set.Remove(name)
		opened.archive.Leave()
		opened.close()
	}, nil
}
