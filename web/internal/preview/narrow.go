package preview

import (
	"slices"
	"strings"
)

// Rows count as told apart if at most one in twinShare looks like another.
const twinShare = 20

// rankForNarrowList puts those of the list's columns first that suit the place beside an open message: those that
// people can read, and among them one that tells the rows apart. A generated id only gets a place that is left over.
func (l *Layout) rankForNarrowList(s *sample) {
	if len(l.Columns) == 0 {
		return
	}

	l.moveToRank(l.byRank()[0], 0) // closes the gaps between the ranks
	if len(s.messages) > 1 {
		l.demoteObscure(s)
		l.promoteTelling(s)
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
	return l.obscurityOf(s, c) == readable && (s.narrowField(c).varies() || l.ChosenIndex(c.Path) >= 0)
}

// obscurityOf counts an id as readable if it has its place because the user asked for it.
func (l *Layout) obscurityOf(s *sample, c *Column) obscurity {
	isSearched := c.Required && !c.NarrowOnly && !slices.Contains([]string{bodyPath, checksumPath}, c.Path)
	isAsked := isSearched || l.ChosenIndex(c.Path) >= 0 || (c.Path == bodyPath && l.decodesBody)
	if isAsked && c.Rank < narrowColumns {
		return readable
	}
	return s.narrowField(c).obscurity()
}

// promoteTelling gives the second place to a readable column with many values, such as an order number.
func (l *Layout) promoteTelling(s *sample) {
	columns := l.onLaptop()
	if len(columns) <= narrowColumns {
		return
	}

	first := s.shownTexts(columns[0], narrowWidth)
	values := make([]int, len(columns))
	pairs := make([]int, len(columns))
	for i, c := range columns {
		if l.obscurityOf(s, c) == readable {
			texts := s.shownTexts(c, narrowWidth)
			pairs[i] = countDistinct(joinTexts(first, texts))
			values[i] = countDistinct(texts)
		}
	}

	// An order number repeats for each of the order's events, so the first column may help.
	most := slices.Max(pairs)
	for i, c := range columns {
		if values[i] > min(len(s.messages)/2, fewValues) && pairs[i] >= most-most/twinShare {
			l.moveToRank(c, min(c.Rank, narrowColumns-1))
			return
		}
	}
}

// moveToRank gives a column a rank, and numbers the others around it.
func (l *Layout) moveToRank(column *Column, rank int) {
	others := slices.DeleteFunc(l.byRank(), func(c *Column) bool { return c == column })
	for i, c := range slices.Insert(others, min(rank, len(others)), column) {
		c.Rank = i
	}
}

// narrowField returns the values of a column. Those of the body begin where a narrow list begins to show it.
func (s *sample) narrowField(c *Column) *field {
	if c.Path != bodyPath && c.Path != anyTypePath {
		return s.read(c.Path)
	}

	f := &field{path: c.Path, size: len(s.messages), sharedKnown: true}
	for row, cell := range s.cellsOf(c) {
		f.add(row, []byte(c.narrowText(cell.Excerpt)))
	}
	return f
}

func (c *Column) narrowText(e Excerpt) string {
	return strings.TrimPrefix(e.String()[c.Lead(e):], ellipsis)
}
