package supervisor

import (
	"cmp"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// originOf returns the broker, the virtual host and the queue or exchange that cfg reads.
func originOf(cfg *broker.Config) (history.Origin, error) {
	nodes, vhost, err := cfg.Location()
	if err != nil {
		return history.Origin{}, &SpecError{err}
	}
	if copiesExchange(cfg) {
		return history.Origin{Nodes: nodes, VHost: vhost, Exchange: cfg.Exchange}, nil
	}
	return history.Origin{Nodes: nodes, VHost: vhost, Queue: cfg.Queue}, nil
}

// placeOf is originOf as links and the journal have it. It is zero if the broker's URL is not valid.
func placeOf(cfg *broker.Config) source.Place {
	origin, _ := originOf(cfg) // opening the source reports the error
	return source.Place{
		Hosts:    strings.Join(slices.Sorted(slices.Values(origin.Nodes)), ","),
		VHost:    origin.VHost,
		Name:     cmp.Or(origin.Queue, origin.Exchange),
		Exchange: origin.Exchange != "" || (cfg.AllTraffic && origin.VHost != ""),
	}
}

// copiesExchange is false for the copy of a queue, which has that queue's name and history.
func copiesExchange(cfg *broker.Config) bool { return cfg.Mode == source.Copy && cfg.Exchange != "" }

// live reports whether the source is at a broker, and so has an origin.
func (s Spec) live() bool { return s.Broker != nil || s.Relay != nil }

// demoNode stands for the built-in broker, whose port changes with each start.
const demoNode = "demo"

// listsDemo reports whether the queues that the page opens are the built-in broker's.
func (s *Supervisor) listsDemo() bool {
	return s.listed != nil && slices.Contains(s.listed.Nodes, demoNode)
}

// identity returns what makes a live source the same in every start.
func (s Spec) identity() (history.Origin, error) {
	if s.Relay != nil {
		return history.Origin{Nodes: []string{s.Relay.Address}}, nil
	}
	origin, err := originOf(s.Broker)
	if s.Demo {
		origin.Nodes = []string{demoNode}
	}
	return origin, err
}

// derivedName returns the name that follows from what the source reads.
func (s Spec) derivedName() string {
	switch {
	case s.Broker != nil && s.Broker.AllTraffic:
		return sources.AllTraffic
	case s.Broker != nil && copiesExchange(s.Broker):
		return sources.Name(s.Broker.Exchange)
	case s.Broker != nil:
		return sources.Name(s.Broker.Queue)
	case s.Relay != nil:
		return "relay"
	case len(s.Files) > 0:
		return sources.Name(filepath.Base(s.fileName(s.Files[0])))
	}
	return sources.Name(filepath.Base(s.Stored))
}

func (s Spec) wantedName() string { return cmp.Or(s.Name, s.derivedName()) }

// hasOwnName reports whether the user chose the name, which then never gets a suffix.
func (s Spec) hasOwnName() bool { return s.wantedName() != s.derivedName() }

// distinct refuses two broker sources of one name, unless a suffix tells them apart.
func distinct(specs []Spec) error {
	what := func(s Spec) string {
		if s.Broker.AllTraffic {
			return "all traffic"
		}
		if copiesExchange(s.Broker) {
			return fmt.Sprintf("exchange %q", s.Broker.Exchange)
		}
		return fmt.Sprintf("queue %q", s.Broker.Queue)
	}
	for i, a := range specs {
		for _, b := range specs[:i] {
			if a.Broker == nil || b.Broker == nil || a.wantedName() != b.wantedName() {
				continue
			}
			originA, errA := a.identity()
			originB, errB := b.identity()
			if a.hasOwnName() || b.hasOwnName() || (errA == nil && errB == nil && originA.Same(originB)) {
				return specErrorf("two sources are named %s: %s and %s", a.wantedName(), what(b), what(a))
			}
		}
	}
	return nil
}

// registry gives each source a name and a history directory of its own. It is safe for concurrent
// use.
type registry struct {
	mu      sync.Mutex
	running []registration
}

// registration is a source that was opened.
type registration struct {
	name   string
	origin history.Origin // zero for files
	dir    string         // of the history that it writes; empty if none
}

// reader returns the name of the source that already reads the same as spec, or "".
func (g *registry) reader(spec Spec) string {
	origin, err := spec.identity()
	if err != nil {
		return ""
	}
	return g.readerOf(origin)
}

func (g *registry) readerOf(origin history.Origin) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	if i := slices.IndexFunc(g.running, func(r registration) bool { return r.origin.Same(origin) }); i >= 0 {
		return g.running[i].name
	}
	return ""
}

// index returns where a name is in running, or -1. The caller holds mu.
func (g *registry) index(name string) int {
	return slices.IndexFunc(g.running, func(r registration) bool { return r.name == name })
}

// register chooses the name and the history directory of a source.
func (g *registry) register(spec Spec, log *slog.Logger) (r registration, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if spec.live() {
		if r, err = g.nameLive(spec, log); err != nil {
			return r, err
		}
	} else {
		r.name = spec.wantedName()
		for n := 2; g.index(r.name) >= 0; n++ {
			r.name = fmt.Sprintf("%s-%d", spec.wantedName(), n)
		}
	}
	g.running = append(g.running, r)
	return r, nil
}

// nameLive names a source and its directory after its queue or exchange. If another source has that
// name, it adds a suffix that depends on the origin alone, and so is the same in every start.
func (g *registry) nameLive(spec Spec, log *slog.Logger) (r registration, err error) {
	r.name = spec.wantedName()
	if r.origin, err = spec.identity(); err != nil {
		return r, err
	}
	qualified := r.origin.Qualify(r.name)
	if root := spec.History.Dir; root != "" {
		dir, owner := history.Locate(root, r.name, r.origin)
		escape := "" // what Locate puts before a name that Windows reserves
		if strings.HasPrefix(dir, "_") && !strings.HasPrefix(r.name, "_") {
			escape = "_"
		}
		// A history that cannot be written records no origin.
		if slices.ContainsFunc(g.running, func(o registration) bool {
			return o.dir == filepath.Join(root, dir) && !o.origin.Same(r.origin)
		}) {
			dir = r.origin.Qualify(escape + r.name)
		}
		if r.dir = filepath.Join(root, dir); owner != nil && !history.Is(r.dir) {
			log.Warn("the history of this name belongs to another source, so a new one is started",
				"folder", r.dir, "other", owner.String())
		}
		if !spec.hasOwnName() && spec.Relay == nil {
			r.name = strings.TrimPrefix(dir, escape) // so that a link means the same message in every start
		}
	}
	for i := g.index(r.name); i >= 0; i = g.index(r.name) {
		if r.name == qualified || spec.hasOwnName() || g.running[i].origin.Same(r.origin) {
			return r, fmt.Errorf("two sources are named %s", r.name)
		}
		r.name = qualified
	}
	return r, nil
}

func (g *registry) unregister(name string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if i := g.index(name); i >= 0 {
		g.running = slices.Delete(g.running, i, i+1)
	}
}
