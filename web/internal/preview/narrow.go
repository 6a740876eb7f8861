package preview

import (
	"cmp"
	"slices"
	"strings"
)

const (
	// Rows count as told apart if at most one in twinShare looks like another.
	twinShare = 20
	// leadEnds are the characters after which a value begins in JSON, XML and plain text.
	leadEnds = `:="'>[{, `
)

// fitNarrowList chooses the columns that fit beside an open message: first those that people can read, and among
// them one that tells the rows apart. A generated id tells all rows apart, but only gets a place that is left over.
func (l *Layout) fitNarrowList(s *sample) {
	if len(l.Columns) == 0 || len(s.messages) < 2 {
		return
	}
	l.findLead(s)

	l.demoteObscure(s)
	l.showTelling(s, readable)

	if shown := l.byRank(); len(shown) < narrowColumns || !l.deservesPlace(s, shown[narrowColumns-1]) {
		l.showTelling(s, technical)
	}
}

// demoteObscure gives the places of ids in the narrowest list to readable columns.
func (l *Layout) demoteObscure(s *sample) {
	for place := range min(narrowColumns, len(l.Columns)) {
		rest := l.byRank()[place:]
		if l.obscurityOf(s, rest[0]) == readable {
			continue
		}

		if i := slices.IndexFunc(rest, func(c *Column) bool { return l.deservesPlace(s, c) }); i > 0 {
			rest[0].Rank, rest[i].Rank = rest[i].Rank, rest[0].Rank
		}
	}
}

// deservesPlace reports whether a column is readable, and either varies or was chosen by the user.
func (l *Layout) deservesPlace(s *sample, c *Column) bool {
	return l.obscurityOf(s, c) == readable && (l.narrowField(s, c).varies() || l.ChosenIndex(c.Path) >= 0)
}

// obscurityOf counts an id as readable if it has its place because the user asked for it.
func (l *Layout) obscurityOf(s *sample, c *Column) obscurity {
	isSearched := c.Required && !c.NarrowOnly && !slices.Contains([]string{bodyPath, checksumPath}, c.Path)
	isAsked := isSearched || l.ChosenIndex(c.Path) >= 0 || (c.Path == bodyPath && l.decodesBody)
	if isAsked && c.Rank < narrowColumns {
		return readable
	}
	return l.narrowField(s, c).obscurity()
}

// showTelling makes room for the field that best tells the rows apart, of those that are at most so obscure.
// It prefers a column that the list has anyway, and else adds one that only a narrow list shows.
func (l *Layout) showTelling(s *sample, limit obscurity) {
	shown := l.byRank()
	isEligible := func(c *Column) bool { return l.obscurityOf(s, c) <= limit }
	first := l.narrowCells(s, shown[0])
	cells := make([][]string, len(shown))
	for i, c := range shown {
		if isEligible(c) {
			cells[i] = l.narrowCells(s, c)
		}
	}
	firstTelling := func(most int) int {
		return slices.IndexFunc(cells, func(column []string) bool { return tellsApart(column, first, most) })
	}
	isHiddenBody := func(i int) bool { return shown[i].Rank >= narrowColumns && shown[i].Path == bodyPath }

	if best := firstTelling(len(s.messages)); best >= 0 && !isHiddenBody(best) {
		promote(shown, best)
		return
	}

	if i := slices.IndexFunc(shown, func(c *Column) bool { return c.NarrowOnly && isEligible(c) }); i >= 0 { // of the previous page
		promote(shown, i)
		return
	}

	// Some messages may be equal, so the bar is what the best field achieves.
	spare, spareRows := s.bestSpare(l, limit)
	most := spareRows
	for _, column := range cells {
		most = max(most, countDistinct(slices.Clone(column)))
	}
	if most <= 1 {
		return
	}

	// A header such as an order number is easier to recognize than a few characters of the body.
	beatsBody := spare != nil && spare.obscurity() == readable && spareRows >= most-most/twinShare
	if best := firstTelling(most); best >= 0 && (!isHiddenBody(best) || !beatsBody) {
		promote(shown, best)
		return
	}

	makeRoom(shown)
	column := Column{Path: spare.path, Rank: narrowColumns - 1, Required: true, NarrowOnly: true}
	column.findSharedParts(s)
	l.addBeforeBody(column)
}

// tellsApart reports whether a column, with a little help from the first one, shows about the most different rows.
func tellsApart(column, first []string, most int) bool {
	pairs := make([]string, len(column))
	for i := range column {
		pairs[i] = first[i] + "\n" + column[i]
	}

	// An order number repeats for each of the order's events.
	hasManyValues := countDistinct(slices.Clone(column)) > min(most/2, fewValues)
	return hasManyValues && countDistinct(pairs) >= most-most/twinShare
}

// promote gives the i-th most important column a place in the narrowest list.
func promote(byRank []*Column, i int) {
	if byRank[i].Rank >= narrowColumns {
		makeRoom(byRank)
		byRank[i].Rank = narrowColumns - 1
	}
}

// makeRoom leaves only the most important column in the narrowest list.
func makeRoom(byRank []*Column) {
	for _, c := range byRank[1:] {
		c.Rank = max(c.Rank, narrowColumns)
	}
}

// narrowField returns the values of a column. Those of the body begin where a narrow list begins to show it.
func (l *Layout) narrowField(s *sample, c *Column) *field {
	if c.Path != bodyPath && c.Path != anyTypePath {
		return s.read(c.Path)
	}

	f := &field{path: c.Path, size: len(s.messages), sharedKnown: true}
	for row, m := range s.messages {
		f.add(row, []byte(c.narrowText(l.Cell(c, m, &s.scratch).Excerpt)))
	}
	return f
}

func (c *Column) narrowText(e Excerpt) string {
	return strings.TrimPrefix(e.String()[c.Lead(e):], ellipsis)
}

// narrowCells returns what a narrow list shows of a column in each row.
func (l *Layout) narrowCells(s *sample, c *Column) []string {
	cells := make([]string, len(s.messages))
	for i, m := range s.messages {
		excerpt := l.Cell(c, m, &s.scratch).Excerpt
		text := c.narrowText(excerpt)
		if c.KeepsEnd(excerpt) {
			cells[i] = text[max(len(text)-narrowWidth, 0):]
		} else {
			cells[i] = text[:min(len(text), narrowWidth)]
		}
	}
	return cells
}

// bestSpare returns the field without a column that tells the most rows apart, and how many.
// Among equals, an order number beats a generated id, and that beats the body's checksum.
func (s *sample) bestSpare(l *Layout, limit obscurity) (best *field, most int) {
	fields := s.tieBreakers(make(looks, len(s.messages)))
	if limit == technical {
		slices.SortStableFunc(fields, func(a, b *field) int { return cmp.Compare(a.obscurity(), b.obscurity()) })
		fields = append(fields, s.checksums())
	} else {
		// All values decide, or an amount would replace the order number whenever the newest one is small.
		slices.SortFunc(fields, func(a, b *field) int {
			return cmp.Or(cmp.Compare(a.tier, b.tier), cmp.Compare(longest(a.values), longest(b.values)), cmp.Compare(a.path, b.path))
		})
	}

	for _, f := range fields {
		blank := min(f.size-f.rows, 1) // an empty cell differs from the others too
		if len(f.values)+blank <= most || l.has(f.path) || f.obscurity() > limit {
			continue
		}
		if n := countDistinct(f.visible(narrowWidth, f.keepsEnd())) + blank; n > most+most/twinShare {
			best, most = f, n
		}
	}
	return best, most
}

// findLead finds how all bodies begin, such as {"order":", which would fill a narrow column.
func (l *Layout) findLead(s *sample) {
	i := slices.IndexFunc(l.Columns, func(c Column) bool { return c.Path == bodyPath })
	if i < 0 {
		return
	}

	var bodies []string
	for _, m := range s.messages {
		if text := l.Cell(&l.Columns[i], m, &s.scratch).Excerpt.String(); text != "" {
			bodies = append(bodies, text)
		}
	}

	if countDistinct(slices.Clone(bodies)) > 1 {
		l.Columns[i].lead = newSharedPart(throughLast(commonPrefix(bodies), leadEnds))
	}
}

// Lead returns how many bytes at the start of an excerpt a narrow list hides.
func (c *Column) Lead(e Excerpt) int {
	n := c.lead.length
	if n == 0 || e.Match != "" {
		return 0
	}

	if text := e.String(); n < len(text) && c.lead.matches([]byte(text[:n])) {
		return n
	}
	return 0
}
