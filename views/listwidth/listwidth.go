// Package listwidth has the measures of the list of messages, as static/rows.css draws it. It is public only
// because both views and web need it.
package listwidth

// Size is a range of widths of the list. A column is shown from some size on, and its class is r2 for size 2.
type Size int

// Between Narrowest and Laptop, a size begins every 100 pixels.
const (
	Narrowest Size = 1 // beside an open message, and on a phone
	Laptop    Size = 7 // in a window of 1280 pixels
	Wide      Size = 8 // in a window of 1920 pixels
	Never     Size = 9
)

// In pixels.
const (
	stepWidth   = 29
	cellPadding = 18
	scrollbar   = 12

	clockWidth    = 118
	dateWidth     = 44
	marksWidth    = 62
	checkboxWidth = 32

	narrowestList    = 388
	narrowPadding    = 9
	narrowClockWidth = 112
	narrowMarksWidth = 24
	narrowSourceStep = 25

	firstMiddleList = 500
	middleListStep  = 100
	laptopList      = 1020
	wideList        = 1560
)

// The body takes what the other columns leave, in pixels.
const (
	GoodBody = 190
	// MinBody is the width below which the list scrolls sideways instead.
	MinBody = 96
)

// A source's name is whole or left out. One of more than shortSourceSteps is shown from longSourceSize on.
const (
	shortSourceSteps      = 3
	longSourceSize   Size = 4
)

// Frame is what a list has beside its columns.
type Frame struct {
	Dates, Checkboxes bool
	// SourceSteps is 0 if the rows do not name their source.
	SourceSteps int
}

// Room returns the pixels that a list of a size has for its columns, the body included.
func (f Frame) Room(size Size) int {
	showsSource := f.SourceSteps > 0 && (f.SourceSteps <= shortSourceSteps || size >= longSourceSize)

	if size == Narrowest { // that list is wider by its checkboxes
		room := narrowestList - narrowClockWidth - narrowMarksWidth
		if showsSource {
			room -= f.SourceSteps*narrowSourceStep + narrowPadding
		}
		return room
	}

	room := size.listWidth() - scrollbar - clockWidth - marksWidth
	if f.Dates {
		room -= dateWidth
	}
	if f.Checkboxes {
		room -= checkboxWidth
	}
	if showsSource {
		room -= size.Pixels(f.SourceSteps)
	}
	return room
}

// StepsOfList returns how wide a list must be for columns of so many pixels, in steps.
func (f Frame) StepsOfList(pixels int) int {
	return (pixels + laptopList - f.Room(Laptop) + stepWidth - 1) / stepWidth
}

func (s Size) listWidth() int {
	switch {
	case s >= Wide:
		return wideList
	case s == Laptop:
		return laptopList
	}
	return firstMiddleList + int(s-Narrowest-1)*middleListStep
}

// Pixels returns the width of a column of so many steps.
func (s Size) Pixels(steps int) int {
	if s == Narrowest {
		return steps*stepWidth + narrowPadding
	}
	return steps*stepWidth + cellPadding
}

// Letters returns how many letters a column of so many pixels shows beside an ellipsis.
func (s Size) Letters(pixels int) int { return max((pixels-s.Pixels(0))*StepLetters/stepWidth-1, 0) }
