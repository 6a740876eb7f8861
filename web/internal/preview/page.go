package preview

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/listwidth"
)

// Page describes a list in a browser. Its columns get widths, and a narrower list shows some of them.
type Page struct {
	listwidth.Frame
	// HeadingSteps returns the width of the heading of a path.
	HeadingSteps func(path string) int
	// TimeOf returns a number that is equal for two messages if their rows show the same time.
	TimeOf func(archive.Message) int64
	// Others returns some messages regardless of the filter. The next click may bring their values into the list.
	Others func() []archive.Message
	// OffersValues is set if the sidebar has values to click on.
	OffersValues bool
}

// fitPage gives a new choice of columns its widths, and says from which size of the list each is shown.
func (l *Layout) fitPage(s *sample, messages []archive.Message) {
	l.moveFilterColumnsToBody()
	for i := range l.Columns {
		l.measure(s, &l.Columns[i], messages, l.request.Page.OffersValues)
	}

	l.rankForNarrowList(s)
	l.fitLaptop(s)
	l.breakNarrowTies(s)
	l.assignSizes()
}

// moveFilterColumnsToBody puts the filter's columns where a click would have added them.
func (l *Layout) moveFilterColumnsToBody() {
	place := func(c Column) int {
		switch {
		case c.Path == bodyPath && l.ChosenIndex(bodyPath) < 0:
			return 2
		case c.origin == fromFirstFilter:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(l.Columns, func(a, b Column) int { return place(a) - place(b) })
}
