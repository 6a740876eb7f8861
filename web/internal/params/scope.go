package params

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/sources"
)

// AllSources returns every source, also those beside a primary one.
func (p *Parser) AllSources() *sources.Set { return cmp.Or(p.WithOpened, p.Sources) }

// Select returns a Request that has only its state and the sources that it is about.
func (p *Parser) Select(r *http.Request, q address.State) (Request, error) {
	q.Local = LocalZone(r)

	return p.SelectSource(sourceOf(r, q), q)
}

// SelectSource is Select for a source's name, [address.AllSources], or "" for a URL that names none.
func (p *Parser) SelectSource(name string, q address.State) (req Request, err error) {
	req = Request{State: q, Scope: p.scopeOf(name)}
	set := p.Sources
	if req.Scope == address.BesidePrimary {
		set = p.WithOpened
	}

	if name == "" || name == address.AllSources {
		req.View = set.View().Observed()
		req.Together = set.Several()
		req.All = req.All || req.Scope == address.BesidePrimary // its state must differ from the primary source's
		return req, nil
	}

	if set.Several() {
		req.Source = name
	}
	req.View, err = set.Of(name)
	req.View = req.View.Observed()
	return req, err
}

func (p *Parser) scopeOf(name string) address.Scope {
	if p.WithOpened == nil {
		return address.NoPrimary
	}

	switch names := p.WithOpened.Names(); {
	case len(names) < 2:
		return address.NoPrimary
	case name == "" || name == names[0]:
		return address.OnPrimary
	}
	return address.BesidePrimary
}

// sourceOf returns the name for SelectSource. A message opened beside the list of all sources is about all.
func sourceOf(r *http.Request, q address.State) string {
	name := chi.URLParam(r, "source")
	all := q.All && name != ""

	switch r.URL.Path {
	case address.PathActivity, address.PathDeadLetters, address.PathUnopened:
		all = true
	case address.PathQueues:
		all = q.All || r.Method != http.MethodPost
	case address.PathCompare: // a key that names its source has a colon
		all = strings.Contains(strings.Join(r.URL.Query()["m"], ""), ":")
	}

	if all {
		return address.AllSources
	}
	return name
}

// View returns the sources of a request that takes no parameters.
func (p *Parser) View(r *http.Request) (sources.View, error) {
	req, err := p.Select(r, address.State{})
	return req.View, err
}
