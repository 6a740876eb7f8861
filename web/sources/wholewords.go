package sources

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	// mostAhead is how many matches a text may have to count as an id. An ordinary search finds a frequent
	// one soon enough.
	mostAhead = 20
	// aheadBudget is how long they are looked for, and hurriedBudget how long the first page then searches.
	aheadBudget   = 100 * time.Millisecond
	hurriedBudget = 2 * time.Millisecond
)

// WholeWords returns matches below a position, nil for the end, that a search has not reached yet. They are those in
// which the index of a history has the text of anywhere() as whole words, newest first. Only a scan finds the
// text inside longer words, so there may be others. It returns nil for any other query.
func (v View) WholeWords(ctx context.Context, q Query, under Position) []archive.Message {
	indexed := func(s archive.Snapshot) bool { return s.Columns().Indexed() }
	if q.Filter == nil || q.Order != nil || q.Ascending || !q.Filter.WholeWordsFirst() || !slices.ContainsFunc(v.snaps, indexed) {
		return nil
	}
	r := q.request()
	r.WholeWords = true
	r.Under = under
	r.Limit = mostAhead + 1
	r.Budget = aheadBudget
	r.IncludeDamaged = false

	// Of a search that includes bodies, only the headers are looked up ahead.
	text, _ := q.Filter.Searched()
	inHeaders, err := query.Compile(query.Anywhere(text))
	if err != nil {
		return nil
	}
	p, err := v.look(ctx, inHeaders, r)
	if err != nil || len(p.Messages) > mostAhead {
		return nil
	}
	return p.Messages
}
