package sources

import (
	"context"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// A filter that is one bare word means "has this header". Where people type into a search field, a word that
// is no header's name is a pasted id instead. The API, exports and actions never guess, so that a typo cannot
// widen a delete; they offer the search as a hint.

// FilterOrSearch returns the search() for text if that is a bare id, and else text. It is for readers that cannot know
// the header names beforehand, so only a word with a digit is an id.
func FilterOrSearch(text string) string {
	return searchIfID(text, func(id string) string { return (&query.Input{Typed: id}).AsText(time.Time{}) })
}

// SearchForID is [FilterOrSearch], but writes the search as [query.Search] does.
func SearchForID(text string) string { return searchIfID(text, query.Search) }

func searchIfID(text string, searchFor func(id string) string) string {
	word, lone := query.Lone(text, nil)
	if !lone || !strings.ContainsAny(word, "0123456789") {
		return text
	}
	search := searchFor(word)
	if _, err := query.Compile(word); err == nil { // it may be the name of a header all the same
		return word + " OR " + search
	}
	return search
}

// SearchForID returns the filter that searches headers, properties and bodies for text, if that is [query.PlainText].
// It covers the bodies of arrivals wherever the stored messages have the text.
//
// Deprecated: The search box reads its input with [query.ReadInput], and searches with search().
func (v View) SearchForID(ctx context.Context, text string, d *fieldtable.Dialect) (filter string, ok bool) {
	if _, ok := query.PlainText(text, nil); !ok { // spares most pages the list of names
		return "", false
	}
	if text, ok = query.PlainText(text, v.Names()); !ok {
		return "", false
	}

	filter = query.Search(text)
	if v.Kept() > maxBodyProbe && v.mayBeIDInHeaders(ctx, text, d) {
		filter = query.SearchSince(text, time.Now())
	}
	if _, err := query.Compile(filter); err != nil { // it is too long
		return "", false
	}
	return filter, true
}

// maxBodyProbe is the number of stored messages up to which an id that headers have is also searched for in
// bodies. Beyond it, that would turn the answer of an index into a scan.
const maxBodyProbe = 200_000

func (v View) mayBeIDInHeaders(ctx context.Context, text string, d *fieldtable.Dialect) bool {
	inHeaders, err := query.Compile(query.Anywhere(text))
	if _, lone := query.Lone(text, nil); !lone || err != nil {
		return false
	}

	found, err := v.Run(ctx, Query{Filter: inHeaders, Dialect: d, Limit: 1})
	return err != nil || len(found.Messages) > 0 || !found.Complete
}
