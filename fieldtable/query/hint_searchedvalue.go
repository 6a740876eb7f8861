package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// searchedValues is the evidence about version = 1 OR search(2), which the search box makes of version = 1 or 2.
// Nearly every message has a 2 somewhere.
type searchedValues struct {
	compared *condition
	// written is the condition with the searches that follow it, as the filter's text has them.
	written string
	// asValues are version = 2 and so on.
	asValues []occurrence
	// allNumbers needs no evidence: nobody compares with 1 and then means a text with 7 in it.
	allNumbers bool
}

// findSearchedValues returns each comparison with values that searches follow directly.
func (q *Filter) findSearchedValues() (found []*searchedValues) {
	var current *searchedValues
	walkConditions(q.root, position{}, func(n node, _ position) {
		word, isSearch := n.(*search)
		if !isSearch {
			current = newSearchedValues(n)
		} else if current == nil || !current.extend(q.text, word) {
			current = nil
		} else if len(current.asValues) == 1 && len(found) < maxSampledConditions {
			found = append(found, current)
		}
	})
	return found
}

// newSearchedValues returns nil unless n is =, IN or the opposite of one.
func newSearchedValues(n node) *searchedValues {
	c, ok := n.(*condition)
	if !ok {
		return nil
	}

	positive, _ := withoutNegation(c.test)
	if _, isList := positive.(*inList); !isList && !isEquality(positive) {
		return nil
	}

	hasOther := slices.ContainsFunc(comparedLiterals(positive), func(l literal) bool { return l.kind != literalNumber })
	return &searchedValues{compared: c, written: string(c.append(nil)), allNumbers: !hasOther}
}

// extend reports whether a search continues the list. After <>, people go on with "and" as well as with "or".
func (v *searchedValues) extend(filter string, word *search) bool {
	joints := []string{" OR "}
	if _, negated := withoutNegation(v.compared.test); negated {
		joints = append(joints, " AND ")
	}

	for _, joint := range joints {
		longer := v.written + joint + string(word.append(nil))
		if !strings.Contains(filter, longer) || len(v.asValues) == maxSampledTerms {
			continue
		}

		value := word.text
		if !isNumber(value) {
			value = string(appendWord(nil, value))
			v.allNumbers = false
		}
		v.written = longer
		v.asValues = append(v.asValues, occurrence{filter: v.compared.operand() + " = " + value})
		return true
	}
	return false
}

func (v *searchedValues) add(m archive.Message, d *fieldtable.Dialect, s *Scratch) {
	for i := 0; i < len(v.asValues) && !v.isLikely(); i++ {
		v.asValues[i].add(m, d, s)
	}
}

func (v *searchedValues) isLikely() bool {
	return v.allNumbers || slices.ContainsFunc(v.asValues, func(o occurrence) bool { return o.held })
}

func (v *searchedValues) filters() (filters []string) {
	for _, o := range v.asValues {
		filters = append(filters, o.filter)
	}
	return filters
}

func (s *ValueSample) searchedValueNotes() (notes []Note) {
	for _, v := range s.searchedValues {
		if !v.isLikely() {
			continue
		}

		operand := v.compared.operand()
		positive, negated := withoutNegation(v.compared.test)
		meant := anyOf(operand, append([]string{string(positive.append(nil, operand))}, v.filters()...))
		if negated {
			meant = opposite(meant)
		}

		note := Note{Text: "A value that stands alone is searched for in the whole message, and not compared with " + operand + "."}
		if offer, err := Compile(strings.Replace(s.filter.text, v.written, "("+meant+")", 1)); err == nil {
			note.Readings = []string{offer.text}
		}
		notes = append(notes, note)
	}
	return notes
}
