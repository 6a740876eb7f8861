package listwidth

import (
	"time"

	"github.com/headerglass/headerglass/views/kit"
)

// The content security policy forbids inline styles, so a width is a number of steps, and class w6 stands for six.
const (
	StepLetters = 4

	minSteps = 2
	// MinCutSteps is the width below which cutting values makes them useless.
	MinCutSteps = 3
	// ShortSteps is the widest column that keeps its width in a narrow list. Wider ones share what is left.
	ShortSteps = 5
	// MaxAutomaticSteps keeps one long value from displacing the other columns.
	MaxAutomaticSteps = 9
	MaxSteps          = 14
	// MaxWholeSteps is how far a column grows into room that nothing else needs.
	MaxWholeSteps = 40

	// BadgeLetters is the width of a type's badge, and TimeLetters that of a date with its time.
	BadgeLetters = 3
	TimeLetters  = len(time.DateTime)
)

// Steps returns the width for so many letters, up to limit.
func Steps(letters, limit int) int {
	return min(max((letters+StepLetters-1)/StepLetters, minSteps), limit)
}

// SourceSteps fits the name of every source, because the next row may come from any of them.
func SourceSteps(names []string) int {
	letters := 0
	for _, name := range names {
		letters = max(letters, kit.Width(name))
	}
	return Steps(letters, MaxAutomaticSteps)
}
