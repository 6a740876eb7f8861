package web

import (
	"cmp"
	"net/http"
	"time"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/failures"
	"github.com/headerglass/headerglass/views/shell"
)

const (
	maxFailureRows = 100
	// failuresTime is longer than a list's limit, because a part of the causes is of little use.
	failuresTime = 10 * time.Second
)

// serveFailures serves the failed messages that match, grouped by cause.
func (s *Server) serveFailures(w http.ResponseWriter, r *http.Request) error {
	req, err := s.parsePage(r)
	if err = cmp.Or(err, req.FilterErr); err != nil {
		return err
	}
	found, err := req.View.Failures(r.Context(), req.Query, failuresTime)
	if err != nil {
		return err
	}
	found.Keep(maxFailureRows)
	p := failures.Page{
		Frame: s.frame(&req), Matched: found.Matched, Failed: found.Failed, Other: found.Other,
		TimedOut: found.TimedOut(),
	}
	p.Title, p.Section = "Failures", shell.SectionFailures
	if p.Peeking = s.peekingSources(); !s.sources.Several() && len(p.Peeking) > 0 {
		p.Peeking = []string{""}
	}
	for _, g := range found.Groups {
		p.Groups = append(p.Groups, failures.Group{
			Cause: g.Cause, Timeline: g.Timeline, Publishers: g.Publishers,
			Example: address.Key(g.Example),
		})
	}
	return s.render(w, r, http.StatusOK, failures.Document(p))
}
