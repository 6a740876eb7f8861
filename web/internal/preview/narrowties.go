package preview

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/views/listwidth"
)

// leadEnds are the characters after which a value begins in JSON, XML and plain text.
const leadEnds = `:="'>[{, `

// breakNarrowTies changes the narrowest list only if its rows look alike, times included, as those of a burst do.
// Its second place then goes to what tells them apart, which may be a field that the list has no column for.
func (l *Layout) breakNarrowTies(s *sample) {
	// A column that is too wide for the second place takes the first, and may then need a partner itself.
	for _, limit := range []obscurity{readable, readable, technical} {
		shown := l.narrowest()

		// Nobody recognizes a message by an id. While one has a place, only the other columns count, and not even times.
		telling := slices.DeleteFunc(slices.Clone(shown), func(c *Column) bool { return l.obscurityAfterLead(s, *c) > limit })
		s.ignoresTimes = len(telling) < len(shown)
		looks := l.countNarrowLooks(s, telling)
		if rows := len(s.messages); len(shown) == 0 || looks >= rows-rows/twinShare {
			break
		}
		if limit > readable && len(shown) == narrowColumns && l.deservesPlace(s, shown[narrowColumns-1]) {
			break // an id only gets a place that is left over
		}

		if best := l.bestTieBreaker(s, shown[0], looks, limit); best != nil {
			l.showInNarrowest(*best)
		}
	}

	s.ignoresTimes = false
	l.Columns = slices.DeleteFunc(l.Columns, func(c Column) bool { return c.NarrowOnly && c.Rank >= narrowColumns })
}

// obscurityAfterLead judges bodies by the part in which they differ.
func (l *Layout) obscurityAfterLead(s *sample, c Column) obscurity {
	if c.Path == bodyPath {
		c.lead = s.leadOf(&c)
	}
	return l.obscurityOf(s, &c)
}

// countNarrowLooks returns how many different rows the narrowest list shows with some columns.
func (l *Layout) countNarrowLooks(s *sample, columns []*Column) int {
	room, long := l.roomForLong(columns, listwidth.Narrowest)
	return s.countLooks(columns, func(c *Column) int {
		if c.isLong() {
			return listwidth.Narrowest.Letters(room / len(long))
		}
		return shortValue
	})
}

// bestTieBreaker returns the first column that tells about the most rows apart, or nil if that is no more than looks.
func (l *Layout) bestTieBreaker(s *sample, first *Column, looks int, limit obscurity) *Column {
	candidates := l.tieBreakerColumns(s, limit)
	counts := make([]int, len(candidates))
	most := looks
	for i := range candidates {
		shown := []*Column{first, &candidates[i]}
		if len(l.request.Chosen) == 0 && !l.fits(shown, listwidth.Narrowest) {
			shown = shown[1:]
		}

		counts[i] = l.countNarrowLooks(s, shown)
		most = max(most, counts[i])
	}

	for i, count := range counts {
		if count >= most-most/twinShare && count > looks {
			return &candidates[i]
		}
	}
	return nil
}

// tieBreakerColumns returns copies of the columns that are at most so obscure, in the order of preference.
// A header such as an order number is easier to recognize than a few characters of the body.
func (l *Layout) tieBreakerColumns(s *sample, limit obscurity) (columns []Column) {
	for _, c := range l.byRank() {
		if c.Path != bodyPath && c.Rank > 0 && l.obscurityOf(s, c) <= limit {
			columns = append(columns, *c)
		}
	}

	if f := s.bestSpare(l, limit); f != nil {
		var spare Layout
		spare.add(Column{Path: f.path, Required: true, NarrowOnly: true})
		for _, c := range spare.Columns {
			c.findSharedParts(s)
			l.measure(s, &c, s.messages, false)
			columns = append(columns, c)
		}
	}

	if body := l.column(bodyPath); body != nil {
		c := *body
		c.lead = s.leadOf(body)
		if l.obscurityOf(s, &c) <= limit {
			columns = append(columns, c)
		}
	}
	return columns
}

// showInNarrowest gives a column the second place, or the first if the two do not fit.
func (l *Layout) showInNarrowest(column Column) {
	if column.Size > listwidth.Laptop {
		column.Size = listwidth.Laptop
		column.NarrowOnly = true
		column.Required = true
		column.isDisplaced = false
	}

	l.addBeforeBody(column)
	c := l.column(column.Path)
	*c = column
	l.moveToRank(c, narrowColumns-1)
	if !slices.Contains(l.narrowest(), c) {
		l.moveToRank(c, 0)
	}
}

// bestSpare returns the field without a column that tells the most rows apart.
// Among equals, an order number beats a generated id, and that beats the number of a message whose body differs.
func (s *sample) bestSpare(l *Layout, limit obscurity) (best *field) {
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

	most := 0
	for _, f := range fields {
		blank := min(f.size-f.rows, 1) // an empty cell differs from the others too
		if len(f.values)+blank <= most || l.has(f.path) || f.obscurity() > limit {
			continue
		}
		if n := countDistinct(f.visible(narrowWidth, f.keepsEnd())) + blank; n > most+most/twinShare {
			best, most = f, n
		}
	}
	if best != nil && best.path == checksumPath { // people can read and quote a number
		return s.read("$seq")
	}
	return best
}

// leadOf returns how all bodies begin, such as {"order":", which would fill a narrow column.
func (s *sample) leadOf(body *Column) sharedPart {
	var bodies []string
	for _, cell := range s.cellsOf(body) {
		if text := cell.Excerpt.String(); text != "" {
			bodies = append(bodies, text)
		}
	}

	if countDistinct(slices.Clone(bodies)) <= 1 {
		return sharedPart{}
	}
	return newSharedPart(throughLast(commonPrefix(bodies), leadEnds))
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
