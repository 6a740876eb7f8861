package supervisor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/broker"
)

// Picking says what the page may open as sources.
type Picking struct {
	Allowed bool
	// EveryVHost extends that to each virtual host that the broker's user may read.
	EveryVHost bool
	// WhileShown keeps such a source reading while a page shows it, and for the Hold of its broker.Config after that.
	// Without it, Hold counts from the opening.
	WhileShown bool
}

func mayHaveManagement(cfg *broker.Config) bool { return cfg.ManagementURL != "" || cfg.SeekManagement }

// ListQueues makes the page list the queues of the broker and virtual host of base, if that names or seeks a
// management API. Call it before Start.
func (s *Supervisor) ListQueues(page *web.Config, base broker.Config, picking Picking) error {
	base.Hosts = &s.hosts
	lister, err := broker.NewLister(base)
	if err != nil {
		return &SpecError{err}
	}
	listed, err := originOf(&base)
	if err != nil {
		return err
	}
	s.listed = &listed
	page.BrokerHost = strings.Join(listed.Nodes, ", ")
	page.Queues = lister
	p := &picker{
		supervisor: s, base: base, lister: lister, shared: broker.NewSharedConnection(),
		everyVHost: picking.EveryVHost && mayHaveManagement(&base), whileShown: picking.WhileShown,
	}
	page.Reach = &web.Reach{Hosts: placeOf(&base).Hosts, Cluster: lister.Cluster}
	if !p.everyVHost {
		page.Reach.VHost = listed.VHost
	}
	if mayHaveManagement(&base) {
		page.Overview = p
	}
	if picking.Allowed {
		page.Pick = p
		page.Growing = true
	}
	return nil
}

// picker opens sources from the page. It implements [web.Picker] and [web.Overview], and never drains.
type picker struct {
	supervisor *Supervisor
	base       broker.Config
	lister     *broker.Lister // of the virtual host of base
	everyVHost bool
	whileShown bool
	shared     *broker.SharedConnection // of Read all

	permissions queueCache[bool]
	obstacles   queueCache[source.Obstacle]

	mu     sync.Mutex
	opened []string    // one by one, the oldest first
	read   []string    // by Read all, which hold nothing and so count toward no limit
	closed [][2]string // virtual hosts and queues that were closed since Read all
	// searched were read once for a search. They hold nothing either, and only the user closes them.
	searched []string
}

func (p *picker) Rules() web.PickRules {
	p.mu.Lock()
	defer p.mu.Unlock()
	return web.PickRules{
		Window: p.base.Window, Scans: p.base.Scan >= broker.ScanAuto, Hold: p.base.Hold,
		Most: mostPicked + len(p.searched), Replaces: strings.Join(p.labels(p.toReplace()), ", "), Follows: !p.base.HoldsAlone,
		WhileShown: p.whileShown, Searched: slices.Clone(p.searched),
	}
}

// labels returns what the page calls these sources.
func (p *picker) labels(names []string) (labels []string) {
	for _, name := range names {
		if view, ok := p.supervisor.viewOf(name); ok {
			name = view.Label(name)
		}
		labels = append(labels, name)
	}
	return labels
}

func (p *picker) Opened() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Concat(p.opened, p.searched)
}

// config returns the consumer's configuration for what was picked.
func (p *picker) config(l web.Look) (broker.Config, error) {
	cfg, err := p.in(l.VHost)
	if err != nil {
		return cfg, err
	}
	cfg.Mode = source.Peek
	cfg.Queue = l.Queue
	cfg.Asks = true // the dialog does not ask about the backlog of a queue in use, so the source's own page does
	cfg.AcceptRedeliveryCount = cfg.AcceptRedeliveryCount || l.AcceptCount
	if l.AcceptUnknownLimit {
		cfg.Accept = append(slices.Clip(cfg.Accept), source.RiskUnknownLimit)
	}
	switch {
	case l.AllTraffic:
		cfg.Mode = source.Copy
		cfg.AllTraffic = true
	case l.Queue == "" && l.Exchange == "":
		return cfg, errors.New("enter the name of an exchange")
	case l.Queue == "":
		cfg.Mode = source.Copy
		cfg.Exchange = l.Exchange
		cfg.Bindings = nil
		cfg.KeepsRouting = true
		cfg.Requested = l.Copy
	case l.Stream:
		cfg.Mode, cfg.Offset = source.Stream, l.From
	default:
		cfg.Adaptive = true
	}
	return cfg, nil
}

// preflight runs the check that Open's source would run, and opens nothing.
func (p *picker) Preflight(ctx context.Context, l web.Look) (source.Preflight, error) {
	cfg, err := p.config(l)
	if err != nil {
		return source.Preflight{}, err
	}
	return broker.Preflight(ctx, cfg)
}

func (p *picker) Open(l web.Look) (string, error) {
	cfg, err := p.config(l)
	if err != nil {
		return "", err
	}
	name, isNew, err := p.open(l, cfg)
	m := p.supervisor.member(name)
	if err != nil || l.Copy == nil || m == nil {
		return name, err
	}

	if err = m.Widen(*l.Copy); err != nil && isNew {
		_ = p.End(name) // or somebody has closed it meanwhile
	}
	return name, err
}

// open starts a source, unless it is a copy that runs already: an exchange can have only one.
func (p *picker) open(l web.Look, cfg broker.Config) (name string, isNew bool, err error) {
	rule := copyRule(cfg)

	p.mu.Lock()
	defer p.mu.Unlock()
	if name = p.readerOf(&cfg); name != "" && cfg.Mode == source.Copy {
		return name, false, nil
	}

	var unused []string
	if !l.KeepOthers {
		unused = p.toReplace()
	}
	if len(p.opened) >= mostPicked && len(unused) == 0 {
		return "", false, fmt.Errorf("%d queues are open from this page, which is the limit; close one first", mostPicked)
	}
	name, err = p.supervisor.Start(Spec{Broker: &cfg, For: cfg.Hold, whileShown: p.whileShown, rule: rule})
	if err != nil {
		return "", false, err
	}
	if view, ok := p.supervisor.viewOf(name); ok {
		view.MarkWatched() // its page is about to load
	}
	for _, replaced := range unused {
		p.opened = slices.DeleteFunc(p.opened, func(other string) bool { return other == replaced })
		p.supervisor.Stop(replaced)
		p.supervisor.cfg.Logger.Info("a source was closed to open another", "source", replaced)
	}
	p.opened = append(p.opened, name)
	p.supervisor.cfg.Logger.Info("a source was opened from the page", "source", name, "mode", cfg.Mode)
	return name, true, nil
}

// readerOf returns the source that reads the queue or the exchange of cfg already, or "".
func (p *picker) readerOf(cfg *broker.Config) string {
	return p.supervisor.registry.reader(Spec{Broker: cfg, Demo: p.supervisor.listsDemo()})
}

// copyRule keeps dead-letter queues that are opened one by one from counting a failure twice.
func copyRule(cfg broker.Config) *broker.DeadLetterRule {
	const timeout = 15 * time.Second

	lister, err := broker.NewLister(cfg)
	if err != nil || cfg.Queue == "" {
		return nil
	}

	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return lister.CopyRule(ctx, cfg.Queue)
}

func (p *picker) End(name string) error {
	p.mu.Lock()
	known := slices.Contains(slices.Concat(p.opened, p.read, p.searched), name)
	if m := p.supervisor.member(name); known && m != nil && len(p.read) > 0 {
		p.closed = append(p.closed, [2]string{m.Status().VHost, m.spec.Broker.Queue})
	}
	same := func(other string) bool { return other == name }
	p.opened, p.read = slices.DeleteFunc(p.opened, same), slices.DeleteFunc(p.read, same)
	p.searched = slices.DeleteFunc(p.searched, same)
	p.mu.Unlock()
	if !known {
		return errors.New("no source of this name is open from this page")
	}
	p.supervisor.Stop(name)
	p.supervisor.cfg.Logger.Info("a source was closed from the page", "source", name)
	return nil
}
