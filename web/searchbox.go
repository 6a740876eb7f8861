package web

import (
	"net/http"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/params"
)

// parseTyped parses a request whose q may be plain text from the search box, and returns it with the filter that
// searches for that text. Every link of the page then has the filter, so feeds, exports and actions need not guess.
func (s *Server) parseTyped(r *http.Request) (*http.Request, params.Request, error) {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return r, req, err
	}
	filter, isText := req.View.SearchForID(r.Context(), req.Q, req.Query.Dialect)
	if !isText {
		return r, req, nil
	}

	values := r.URL.Query()
	values.Set("q", filter)
	r = r.Clone(r.Context())
	r.URL.RawQuery = values.Encode()

	req, err = s.params.ParseAnyFilter(r)
	return r, req, err
}

// traceOfID returns the URL of a message's path through the sources, if an id was typed that has one.
func (s *Server) traceOfID(r *http.Request, req *params.Request) (string, error) {
	typed := strings.TrimSpace(r.URL.Query().Get("q"))
	if _, lone := query.Lone(typed, nil); !lone || req.Q == typed || query.AsTyped(req.Q) != typed || req.Steps {
		return "", nil
	}

	if story, err := s.isStory(r.Context(), *req, req.Q); !story {
		return "", err
	}
	return s.links(req).Follow(req.Q), nil
}

// listWithoutMessage returns the list's URL if a filter was typed beside an open message that it does not match.
func (s *Server) listWithoutMessage(r *http.Request, req *params.Request) string {
	if !r.URL.Query().Has("ifmatch") || req.FilterErr != nil {
		return ""
	}

	m, err := params.Message(req.View, r)
	if err == nil && req.Query.Filter.Match(m, req.DialectOf(m), new(query.Scratch)) == query.Yes {
		return ""
	}
	return s.links(req).Latest()
}
