package web

import (
	"net/http"
	"time"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/saved"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/watch"
)

// View is a list with a name.
type View struct {
	Name   string
	Source string // whose list it is; "": that of all
	State  address.State
	// Last has it begin so long ago. 0: as State says.
	Last time.Duration
}

// serveViews serves the saved views, and what the watches have counted.
func (s *Server) serveViews(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	p := saved.Page{Frame: s.frame(&req)}
	p.Title, p.Section = "Views", shell.SectionViews
	for _, one := range s.cfg.Views {
		if one.Last > 0 {
			one.State.From = p.Now.Add(-one.Last)
		}
		links := address.Links{Base: s.base, Source: one.Source, State: one.State}
		p.Views = append(p.Views, saved.View{Name: one.Name, Filter: one.State.Q, URL: links.Latest()})
	}
	if s.cfg.Watches == nil {
		return s.render(w, r, http.StatusOK, saved.Document(p))
	}
	p.Trouble = s.cfg.Watches.Trouble()
	all := address.Links{Base: s.base}
	for _, c := range s.cfg.Watches.Counts() {
		one := saved.Watch{
			Name: c.Name, Above: c.Above.String(), Matches: c.Total(), Recent: c.Recent,
			Span: c.Above.Span(), Since: c.Since, Warning: c.Warning(),
		}
		if c.Above.N == 0 && c.Above.Per > 0 {
			one.Above = "any match"
		}
		switch {
		case c.Filter != nil:
			one.Filter = c.Filter.String()
			one.URL = all.Filter(one.Filter)
		case c.Name == watch.DeadLetters:
			one.Means, one.URL = "Messages by which dead-letter queues have grown", all.Filter("$failure.reason")
		case c.Name == watch.NewCauses:
			one.Means, one.URL = "Messages of a cause that no older message has", all.Failures()
		case c.Name == watch.NewKinds:
			one.Means, one.URL = "Header schemas that no older message has", all.Changes(p.Now.Add(-10*time.Minute))
		}
		p.Watches = append(p.Watches, one)
	}
	return s.render(w, r, http.StatusOK, saved.Document(p))
}
