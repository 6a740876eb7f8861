package supervisor

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/broker"
)

// in returns the configuration for a virtual host, or for that of the URL if vhost is empty.
func (p *picker) in(vhost string) (broker.Config, error) {
	cfg := p.base
	switch {
	case p.everyVHost:
		cfg.VHost = vhost
	case vhost != "" && vhost != p.supervisor.listed.VHost:
		return cfg, errors.New("this explorer stays within the virtual host of its URL")
	}
	return cfg, nil
}

func (p *picker) Management(ctx context.Context) error { return p.lister.Management(ctx) }

func (p *picker) Lister(vhost string) (web.QueueLister, error) {
	cfg, err := p.in(vhost)
	if err != nil {
		return nil, err
	}
	return broker.NewLister(cfg)
}

func (p *picker) DeadLetters(ctx context.Context) (source.DeadLetters, error) {
	lister, err := broker.NewLister(p.base)
	if err != nil {
		return source.DeadLetters{}, err
	}
	return lister.DeadLetters(ctx, p.everyVHost)
}

func (p *picker) Exchanges(ctx context.Context) (source.Exchanges, error) {
	return p.lister.Exchanges(ctx, p.everyVHost)
}

func (p *picker) SourceOf(vhost, queue string) string {
	origin := *p.supervisor.listed
	origin.VHost = cmp.Or(vhost, origin.VHost)
	origin.Queue = queue
	return p.supervisor.registry.readerOf(origin)
}

func (p *picker) ReadAll(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = nil
	p.supervisor.readAll.Store(p)
	for _, m := range p.supervisor.all() {
		ofDeadLetters := m.spec.rereads || (m.spec.rule != nil && slices.Contains(p.searched, m.Name))
		if s := m.Status(); ofDeadLetters && s.Refreshable() && !s.RefreshCounts {
			_ = m.lookOn() // somebody else was first
		}
	}
	return p.openDeadLetters(ctx, false)
}

// follow opens the dead-letter queues that have received messages since Read all, while one of its sources is open.
func (p *picker) follow(ctx context.Context) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.read) > 0 {
		_ = p.openDeadLetters(ctx, true) // the notes have it
	}
}

// openDeadLetters needs p.mu.
func (p *picker) openDeadLetters(ctx context.Context, later bool) error {
	search := deadLetterSearch{
		base: p.base, everyVHost: p.everyVHost, shared: p.shared,
		spec:    func(cfg broker.Config) Spec { return Spec{Broker: &cfg} },
		wanted:  func(vhost, queue string) bool { return !slices.Contains(p.closed, [2]string{vhost, queue}) },
		started: func(name string) { p.read = append(p.read, name) },
	}
	found, outcome, err := search.read(ctx, p.supervisor, later)
	p.supervisor.readAllIncomplete.Store(!outcome.complete)

	notes := outcome.notes
	if err != nil {
		notes = append(notes, "Read all is incomplete: "+err.Error()+".")
	} else if found == 0 {
		err = errors.New("no dead-letter queue holds messages")
	}
	p.supervisor.unread.Store(&notes)
	return err
}
