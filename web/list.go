package web

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// serveList serves the list of messages. A filter that does not compile is shown
// in its place with status 400, to who reads pages.
func (s *Server) serveList(w http.ResponseWriter, r *http.Request) error {
	req, err := s.parsePage(r)
	if err != nil {
		return err
	}
	if first := s.firstPage(r, &req); first != "" {
		http.Redirect(w, r, first, http.StatusSeeOther)
		return nil
	}
	if to := cmp.Or(urlOfFilter(r, &req), urlAfterClicks(r, &req)); to != "" {
		redirect(w, to)
		return nil
	}
	hideLeft(&req)
	page := func() (templ.Component, error) {
		p, err := s.pageAround(r, req, archive.Message{})
		return views.Document(p), err
	}
	if req.FilterErr != nil {
		return &shownError{req.FilterErr, func(failure) (templ.Component, error) { return page() }}
	}
	p, err := page()
	if err != nil {
		return err
	}
	return s.render(w, r, http.StatusOK, p)
}

// pageAround is listPage with the cause that the list may be of.
func (s *Server) pageAround(r *http.Request, req params.Request, selected archive.Message) (p views.Page, err error) {
	var current shell.Current
	if req.Cause != "" {
		links := s.links(&req)
		current = s.keepCurrent(&req, links.PlacedAlone(links.Latest())) // the tab may stay open across a restart
	}
	if p.Cause, err = s.causePage(r, &req); err != nil {
		return p, err
	}
	left, err := s.leftOut(r, &req)
	if err != nil {
		return p, err
	}
	p.Page, err = s.listPage(r, req, selected)
	p.LeftOut = left
	p.Reload = left != nil && selected.IsZero() && s.readsForSearch(req.View)
	if p.Cause != nil {
		p.Title, p.Section = p.Cause.Name(), shell.SectionFailures
		p.Current = s.stillCurrent(current, req.View, p.Broker)
		p.Reminders = s.reminders(r)
	}
	return p, err
}

// listPage builds the page of the list that req asks for, with selected as
// the opened message; the zero Message opens none.
func (s *Server) listPage(r *http.Request, req params.Request, selected archive.Message) (listing.Page, error) {
	ctx := r.Context()
	p := listing.Page{Frame: s.frame(&req), Sources: s.overview()}
	p.Section = shell.SectionMessages
	p.Bar = listing.QueryBar{Query: req.Q, Run: s.runOf(&req), Started: s.started, Acts: acting.Offered(req.View)}
	p.Bar.Reading = otherReading(ctx, &req)
	p.List = listing.List{
		Total: p.Broker.Kept.Messages, Last: req.CursorAbove(req.View.End()), Sourced: req.Together,
	}
	if !selected.IsZero() {
		p.List.Selected = params.Key(req.View, selected)
	}
	if req.FilterErr != nil {
		err := showFilterError(ctx, &p, req)
		return p, err
	}

	var err error
	if req.Steps {
		err = s.showConversation(ctx, &p, &req)
	} else {
		p.List.Checkboxes = s.mayAct(r)
		err = s.showMatches(ctx, &p, req, selected)
	}

	p.Broker = req.View.StatusAfterScan(p.Broker)
	if !s.cfg.NoExports {
		p.Bar.Exports, p.Bar.ExportLimit = s.exportForms(&p.List, req.View.SureBodyLimit()), s.cfg.ExportLimit
	}
	return p, err
}

// showMatches fills in the ordinary list, with its chart and its sidebar.
func (s *Server) showMatches(ctx context.Context, p *listing.Page, req params.Request, selected archive.Message) error {
	page := fitting{
		view: req.View, gaps: p.Broker.Gaps, links: p.Links, frame: p.ListFrame(),
		list: listing.List{Selected: p.List.Selected, Sourced: req.Together, Checkboxes: p.List.Checkboxes},
	}
	w, err := page.findWindow(ctx, &req, selected)
	if err != nil {
		return err
	}
	p.Links.State.Before = cmp.Or(req.SortedPage, req.Before)
	s.showWindow(ctx, p, &req, &w)
	return s.showSummary(ctx, p, req, w.found)
}

// showFilterError fills in the page of a filter that does not compile.
func showFilterError(ctx context.Context, p *listing.Page, req params.Request) (err error) {
	// What is clicked on replaces a filter that cannot be added to.
	p.Links.State.Q, p.Links.State.Facet = "", ""
	sum := summary{Summary: sources.Summary{Names: req.View.AllNames(), Histogram: req.View.Traffic(omittingNoTime(req.Query))}}
	p.Chart = chart(sum, req)
	p.Bar.Error, _ = errors.AsType[*query.Error](req.FilterErr)
	p.List.Empty = listing.EmptyNoMatch
	if !address.IsLong(req.Q) {
		p.List.Notes = offersAndHints(searchOffers(ctx, &req, false), query.Corrections(req.Q))
	}
	if err := sum.listBody(ctx, &req, pageTime); err != nil && !errors.Is(err, budget.ErrBusy) {
		return err
	}
	p.Keys, err = namesPanel(ctx, sum, req, p.Links)
	return err
}

// showWindow fills in the rows, their columns and the links to other pages.
func (s *Server) showWindow(ctx context.Context, p *listing.Page, req *params.Request, w *listWindow) {
	l := &p.List
	p.Bar.Live = req.Before == "" && !req.Query.Ascending && growing(req.State)
	l.Rows, l.Cut, l.Incomplete = w.rows, w.cut(), w.incomplete(req)
	l.Unreadable = w.found.Unreadable
	l.Provisional = isProvisional(req, len(w.found.Messages))
	s.showColumns(ctx, p, req, w.layout)
	if len(w.found.Messages) > 1 && searchesID(req) {
		p.Bar.StepsURL = p.Links.Follow(req.Q)
	}
	w.setCursors(l, req)
	if req.Query.Order != nil {
		s.setSortedCursors(ctx, l, req, w)
	}
	switch {
	case l.Incomplete && req.Query.Order != nil:
		l.Search = &listing.Search{Onward: withLayout(p.Links.Onward(req.SortedPage, 0), req)}
	case l.Incomplete && l.Older != "" && !l.Cut && !req.Query.Ascending:
		l.Search, l.Ahead = s.search(ctx, req, w.found.Next, len(w.shown))
	}
	if len(w.found.Messages) == 0 {
		l.Empty, l.NewerIsLatest = emptyReason(req.View, *req), req.Before != "" || req.SortedPage != ""
	}
	if matched := len(w.found.Messages) > 0; matched || (l.Empty == listing.EmptyNoMatch && l.Search == nil) {
		l.Notes = offersAndHints(searchOffers(ctx, req, matched), hints(ctx, req, sources.Outcome{Matched: matched, Decided: w.found.Damaged == 0}))
	}
	l.Rewound = req.Rewound
}

// showSummary fills in what the page says about all matches: chart, facet, names and count.
func (s *Server) showSummary(ctx context.Context, p *listing.Page, req params.Request, found sources.Page) error {
	v := req.View
	sum, err := s.summaryOfPage(ctx, v, req, found)
	switch {
	case errors.Is(err, budget.ErrBusy):
		// The page asks again by itself; until then it has what costs nothing.
		sum = summary{Summary: sources.Summary{Names: v.AllNames(), Histogram: v.Traffic(omittingNoTime(req.Query))}}
		sum.Names.Complete, sum.Histogram.Complete = false, false
	case err != nil:
		return err
	}
	p.Chart, p.List.Count = chart(sum, req), sum.Total
	if p.Keys, err = namesPanel(ctx, sum, req, p.Links); err != nil {
		return err
	}
	p.Facet = p.Keys.Facets[req.Facet]
	if req.Query.Filter.MatchesAll() && sum.Total == nil {
		return nil
	}
	if sum.Total == nil || sum.Total.Matched < found.Matched {
		p.List.Count = &query.Count{Matched: found.Matched, Explain: found.Explain}
	}
	return showFilter(ctx, p, req, found)
}

// showFilter fills in the conditions of the filter, where its text was found, and what it cost.
func showFilter(ctx context.Context, p *listing.Page, req params.Request, found sources.Page) (err error) {
	if p.List.Text, _ = req.Query.Filter.Searched(); p.List.Text != "" && len(found.Messages) > 0 {
		p.List.Where, err = req.View.Locate(ctx, req.Query, p.List.Text, pageTime)
		if err != nil {
			return err
		}
	}
	if !address.IsLong(req.Q) && (p.List.Text == "" || query.InputOf(req.Q) == req.Q) {
		typed, err := query.Compile(req.Q)
		if err != nil {
			return err
		}
		p.Bar.Chips = chips(typed)
	}
	p.Bar.Explain = &found.Explain
	return nil
}

// hints leaves out those of a long filter, because each suggestion is a link that holds all of it.
func hints(ctx context.Context, req *params.Request, found sources.Outcome) sources.Hints {
	if address.IsLong(req.Q) {
		return nil
	}

	// The line above the list offers the search.
	search := (&query.Input{Typed: strings.TrimSpace(req.Q)}).AsText(time.Time{})
	var notes sources.Hints
	for _, note := range req.View.Hints(ctx, req.Query, found) {
		if !slices.Equal(note.Readings, []string{search}) {
			note.Readings = slices.DeleteFunc(slices.Clone(note.Readings), func(filter string) bool { return filter == search })
			notes = append(notes, note)
		}
	}
	return notes
}

// growing reports whether new messages can be put above a page of q.
func growing(q address.State) bool {
	return q.To.IsZero() && q.Sort.Path == "" && !q.Damaged && !q.Steps
}

// chips parts a filter into its conditions.
func chips(q *query.Filter) []listing.Chip {
	conditions := q.Conjuncts()
	var cs []listing.Chip
	for i, c := range conditions {
		rest := slices.Delete(slices.Clone(conditions), i, i+1)
		cs = append(cs, listing.Chip{Text: query.InputOf(c), Without: strings.Join(rest, " AND ")})
	}
	return cs
}

func emptyReason(v sources.View, req params.Request) listing.EmptyReason {
	switch {
	case v.Kept() == 0:
		return listing.EmptyNoMessages
	case req.SortedPage != "", req.Query.Under != nil && !v.Reaches(req.Query.Under):
		return listing.EmptyEndOfList
	}
	return listing.EmptyNoMatch
}

func contains(ms []archive.Message, one archive.Message) bool {
	return slices.ContainsFunc(ms, func(m archive.Message) bool {
		return m.Seq() == one.Seq() && m.Origin() == one.Origin()
	})
}
