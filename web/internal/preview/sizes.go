package preview

import "github.com/headerglass/headerglass/views/listwidth"

// assignSizes says from which size of the list each column is shown. A wider list never has fewer.
func (l *Layout) assignSizes() {
	columns := l.byRank()
	for _, c := range columns {
		c.Size = max(c.Size, listwidth.Laptop)
	}

	shown := l.narrowest()
	for _, c := range shown {
		c.Size = listwidth.Narrowest
	}

	for size := listwidth.Narrowest + 1; size < listwidth.Laptop; size++ {
		for _, c := range columns {
			isChosen := l.ChosenIndex(c.Path) >= 0 // only the narrowest list hides what the user has chosen
			if c.Size == listwidth.Laptop && (isChosen || l.fits(append(shown, c), size)) {
				c.Size = size
				shown = append(shown, c)
			}
		}
	}

	l.assignWideSizes()
}

// assignWideSizes shows on a wide screen what a laptop hides, as far as all values are whole there.
func (l *Layout) assignWideSizes() {
	room := l.request.Page.Room(listwidth.Wide) - listwidth.GoodBody
	for _, c := range l.onLaptop() {
		room -= listwidth.Wide.Pixels(c.Width)
	}

	for _, c := range l.byRank() {
		if c.Size <= listwidth.Laptop {
			continue
		}

		c.Size = listwidth.Never
		if width := listwidth.Wide.Pixels(c.Width); width <= room {
			c.Size = listwidth.Wide
			room -= width
		}
	}
}

// narrowest returns the columns that fit beside an open message. The most important one always does.
func (l *Layout) narrowest() (shown []*Column) {
	for _, c := range l.byRank() {
		if c.Size > listwidth.Laptop || len(shown) == narrowColumns {
			continue
		}
		if len(shown) == 0 || len(l.request.Chosen) > 0 || l.fits(append(shown, c), listwidth.Narrowest) {
			shown = append(shown, c)
		}
	}
	return shown
}

// fits reports whether a list narrower than a laptop's shows the short values of some columns whole.
func (l *Layout) fits(columns []*Column, size listwidth.Size) bool {
	share := listwidth.ShortSteps
	if size == listwidth.Narrowest {
		share = listwidth.MinCutSteps
	}

	room, long := l.roomForLong(columns, size)
	for _, c := range long {
		share = max(share, c.leastWidth)
	}
	return room >= len(long)*size.Pixels(share)
}

// roomForLong returns the pixels that the short ones of some columns leave, and the others, which get equal shares of them.
func (l *Layout) roomForLong(columns []*Column, size listwidth.Size) (room int, long []*Column) {
	room = l.request.Page.Room(size)
	for _, c := range columns {
		if c.isLong() {
			long = append(long, c)
		} else {
			room -= size.Pixels(c.Width)
		}
	}
	return room, long
}

func (c *Column) isLong() bool { return c.Path == bodyPath || c.Width > listwidth.ShortSteps }
