package queues

import (
	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/shell"
)

// Overview is the page of a broker's dead-letter queues.
//
// Deprecated: use [Page].
type Overview struct {
	source.DeadLetters
	// Rows are the queues that are shown: those that hold messages, or with Empty the others.
	Rows  []Row
	Empty bool
	// Picks says that queues can be opened from the page. Remedy says how to allow that otherwise.
	Picks  bool
	Remedy string
	// Error is why the broker could not be asked, or the last step failed.
	Error string
}

// OverviewDocument is the whole page of an Overview.
//
// Deprecated: use [Document].
func OverviewDocument(f shell.Frame, o *Overview) templ.Component {
	sources := map[[2]string]string{}
	for _, r := range o.Rows {
		sources[[2]string{r.VHost, r.Name}] = r.Source
	}

	p := Page{All: &o.DeadLetters, Empty: o.Empty, Remedy: o.Remedy, Error: o.Error}
	p.SourceOf = func(vhost, queue string) string { return sources[[2]string{vhost, queue}] }
	if o.Picks {
		p.Pick = &Pick{Token: f.Token}
	}
	return Document(f, p)
}
