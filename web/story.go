package web

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
)

const (
	// maxStepBytes is how many bytes of header tables are compared for one page.
	maxStepBytes = 4 << 20
)

// steps puts into the rows of messages, oldest first, what led to each from the one before it.
func (s *Server) steps(req *params.Request) func([]archive.Message, []listing.Row) {
	links, view := s.links(req), req.View
	return func(ms []archive.Message, rows []listing.Row) {
		left := maxStepBytes
		var before facts.Message
		for i, m := range ms {
			var after facts.Message
			if left -= rows[i].HeaderBytes; left >= 0 {
				after = s.factsOf(view, m)
			}
			if i > 0 {
				step := &listing.Step{
					After:   m.Received().Sub(ms[i-1].Received()),
					Compare: links.Diff(rows[i-1].Key(), rows[i].Key()),
					Unread:  left < 0,
				}
				if !step.Unread {
					step.Step = facts.StepBetween(before, after, req.DialectOf(m))
				}
				rows[i].Step = step
			}
			before = after
		}
	}
}

// searchesID reports whether a list of several sources is the result of searching for one word, such as an id.
func searchesID(req *params.Request) bool {
	typed := query.InputOf(req.Q)
	_, lone := query.Lone(typed, nil)
	return req.Together && !req.Steps && lone && typed != req.Q
}
