package sources

import (
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// A filter that is one bare word means "has this header". Where people type into a search field, a word that
// is no header's name is a pasted id instead. The API, exports and actions never guess, so that a typo cannot
// widen a delete; they offer the search as a hint.

// FilterOrSearch returns the search() for text if that is a bare id, and else text. It is for readers that cannot know
// the header names beforehand, so only a word with a digit is an id.
func FilterOrSearch(text string) string {
	word, lone := query.Lone(text, nil)
	if !lone || !strings.ContainsAny(word, "0123456789") {
		return text
	}
	search := (&query.Input{Typed: word}).AsText(time.Time{})
	if _, err := query.Compile(word); err == nil { // it may be the name of a header all the same
		return word + " OR " + search
	}
	return search
}
