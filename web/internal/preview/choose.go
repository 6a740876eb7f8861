package preview

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

const (
	maxFilterColumns = 4
	// maxColumns and maxWidth, in characters, leave room for the body on a laptop's screen.
	maxColumns = 5
	maxWidth   = 88
	// fewColumns is the number up to which weak candidates fill the list.
	fewColumns = 3
	// narrowColumns fit beside an open message.
	narrowColumns = 2
	// wideOnly is the first rank that only a wide terminal has room for.
	wideOnly = 5
	// maxPathBytes keeps the URL of the live feed short.
	maxPathBytes = 300
)

// The importance of a column, from which its Rank follows.
const (
	rankAsked = iota
	rankDistinguishing
	rankRedundant
	rankBody
	rankWeak
	rankRareTie // tells only a few rows apart
)

// Choose returns the columns for messages: the filter's keys, what tells the messages apart, and a text body.
func Choose(r Request, messages []archive.Message) *Layout {
	l := newLayout(r)
	s := newSample(l, messages)
	bodyPrefix := newSharedPart(s.sharedByBodies())
	body := s.summarizeBodies(bodyPrefix)

	l.addFilterKeys(s)
	l.addSearchResult(s)
	l.addChosen()
	l.addRoute()

	onlyConstants := false
	if len(r.Chosen) == 0 {
		candidates := s.candidates()
		varying := slices.DeleteFunc(slices.Clone(candidates), func(f *field) bool { return !f.varies() })
		onlyConstants = len(varying) == 0 && !body.varies
		if !onlyConstants {
			candidates = varying
		}
		l.addDistinguishing(s, candidates)
		l.addException(s)
	}
	l.addSortKey()

	// A page shows equal bodies too, or a second message would take the column away. An export's columns must not change.
	showsEqual := onlyConstants || r.Page != nil
	if body.matched {
		l.add(Column{Path: bodyPath, Required: true, prefix: bodyPrefix})
	} else if body.varies || (body.isText && showsEqual) || len(messages) == 0 {
		l.add(Column{Path: bodyPath, Required: true, Rank: rankBody, prefix: bodyPrefix})
	}
	if len(r.Chosen) == 0 {
		l.breakTies(s)
	}
	if len(l.Columns) == 0 {
		l.add(Column{Path: routingKeyPath, Required: true})
	}

	for i := range l.Columns {
		l.Columns[i].findSharedParts(s)
	}
	l.numberRanks(s, body)
	if r.Page != nil {
		l.searchDigest = l.digestSearches()
		l.fitPage(s, messages)
	}
	return l
}

// addException shows what a list of failures has failed with, even if that tells no rows apart.
func (l *Layout) addException(s *sample) {
	if l.request.Page == nil || 2*s.read(failureReasonPath).rows <= len(s.messages) {
		return
	}

	for _, path := range []string{failureMessagePath, failureTypePath} {
		if s.read(path).rows > 0 {
			l.add(Column{Path: path, Rank: rankWeak})
			return
		}
	}
}

func (l *Layout) addSortKey() {
	if l.needsColumn(l.request.SortedBy) {
		l.addBeforeBody(Column{Path: l.request.SortedBy, Required: true})
	}
}

// needsColumn reports whether a path is not shown anyway.
func (l *Layout) needsColumn(path string) bool { return mayBeColumn(path) && l.ChosenIndex(path) < 0 }

func mayBeColumn(path string) bool {
	shown := []string{"", bodyPath, "$received", "$time", "$source", "$headers", "$failure.cause", "$left", "$no_time", "$time_is_first"}
	return len(path) <= maxPathBytes && !slices.Contains(shown, path)
}

// addFilterKeys leaves out a field that no row has, unless a click on one of its values may come next.
func (l *Layout) addFilterKeys(s *sample) {
	expectsValues := len(s.messages) == 0 || (l.request.Page != nil && l.request.Page.OffersValues)
	keys := l.filterKeys()

	for _, path := range l.highlighter.Operands() {
		if len(l.Columns) == maxFilterColumns {
			return
		}
		if l.needsColumn(path) && (expectsValues || s.read(path).exists) {
			l.add(Column{Path: path, Required: true, Filtered: slices.Contains(keys, path), origin: fromFirstFilter})
		}
	}
}

// addSearchResult adds the field that has the searched text or, if that differs by message, the column of matches.
func (l *Layout) addSearchResult(s *sample) {
	if !l.highlighter.Searches() {
		return
	}

	var paths []string
	for _, m := range s.messages {
		path := l.highlighter.Locate(m, l.request.DialectOf(m), &s.scratch)
		if path != "" && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}

	if len(paths) > 1 || len(s.messages) == 0 {
		l.add(Column{Path: matchPath, Required: true, origin: fromFirstFilter})
	} else if len(paths) == 1 && l.needsColumn(paths[0]) {
		l.add(Column{Path: paths[0], Required: true, origin: fromFirstFilter})
	}
}

// addChosen ranks the last column first, so that a narrow list shows what the user has just added.
func (l *Layout) addChosen() {
	for i, o := range l.request.Chosen {
		rank := rankDistinguishing
		if i == len(l.request.Chosen)-1 {
			rank = rankAsked
		}
		l.add(Column{Path: o.String(), Rank: rank})
	}
}

func (l *Layout) addDistinguishing(s *sample, candidates []*field) {
	if len(s.messages) == 0 {
		l.add(Column{Path: routingKeyPath, Rank: rankDistinguishing})
	}

	var shown []*field
	width := 0
	for _, c := range l.Columns {
		shown = append(shown, s.read(c.Path))
		width += s.read(c.Path).width()
	}

	for _, f := range candidates {
		if len(shown) >= maxColumns || (len(shown) >= fewColumns && f.tier >= tierUnique) {
			return
		}
		isTooWide := width+f.width() > maxWidth && f.path != failureMessagePath // nothing says more of a dead letter
		if l.has(f.path) || isTooWide || slices.ContainsFunc(shown, f.readsLike) {
			continue
		}

		l.add(Column{Path: f.path, Rank: rankBeside(shown, f)})
		shown = append(shown, f)
		width += f.width()
	}
}

// rankBeside says how much f adds to the columns before it. A routing key usually restates the type.
func rankBeside(shown []*field, f *field) int {
	showsType := slices.ContainsFunc(shown, func(other *field) bool { return namesType(other.name) && other.rows >= f.rows })

	switch {
	case f.tier >= tierSparse:
		return rankWeak
	case slices.ContainsFunc(shown, f.repeats) || (showsType && f.path == routingKeyPath):
		return rankRedundant
	}
	return rankDistinguishing
}

func (c *Column) findSharedParts(s *sample) {
	if c.Path == bodyPath || c.Path == reachedPath {
		return
	}

	f := s.read(c.Path)
	prefix, suffix := f.shared()
	c.prefix, c.suffix = newSharedPart(prefix), newSharedPart(suffix)
	c.keepsEnd = f.keepsEnd()
}

// byRank returns the columns, the most important first.
func (l *Layout) byRank() []*Column {
	columns := make([]*Column, len(l.Columns))
	for i := range l.Columns {
		columns[i] = &l.Columns[i]
	}

	slices.SortStableFunc(columns, func(a, b *Column) int { return cmp.Compare(a.Rank, b.Rank) })
	return columns
}

// numberRanks gives each column a rank of its own. What a narrow list keeps is never a constant if something else varies.
func (l *Layout) numberRanks(s *sample, body bodySummary) {
	byRank := l.byRank()
	tellsApart := func(c *Column) bool {
		if c.Path == bodyPath {
			return body.varies || body.matched
		}
		return c.Path == matchPath || l.isRouteColumn(c.Path) || l.ChosenIndex(c.Path) >= 0 || s.read(c.Path).varies()
	}
	for place := range min(narrowColumns, len(byRank)) {
		if i := slices.IndexFunc(byRank[place:], tellsApart); i > 0 {
			c := byRank[place+i]
			byRank = slices.Insert(slices.Delete(byRank, place+i, place+i+1), place, c)
		}
	}

	for rank, c := range byRank {
		if c.Rank == rankRareTie && rank > fewColumns {
			rank += wideOnly // it would squeeze every row for the sake of a few
		}
		c.Rank = rank
	}
}
