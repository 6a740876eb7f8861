package preview

import (
	"cmp"
	"slices"
	"strings"
)

const (
	// tellingWidth is how many characters a column beside an open message shows at least.
	tellingWidth = 11
	// Rows count as told apart if at most one in twinShare looks like another.
	twinShare = 20
	// leadEnds are the characters after which a value begins in JSON, XML and plain text.
	leadEnds = `:="'>[{, `
)

// fitNarrowList makes sure that one of the columns that fit beside an open message tells the rows apart.
// It prefers a column that the list has anyway, and else adds one that only a narrow list shows.
func (l *Layout) fitNarrowList(s *sample) {
	if len(l.Columns) == 0 || len(s.messages) < 2 {
		return
	}
	l.findLead(s)

	shown := l.byRank()
	cells := make([][]string, len(shown))
	for i, c := range shown {
		cells[i] = l.narrowCells(s, c)
	}
	firstTelling := func(most int) int {
		return slices.IndexFunc(cells, func(column []string) bool { return tellsApart(column, cells[0], most) })
	}

	best := firstTelling(len(s.messages))
	if best >= 0 && (shown[best].Rank < narrowColumns || shown[best].Path != bodyPath) {
		promote(shown, best)
		return
	}

	if i := slices.IndexFunc(shown, func(c *Column) bool { return c.NarrowOnly }); i >= 0 { // of the previous page
		promote(shown, i)
		return
	}

	// Some messages may be equal, so the bar is what the best field achieves.
	spare, spareRows := s.bestSpare(l)
	most := spareRows
	for _, column := range cells {
		most = max(most, countDistinct(slices.Clone(column)))
	}

	// A header such as an order number is easier to recognize than a few characters of the body.
	best = firstTelling(most)
	isReadable := spare != nil && obscurity(spare) == 0 && spareRows >= most-most/twinShare
	if best >= 0 && (shown[best].Rank < narrowColumns || shown[best].Path != bodyPath || !isReadable) {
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
	return 2*countDistinct(slices.Clone(column)) > most && countDistinct(pairs) >= most-most/twinShare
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

// narrowCells returns what a narrow list shows of a column in each row.
func (l *Layout) narrowCells(s *sample, c *Column) []string {
	cells := make([]string, len(s.messages))
	for i, m := range s.messages {
		excerpt := l.Cell(c, m, &s.scratch).Excerpt
		text := strings.TrimPrefix(excerpt.String()[c.Lead(excerpt):], ellipsis)
		if c.KeepsEnd(excerpt) {
			cells[i] = text[max(len(text)-tellingWidth, 0):]
		} else {
			cells[i] = text[:min(len(text), tellingWidth)]
		}
	}
	return cells
}

// bestSpare returns the field without a column that tells the most rows apart, and how many.
// Among equals, an order number beats a generated id, and that beats the body's checksum.
func (s *sample) bestSpare(l *Layout) (best *field, most int) {
	fields := s.tieBreakers(make(looks, len(s.messages)))
	slices.SortStableFunc(fields, func(a, b *field) int { return cmp.Compare(obscurity(a), obscurity(b)) })

	for _, f := range append(fields, s.checksums()) {
		if len(f.values) <= most || l.has(f.path) {
			continue
		}
		if n := countDistinct(f.visible(tellingWidth, f.keepsEnd())); n > most+most/twinShare {
			best, most = f, n
		}
	}
	return best, most
}

// obscurity is 0 for a field by which people recognize a message.
func obscurity(f *field) int {
	switch {
	case f.tier == tierPlumbing || f.path == checksumPath:
		return 2
	case isOpaque(f.values[0]):
		return 1
	}
	return 0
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
