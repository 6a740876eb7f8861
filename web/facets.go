package web

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
	"github.com/headerglass/headerglass/web/sources"
)

// summary is everything that a page counts beside its rows.
type summary struct {
	sources.Summary

	// facets has the values of each open name, by its spelling in the URL. It lacks those that had no query slot.
	facets map[string]*listing.Facet
	// listed are the names under the filter without the open choices, or nil if it has none. They keep the sidebar
	// still while the user chooses.
	listed *query.Names
	// body has the outermost fields of bodies. It is nil while their section is closed.
	body *listing.Facet
	// found has the nested and body fields for the sidebar's Find. It is nil if they were not looked for.
	found *query.FoundFields
}

// countFacets counts each open name under the rest of the filter. They share the limit, so that each has some values.
func (sum *summary) countFacets(ctx context.Context, req *params.Request, limit time.Duration) error {
	open := req.OpenFacets()
	if len(open) == 0 {
		return nil
	}

	sum.facets = map[string]*listing.Facet{}
	deadline := time.Now().Add(limit)

	for i, name := range open {
		share := max(time.Until(deadline)/time.Duration(len(open)-i), limit/time.Duration(len(open)))
		facet, err := countFacet(ctx, req, name, share)
		if err != nil {
			return err
		}
		sum.facets[name] = facet
	}
	return sum.listNames(ctx, req, limit/2)
}

// countFacet counts one open name. If no filter could have that name, the facet says why.
func countFacet(ctx context.Context, req *params.Request, name string, limit time.Duration) (*listing.Facet, error) {
	operand, err := query.CompileOperand(name)
	if wrong, ok := errors.AsType[*query.Error](err); ok {
		return &listing.Facet{Facet: query.Facet{Operand: name}, Error: wrong}, nil
	}

	choices := query.ReadChoices(req.Q)
	rest, err := restOf(req, choices.Cleared(operand.String()))
	if err != nil {
		return nil, err
	}

	counted, options, err := req.View.Browse(ctx, rest, operand, choices, browsingOf(req, name), limit)
	if err != nil {
		return nil, err
	}

	facet := &listing.Facet{Facet: counted, Options: &options, Kept: req.View.Kept(), Shorten: preview.Shortener(operand)}
	if counted.Unreadable > 0 && counted.Complete && operand.IsBodyField() {
		err = countNotJSON(ctx, req, rest, facet, limit)
	}
	return facet, err
}

// countNotJSON tells the bodies that are not JSON from the others in which the facet's field cannot be read.
func countNotJSON(ctx context.Context, req *params.Request, rest sources.Query, facet *listing.Facet, limit time.Duration) (err error) {
	condition := query.NotJSON(facet.Operand)
	if rest.Filter, err = query.Compile(query.Conjoin(rest.Filter.String(), condition)); err != nil {
		return nil //nolint:nilerr // the filter is at the limit of its length, so no link could hold it
	}

	count, _, err := req.View.Count(ctx, rest, limit)
	facet.Complete = count.Complete
	facet.NotJSON = min(count.Matched, facet.Unreadable)
	facet.NotJSONFilter = query.Conjoin(query.ReadChoices(req.Q).Cleared(facet.Operand), condition)
	return err
}

// browsingOf returns which values and fields of an open name the URL asks for.
func browsingOf(req *params.Request, name string) query.Browsing {
	want := query.Browsing{Open: req.OpenFacets()}
	if name == req.Among.Facet {
		want.Search = strings.TrimSpace(req.Among.Text)
		want.Top = req.Among.Top
	}
	return want
}

// listNames sets listed, if the filter chooses among the values of an open name.
func (sum *summary) listNames(ctx context.Context, req *params.Request, limit time.Duration) error {
	var operands []string
	for _, name := range req.OpenFacets() {
		if operand, err := query.CompileOperand(name); err == nil {
			operands = append(operands, operand.String())
		}
	}
	if len(operands) == 0 {
		return nil
	}

	choices := query.ReadChoices(req.Q)
	filter := choices.Cleared(operands...)
	if filter == choices.Cleared() {
		return nil
	}

	rest, err := restOf(req, filter)
	if err != nil {
		return err
	}

	names := req.View.AllNames()
	if !rest.Filter.MatchesAll() || !rest.From.IsZero() || !rest.To.IsZero() {
		names, err = req.View.HeaderNames(ctx, rest, limit)
	}
	if err == nil && names.Complete {
		sum.listed = &names
	}
	if errors.Is(err, budget.ErrBusy) { // the names of the matches will do
		return nil
	}
	return err
}

// restOf returns the query that a click in the sidebar narrows. After that click, it is no longer only a search.
func restOf(req *params.Request, filter string) (sources.Query, error) {
	rest, err := req.Under(filter)
	if err == nil && !showsTraffic(req) {
		rest.Filter, _ = withoutLeft(req, rest.Filter)
	}
	return rest, err
}

// urlAfterClicks returns the URL that has the resulting filter in place of clicks, or "" if r has none. A long filter
// gets its key, because proxies refuse a long redirect.
func urlAfterClicks(r *http.Request, req *params.Request) string {
	values := r.URL.Query()
	if !values.Has("click") {
		return ""
	}

	for _, name := range [...]string{"click", "min", "max", "typed", "was", "q", "filter", "and", "before", "after", "damaged"} {
		values.Del(name)
	}
	switch {
	case address.IsLong(req.Q) && len(req.Q) <= query.MaxSource:
		values.Set("filter", address.FilterKey(req.Q))
	case req.Q != "":
		values.Set("q", req.Q)
	case len(values) == 0:
		values.Set("view", "list") // the bare URL may lead to Failures
	}
	return "?" + values.Encode()
}
