package main

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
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
	// search: this is no source, but finds some; nil: it is one.
	search *search
}

// opener opens sources: those that the flags name, and those that come while the explorer runs.
type opener struct {
	flags     *explorerFlags
	memory    *memory
	log       *slog.Logger
	histories int // among how many --history-size is divided

	set *sources.Set // where those that come later are shown
}

// open makes the archive of a source and its consumer, which nothing runs yet.
func (o *opener) open(one reading, log *slog.Logger) (feed, error) {
	kept, err := one.history.open(one.origin.Source, one.cfg.Mode, o.histories, o.log)
	if err != nil {
		return feed{}, err
	}
	f := feed{close: func() {}}
	var shelf archive.Shelf
	if kept != nil {
		shelf, f.bodies, f.close = kept, kept, func() { _ = kept.Close() }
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
	if one.draw != nil {
		f.status = func() source.Status { return one.draw(consumer.Status()) }
	}
	return f, nil
}

// start opens a source while the explorer runs, shows it and reads until ctx is done. What it
// returns ends that, gives back what is held and takes the source away.
func (o *opener) start(ctx context.Context, one reading) (end func(), err error) {
	if err := o.memory.fits(1); err != nil {
		return nil, err
	}
	name := one.origin.Source
	if slices.Contains(o.set.Names(), name) { // before its history is opened twice
		return nil, fmt.Errorf("two sources of one name: %s", name)
	}
	d, err := o.flags.dialect()
	if err != nil {
		return nil, err
	}
	opened, err := o.open(one, o.log.With("source", name))
	if err != nil {
		return nil, err
	}
	feeds := []feed{opened} // whose status keepers adds to
	keepers, err := o.flags.keepers(feeds, d, o.log)
	if err == nil {
		err = o.set.Add(feeds[0].shown())
	}
	if err != nil {
		opened.archive.Leave()
		opened.close()
		return nil, err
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
	return func() {
		cancel()
		<-done
		o.set.Remove(name)
		opened.archive.Leave()
		opened.close()
	}, nil
}
