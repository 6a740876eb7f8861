package query

import (
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// measuredValue is the evidence about a length(). For a value that has none, such as a number, the condition is unknown.
type measuredValue struct {
	written *condition
	check   *lengthCheck

	lengthless, number occurrence
}

// newMeasuredValue returns nil unless n tests a length.
func newMeasuredValue(n node) *measuredValue {
	c, ok := n.(*condition)
	if !ok {
		return nil
	}
	check, ok := c.test.(*lengthCheck)
	if !ok {
		return nil
	}

	operand := c.operand()
	return &measuredValue{
		written: c, check: check,
		lengthless: occurrence{filter: operand + " IS NOT NULL AND (length(" + operand + ") >= 0) IS NULL"},
		number:     occurrence{filter: "type(" + operand + ") = number"},
	}
}

func (v *measuredValue) add(m archive.Message, d *fieldtable.Dialect, s *Scratch) {
	if !m.Redacted() { // a redacted table has no length either
		v.lengthless.add(m, d, s)
	}
	v.number.add(m, d, s)
}

// neverHasLength is known only of a header, whose types are counted in all messages.
func (v *measuredValue) neverHasLength(names []archive.KeyCount) bool {
	c := v.written
	i := slices.IndexFunc(names, func(k archive.KeyCount) bool { return k.Key == c.path.name })
	if i < 0 || c.prop != nil || len(c.path.steps) > 0 {
		return false
	}

	tags := names[i].Tags
	return tags['S']+tags['s']+tags['A']+tags['F'] == 0
}

// asPattern writes the same test for the characters of a number as a row shows it.
func (v *measuredValue) asPattern() string {
	n := v.check.limit
	repeats := map[string]string{
		"=": fmt.Sprint(n), "<>": fmt.Sprint(n), "<": fmt.Sprint("0,", max(n-1, 0)), "<=": fmt.Sprint("0,", n),
		">": fmt.Sprint(n+1, ","), ">=": fmt.Sprint(n, ","),
	}

	test := " MATCHES "
	if v.check.op == "<>" {
		test = " NOT MATCHES "
	}
	return v.written.operand() + test + `"^.{` + repeats[v.check.op] + `}$"`
}

func (s *ValueSample) lengthNotes(e Evidence) (notes []Note) {
	for _, v := range s.measured {
		note := Note{Text: "length() is for a string, an array or a table, and " + v.written.operand() + " is none of them"}
		switch {
		case v.neverHasLength(e.Names):
			note.Text += "."
		case v.lengthless.held || v.number.held:
			note.Text += " in at least one message."
		default:
			continue
		}

		if v.number.held {
			note.Readings = s.filter.replaced(map[node]string{v.written: v.asPattern()})
		}
		notes = append(notes, note)
	}
	return notes
}
