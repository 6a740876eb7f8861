package sources

import (
	"context"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// A filter that is one bare word means "has this header". Where people type into a search field, a word that
// is no header's name is a pasted id instead. The API, exports and actions never guess, so that a typo cannot
// widen a delete; they offer the search as a hint.

// SearchForID returns the filter that searches headers, properties and bodies if text is a bare id, and else
// text. It is for readers that cannot know the header names beforehand, so only a word with a digit is an id.
func SearchForID(text string) string {
	word, lone := query.Lone(text, nil)
	if !lone || !strings.ContainsAny(word, "0123456789") {
		return text
	}
	search := query.Search(word)
	if _, err := query.Compile(word); err == nil { // it may be the name of a header all the same
		return word + " OR " + search
	}
	return search
}

// maxBodyProbe is the number of stored messages up to which an id that headers have is also searched for in
// bodies. Beyond it, that would turn the answer of an index into a scan.
const maxBodyProbe = 200_000

// SearchForID returns the filter that searches for text, if that is a bare word and no header's name. The
// filter has the same matches as that of the function SearchForID, but leaves out a part that adds none.
func (v View) SearchForID(ctx context.Context, text string, d *fieldtable.Dialect) (filter string, ok bool) {
	if _, lone := query.Lone(text, nil); !lone || v.Kept() == 0 {
		return "", false
	}
	word, lone := query.Lone(text, v.Names())
	if !lone {
		return "", false
	}

	probe := func(filter string) (mayMatch, undecided bool) {
		f, err := query.Compile(filter)
		if err != nil {
			return false, false
		}
		found, err := v.Run(ctx, Query{Filter: f, Dialect: d, Limit: 1, Budget: v.Budget()})
		return err != nil || len(found.Messages) > 0 || !found.Complete, found.Damaged > 0
	}

	headers := query.Anywhere(word)
	inHeaders, _ := probe(headers)
	if inHeaders && v.Kept() > maxBodyProbe {
		return headers, true
	}

	body := query.InBodyAnyCase(word)
	onlyBody := body
	if inHeaders {
		onlyBody += " AND NOT " + headers
	}
	inBodies, undecided := probe(onlyBody)
	switch {
	case !inBodies && !inHeaders && undecided: // the page must say that some bodies could not be searched
		return query.Search(word), true
	case !inBodies:
		return headers, true
	}

	if exact := query.InBody(word); exact != body && v.Kept() <= maxBodyProbe { // it is easier to read and to edit
		if inOtherCase, _ := probe(body + " AND NOT " + exact); !inOtherCase {
			body = exact
		}
	}
	if inHeaders {
		return headers + " OR " + body, true
	}
	return body, true
}
