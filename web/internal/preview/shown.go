package preview

import (
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// cellsOf returns the sample's cells in a column, whose shared parts must have been found.
func (s *sample) cellsOf(c *Column) []Cell {
	if cells, ok := s.cells[c.Path]; ok {
		return cells
	}

	cells := make([]Cell, len(s.messages))
	for i, m := range s.messages {
		cells[i] = s.layout.Cell(c, m, &s.scratch)
	}

	s.cells[c.Path] = cells
	return cells
}

// shownTexts returns what so many letters show of a column in each row.
func (s *sample) shownTexts(c *Column, letters int) []string {
	texts := make([]string, len(s.messages))
	for i, cell := range s.cellsOf(c) {
		text := c.narrowText(cell.Excerpt)
		if c.KeepsEnd(cell.Excerpt) {
			texts[i] = text[max(len(text)-letters, 0):]
		} else {
			texts[i] = text[:min(len(text), letters)]
		}
	}
	return texts
}

func joinTexts(left, right []string) []string {
	joined := make([]string, len(left))
	for i := range left {
		joined[i] = left[i] + "\n" + right[i]
	}
	return joined
}

// countLooks returns how many different rows a page shows with its times and some columns.
func (s *sample) countLooks(columns []*Column, letters func(*Column) int) int {
	if s.times == nil {
		for _, m := range s.messages {
			s.times = append(s.times, strconv.FormatInt(s.layout.request.Page.TimeOf(m), 10))
		}
	}

	rows := slices.Clone(s.times)
	if s.ignoresTimes {
		clear(rows)
	}
	if countDistinct(slices.Clone(rows)) == len(rows) {
		return len(rows)
	}

	for _, c := range columns {
		rows = joinTexts(rows, s.shownTexts(c, letters(c)))
	}
	return countDistinct(rows)
}

// others returns [Page.Others]. That is a query, so it runs once at most, and not for a list without rows.
func (s *sample) others() []archive.Message {
	if !s.hasOthers && len(s.messages) > 0 {
		s.otherMessages = s.layout.request.Page.Others()
		s.hasOthers = true
	}
	return s.otherMessages
}
