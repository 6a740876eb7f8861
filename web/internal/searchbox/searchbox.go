// Package searchbox decides whether what was typed into the search box is a filter or a text.
//
// Input that names no stored header and no property is text, if it is no valid filter or occurs in a stored message.
// An unknown word that stands alone is text too. The same goes for each condition within AND and OR.
//
// The result is always a filter, which every link of the page then carries. So saved views, the API, exports and
// actions never guess, and a plan has the messages of the list.
package searchbox

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// quickProbe is how long a text is looked for if that only decides whether a link is offered.
	quickProbe = 50 * time.Millisecond

	// manyMessages is the number of stored messages from which an id that headers have is not searched for in the
	// stored bodies. That would turn the answer of an index into a scan.
	manyMessages = 200_000
)

// Box reads input beside the messages of a view.
type Box struct {
	View sources.View
	// Dialect is nil for each source's own.
	Dialect *fieldtable.Dialect
}

// Reading is how input was understood.
type Reading struct {
	// Filter is invalid if the input is a mistyped filter.
	Filter string
	// AlsoText is set for a filter on known names whose own text may occur in a stored message.
	AlsoText bool
}

// Typed reads what was just sent from the box of a page whose filter is was. Input that has not changed keeps its meaning.
func (b Box) Typed(ctx context.Context, typed, was string) Reading {
	if typed != was && typed == query.InputOf(was) {
		return Reading{Filter: was}
	}

	names := b.View.Names()
	in := query.ReadInput(typed, names)
	if in.Typed == "" {
		return Reading{}
	}
	if in.IsOneWord && typed != was {
		return Reading{Filter: b.asText(ctx, &in)}
	}

	composed := query.ReadInput(b.withPhrases(ctx, in.Typed, names), names)
	switch {
	case composed.Err != nil && in.Known:
		return Reading{Filter: b.textUnlessMistyped(ctx, &in)}
	case composed.Err != nil:
		return Reading{Filter: b.asText(ctx, &in)}
	}

	staysFilter := in.Err == nil && (in.Known || typed == was)
	budget := b.View.Budget()
	if staysFilter {
		budget = quickProbe
	}

	occurs, certain := b.occurs(ctx, in.AsText(time.Time{}), budget)

	// Among many messages the quick probe never ends, which is no reason to doubt a plain comparison.
	isPlain := staysFilter && IsComparison(typed)
	alsoText := occurs || (!certain && !isPlain)

	switch {
	case occurs && !staysFilter:
		return Reading{Filter: b.asText(ctx, &in)}
	case typed == was:
		return Reading{Filter: was, AlsoText: alsoText}
	}
	return Reading{Filter: b.asFilter(ctx, &composed), AlsoText: alsoText}
}

// Linked reads the q of a URL. A valid filter stays as it is, because links and bookmarks must keep their meaning.
// The exception is one unknown word, which pages have always searched for.
func (b Box) Linked(ctx context.Context, q string, isValid bool) string {
	if _, mayBeLone := query.Lone(q, nil); isValid && !mayBeLone { // spares most pages the list of names
		return q
	}

	names := b.View.Names()
	if _, isLone := query.Lone(q, names); isValid && !isLone {
		return q
	}

	in := query.ReadInput(q, names)
	if in.Err == nil && len(in.Words) > 0 { // such as 4711 OR 4712
		return b.asFilter(ctx, &in)
	}
	return b.textUnlessMistyped(ctx, &in)
}

// Shortest returns the text of a search if Linked is sure to read it as that search, and else the filter.
func (b Box) Shortest(filter string) string {
	names := b.View.Names()
	in := query.ReadInput(query.InputOf(filter), names)

	// A word without a digit may be the name of a header by the time that the page is loaded again.
	_, isLone := query.Lone(in.Typed, names)
	isID := isLone && strings.ContainsAny(in.Typed, "0123456789")
	if in.Typed != filter && (isID || (in.Err != nil && !looksLikeFilter(in.Typed) && in.AsText(time.Time{}) == filter)) {
		return in.Typed
	}
	return filter
}

// Text returns the search for what the box shows of a filter. Of a filter such as "ORD-1 OR ORD-2" that does not occur
// as a whole, it searches for the words.
func (b Box) Text(ctx context.Context, filter string) string {
	names := b.View.Names()
	in := query.ReadInput(query.InputOf(filter), names)
	if in.Typed != strings.TrimSpace(filter) {
		return b.asText(ctx, &in)
	}

	composed := query.ReadInput(b.withPhrases(ctx, in.Typed, names), names)
	if composed.Err != nil || (composed.Typed == in.Typed && !HasUnknownWord(&in)) {
		return b.asText(ctx, &in)
	}

	if occurs, _ := b.occurs(ctx, in.AsText(time.Time{}), b.View.Budget()); occurs {
		return b.asText(ctx, &in)
	}
	return b.asFilter(ctx, &composed)
}

// HasUnknownWord reports whether the input asks for a header that no stored message has, by a word within AND or OR.
func HasUnknownWord(in *query.Input) bool {
	return slices.ContainsFunc(in.Words, func(word query.LoneWord) bool { return !word.Negated })
}

// Filter returns what the box shows of a search, read as a filter. It returns "" if that is invalid.
func (b Box) Filter(ctx context.Context, search string) string {
	in := query.ReadInput(query.InputOf(search), b.View.Names())

	filter := in.Typed
	if parsed, err := query.Compile(search); err == nil && IsSearch(parsed) {
		filter = b.asFilter(ctx, &in)
	}

	parsed, err := query.Compile(filter)
	if err != nil || filter == search {
		return ""
	}
	if _, isLone := query.Lone(filter, nil); isLone { // Linked would search for it
		return "EXISTS(" + parsed.String() + ")"
	}
	return filter
}

// MatchesAsFilter reports whether [Box.Filter] would find a stored message. If that takes too long to tell, it reports
// whether the filter names anything that they have.
func (b Box) MatchesAsFilter(ctx context.Context, search string) bool {
	filter := b.Filter(ctx, search)
	if filter == "" {
		return false
	}

	occurs, certain := b.occurs(ctx, filter, quickProbe)
	return occurs || (!certain && query.ReadInput(filter, b.View.Names()).Known)
}

// IsSearch reports whether a filter is nothing but the search for one text.
func IsSearch(filter *query.Filter) bool {
	_, searches := filter.Searched()
	return searches
}

func looksLikeFilter(typed string) bool {
	return strings.ContainsAny(typed, "=<>") || strings.HasPrefix(typed, "$")
}

// textUnlessMistyped keeps a broken comparison that occurs in no message, so that the page shows its error.
func (b Box) textUnlessMistyped(ctx context.Context, in *query.Input) string {
	if !looksLikeFilter(in.Typed) {
		return b.asText(ctx, in)
	}

	if occurs, _ := b.occurs(ctx, in.AsText(time.Time{}), b.View.Budget()); occurs {
		return b.asText(ctx, in)
	}
	return in.Typed
}

func (b Box) asText(ctx context.Context, in *query.Input) string {
	search := in.AsText(time.Time{})
	if _, err := query.Compile(search); err != nil { // it is too long, which the page then says
		return in.Typed
	}

	if _, isID := query.Lone(in.Typed, nil); isID && b.View.Kept() > manyMessages {
		if occurs, certain := b.occurs(ctx, query.Anywhere(in.Typed), 0); occurs || !certain {
			return in.AsText(time.Now())
		}
	}
	return search
}

// asFilter searches for the lone words. Under NOT it does so only for a word that occurs, since "NOT x-death" is about
// a header even before the first message has it.
func (b Box) asFilter(ctx context.Context, in *query.Input) string {
	return in.AsFilter(func(word query.LoneWord) bool {
		if !word.Negated || !word.MayBeName {
			return true
		}

		alone := query.Input{Typed: word.Text}
		occurs, _ := b.occurs(ctx, alone.AsText(time.Time{}), b.View.Budget())
		return occurs
	})
}

// occurs reports whether a stored message matches. certain is false if not all could be searched within the budget.
func (b Box) occurs(ctx context.Context, filter string, budget time.Duration) (occurs, certain bool) {
	compiled, err := query.Compile(filter)
	if err != nil {
		return false, true
	}

	found, err := b.View.Run(ctx, sources.Query{Filter: compiled, Dialect: b.Dialect, Limit: 1, Budget: budget})
	occurs = len(found.Messages) > 0
	return occurs, occurs || (err == nil && found.Complete)
}
