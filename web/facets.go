package web

import (
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/params"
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
}

// countFacets counts each open name under the rest of the filter. They share the limit, so that each has some values.
func (sum *summary) countFacets(ctx context.Context, req *params.Request, limit time.Duration) error {
	open := req.OpenFacets()
	if len(open) == 0 {
		return nil
	}

	choices := query.ReadChoices(req.Q)
	sum.facets = map[string]*listing.Facet{}
	deadline := time.Now().Add(limit)
	var operands []string

	for i, name := range open {
		operand, err := query.CompileOperand(name)
		if wrong, ok := errors.AsType[*query.Error](err); ok {
			sum.facets[name] = &listing.Facet{Facet: query.Facet{Operand: name}, Error: wrong}
			continue
		}
		operands = append(operands, operand.String())

		rest, err := restOf(req, choices.Without(operand.String()))
		if err != nil {
			return err
		}
		share := max(time.Until(deadline)/time.Duration(len(open)-i), limit/time.Duration(len(open)))
		counted, options, err := req.View.Options(ctx, rest, operand, choices, share)
		if err != nil {
			return err
		}
		sum.facets[name] = &listing.Facet{Facet: counted, Options: &options, Kept: req.View.Kept()}
	}

	if filter := choices.Without(operands...); filter != choices.Without() {
		return sum.listNames(ctx, req, filter, limit/2)
	}
	return nil
}

func (sum *summary) listNames(ctx context.Context, req *params.Request, filter string, limit time.Duration) error {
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

// isComplete reports whether nothing that the live feed would send has timed out.
func (sum *summary) isComplete() bool {
	for _, f := range sum.facets {
		if f.InPart() {
			return false
		}
	}
	return sum.Histogram.Complete
}
