package preview

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Keep returns the encoded columns of the previous page, with those that the user has added or removed since.
//
// Choosing anew would move the columns under the pointer, because another order or page has other messages:
// the first rows of a list sorted by tenant all have the same tenant.
func Keep(r Request, previous []string, messages []archive.Message) *Layout {
	l := decode(r, previous)
	kept := len(l.Columns)
	if len(r.Chosen) > 0 {
		l.Columns = slices.DeleteFunc(l.Columns, func(c Column) bool { return !c.Required && l.ChosenIndex(c.Path) < 0 })
	}
	changed := len(l.Columns) < kept

	s := newSample(l, messages)
	for _, o := range r.Chosen {
		changed = l.insert(s, Column{Path: o.String()}) || changed
	}
	if l.needsColumn(r.SortedBy) {
		changed = l.insert(s, Column{Path: r.SortedBy, Required: true}) || changed
	}

	if changed {
		for rank, c := range l.byRank()[:min(narrowColumns, len(l.Columns))] {
			c.Rank = rank
		}
		l.fitNarrowList(s)
	}
	return l
}

// insert puts a column before the body and ranks it first, so that a narrow list shows it too.
// It reports false if the list has the column already.
func (l *Layout) insert(s *sample, c Column) bool {
	if i := slices.IndexFunc(l.Columns, func(shown Column) bool { return shown.Path == c.Path }); i >= 0 {
		if shown := &l.Columns[i]; shown.NarrowOnly {
			shown.NarrowOnly = false
			shown.Required = c.Required
		}
		return false
	}

	before := len(l.Columns)
	c.Rank = -1
	c.findSharedParts(s)
	l.addBeforeBody(c)
	if len(l.Columns) == before { // another spelling of its path
		return false
	}

	for i := range l.Columns {
		if column := &l.Columns[i]; column.Rank < narrowColumns {
			column.Rank++
		}
	}
	return true
}
