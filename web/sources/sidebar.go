package sources

import (
	"cmp"
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// Browse returns what the sidebar shows of an operand; see [query.Parts.Browse]. A timeout shows in the facet.
func (v View) Browse(
	ctx context.Context, q Query, of *query.Operand, choices query.Choices, want query.Browsing, limit time.Duration,
) (query.Facet, query.Options, error) {
	return v.options(ctx, q, limit, func(ctx context.Context, p query.Parts) (query.Facet, query.Options, error) {
		return p.Browse(ctx, of, choices, want)
	})
}

// BrowseBody returns the outermost fields of JSON bodies; see [query.Parts.BrowseBody]. A timeout shows in the facet.
func (v View) BrowseBody(
	ctx context.Context, q Query, choices query.Choices, want query.Browsing, limit time.Duration,
) (query.Facet, query.Options, error) {
	return v.options(ctx, q, limit, func(ctx context.Context, p query.Parts) (query.Facet, query.Options, error) {
		return p.BrowseBody(ctx, choices, want)
	})
}

// FindFields returns the nested and body fields with a text in their name; see [query.Parts.FindFields]. A timeout shows
// in the result.
func (v View) FindFields(ctx context.Context, q Query, text string, limit time.Duration) (query.FoundFields, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return query.FoundFields{}, err
	}
	defer end()

	filter := cmp.Or(q.Filter, v.set.all)
	if narrowed, err := query.Compile(query.Conjoin(filter.String(), query.Mentioning(text))); err == nil { // unless that is too long
		filter = narrowed
	}

	found, err := v.parts(filter, q.whole()).FindFields(ctx, text)
	if timedOutOrNil(err) {
		err = nil
	}
	return found, err
}

// Options returns the checkboxes of an operand; see [query.Parts.Options]. A timeout shows in the facet.
func (v View) Options(
	ctx context.Context, q Query, of *query.Operand, choices query.Choices, limit time.Duration,
) (query.Facet, query.Options, error) {
	return v.options(ctx, q, limit, func(ctx context.Context, p query.Parts) (query.Facet, query.Options, error) {
		return p.Options(ctx, of, choices)
	})
}

func (v View) options(
	ctx context.Context, q Query, limit time.Duration, count func(context.Context, query.Parts) (query.Facet, query.Options, error),
) (query.Facet, query.Options, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return query.Facet{}, query.Options{}, err
	}
	defer end()

	f, options, err := count(ctx, v.parts(q.Filter, q.whole()))
	if timedOutOrNil(err) {
		err = nil
	}
	return f, options, err
}
