package web

import (
	"net/http"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/failures"
	"github.com/headerglass/headerglass/web/internal/params"
)

const (
	maxFailureRows = 100
	// failuresTime is longer than a list's limit, because a part of the causes is of little use.
	failuresTime = 10 * time.Second
)

// serveFailures serves the failed messages that match, grouped by cause.
func (s *Server) serveFailures(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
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
	p.Title = "Failures"
	traits := req.View.Traits(r.Context(), req.Query, &found, failuresTime)
	for _, g := range found.Groups {
		p.Groups = append(p.Groups, failures.Group{
			Cause: g.Cause, Timeline: g.Timeline, Publishers: g.Publishers,
			Example: address.Key(g.Example), Traits: traits[g.Cause],
		})
	}
	return s.render(w, r, http.StatusOK, failures.Document(p))
}

// parseListPage parses a request for the list. A peeked queue of failed messages arrives all at once, so
// its list shows when and why they failed, unless the URL chooses a clock or a time range.
func (s *Server) parseListPage(r *http.Request) (params.Request, error) {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil || req.Clock != "" || !req.From.IsZero() || !req.To.IsZero() || req.Steps ||
		!req.View.AllInMode(source.Peek) || !req.View.MostlyFailed() {
		return req, err
	}
	values := r.URL.Query()
	values.Set("time", address.ClockEvent)
	if len(req.Columns) == 0 {
		values.Set("cols", strings.Join(req.View.FailureColumns(), ","))
	}
	withDefaults := r.Clone(r.Context())
	withDefaults.URL.RawQuery = values.Encode()
	return s.params.ParseAnyFilter(withDefaults)
}
