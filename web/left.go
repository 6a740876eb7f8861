package web

import (
	"net/http"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// serveLeft tells an open list which of its rows have left their queue since they were rendered.
func (s *Server) serveLeft(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}

	left := []string{}
	for row := range strings.SplitSeq(r.URL.Query().Get("rows"), ",") {
		key, ok := address.ParseKey(row)
		if !ok {
			return params.Invalid("rows", "The parameter rows is not a list of message numbers.")
		}

		m, err := req.View.Get(sources.Key{Source: key.Source, Seq: key.Seq})
		if err == nil && m.Left() {
			left = append(left, row)
		}
	}

	var mark strings.Builder
	if err := kit.LeftMark().Render(r.Context(), &mark); err != nil {
		return err
	}
	return api.Write(w, map[string]any{"rows": left, "mark": mark.String()})
}

// withoutLeft narrows a filter to the messages that are still in their queue, unless the request asks for others too.
func withoutLeft(req *params.Request, f *query.Filter) (_ *query.Filter, narrowed bool) {
	if req.Left || req.View.Status().Left == 0 || slices.Contains(f.Properties(), "$left") {
		return f, false
	}

	inQueue, err := query.Compile(query.Conjoin(f.String(), sources.InQueue))
	if err != nil { // it has become too long
		return f, false
	}
	return inQueue, true
}

// hideLeft applies withoutLeft to the list on a page. The API does not call it.
func hideLeft(req *params.Request) {
	if req.FilterErr != nil {
		return
	}

	if inQueue, narrowed := withoutLeft(req, req.Query.Filter); narrowed && !asksForPast(req) {
		req.Query.Filter = inQueue
		req.HidesLeft = true
	}
}

// countAsListed makes a request, and further queries for its page, leave out what its list does. A query may be nil.
func countAsListed(req *params.Request, queries ...*sources.Query) (err error) {
	hidesLeft := !asksForPast(req)
	hideLeft(req)

	for _, q := range queries {
		if q == nil {
			continue
		}
		if req.Source == "" {
			if q.Filter, err = req.View.CountingOnce(q.Filter); err != nil {
				return err
			}
		}
		if hidesLeft {
			q.Filter, _ = withoutLeft(req, q.Filter)
		}
	}
	return nil
}

// asksForPast reports whether a list is about what has passed through a queue: a message trace, a search for a text,
// or the traffic of a work queue.
func asksForPast(req *params.Request) bool {
	_, searches := req.Query.Filter.Searched()
	return searches || showsTraffic(req)
}

// showsTraffic is asksForPast whatever the filter is.
func showsTraffic(req *params.Request) bool {
	status := req.View.Status()
	return req.Steps || ((status.CopiesQueue() || status.OnlySamples()) && !req.View.Backlog().Failed)
}
