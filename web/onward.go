package web

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// search is how far a search has come that found less than a page before its time was over; rows is
// how many the page has now. The keys are of matches that the index knows further back.
func (s *Server) search(ctx context.Context, req *params.Request, next sources.Position, rows int) (*listing.Search, []address.Key) {
	p := req.View.Searched(req.Query, next)
	var ahead []address.Key
	for _, m := range req.View.WholeWords(ctx, req.Query, next) {
		ahead = append(ahead, params.Key(req.View, m))
	}
	return &listing.Search{
		Looked: p.Looked, All: p.All, Back: p.Back,
		Onward: withLayout(s.links(req).Onward(req.CursorBelow(next), rows), req),
	}, ahead
}

// withLayout adds the page's columns to a URL that has a query string, so that further rows fit under its headings.
func withLayout(link string, req *params.Request) string {
	if len(req.Telling) == 0 {
		return link
	}
	return link + "&" + url.Values{"telling": req.Telling, "layout": {params.LayoutToken(req.Telling)}}.Encode()
}

// onward is what a search has found since the page asked last.
type onward struct {
	Rows  string `json:"rows"`
	Older string `json:"older"` // how far it has come, or where the next page is
	// Anew: the rows take the place of those that the page has.
	Anew bool `json:"anew,omitempty"`
	// Empty stands in the place of rows where the search is over and there are none.
	Empty string `json:"empty,omitempty"`
}

// serveOnward goes on with the search of a page, for as long as one page may take. Where messages
// are put in order, all of them are looked at anew, for longer.
func (s *Server) serveOnward(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}
	hideLeft(&req)
	have, err := strconv.ParseUint(r.URL.Query().Get(address.RowsOfPage), 10, 16)
	if err != nil && r.URL.Query().Has(address.RowsOfPage) {
		return params.Invalid(address.RowsOfPage, "The parameter "+address.RowsOfPage+" is not a valid number of rows.")
	}
	req.DropAfter()
	req.Query.Limit = max(req.Query.Limit-int(have), 1)
	if req.Query.Order != nil {
		req.Query.Budget = summaryTime
	}
	from := req.Query.Under
	if from == nil {
		from = req.View.End()
	}
	found, err := req.View.Run(r.Context(), req.Query)
	if err != nil {
		return err
	}
	p := listing.Page{Frame: s.frame(&req), Bar: listing.QueryBar{Query: req.Q}}
	page := fitting{view: req.View, gaps: p.Broker.Gaps, links: p.Links, list: listing.List{Sourced: req.Together, Checkboxes: s.mayAct(r)}}
	shown, rows, err := page.fit(r.Context(), found.Messages, req, layoutOf(r.Context(), &req, page.frame, found.Messages))
	if err != nil {
		return err
	}
	p.List = listing.List{
		Rows: rows, Total: p.Broker.Kept.Messages, Sourced: req.Together, Empty: listing.EmptyNoMatch,
	}
	switch {
	case req.Query.Order != nil:
		p.List.Incomplete = !found.Complete
		s.setSortedCursors(r.Context(), &p.List, &req, &listWindow{found: found, shown: shown})
	case len(shown) < len(found.Messages):
		p.List.Older = besideLast(req.CursorBelow(req.View.Lowest(shown, from)), req.View, shown)
	case found.Next != nil:
		p.List.Older = besideLast(req.CursorBelow(found.Next), req.View, shown)
		if len(shown) < req.Query.Limit {
			p.List.Search, p.List.Ahead = s.search(r.Context(), &req, found.Next, int(have)+len(shown))
		}
	case have == 0 && len(shown) == 0:
		p.List.Notes = hints(r.Context(), &req, sources.Outcome{})
	}
	answer := onward{Anew: req.Query.Order != nil}
	var buf bytes.Buffer
	err = listing.LiveRows(p.List, p.Links).Render(r.Context(), &buf)
	answer.Rows = buf.String()
	buf.Reset()
	err = errors.Join(err, listing.Older(p.List, p.Links).Render(r.Context(), &buf))
	answer.Older = buf.String()
	if len(rows) == 0 && p.List.Older == "" {
		buf.Reset()
		err = errors.Join(err, listing.Empty(p).Render(r.Context(), &buf))
		answer.Empty = buf.String()
	}
	if err != nil {
		return err
	}
	return api.Write(w, answer)
}
