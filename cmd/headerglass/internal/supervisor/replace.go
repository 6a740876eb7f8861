package supervisor

import (
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// usualPicked is how many sources stay open from the page, unless they are watched or cannot be read again.
	usualPicked = 4
	// mostPicked is the limit for all.
	mostPicked = 64
)

// toReplace returns the sources that opening another one closes: the oldest that can be read again. Only at the limit
// is another one closed, if there is none of those. None is watched or has an action. The caller holds p.mu.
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

		if canReadAgain(m.Status()) {
			free = append(free, name)
		} else {
			costly = append(costly, name)
		}
	}

	if len(free) == 0 && len(p.opened) >= mostPicked {
		return costly[:min(1, len(costly))]
	}
	surplus := max(len(p.opened)+1-usualPicked, 0)
	return free[:min(surplus, len(free))]
}

// canReadAgain reports whether opening the source again would show every stored message, and cost no delivery.
func canReadAgain(s source.Status) bool {
	if s.Mode == source.Copy || s.Sampling != nil || s.RefreshCounts {
		return false
	}

	s.Change.Added = 0 // arrivals take nothing away
	inUse := s.Following != nil && s.Following.InUse != ""
	mayHaveLeft := s.Left > 0 || s.Deleted || s.Change.Any() || s.Error != "" || inUse
	return s.Stored == 0 || !mayHaveLeft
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
