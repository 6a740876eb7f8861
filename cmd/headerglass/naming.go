package main

import (
	"fmt"
	"path/filepath"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// originOf returns the broker, the virtual host and the queue or exchange that cfg reads.
func originOf(cfg broker.Config) (history.Origin, error) {
	nodes, vhost, err := cfg.Location()
	if err != nil {
		return history.Origin{}, usageError{err.Error()}
	}
	if cfg.Mode == source.Copy {
		return history.Origin{Nodes: nodes, VHost: vhost, Exchange: cfg.Exchange}, nil
	}
	return history.Origin{Nodes: nodes, VHost: vhost, Queue: cfg.Queue}, nil
}

// identity returns what makes this source the same in every start.
func (r reading) identity() (history.Origin, error) {
	origin, err := originOf(r.cfg)
	if r.demo {
		origin.Nodes = []string{"demo"} // its port changes with each start
	}
	return origin, err
}

// hasOwnName reports whether the name was chosen in the configuration file.
func (r reading) hasOwnName() bool {
	from := r.cfg.Queue
	if r.cfg.Mode == source.Copy {
		from = r.cfg.Exchange
	}
	return r.origin.Source != sources.Name(from)
}

// clashes reports whether two sources that want one name cannot be told apart by a suffix.
func (r reading) clashes(other reading) bool {
	a, errA := r.identity()
	b, errB := other.identity()
	return r.hasOwnName() || other.hasOwnName() || errA == nil && errB == nil && a.Same(b)
}

// registry gives each running source a name and a history directory of its own. It is safe for
// concurrent use.
type registry struct {
	mu      sync.Mutex
	running []registration
}

// registration is a running source.
type registration struct {
	name   string
	origin history.Origin
	dir    string // of its history; empty: it has none
}

// reads reports whether a running source reads the same as one.
func (g *registry) reads(one reading) bool {
	origin, err := one.identity()
	g.mu.Lock()
	defer g.mu.Unlock()
	_, ok := g.find(func(r registration) bool { return r.origin.Same(origin) })
	return ok && err == nil
}

func (g *registry) find(match func(registration) bool) (int, bool) {
	for i, r := range g.running {
		if match(r) {
			return i, true
		}
	}
	return 0, false
}

// register chooses the name and the directory of a source. Both are the name of its queue or
// exchange, with a suffix if another source has that. owner is the source whose history has the
// plain name, if that is another one.
func (g *registry) register(one reading) (r registration, owner *history.Origin, err error) {
	r.name = one.origin.Source
	if r.origin, err = one.identity(); err != nil {
		return r, nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	plain, qualified := r.name, r.origin.Qualify(r.name)
	if root := one.history.History; root != "" {
		var dir string
		dir, owner = history.Locate(root, plain, r.origin)
		// A history that cannot be written records no origin.
		if _, taken := g.find(func(o registration) bool {
			return o.dir == filepath.Join(root, dir) && !o.origin.Same(r.origin)
		}); taken {
			dir = qualified
		}
		if r.dir = filepath.Join(root, dir); !one.hasOwnName() {
			r.name = dir // so that a link means the same message in every start
		}
	}
	for {
		i, taken := g.find(func(o registration) bool { return o.name == r.name })
		if !taken {
			g.running = append(g.running, r)
			return r, owner, nil
		}
		if r.name == qualified || one.hasOwnName() || g.running[i].origin.Same(r.origin) {
			return r, nil, fmt.Errorf("two sources of one name: %s", r.name)
		}
		r.name = qualified
	}
}

func (g *registry) unregister(name string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if i, ok := g.find(func(r registration) bool { return r.name == name }); ok {
		g.running = append(g.running[:i], g.running[i+1:]...)
	}
}
