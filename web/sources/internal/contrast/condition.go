package contrast

import (
	"slices"
	"strconv"
	"strings"
)

// Test is what a Condition asks of a field. Of conditions that select the same rows, the first here says most.
type Test uint8

// The tests.
const (
	HasType Test = iota
	Missing
	Present
	Equal
	Above
	Below
	Fraction
	OneOf
	Unequal
	Contains
	Lacks
	Longer
	Shorter
)

func (t Test) isDefect() bool { return t == HasType || t == Missing }

// isStructural reports whether a test is about the names and types of a message rather than its values.
func (t Test) isStructural() bool { return t <= Present }

// Condition is a test of the fields with one path. It holds if any of them passes.
type Condition struct {
	Path    string
	Section Section
	Test    Test
	// Type is that of HasType, or of the values. For HasType, Was is the usual type in the baseline, or 0.
	Type, Was uint8
	// Value is a value, a character or a class of them, or a limit, which is excluded. Values is for OneOf.
	Value  string
	Values []string
	// Gone is set if live traffic no longer meets the condition, so that it may only show the age of the failures.
	Gone bool
}

// matcher returns the test of one field. For Missing it is that of Present.
func (c *Condition) matcher() func(*cell) bool {
	beyond := func(measure func(*cell) (float64, bool), sign float64) func(*cell) bool {
		limit, _ := strconv.ParseFloat(c.Value, 64)
		return func(v *cell) bool {
			n, ok := measure(v)
			return ok && sign*n > sign*limit
		}
	}

	switch c.Test {
	case HasType:
		return func(v *cell) bool { return v.typeCode == c.Type }
	case Equal:
		return func(v *cell) bool { return v.hasValue() && v.value == c.Value }
	case Unequal:
		return func(v *cell) bool { return v.form == Prose || (v.hasValue() && v.value != c.Value) }
	case OneOf:
		return func(v *cell) bool { return v.hasValue() && slices.Contains(c.Values, v.value) }
	case Above:
		return beyond((*cell).number, 1)
	case Below:
		return beyond((*cell).number, -1)
	case Longer:
		return beyond((*cell).length, 1)
	case Shorter:
		return beyond((*cell).length, -1)
	case Fraction:
		return (*cell).isFraction
	case Contains, Lacks:
		character := characterNamed(c.Value)
		return func(v *cell) bool { return v.isText() && (v.characters()&character != 0) == (c.Test == Contains) }
	default:
		return func(*cell) bool { return true }
	}
}

func (c *cell) isFraction() bool { return c.form == Number && strings.Contains(c.value, ".") }

// selects returns the rows that meet a condition on the column c.
func (t *table) selects(c *column, cond Condition) bitset {
	set := newBitset(len(t.rows))
	passes := cond.matcher()
	for i := range c.cells {
		if passes(&c.cells[i]) {
			set.add(int(c.cells[i].row))
		}
	}

	if cond.Test == Missing {
		return t.where(func(row int) bool { return !set.has(row) && !t.rows[row].Partial[c.section] })
	}
	return set
}

// known returns the rows that have a column or are known to lack it. The others were cut short, and count for nothing.
func (t *table) known(c *column) bitset {
	has := t.selects(c, Condition{Test: Present})
	return t.where(func(row int) bool { return has.has(row) || !t.rows[row].Partial[c.section] })
}

// meeting returns which of some rows meet a condition.
func meeting(rows []Row, cond Condition) bitset {
	t := newTable(rows, func(path string) bool { return path == cond.Path })
	if len(t.columns) == 0 {
		return t.selects(&column{section: cond.Section}, cond)
	}
	return t.selects(t.columns[0], cond)
}
