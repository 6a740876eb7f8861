package sources

import (
	"context"
	"fmt"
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
	search := query.Anywhere(word) + " OR " + query.InBody(word)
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
	mayMatch := func(filter string) bool {
		f, err := query.Compile(filter)
		if err != nil {
			return false
		}
		found, err := v.Run(ctx, Query{Filter: f, Dialect: d, Limit: 1, Budget: v.Budget()})
		return err != nil || len(found.Messages) > 0 || !found.Complete
	}
	headers, body := query.Anywhere(word), query.InBody(word)
	switch inHeaders := mayMatch(headers); {
	case !inHeaders && mayMatch(body):
		return body, true
	case inHeaders && v.Kept() <= maxBodyProbe && mayMatch(body+" AND NOT "+headers):
		return headers + " OR " + body, true
	}
	return headers, true
}

// Hint returns what to tell a user whose query has matched nothing, or "".
func (q *Query) Hint() string {
	word, lone := query.Lone(q.written, nil)
	if !lone {
		return q.nestedHint()
	}
	return "a bare word selects the messages that have a header of that name; to search for it, use " + query.Anywhere(word)
}

// nestedHint is for a name with a dot, which is a header's whole name unless quotes make it a path.
// Whoever has quoted the whole name means that header.
func (q *Query) nestedHint() string {
	if q.Filter == nil {
		return ""
	}
	for _, key := range q.Filter.Keys() {
		table, rest, _ := strings.Cut(key, ".")
		bare := strings.Contains(q.written, key) && !strings.Contains(q.written, key+`"`) && !strings.Contains(q.written, "["+key)
		if bare && table != "" && rest != "" {
			return fmt.Sprintf("%s is the name of one header; for a field of the nested table %s, write %q.%s", key, table, table, rest)
		}
	}
	return ""
}
