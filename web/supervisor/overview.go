package supervisor

import (
	"context"
	"errors"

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

func (p *picker) SourceOf(vhost, queue string) string {
	cfg, err := p.config(web.Look{VHost: vhost, Queue: queue})
	if err != nil {
		return ""
	}
	return p.supervisor.registry.reader(Spec{Broker: &cfg})
}

func (p *picker) ReadAll(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	search := deadLetterSearch{
		base: p.base, everyVHost: p.everyVHost, shared: p.shared,
		spec:    func(cfg broker.Config) Spec { return Spec{Broker: &cfg} },
		started: func(name string) { p.read = append(p.read, name) },
	}
	found, notes, err := search.read(ctx, p.supervisor, false)
	if err != nil {
		notes = append(notes, "Read all is incomplete: "+err.Error()+".")
	} else if found == 0 {
		err = errors.New("no dead-letter queue holds messages")
	}
	p.supervisor.unread.Store(&notes)
	return err
}
