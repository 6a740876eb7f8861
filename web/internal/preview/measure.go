package preview

import (
	"slices"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listwidth"
)

// extent is how wide some cells of a column are, in letters.
type extent struct {
	longest, longestShort, whole int
	tags                         []byte
}

func (e *extent) add(column *Column, c *Cell) {
	if (c.Set || c.Removed) && c.IsHeader() && !slices.Contains(e.tags, c.Value.Tag()) {
		e.tags = append(e.tags, c.Value.Tag())
	}

	text := c.Excerpt.String()
	letters := kit.Width(text)
	isShort := utf8.RuneCountInString(text) <= shortValue
	if showsTime(column, c) {
		letters = listwidth.TimeLetters
		isShort = true
	} else {
		e.whole = max(e.whole, letters, kit.Width(string(c.Text)))
	}
	if c.More != "" {
		letters += len(" ") + kit.Width(c.More)
	}

	e.longest = max(e.longest, letters)
	if isShort {
		e.longestShort = max(e.longestShort, letters)
	}
}

func showsTime(column *Column, c *Cell) bool {
	_, isTimestamp := c.Value.Timestamp()
	return c.Set && (isTimestamp || slices.Contains([]string{"$received", "$time", "$sent", "$failure.time", "$timestamp"}, column.Path))
}

// steps returns the width for so many letters of the cells, with their badges.
func (e *extent) steps(letters, limit int) int {
	if len(e.tags) > 1 {
		letters += listwidth.BadgeLetters
	}
	return listwidth.Steps(letters, limit)
}

// measure gives a new column its widths. One that has them grows only as far as its short values need.
// It returns the width that all values need.
//
// The rows of one tenant say little about the width of the next. So a column also reserves room for the other
// messages, once, as soon as a click can bring them.
func (l *Layout) measure(s *sample, c *Column, messages []archive.Message, reserves bool) (needed int) {
	if c.Path == bodyPath && c.WholeWidth > 0 {
		return 0
	}

	e := extent{tags: slices.Clone(c.Tags)}
	sampled := s.cellsOf(c)
	for i := range sampled {
		e.add(c, &sampled[i])
	}
	if c.Path == bodyPath {
		c.WholeWidth = e.steps(e.whole, listwidth.MaxWholeSteps)
		return 0
	}

	rest := messages[len(sampled):]
	if reserves && !c.hasReserve && c.Path != matchPath && c.Path != checksumPath {
		rest = slices.Concat(rest, s.others())
		c.hasReserve = s.hasOthers
	}
	for _, m := range rest {
		cell := l.Cell(c, m, &s.scratch)
		e.add(c, &cell)
	}

	limit := listwidth.MaxAutomaticSteps
	if l.ChosenIndex(c.Path) >= 0 {
		limit = listwidth.MaxSteps
	}
	c.leastWidth = max(c.leastWidth, e.steps(e.longestShort, listwidth.MaxSteps), l.leastRouteSteps(c.Path))
	needed = max(e.steps(e.longest, limit), min(l.request.Page.HeadingSteps(c.Path), limit), c.leastWidth)

	if c.Width == 0 {
		c.Width = needed
		c.WholeWidth = e.steps(e.whole, listwidth.MaxWholeSteps)
		c.LaptopWidth = c.cutTo(usefulSteps(c.Path))
	}
	c.Width = max(c.Width, c.leastWidth)
	c.LaptopWidth = max(c.LaptopWidth, c.leastWidth)
	return needed
}

// exceptionSteps is wider than other long values get, because many exceptions begin alike.
const exceptionSteps = 7

// usefulSteps is how much of a long value is worth another column's place.
func usefulSteps(path string) int {
	if path == failureMessagePath || path == matchPath {
		return exceptionSteps
	}
	return listwidth.ShortSteps
}

// cutTo returns the width of a column whose long values are cut to so many steps.
func (c *Column) cutTo(steps int) int { return max(min(c.Width, steps), c.leastWidth) }
