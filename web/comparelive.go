package web

import (
	"errors"
	"net/http"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/compare"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/failures"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// liveComparison describes the comparison of a cause's largest group with live traffic.
func (s *Server) liveComparison(v sources.View, g *sources.FailureGroup) failures.LiveComparison {
	baseline, possible := v.BaselineOf(g)
	return failures.LiveComparison{Baseline: baseline, Offered: possible && s.cfg.Pick != nil, Compared: g.Baseline, Choices: v.OriginChoices(g)}
}

// largestGroup returns the messages of the request's cause in the queue in which most of them failed.
// It describes the cause in p.
func (s *Server) largestGroup(r *http.Request, p *failures.CausePage) (params.Request, *sources.FailureGroup, error) {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return req, nil, err
	}

	g, err := findCause(r.Context(), req, p)
	if err == nil && g == nil {
		err = params.Invalid("cause", "No stored message has this cause. "+query.MissingCauseHint)
	}
	return req, g, err
}

// serveLiveComparison starts the copy, and leads back to the cause, which shows its progress or the queues to choose from.
func (s *Server) serveLiveComparison(w http.ResponseWriter, r *http.Request) error {
	if s.cfg.Pick == nil {
		return errNoPick
	}
	r.Body = http.MaxBytesReader(w, r.Body, 2<<10)
	if !s.isToken(r.PostFormValue("token")) {
		return errToken
	}
	req, g, err := s.largestGroup(r, &failures.CausePage{})
	if err != nil {
		return err
	}

	audit := &gate.Of(r.Context()).Entry
	audit.Event = access.EventSource
	audit.Step = "compare"
	audit.Source = g.Queue

	respond.Pause(r.Context())
	if err := req.View.CopyBaseline(g, r.PostFormValue("queue")); err != nil {
		return &sentenceError{errPick, sentence(err)}
	}

	copied, _ := req.View.BaselineOf(g)
	audit.Source = copied.Queue
	http.Redirect(w, r, s.links(&req).Cause(req.Cause), http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

// serveSimilar compares the latest message of a cause with the healthy message that is most like it.
func (s *Server) serveSimilar(w http.ResponseWriter, r *http.Request) error {
	var cause failures.CausePage
	req, g, err := s.largestGroup(r, &cause)
	if err != nil {
		return err
	}
	failed, err := req.View.Get(g.Example)
	if err != nil {
		return err
	}

	healthy, err := req.View.MostSimilarHealthy(r.Context(), sources.Query{Dialect: req.Query.Dialect}, g, failuresTime)
	if errors.Is(err, sources.ErrNoHealthy) {
		return &sentenceError{errNotAlike, sentence(err)}
	} else if err != nil {
		return err
	}

	page := s.frame(&req)
	page.Title = "Compare"
	pair := compare.Build([]facts.Message{s.factsOf(req.View, failed), s.factsOf(req.View, healthy)}, req.DialectOf(failed), page.Links)
	fields := fieldsOf(&cause)
	fields.IncidentalWidths = query.WidthsOf(failed, req.DialectOf(failed)).Incidental()
	return s.render(w, r, http.StatusOK, compare.BesideHealthy(page, pair, fields, wayBack(r.Context(), &req, &page)))
}

func fieldsOf(cause *failures.CausePage) (fields compare.CauseFields) {
	for _, e := range cause.Explanations {
		for _, clause := range e.Clauses {
			fields.Explained = append(fields.Explained, clause.Path)
		}
	}
	for _, v := range cause.Shared.With(query.FoldedIncidental) {
		fields.Incidental = append(fields.Incidental, v.Path)
	}
	return fields
}
