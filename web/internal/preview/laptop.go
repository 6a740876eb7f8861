package preview

import (
	"slices"

	"github.com/headerglass/headerglass/views/listwidth"
)

// keptBody is how few pixels a new filter's column may leave the body before it displaces another column.
const keptBody = 128

// fitLaptop hides columns until no short value is cut in a window of 1280 pixels. Ids that would be cut go first.
func (l *Layout) fitLaptop(s *sample) {
	wholeWidth := func(c *Column) int { return c.Width }
	for _, c := range l.hidable() {
		isLongID := c.Width > listwidth.ShortSteps && s.read(c.Path).obscurity() != readable
		if isLongID && l.spareWith(listwidth.GoodBody, wholeWidth) < 0 && !l.tellsRowsApart(s, c) {
			c.Size = listwidth.Wide
		}
	}

	for _, c := range l.hidable() {
		if l.spare(listwidth.GoodBody) < 0 && c.Rank >= narrowColumns && !l.tellsRowsApart(s, c) {
			c.Size = listwidth.Wide
		}
	}

	shown := l.onLaptop()
	l.cutLongest(shown)
	l.widen(shown)
}

// displace hides the least important column whose place is enough for one that a filter has added.
func (l *Layout) displace(s *sample) {
	missing := -l.spare(keptBody)
	if missing <= 0 {
		return
	}

	var best *Column
	for _, c := range l.hidable() {
		if (best == nil || c.LaptopWidth > best.LaptopWidth) && !l.tellsRowsApart(s, c) {
			best = c
		}
		if best != nil && listwidth.Laptop.Pixels(best.LaptopWidth) >= missing {
			break
		}
	}

	if best != nil {
		best.Size = listwidth.Wide
		best.isDisplaced = true
	}
}

// restoreDisplaced brings back the columns that have room again.
func (l *Layout) restoreDisplaced() {
	for _, c := range l.byRank() {
		if c.isDisplaced && l.spare(keptBody) >= listwidth.Laptop.Pixels(c.LaptopWidth) {
			c.Size = listwidth.Laptop
			c.isDisplaced = false
		}
	}
}

// onLaptop returns the columns that a window of 1280 pixels shows, the most important first.
func (l *Layout) onLaptop() []*Column {
	return slices.DeleteFunc(l.byRank(), func(c *Column) bool { return c.NarrowOnly || c.Size > listwidth.Laptop })
}

// hidable returns those of them that nobody has asked for, the least important first.
func (l *Layout) hidable() []*Column {
	columns := slices.DeleteFunc(l.onLaptop(), func(c *Column) bool {
		isAsked := (c.Required && c.Path != checksumPath) || c.Filtered || c.Path == l.request.SortedBy || l.ChosenIndex(c.Path) >= 0
		return isAsked || c.Path == failureMessagePath || c.Path == failureTypePath
	})

	slices.Reverse(columns)
	return columns
}

// tellsRowsApart reports whether more rows would look alike on a laptop without a column.
func (l *Layout) tellsRowsApart(s *sample, column *Column) bool {
	letters := func(c *Column) int {
		if c.Path == bodyPath {
			return minBodyWidth
		}
		return c.LaptopWidth * listwidth.StepLetters
	}

	with := l.onLaptop()
	without := slices.DeleteFunc(slices.Clone(with), func(c *Column) bool { return c == column })
	return s.countLooks(without, letters) < s.countLooks(with, letters)
}

// spare returns the pixels that are left on a laptop if the body, where there is one, gets so many.
func (l *Layout) spare(body int) int {
	return l.spareWith(body, func(c *Column) int { return c.LaptopWidth })
}

func (l *Layout) spareWith(body int, stepsOf func(*Column) int) int {
	room := l.request.Page.Room(listwidth.Laptop)
	for _, c := range l.onLaptop() {
		if c.Path == bodyPath {
			room -= body
		} else {
			room -= listwidth.Laptop.Pixels(stepsOf(c))
		}
	}
	return room
}

// cutLongest cuts long values further, where no column could be hidden, unless the list would scroll sideways anyway.
func (l *Layout) cutLongest(columns []*Column) {
	narrowest := func(c *Column) int {
		if slices.Contains(columns, c) {
			return c.cutTo(listwidth.MinCutSteps)
		}
		return c.LaptopWidth
	}
	if l.spareWith(listwidth.MinBody, narrowest) < 0 {
		return
	}

	for limit := exceptionSteps; limit >= listwidth.MinCutSteps && l.spare(listwidth.GoodBody) < 0; limit-- {
		for _, c := range columns {
			c.LaptopWidth = min(c.LaptopWidth, c.cutTo(limit))
		}
	}
}

// widen shares the spare room among the columns whose values are cut, a step at a time.
func (l *Layout) widen(columns []*Column) {
	step := listwidth.Laptop.Pixels(1) - listwidth.Laptop.Pixels(0)
	spare := l.spare(listwidth.GoodBody)

	for limit := 1; limit <= listwidth.MaxSteps; limit++ {
		for _, c := range columns {
			if c.LaptopWidth < min(c.Width, limit) && spare >= step {
				c.LaptopWidth++
				spare -= step
			}
		}
	}
}
