package supervisor

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// usualPicked is how many sources stay open from the page while nobody is watching them.
	usualPicked = 4
	// mostPicked is the limit for those that are in use.
	mostPicked = 64
)

// toReplace returns the sources that opening another one closes: the oldest that are free to read again, and then
// the oldest. None is watched or has an action. The caller holds p.mu.
func (p *picker) toReplace() []string {
	var free, costly []string
	for _, name := range p.opened {
		m := p.supervisor.member(name)
		if _, acting := p.supervisor.borrowed.Load(name); acting || m == nil {
			continue
		}
		if view, ok := p.supervisor.viewOf(name); ok && view.Watched() {
			continue
		}

		if s := m.Status(); s.Mode != source.Copy && s.Sampling == nil && !s.RefreshCounts {
			free = append(free, name)
		} else {
			costly = append(costly, name)
		}
	}

	unused := slices.Concat(free, costly)
	surplus := max(len(p.opened)+1-usualPicked, 0)
	return unused[:min(surplus, len(unused))]
}

func (s *Supervisor) viewOf(name string) (view sources.View, ok bool) {
	s.mu.Lock()
	running := s.running
	s.mu.Unlock()
	if running == nil {
		return view, false
	}

	view, err := running.set.Of(name)
	return view, err == nil
}
