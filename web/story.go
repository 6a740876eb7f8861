package web

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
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

// isStory reports whether what is found in all of several sources is best told as a story: more
// than one message, and few enough for one page.
func (s *Server) isStory(ctx context.Context, req params.Request, filter string) (bool, error) {
	if !req.Together || address.IsLong(filter) {
		return false, nil
	}
	f, err := query.Compile(filter)
	if err != nil {
		return false, nil
	}
	q := sources.Query{Filter: f, Dialect: req.Query.Dialect, Limit: params.MaxSteps + 1, Budget: req.View.Budget()}
	found, err := req.View.Run(ctx, q)
	return found.Complete && len(found.Messages) > 1 && len(found.Messages) <= params.MaxSteps, err
}
