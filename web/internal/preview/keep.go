package preview

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/listwidth"
)

// origin says why a list has a column.
type origin int

const (
	fromMessages    origin = iota
	fromFirstFilter        // the other columns were chosen among the matches of that filter
	fromLaterFilter
	fromHidden // a laptop shows it only while it is filtered
)

// Keep returns the encoded columns of the previous page, with those that the user or the filter has added or removed since.
// The request must have a Page.
//
// Choosing anew would move the columns under the pointer, because another order, page or value has other messages:
// the first rows of a list sorted by tenant all have the same tenant.
func Keep(r Request, previous []string, messages []archive.Message) *Layout {
	l := decode(r, previous)
	keys := l.filterKeys()
	if !l.suitsFilter(keys) {
		return Choose(r, messages)
	}

	s := newSample(l, messages)
	isRearranged := l.dropUnchosen()
	l.dropUnfiltered(keys)
	if l.filterDigest != l.digestFilter() && l.isMostlyBlank(messages) {
		return Choose(r, messages)
	}

	l.measureKept(s, messages, len(keys) > 0)
	l.restoreDisplaced()

	for _, o := range r.Chosen {
		isRearranged = l.insert(s, messages, Column{Path: o.String()}, 0) || isRearranged
	}
	for _, path := range keys {
		l.showFiltered(s, messages, path)
	}
	if l.needsColumn(r.SortedBy) {
		isRearranged = l.insert(s, messages, Column{Path: r.SortedBy, Required: true}, 0) || isRearranged
	}

	if isRearranged {
		l.rankForNarrowList(s)
		l.breakNarrowTies(s)
	}
	l.assignSizes()
	return l
}

// filterKeys returns the filter's fields that get a column.
func (l *Layout) filterKeys() []string {
	keys := slices.DeleteFunc(l.highlighter.Operands(), func(path string) bool { return !mayBeColumn(path) })
	return keys[:min(len(keys), maxFilterColumns)]
}

// suitsFilter reports whether the columns are worth keeping. Those of the one message that had an id would not suit
// the whole queue, and a search for a text may find messages of any kind.
func (l *Layout) suitsFilter(keys []string) bool {
	lacksRoute := l.request.Traffic != nil && !l.has(reachedPath)
	if len(l.Columns) == 0 || lacksRoute || l.searchDigest != l.digestSearches() {
		return false
	}
	return !slices.ContainsFunc(l.Columns, func(c Column) bool {
		return c.origin == fromFirstFilter && c.Filtered && !slices.Contains(keys, c.Path)
	})
}

// isMostlyBlank reports whether a filter has matches, and at least half of the automatic columns are blank in all of them.
// Those were chosen for another kind of message.
func (l *Layout) isMostlyBlank(messages []archive.Message) bool {
	var scratch query.Scratch
	var automatic, blank int
	for _, c := range l.byRank() {
		if c.Required || c.Filtered || c.Size == listwidth.Never || l.ChosenIndex(c.Path) >= 0 {
			continue
		}

		automatic++
		if !slices.ContainsFunc(messages, func(m archive.Message) bool { return l.Cell(c, m, &scratch).Set }) {
			blank++
		}
	}

	// One blank column beside a filled one is no reason to move the others.
	isWorthMoving := blank > 1 || (blank == 1 && automatic == 1)
	return l.digestFilter() != "" && len(messages) > 0 && isWorthMoving && 2*blank >= automatic
}

// digestFilter is "" without a filter.
func (l *Layout) digestFilter() string {
	if l.request.Filter == nil || l.request.Filter.MatchesAll() {
		return ""
	}
	return l.digest([]byte(l.request.Filter.String()))
}

// digestSearches identifies the filter's conditions that look for a text anywhere or in the body. It is "" if there are none.
func (l *Layout) digestSearches() string {
	searches := func(h *query.Highlighter) bool { return h.Searches() || slices.Contains(h.Operands(), bodyPath) }
	if !searches(l.highlighter) {
		return ""
	}

	var conditions []string
	for _, text := range l.request.Filter.Conjuncts() {
		if condition, err := query.Compile(text); err == nil && searches(condition.Highlighter()) {
			conditions = append(conditions, condition.String())
		}
	}
	return l.digest([]byte(strings.Join(conditions, "\n")))
}

// dropUnchosen ends the automatic choice once the user has made one. It reports whether a column has gone.
func (l *Layout) dropUnchosen() bool {
	before := len(l.Columns)
	if len(l.request.Chosen) > 0 {
		l.Columns = slices.DeleteFunc(l.Columns, func(c Column) bool { return !c.Required && !c.Filtered && l.ChosenIndex(c.Path) < 0 })
	}
	return len(l.Columns) < before
}

// dropUnfiltered removes the columns that only an earlier filter needed.
func (l *Layout) dropUnfiltered(keys []string) {
	l.Columns = slices.DeleteFunc(l.Columns, func(c Column) bool {
		isForFilter := c.origin == fromLaterFilter || (c.Filtered && len(l.request.Chosen) > 0 && !l.isRouteColumn(c.Path))
		return isForFilter && !slices.Contains(keys, c.Path) && c.Path != l.request.SortedBy && l.ChosenIndex(c.Path) < 0
	})

	for i := range l.Columns {
		c := &l.Columns[i]
		c.Filtered = slices.Contains(keys, c.Path)
		if c.origin == fromHidden && !c.Filtered && l.ChosenIndex(c.Path) < 0 {
			c.origin = fromMessages
			c.Size = listwidth.Wide
		}
	}
}

// measureKept widens the columns for this page's values. While the user goes through the values of a filter, a long
// value gets no more than a short one would. It gets nothing left of the sort key, whose heading must stay under the pointer.
func (l *Layout) measureKept(s *sample, messages []archive.Message, isFiltered bool) {
	sortKey := slices.IndexFunc(l.Columns, func(c Column) bool { return c.Path == l.request.SortedBy })

	var growing []*Column
	for i := range l.Columns {
		c := &l.Columns[i]
		needed := l.measure(s, c, messages, isFiltered || l.request.Page.OffersValues)
		if isFiltered {
			needed = min(needed, listwidth.ShortSteps)
		}
		if needed > c.Width && i >= sortKey {
			c.Width = needed
			growing = append(growing, c)
		}
	}
	l.widen(growing)
}

// showFiltered gives a field of the filter a column, for which one other column may have to go.
// A narrow list keeps its columns, because they tell the rows apart and this one does not.
func (l *Layout) showFiltered(s *sample, messages []archive.Message, path string) {
	column := Column{Path: path, Required: true, Filtered: true, origin: fromLaterFilter}
	if l.insert(s, messages, column, narrowColumns) {
		l.displace(s)
	}
}

// insert puts a column before the body, or reveals it if it is hidden. It reports false if a laptop shows it already.
func (l *Layout) insert(s *sample, messages []archive.Message, column Column, rank int) bool {
	c := l.column(column.Path)
	switch {
	case c == nil:
		before := len(l.Columns)
		l.addBeforeBody(column)
		if c = l.column(column.Path); c == nil || len(l.Columns) == before { // another spelling of its path
			return false
		}

		c.findSharedParts(l.sampleFor(s, c))
		l.measure(s, c, messages, c.Filtered || l.request.Page.OffersValues)
	case c.NarrowOnly:
		c.NarrowOnly = false
		c.Required = column.Required
		c.origin = column.origin
		rank = min(rank, c.Rank)
	case c.Size > listwidth.Laptop:
		c.isDisplaced = false
		if column.Filtered {
			c.origin = fromHidden
		}
	default:
		return false
	}

	c.Size = listwidth.Laptop
	l.moveToRank(c, rank)
	if !c.Filtered {
		l.cutLongest([]*Column{c})
	}
	l.widen([]*Column{c})
	return true
}

// sampleFor returns the messages that decide what a column leaves out. The matches of a filter may all have one value.
func (l *Layout) sampleFor(s *sample, c *Column) *sample {
	if !c.Filtered {
		return s
	}
	return newSample(l, slices.Concat(s.messages[:min(len(s.messages), SampleSize/2)], s.others()))
}
