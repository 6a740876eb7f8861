package listwidth

import (
	"time"
	"unicode"
	"unicode/utf8"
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

	// BadgeLetters is the width of a type's badge, and TimeLetters that of a date with its time.
	BadgeLetters = 3
	TimeLetters  = len(time.DateTime)
)

// firstWideRune begins the scripts and symbols that a monospaced font may draw twice as wide.
const firstWideRune = 0x2e80

// Steps returns the width for so many letters, up to limit.
func Steps(letters, limit int) int {
	return min(max((letters+StepLetters-1)/StepLetters, minSteps), limit)
}

// Letters returns how many letters wide a cell draws a text, in which invisible characters become escapes.
func Letters(text string) (letters int) {
	for _, r := range text {
		switch {
		case r >= ' ' && r <= '~':
			letters++
		case r == '\n' || r == '\r' || r == '\t':
			letters += len(`\n`)
		case r == utf8.RuneError || (r <= unicode.MaxLatin1 && !unicode.IsPrint(r)):
			letters += len(`\xff`)
		case !unicode.IsPrint(r):
			letters += len(`\u202e`)
		case r >= firstWideRune || unicode.Is(unicode.Hangul, r):
			letters += 2
		default:
			letters++
		}
	}
	return letters
}

// SourceSteps fits the name of every source, because the next row may come from any of them.
func SourceSteps(names []string) int {
	letters := 0
	for _, name := range names {
		letters = max(letters, Letters(name))
	}
	return Steps(letters, MaxAutomaticSteps)
}
