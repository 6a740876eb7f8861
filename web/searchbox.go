package web

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/searchbox"
	"github.com/headerglass/headerglass/web/sources"
)

// parseTyped parses a request whose q may be a text, and returns it with the filter that q stands for.
func (s *Server) parseTyped(r *http.Request) (*http.Request, params.Request, error) {
	if values := r.URL.Query(); values.Has("typed") && values.Has("click") {
		return s.parseClicksAfterTyped(r, values)
	}

	req, err := s.params.ParseAnyFilter(r)
	if err != nil || req.Q == "" {
		return r, req, err
	}

	values := r.URL.Query()
	reading := readInput(r.Context(), &req, values)
	if reading.Filter != req.Q {
		values.Del("filter")
		values.Del("and")
		values.Set("q", reading.Filter)
		r = r.Clone(r.Context())
		r.URL.RawQuery = values.Encode()
		req, err = s.params.ParseAnyFilter(r)
	}

	req.AlsoText = reading.AlsoText
	return r, req, err
}

// parseClicksAfterTyped applies clicks to the filter that the box's input stands for. They come in one request if the
// user ticks before the list of that input is shown.
func (s *Server) parseClicksAfterTyped(r *http.Request, values url.Values) (*http.Request, params.Request, error) {
	typed := maps.Clone(values)
	typed.Del("click")
	r = r.Clone(r.Context())
	r.URL.RawQuery = typed.Encode()
	r, req, err := s.parseTyped(r)
	if err != nil {
		return r, req, err
	}

	for _, name := range [...]string{"typed", "was", "filter", "and"} {
		values.Del(name)
	}
	values.Set("q", req.Q)
	r.URL.RawQuery = values.Encode()
	req, err = s.params.ParseAnyFilter(r)
	return r, req, err
}

func boxOf(req *params.Request) searchbox.Box {
	return searchbox.Box{View: req.View, Dialect: req.Query.Dialect}
}

// searchOffers returns the filters that a text in the search box may have meant.
func searchOffers(ctx context.Context, req *params.Request, matched bool) sources.Hints {
	box := boxOf(req)
	offers := box.Offers(ctx, req.Q, matched)
	if address.IsLong(req.Q) {
		return offers
	}
	return append(offers, box.TimeOffers(ctx, req.Q, req.ClockPath(), req.Location(), matched)...)
}

// selectionHints are those of the list, for a page that sums its messages up.
func selectionHints(ctx context.Context, req *params.Request, matched uint64) sources.Hints {
	if req.Q == "" && req.From.IsZero() && req.To.IsZero() {
		return nil
	}
	return hints(ctx, req, sources.Outcome{Matched: matched > 0, Decided: true})
}

// offersAndHints leaves out an offer that a hint makes too, because the hint says more.
func offersAndHints(offers, hints sources.Hints) sources.Hints {
	for _, hint := range hints {
		offers = slices.DeleteFunc(offers, func(offer query.Note) bool {
			if len(offer.Readings) != 1 {
				return false
			}

			// A hint has the canonical spelling, such as version = 2.4.0 for version = "2.4.0".
			offered, err := query.Compile(offer.Readings[0])
			return err == nil && slices.Contains(hint.Readings, offered.String())
		})
	}
	return append(offers, hints...)
}

func readInput(ctx context.Context, req *params.Request, values url.Values) searchbox.Reading {
	box := boxOf(req)
	switch values.Get("typed") {
	case address.TypedText:
		return searchbox.Reading{Filter: box.Text(ctx, req.Q)}
	case address.TypedFilter:
		return searchbox.Reading{Filter: cmp.Or(box.Filter(ctx, req.Q), req.Q)}
	case address.TypedAny:
		return box.Typed(ctx, req.Q, values.Get("was"))
	}
	return searchbox.Reading{Filter: box.Linked(ctx, req.Q, req.FilterErr == nil)}
}

// urlOfFilter returns the URL that has the filter in place of the search box's input, or "" if r is the right one.
// Input with two readings keeps its URL, from which the page knows to offer the other.
func urlOfFilter(r *http.Request, req *params.Request) string {
	values := r.URL.Query()
	if !values.Has("typed") || values.Has("click") || req.AlsoText {
		return ""
	}

	for _, name := range [...]string{"typed", "was", "filter", "and", "q"} {
		values.Del(name)
	}
	if start := values.Get("last"); start != "" {
		values.Del("last")
		values.Del("to")
		values.Set("from", start)
	}
	maps.DeleteFunc(values, func(_ string, given []string) bool { return given[0] == "" })

	if req.Q != "" {
		values.Set("q", boxOf(req).Shortest(req.Q))
	} else if len(values) == 0 {
		values.Set("view", "list") // the bare URL may lead to Failures
	}
	return "?" + values.Encode()
}

// redirect leaves a URL that has only a query as it is. http.Redirect would resolve it against the parent of the path.
func redirect(w http.ResponseWriter, to string) {
	w.Header().Set("Location", to)
	w.WriteHeader(http.StatusSeeOther)
}

// otherReading says how the search box's input was understood, if it can be understood the other way too.
func otherReading(ctx context.Context, req *params.Request) listing.Reading {
	if req.Q == "" || req.FilterErr != nil || req.Steps {
		return listing.Unambiguous
	}
	if req.AlsoText {
		return listing.ReadAsFilter
	}

	typed := query.InputOf(req.Q)
	if typed == req.Q {
		in := query.ReadInput(typed, req.View.Names())
		if (in.Known || searchbox.IsComparison(typed)) && !searchbox.HasUnknownWord(&in) {
			return listing.Unambiguous
		}
		return listing.ReadAsUnknownFilter
	}

	asFilter, err := query.Compile(typed)
	switch written, _ := query.Compile(req.Q); {
	case err != nil || asFilter.MatchesAll() || !boxOf(req).MatchesAsFilter(ctx, req.Q):
		return listing.Unambiguous
	case searchbox.IsSearch(written):
		return listing.ReadAsText
	}
	return listing.ReadWithWordsAsText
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
	return s.links(req).Newest()
}
