package query

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Range is what the sidebar offers for an operand whose values are all numbers, or all timestamps.
type Range struct {
	// Min and Max are the smallest and the largest value, under the filter without this range.
	Min, Max string
	// From and To are the bounds that the filter has, or "".
	From, To string
	// OfDates is set if Min and Max are dates.
	OfDates bool
}

// bounds is a conjunct such as amount >= 100. A bound that it lacks is "".
type bounds struct{ operand, from, to string }

// boundsOf returns the zero value for anything but >=, <= and BETWEEN with plain numbers or dates.
func boundsOf(n node) bounds {
	c, isCondition := n.(*condition)
	if !isCondition {
		return bounds{}
	}
	isOther := func(l literal) bool { return !l.isTime && (l.kind != literalNumber || l.asWord) }
	if slices.ContainsFunc(comparedLiterals(c.test), isOther) {
		return bounds{}
	}

	switch test := c.test.(type) {
	case *betweenBounds:
		if !test.not {
			return bounds{c.operand(), string(test.low.text), string(test.high.text)}
		}
	case *comparison:
		if test.op == ">=" {
			return bounds{operand: c.operand(), from: string(test.to.text)}
		}
		if test.op == "<=" {
			return bounds{operand: c.operand(), to: string(test.to.text)}
		}
	}
	return bounds{}
}

func (b bounds) condition() string {
	switch {
	case b.from != "" && b.to != "":
		return b.operand + " BETWEEN " + boundLiteral(b.from) + " AND " + boundLiteral(b.to)
	case b.from != "":
		return b.operand + " >= " + boundLiteral(b.from)
	case b.to != "":
		return b.operand + " <= " + boundLiteral(b.to)
	}
	return ""
}

func boundLiteral(bound string) string {
	if isNumber(bound) {
		return bound
	}
	return Text(bound)
}

// rangeOf returns the range of an operand, and the places of its conjuncts. Of two lower bounds, the fields show the last.
func (c Choices) rangeOf(operand string) (own bounds, places []int) {
	own.operand = operand
	for i, part := range slices.Backward(c.conjuncts) {
		b := part.bounds
		if b.operand != operand || (b.from != "" && own.from != "") || (b.to != "" && own.to != "") {
			continue
		}
		own.from += b.from
		own.to += b.to
		places = append(places, i)
	}
	return own, places
}

// between returns the filter with another range. Ticked values end with that, since they would hide the rest of it.
func (c Choices) between(subject, from, to string) (string, error) {
	o, err := CompileOperand(subject)
	if err != nil {
		return "", err
	}

	next := bounds{o.text, strings.TrimSpace(from), strings.TrimSpace(to)}
	for _, bound := range []string{next.from, next.to} {
		if _, isDate := parseTime(bound); bound != "" && !isNumber(bound) && !isDate {
			return "", errors.New("a range needs numbers, such as 100 or 2.5, or dates, such as 2026-12-01 15:00")
		}
	}

	_, places := c.rangeOf(o.text)
	if next.condition() == "" {
		return c.replacing(places, nil), nil
	}

	for _, i := range c.of(o.text).places {
		if !c.conjuncts[i].excludes {
			places = append(places, i)
		}
	}
	return c.replacing(places, []conjunct{{text: next.condition()}}), nil
}

// extent is the smallest and the largest of some values, while all of them are numbers.
type extent struct {
	least, greatest shownNumber
	// hasOthers is set once a value was no number.
	hasOthers bool

	dates dateExtent
}

// shownNumber has no text before the first value.
type shownNumber struct {
	rounded float64
	text    []byte
}

func (e *extent) isRange() bool { return e.dates.isAll() || (!e.hasOthers && e.least.text != nil) }

// add takes in a value, which is shown as text.
func (e *extent) add(d *datum, text []byte) {
	if (e.hasOthers && e.dates.hasOthers) || (d.nested() && string(text) == emptyArray) {
		return
	}
	e.dates.add(d)

	// A filter compares a timestamp in seconds, whatever unit its digits have.
	if e.hasOthers || !d.number() || (d.class == classTime && d.scale != 0) || len(text) >= maxFacetText {
		e.hasOthers = true
		return
	}

	n := shownNumber{text: text}
	switch d.class {
	case classInt, classTime:
		n.rounded = float64(d.int)
	case classFloat:
		n.rounded = d.float
	default:
		n.rounded, _ = strconv.ParseFloat(string(text), 64) // too large a number is infinite
	}
	e.include(n)
}

func (e *extent) include(n shownNumber) {
	if e.least.text == nil || n.less(e.least) {
		e.least = shownNumber{n.rounded, append(e.least.text[:0], n.text...)}
	}
	if e.greatest.text == nil || e.greatest.less(n) {
		e.greatest = shownNumber{n.rounded, append(e.greatest.text[:0], n.text...)}
	}
}

func (e *extent) merge(other *extent) {
	e.dates.merge(&other.dates)
	e.hasOthers = e.hasOthers || other.hasOthers
	if other.least.text != nil {
		e.include(other.least)
		e.include(other.greatest)
	}
}

// less compares the digits where a float64 cannot tell two numbers apart, as with 64-bit ids.
func (n shownNumber) less(other shownNumber) bool {
	const exactUpTo = 1 << 53
	if n.rounded != other.rounded || math.Abs(n.rounded) < exactUpTo {
		return n.rounded < other.rounded
	}

	a, _ := parseDecimal(n.text)
	b, _ := parseDecimal(other.text)
	return a.cmp(&b) < 0
}
