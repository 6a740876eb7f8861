package query

import (
	"bytes"
	"slices"
	"strings"
)

// choice is what a filter selects among the values of one operand: any of included, and none of excluded.
// Without included, that is every other value.
type choice struct {
	operand            string
	included, excluded []term
	// places are those of its conjuncts in the filter.
	places []int
}

// isAlwaysSet reports whether every message has the operand, so that no condition needs to mention "not set".
func (c choice) isAlwaysSet() bool {
	switch c.operand {
	case "$exchange", "$routing_key", "$source", "$consumer_tag", "$delivery_tag", "$method", "$redelivered", "$left", "$skipped",
		"$no_time", "$time_is_first", "$received", "$seq", "$size", "$header_count":
		return true
	}
	return false
}

// term is a value, some types, a value of those types, or the start of a long text. The zero term is "not set", which IS NULL selects.
type term struct {
	value *literal
	types *typeCheck
	start *likePattern
}

func (t term) isUnset() bool { return t == term{} }

func (t term) isPlainValue() bool { return t.value != nil && t.types == nil }

func (t term) isType() bool { return t.value == nil && t.types != nil }

// sameValue compares two terms by their spelling. The word acme is the text 'acme', but the number 3 is not '3'.
func (t term) sameValue(other term) bool {
	if t.start != nil && other.start != nil {
		return t.startText() == other.startText()
	}
	if t.value == nil || other.value == nil {
		return t == other
	}
	return bytes.Equal(t.value.text, other.value.text) && (t.value.kind == literalNumber) == (other.value.kind == literalNumber)
}

// excluding returns the choice after a click on "not". remove takes that value out of some terms. several says that one
// message can have several values, so that "vip, but not eu" means more than "vip".
func (c choice) excluding(value term, remove func([]term) []term, wasIncluded, several bool) choice {
	c.included = remove(c.included)
	if !several && wasIncluded && len(c.included) > 0 {
		return c
	}

	if !several {
		c.included = slices.DeleteFunc(c.included, func(t term) bool { return !t.isType() })
	}
	c.excluded = append(remove(c.excluded), value)
	return c
}

// includedTerms returns the terms of which n selects any, or nil if it is another kind of condition.
func includedTerms(n node) (terms []term) {
	switch n := n.(type) {
	case *condition:
		if terms, negated := testedTerms(n.test); !negated {
			return terms
		}
	case *junction:
		if n.or {
			return allTerms(n.written, includedTerms)
		}
		if len(n.written) == 2 {
			return withTypes(includedTerms(n.written[0]), includedTerms(n.written[1]))
		}
	}
	return nil
}

// excludedTerms returns the terms of which n selects none, or nil. As in SQL, tenant != acme also excludes "not set".
func excludedTerms(n node) (terms []term) {
	switch n := n.(type) {
	case *condition:
		tested, negated := testedTerms(n.test)
		if negated && (!n.hasEach() || slices.Contains(tested, term{})) {
			terms = tested
		}
	case negation:
		terms = includedTerms(n.of)
	case *junction:
		if !n.or {
			return allTerms(n.written, excludedTerms)
		}
		for i, of := range n.written {
			if len(n.written) == 2 && slices.Equal(includedTerms(of), []term{{}}) {
				return slices.DeleteFunc(excludedTerms(n.written[1-i]), term.isUnset)
			}
		}
	}

	if terms == nil {
		return nil
	}
	return append(terms, term{})
}

func allTerms(nodes []node, termsOf func(node) []term) (all []term) {
	for _, n := range nodes {
		terms := termsOf(n)
		if terms == nil {
			return nil
		}
		all = append(all, terms...)
	}
	return all
}

func testedTerms(test predicate) (terms []term, negated bool) {
	switch test := test.(type) {
	case nullCheck:
		return []term{{}}, test.not
	case *typeCheck:
		return []term{{types: &typeCheck{types: test.types}}}, test.not
	case *likePattern:
		return startTerms(test), test.not
	case *inList:
		negated = test.not
	case *comparison:
		if isOrdering(test) {
			return nil, false
		}
		negated = test.op == "<>"
	default:
		return nil, false
	}

	for _, l := range comparedLiterals(test) {
		if len(l.text) > maxFacetText { // no facet has such a value whole
			return nil, false
		}
		terms = append(terms, term{value: &l})
	}
	return terms, negated
}

// withTypes joins the two sides of retries = 3 AND type(retries) = number, in either order. It returns nil for others.
func withTypes(values, types []term) (typed []term) {
	if len(values) == 1 && values[0].isType() {
		values, types = types, values
	}
	if len(types) != 1 || !types[0].isType() {
		return nil
	}

	for _, t := range values {
		if !t.isPlainValue() {
			return nil
		}
		typed = append(typed, term{value: t.value, types: types[0].types})
	}
	return typed
}

// conjuncts writes the choice as a person would.
func (c choice) conjuncts() (all []conjunct) {
	if len(c.included) > 0 {
		var alternatives []string
		groups := groupByTypes(c.included)
		for _, group := range groups {
			text := c.condition(group, false)
			if group[0].value != nil && group[0].types != nil && len(groups) > 1 {
				text = "(" + text + ")"
			}
			alternatives = append(alternatives, text)
		}
		all = append(all, conjunct{text: strings.Join(alternatives, " OR "), isOr: len(groups) > 1})
	}

	if len(c.excluded) > 0 {
		all = append(all, c.exclusion())
	}
	return all
}

func (c choice) exclusion() conjunct {
	var conditions []string
	for _, group := range groupByTypes(c.excluded) {
		if !group[0].isUnset() || !slices.ContainsFunc(c.excluded, term.isPlainValue) { // != says that already
			conditions = append(conditions, c.condition(group, true))
		}
	}

	text := strings.Join(conditions, " AND ")
	if slices.ContainsFunc(c.excluded, term.isUnset) || c.isAlwaysSet() {
		return conjunct{text: text}
	}
	if len(conditions) > 1 {
		text = "(" + text + ")"
	}
	return conjunct{text: text + " OR " + c.operand + " IS NULL", isOr: true}
}

// groupByTypes returns the terms that one condition can name together, with "not set" last.
func groupByTypes(terms []term) (groups [][]term) {
	places := map[string]int{}
	for _, t := range terms {
		key := ""
		switch {
		case t.isUnset():
			continue
		case t.start != nil:
			key = "LIKE " + t.startText()
		case t.isType():
			key = typeCondition("alone", t.types, false)
		case t.types != nil:
			key = typeCondition("", t.types, false)
		}

		if _, known := places[key]; !known {
			places[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[key]] = append(groups[places[key]], t)
	}

	if slices.ContainsFunc(terms, term.isUnset) {
		groups = append(groups, []term{{}})
	}
	return groups
}

// condition writes the test for one group of terms.
func (c choice) condition(group []term, not bool) string {
	first := group[0]
	if first.isUnset() {
		return string(nullCheck{not}.append(nil, c.operand))
	}
	if first.isType() {
		return typeCondition(c.operand, first.types, not)
	}
	if not && (first.types != nil || first.start != nil || strings.Contains(c.operand, "[*]")) { // != would hold as soon as one element differs
		return "NOT (" + c.condition(group, false) + ")"
	}

	if first.start != nil {
		return string(first.start.append(nil, c.operand))
	}

	var values []string
	for _, t := range group {
		values = append(values, string(t.value.append(nil)))
	}
	text := oneOf(c.operand, values, not)
	if first.types != nil {
		text += " AND " + typeCondition(c.operand, first.types, false)
	}
	return text
}

func typeCondition(operand string, check *typeCheck, not bool) string {
	var names []string
	for _, t := range check.types {
		if t.name == "" {
			names = append(names, string(appendWord(nil, string([]byte{t.tag}))))
		} else {
			names = append(names, t.name)
		}
	}
	return oneOf("type("+operand+")", names, not)
}

func oneOf(left string, values []string, not bool) string {
	switch {
	case len(values) == 1 && not:
		return left + " != " + values[0]
	case len(values) == 1:
		return left + " = " + values[0]
	case not:
		left += " NOT"
	}
	return left + " IN (" + strings.Join(values, ", ") + ")"
}
