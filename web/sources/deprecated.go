package sources

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/explain"
)

// with returns the query that a filter and r stand for.
func (r Request) with(f *query.Filter) Query {
	return Query{Filter: f, Dialect: r.Dialect, given: &r}
}

// Side is some of the messages of a view: those that match, received in [From, To). Zero times are
// open. Only deprecated methods take it.
type Side struct {
	Filter   *query.Filter
	From, To time.Time
}

// query returns the query that s stands for, with the dialect of r.
func (s Side) query(r Request) Query {
	return Query{Filter: s.Filter, From: s.From, To: s.To, Dialect: r.Dialect}
}

// Request returns q in the form that the deprecated methods of View take beside q.Filter.
//
// Deprecated: pass the Query itself.
func (q *Query) Request() Request { return q.request() }

// Find returns a page of the messages that match f, newest first.
//
// Deprecated: use [View.Run].
func (v View) Find(ctx context.Context, f *query.Filter, r Request) (Page, error) {
	return v.find(ctx, f, r)
}

// Top returns the first matches of f in the order of an operand's values.
//
// Deprecated: use [View.Run] with Query.Order.
func (v View) Top(ctx context.Context, f *query.Filter, r Request, by *query.Operand, descending bool) (Page, error) {
	q := r.with(f)
	q.Order = query.Order{{By: by, Descending: descending}}
	return v.Run(ctx, q)
}

// Older returns the next older match beside m.
//
// Deprecated: use [View.Adjacent].
func (v View) Older(ctx context.Context, f *query.Filter, r Request, m archive.Message) archive.Message {
	return v.Adjacent(ctx, r.with(f), m, true)
}

// Newer returns the next newer match beside m.
//
// Deprecated: use [View.Adjacent].
func (v View) Newer(ctx context.Context, f *query.Filter, r Request, m archive.Message) archive.Message {
	return v.Adjacent(ctx, r.with(f), m, false)
}

// Newest returns the range of the newest matches.
//
// Deprecated: use [View.LastMatches].
func (v View) Newest(ctx context.Context, f *query.Filter, r Request, most int) (Range, error) {
	return v.LastMatches(ctx, r.with(f), most)
}

// Each calls do for the matches in a range.
//
// Deprecated: use [View.EachIn].
func (v View) Each(ctx context.Context, f *query.Filter, r Request, over Range, room Room, do func(archive.Message) error) error {
	return v.EachIn(ctx, r.with(f), over, room, do)
}

// Summarise counts what matches f within r.
//
// Deprecated: use [View.Summary].
func (v View) Summarise(ctx context.Context, f *query.Filter, r Request, split *query.Operand, limit time.Duration) (Summary, error) {
	return v.Summary(ctx, r.with(f), split, limit)
}

// Whereabouts counts where the matches have a text.
//
// Deprecated: use [View.Locate].
func (v View) Whereabouts(ctx context.Context, f *query.Filter, r Request, text string, limit time.Duration) ([]query.Whereabouts, error) {
	return v.Locate(ctx, r.with(f), text, limit)
}

// Arrivals is the histogram of everything within r.
//
// Deprecated: use [View.Traffic].
func (v View) Arrivals(r Request) query.Histogram { return v.Traffic(r.with(nil)) }

// Progress is how far a search has come that goes on at next.
//
// Deprecated: use [View.Searched].
func (v View) Progress(r Request, next Position) Progress { return v.Searched(r.with(nil), next) }

// Coverage is that of an answer to r that has read every stored message.
//
// Deprecated: use [View.CoverageOf].
func (v View) Coverage(r Request) Coverage { return v.CoverageOf(r.with(nil)) }

// NamesOf counts the header names of a side.
//
// Deprecated: use [View.HeaderNames].
func (v View) NamesOf(ctx context.Context, of Side, r Request, limit time.Duration) (query.Names, error) {
	return v.HeaderNames(ctx, of.query(r), limit)
}

// Kinds groups the messages of one or two sides by kind.
//
// Deprecated: use [View.KindsOf].
func (v View) Kinds(ctx context.Context, of Side, against *Side, r Request, limit time.Duration) (Kinds, error) {
	if against == nil {
		return v.KindsOf(ctx, of.query(r), nil, limit)
	}
	other := against.query(r)
	return v.KindsOf(ctx, of.query(r), &other, limit)
}

// Changes compares two sides.
//
// Deprecated: use [View.ChangesOf].
func (v View) Changes(ctx context.Context, of, against Side, r Request, limit time.Duration) (Changes, error) {
	return v.ChangesOf(ctx, of.query(r), against.query(r), limit)
}

// Deaths is who published the messages of a side and why they failed.
//
// Deprecated: use [View.DeathsOf].
func (v View) Deaths(ctx context.Context, of Side, r Request, limit time.Duration) ([]query.Facet, error) {
	return v.DeathsOf(ctx, of.query(r), limit)
}

// EventSpan returns the earliest and the latest $time.
//
// Deprecated: use [View.SpanOn].
func (v View) EventSpan(ctx context.Context, r Request, limit time.Duration) (first, last time.Time) {
	clock, _ := query.CompileOperand("$time") // a property's own name
	return v.SpanOn(ctx, Query{Dialect: r.Dialect, Clock: clock}, limit)
}

// Traits returns for each cause the header values among its explanations.
//
// Deprecated: use [View.Explain].
func (v View) Traits(ctx context.Context, q Query, found *Failures, limit time.Duration) map[query.Cause][]query.Trait {
	traits := map[query.Cause][]query.Trait{}
	if v.Explain(ctx, q, found, limit) != nil {
		return nil
	}
	for _, g := range found.Groups {
		for _, e := range slices.Concat(g.Explanations, g.InCommon()) {
			name := e.Clauses[0].Path
			if value, ok := explain.EqualValue(e); ok && name[0] != '$' {
				traits[g.Cause] = append(traits[g.Cause], query.Trait{Cause: g.Cause, Name: name, Value: value, Count: e.Count, All: e.Count})
			}
		}
	}
	return traits
}
