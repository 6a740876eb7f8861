package web

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kinds"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/contract"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// kindsLonger is how long a page may look for kinds, and for changes, where it is asked to look
// longer.
const kindsLonger = 10 * time.Second

// serveKinds serves the kinds of messages that match, and what is different since a time or from
// the messages of another filter.
func (s *Server) serveKinds(w http.ResponseWriter, r *http.Request) error {
	req, err := s.parsePage(r)
	if err = cmp.Or(err, req.FilterErr); err != nil {
		return err
	}
	limit := s.kindsLimit(&req)
	req.Query = omittingNoTime(req.Query)
	of, against, err := sides(&req)
	if err == nil {
		err = countAsListed(&req, &of, against)
	}
	if err == nil && against == nil {
		err = req.View.PrepareDeaths(r.Context(), of, limit)
	}
	if err != nil {
		return err
	}
	found, err := req.View.KindsOf(r.Context(), of, against, limit)
	if err != nil {
		return err
	}
	p := kinds.Page{
		Frame:   s.frame(&req),
		Matched: found.Matched, Against: found.Against, Other: found.Other,
		Compared: against != nil, Complete: found.Complete,
		Width: found.Width,
	}
	p.Title, p.Section, p.Agreed = "Breakdown", shell.SectionBreakdown, req.View.Agreed()
	p.Groups, p.More = kinds.Group(kindsOf(req.View, found), p.Compared)
	if against != nil {
		changes, err := req.View.ChangesOf(r.Context(), of, *against, limit)
		if err != nil {
			return err
		}
		p.Changes = changesOf(changes)
	} else if p.Deaths, err = req.View.DeathsOf(r.Context(), of, limit); err != nil {
		return err
	}
	if p.NoTime, err = req.View.CountNoTime(r.Context(), req.Query, "", limit); err != nil {
		return err
	}
	p.Hints = selectionHints(r.Context(), &req, found.Matched)
	p.Rise = req.View.RiseOf(r.Context(), req.Query, limit)
	p.Oldest, p.Newest = req.View.SpanOn(r.Context(), req.Query, limit)
	return s.render(w, r, http.StatusOK, kinds.Document(p))
}

// kindsLimit is how long a request may look for kinds.
func (s *Server) kindsLimit(req *params.Request) time.Duration {
	if req.Longer {
		return kindsLonger
	}
	return cmp.Or(s.cfg.QueryBudget, query.DefaultBudget)
}

// sides are the messages that a request asks for, and those that they are compared with; nil: none.
func sides(req *params.Request) (of sources.Query, against *sources.Query, err error) {
	var other sources.Query
	switch of, _ = side(req, req.Q, req.From, req.To); { // the request has compiled this one
	case req.Against != "":
		if other, err = side(req, req.Against, req.From, req.To); err != nil {
			return of, nil, params.Invalid("against", "The filter to compare with is not valid: "+err.Error()+".")
		}
	case !req.Since.IsZero():
		timed := req.Q
		if req.Query.OmitNoTime && req.View.HasNoTime() { // they are on neither side
			timed = query.Conjoin(timed, query.WithTime)
		}
		if of, err = side(req, timed, req.Since, req.To); err == nil {
			other, err = side(req, timed, req.From, req.Since)
		}
		if err != nil {
			return of, nil, params.Invalid("since", "The filter is too long to compare by this clock.")
		}
	default:
		return of, nil, nil
	}
	return of, &other, nil
}

// side is the messages that match a filter in a range on the request's clock.
func side(req *params.Request, filter string, from, to time.Time) (sources.Query, error) {
	text := sources.QueryText{Filter: filter, From: from, To: to}
	if req.Query.Clock != nil {
		text.Clock = req.ClockPath()
	}
	q, err := text.Compile()
	q.Dialect = req.Query.Dialect
	q.OmitNoTime = req.Query.OmitNoTime
	return q, err
}

func changesOf(found sources.Changes) kinds.Changes {
	shown := found.List[:min(kinds.MaxChanges, len(found.List))]
	c := kinds.Changes{
		More: len(found.List) - len(shown), Looked: found.Looked, Names: found.Names, Complete: found.Complete,
	}
	for _, one := range shown {
		c.List = append(c.List, kinds.Change{
			Operand: one.Operand, Tag: one.Tag, Value: one.Value, Says: one.Says, Filter: one.Filter(),
			Count: one.Count, Against: one.Against,
		})
	}
	return c
}

func kindsOf(v sources.View, found sources.Kinds) []kinds.Kind {
	var all []kinds.Kind
	for _, k := range found.Kinds {
		one := kinds.Kind{
			Values: k.Values,
			Tally: kinds.Tally{
				Count: k.Count, Against: k.Against, Damaged: k.Damaged, First: k.First, Last: k.Last, Bars: k.Bars,
			},
			Example: address.Key(v.RefOf(k.Example)), Shaped: k.Shape != nil,
		}
		if k.Shape != nil {
			one.Fields, one.Broken = slices.Clone(k.Shape.Fields), k.Shape.Damaged
		}
		all = append(all, one)
	}
	return all
}

// serveDraft serves a schema of the headers that the messages which match have.
func (s *Server) serveDraft(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}
	of, _, err := sides(&req)
	if err != nil {
		return err
	}
	names, err := req.View.HeaderNames(r.Context(), of, s.kindsLimit(&req))
	if err != nil {
		return err
	}
	draft, err := contract.Draft(names, cmp.Or(req.Query.Dialect, fieldtable.Lenient()))
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/schema+json")
	w.Header().Set("Content-Disposition", `attachment; filename="contract.json"`)
	_, err = w.Write(draft)
	return err
}
