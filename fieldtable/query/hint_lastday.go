package query

import (
	"slices"
	"strings"
	"time"
)

// lastDay is the evidence about a range that ends on a date, such as $time <= 2026-03-03. The date is its first
// instant, so the range leaves out nearly all of the day that it seems to include.
type lastDay struct {
	date string
	// meant is the filter that includes the day, and tests are its one or two conditions.
	meant string
	tests []predicate
	// missed is set once the term has left out a value of that day.
	missed bool
}

// newLastDay returns nil for any other term.
func newLastDay(operand string, test predicate) *lastDay {
	instant, isInstant := test.(*instantCheck)
	if isInstant {
		operand, test = "instant("+operand+")", instant.test
	}

	var end *literal
	var limits []string
	switch test := test.(type) {
	case *comparison:
		if test.op == "<=" {
			end = &test.to
		}
	case *betweenBounds:
		if !isBelow(&test.high, &test.low) { // which has a hint of its own
			end = &test.high
			limits = append(limits, operand+" >= "+string(test.low.append(nil)))
		}
	}
	if end == nil || !end.isTime || len(end.text) != len(time.DateOnly) {
		return nil
	}

	limits = append(limits, operand+" < "+Text(end.time.AddDate(0, 0, 1).Format(time.DateOnly)))
	day := &lastDay{date: string(end.append(nil)), meant: strings.Join(limits, " AND ")}
	for _, limit := range limits {
		root, _, _ := parse(limit)
		c, ok := root.(*condition)
		if !ok { // the year has five digits
			return nil
		}
		day.tests = append(day.tests, c.test)
	}
	return day
}

// observeLastDay is shown each value that is not an array.
func (t *sampledTerm) observeLastDay(s *Scratch, d *datum) {
	day := t.lastDay
	if day == nil || day.missed || t.test.holds(s, d) != isNo {
		return
	}

	day.missed = !slices.ContainsFunc(day.tests, func(test predicate) bool { return test.holds(s, d) != isYes })
}

// probe finds the messages that the term leaves out.
func (day *lastDay) probe(t *sampledTerm) []string {
	if day.missed {
		return nil
	}
	return []string{day.meant + " AND NOT " + t.filter}
}

func (c *sampledCondition) judgeLastDay(t *sampledTerm) (f finding, ok bool) {
	day := t.lastDay
	if day == nil || !day.missed {
		return f, false
	}
	return finding{in: c, term: t, text: midnightHint(day.date), meant: []string{day.meant}, correction: day.meant}, true
}

func midnightHint(date string) string {
	return date + " is midnight at the start of that day, and not the whole day."
}
