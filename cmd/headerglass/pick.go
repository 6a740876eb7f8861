package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// mostPicked is how many sources may be open from the page at once.
const mostPicked = 4

// queues is what is asked of the broker's queues while the explorer runs, and what is opened of
// them.
type queues struct {
	lister   *broker.Lister  // nil: the page does not list them
	listed   *history.Origin // the broker and virtual host of lister
	pick     *picker         // nil: nothing can be opened from the page
	searches []reading
	opener   *opener
	finder   *finder // nil: nothing is searched
}

// queues are those of --management; nil: nobody is to be asked.
func (c *serveCmd) queues() (*queues, error) {
	if c.Management.value == "" {
		if c.Pick {
			return nil, usageError{"--pick lists the broker's queues: it needs --management"}
		}
		return nil, nil
	}
	cfg := c.config()
	lister, err := broker.NewLister(cfg)
	if err != nil {
		return nil, usageError{err.Error()}
	}
	listed, err := originOf(cfg)
	if err != nil {
		return nil, err
	}
	q := &queues{lister: lister, listed: &listed}
	if c.Pick {
		q.pick = &picker{base: cfg, open: make(map[string]*picked)}
	}
	return q, nil
}

// grows reports whether sources may come while the explorer runs.
func (q *queues) grows() bool { return q != nil && (q.pick != nil || len(q.searches) > 0) }

// attach makes the page show the queues.
func (q *queues) attach(cfg *web.Config) {
	cfg.Growing = q.grows()
	if q.lister != nil {
		cfg.Queues, cfg.Queue = q.lister.List, q.lister.Queue
	}
	if q.pick != nil {
		cfg.Pick, cfg.Preflight = q.pick, q.pick.preflight
	}
	if len(q.searches) > 0 {
		q.finder = newFinder(q.opener, q.searches)
		cfg.Notes = q.finder.Notes
	}
}

// begin lets sources come until ctx is done. The function that it returns waits until they have
// ended.
func (q *queues) begin(ctx context.Context, set *sources.Set) (end func()) {
	if !q.grows() {
		return func() {}
	}
	q.opener.set = set
	var finding sync.WaitGroup
	if q.finder != nil {
		finding.Go(func() { q.finder.run(ctx) })
	}
	if q.pick != nil {
		q.pick.ctx, q.pick.opener = ctx, q.opener
	}
	return func() {
		finding.Wait()
		if q.pick != nil {
			q.pick.close()
		}
	}
}

// picker opens queues as sources. It implements [web.Picker].
type picker struct {
	base   broker.Config // what all sources have in common
	opener *opener
	ctx    context.Context // ends all of them

	mu   sync.Mutex
	open map[string]*picked // guarded by mu
}

// picked is a source that was opened from the page.
type picked struct {
	opened int // among all that ever were
	end    func()
}

func (p *picker) Rules() web.PickRules {
	return web.PickRules{
		Window: p.base.Window, Hold: p.base.Hold, Most: mostPicked, Counted: p.base.AcceptRedeliveryCount,
		Remedy: "; start it with --accept-redelivery-count to allow that, or copy what an exchange routes",
	}
}

func (p *picker) Opened() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	var names []string
	for name := range p.open {
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(p.open[a].opened, p.open[b].opened) })
	return names
}

// config returns the consumer's configuration for what was picked.
func (p *picker) config(l web.Look) (broker.Config, error) {
	cfg := p.base
	cfg.Mode, cfg.Queue = source.Peek, l.Queue
	switch {
	case l.Queue == "" && l.Exchange == "":
		return cfg, errors.New("say which exchange to copy from")
	case l.Queue == "":
		cfg.Mode, cfg.Exchange, cfg.Bindings = source.Copy, l.Exchange, []string{l.Key}
	case l.Stream:
		cfg.Mode, cfg.Offset = source.Stream, l.From
	}
	return cfg, nil
}

// preflight runs the check that Open's source would run, and opens nothing.
func (p *picker) preflight(ctx context.Context, l web.Look) (source.Preflight, error) {
	cfg, err := p.config(l)
	if err != nil {
		return source.Preflight{}, err
	}
	return broker.Preflight(ctx, cfg)
}

// Open starts a source. Whatever it is, nothing is removed from a queue.
func (p *picker) Open(l web.Look) (string, error) {
	cfg, err := p.config(l)
	if err != nil {
		return "", err
	}
	from := cmp.Or(l.Queue, l.Exchange)
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.open) >= mostPicked {
		return "", fmt.Errorf("%d sources are open from this page, which is the most; end one first", mostPicked)
	}
	ctx, cancel := context.WithTimeout(p.ctx, cfg.Hold)
	name, end, err := p.opener.start(ctx, reading{
		origin: archive.Origin{Source: sources.Name(from), Queue: l.Queue},
		cfg:    cfg,
		draw: func(s source.Status) source.Status {
			if ctx.Err() != nil && s.State == source.Stopped && s.Error == "" {
				s.State = source.Ended
			}
			return s
		},
	})
	if err != nil {
		cancel()
		return "", err
	}
	one := &picked{end: func() { end(); cancel() }}
	for _, other := range p.open {
		one.opened = max(one.opened, other.opened+1)
	}
	p.open[name] = one
	p.opener.log.Info("a source was opened from the page", "source", name, "mode", cfg.Mode)
	return name, nil
}

// End gives back what a source holds and takes it away. It returns when that is done.
func (p *picker) End(name string) error {
	p.mu.Lock()
	one := p.open[name]
	delete(p.open, name)
	p.mu.Unlock()
	if one == nil {
		return errors.New("no source of this name is open from this page")
	}
	one.end()
	p.opener.log.Info("a source was ended from the page", "source", name)
	return nil
}

// close ends all of them.
func (p *picker) close() {
	for _, name := range p.Opened() {
		_ = p.End(name)
	}
}
