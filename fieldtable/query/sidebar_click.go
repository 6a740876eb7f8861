package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/printable"
)

// Choices is a filter as the page edits it: conditions joined by AND, of which some choose among the values of one
// header or property, as tenant IN ('acme', 'globex') does. A click rewrites that one choice. Every other condition
// keeps its place and its text. The zero value is the empty filter.
type Choices struct{ conjuncts []conjunct }

// conjunct is one of the conditions that a filter joins by AND.
type conjunct struct {
	// text is as it was typed, and joiner is the AND before it.
	text, joiner string
	// isOr is set if text needs parentheses beside another conjunct.
	isOr bool

	// operand is "" unless the conjunct selects its terms, or with excludes all but them.
	operand  string
	terms    []term
	excludes bool

	bounds bounds
}

// sourceSpan is where a node stands in the text of a filter.
type sourceSpan struct {
	node     node
	off, end int
}

// ReadChoices reads a filter. One that does not compile is a single condition, so that its mistake stays in sight.
func ReadChoices(filter string) Choices {
	if filter == "" {
		return Choices{}
	}

	if len(filter) > MaxSource {
		return Choices{[]conjunct{{text: filter, isOr: true}}}
	}

	var spans []sourceSpan
	p := &parser{lex: lexer{src: filter}, spans: &spans}
	root, err := p.parse()
	if err != nil {
		return Choices{[]conjunct{{text: filter, isOr: true}}}
	}

	if j, ok := root.(*junction); ok && j.or && len(spans) > 1 {
		whole := newConjunct(j, filter[spans[0].off:spans[len(spans)-1].end])
		whole.isOr = true
		return Choices{[]conjunct{whole}}
	}

	var c Choices
	for i, span := range spans {
		next := newConjunct(span.node, filter[span.off:span.end])
		if j, ok := span.node.(*junction); ok && j.or && next.operand != "" && isParenthesized(next.text) {
			next.text = next.text[1 : len(next.text)-1]
			next.isOr = true
		}
		if i > 0 {
			next.joiner = filter[spans[i-1].end:span.off]
		}
		c.conjuncts = append(c.conjuncts, next)
	}
	return c
}

// isParenthesized is false for (t) IN (1, (2)), which the parser turns into an OR too.
func isParenthesized(text string) bool {
	p := &parser{lex: lexer{src: text, pos: 1}}
	return text[0] == '(' && p.afterGroup().kind == tokEnd
}

// conjunct reads one operand of an AND, and notes its place if it is outside all parentheses.
func (p *parser) conjunct() (node, *Error) {
	off := p.tok.off
	n, err := p.not()
	if p.spans != nil && p.depth == 0 {
		*p.spans = append(*p.spans, sourceSpan{n, off, p.last.end})
	}
	return n, err
}

func newConjunct(n node, text string) conjunct {
	operand := ""
	several := false
	visit(n, func(c *condition) {
		next := c.operand()
		several = several || (operand != "" && operand != next)
		operand = next
	})
	if several {
		return conjunct{text: text}
	}

	if terms := includedTerms(n); terms != nil {
		return conjunct{text: text, operand: operand, terms: terms}
	}
	if terms := excludedTerms(n); terms != nil {
		return conjunct{text: text, operand: operand, terms: terms, excludes: true}
	}
	return conjunct{text: text, bounds: boundsOf(n)}
}

// Operands returns the headers and properties that have a choice, as [Operand.String] writes them.
func (c Choices) Operands() (operands []string) {
	for _, part := range c.conjuncts {
		if part.operand != "" && !slices.Contains(operands, part.operand) {
			operands = append(operands, part.operand)
		}
	}
	return operands
}

// Chosen returns the operands that have a choice or a range, such as amount >= 100.
func (c Choices) Chosen() []string {
	operands := c.Operands()
	for _, part := range c.conjuncts {
		if operand := part.bounds.operand; operand != "" && !slices.Contains(operands, operand) {
			operands = append(operands, operand)
		}
	}
	return operands
}

// Cleared returns the filter without the choices and the ranges of these operands.
func (c Choices) Cleared(operands ...string) string {
	var places []int
	for _, operand := range operands {
		_, ofRange := c.rangeOf(operand)
		places = slices.Concat(places, ofRange, c.of(operand).places)
	}
	return c.replacing(places, nil)
}

// Only returns the filter with a condition such as tenant = 'acme' in place of the choice of its operand.
func (c Choices) Only(condition string) string {
	if len(c.conjuncts) == 0 {
		return condition
	}

	clicked := ReadChoices(condition)
	if operands := clicked.Operands(); len(operands) == 1 {
		return c.replacing(c.of(operands[0]).places, clicked.conjuncts)
	}
	return c.replacing(nil, clicked.conjuncts)
}

// Not returns the filter without the messages that meet such a condition. Those that lack its operand stay.
func (c Choices) Not(condition string) string {
	var clicked conjunct
	if root, _, err := parse(condition); err == nil {
		clicked = newConjunct(root, condition)
	}
	if len(clicked.terms) != 1 || clicked.excludes {
		return c.replacing(nil, []conjunct{{text: "NOT (" + condition + ")"}})
	}

	value := clicked.terms[0]
	remove := func(terms []term) []term { return slices.DeleteFunc(slices.Clone(terms), value.sameValue) }
	own := c.of(clicked.operand)
	return c.with(own.excluding(value, remove, slices.ContainsFunc(own.included, value.sameValue), false))
}

// ChoiceCondition writes the condition for [Choices.Only] and [Choices.Not] on the value at a path, or "" if no filter
// names it. tags counts the types that stored messages have there, if that is known.
func ChoiceCondition(path string, v fieldtable.Value, tags map[byte]uint64) string {
	text, isText := v.Text()
	if !isText {
		text, isText = printable.Bytes(v)
	}
	if isText && len(text) <= maxTerm {
		return equal(path, fieldtable.KindLongStr, 0, string(text))
	}

	is, _ := ValueConditions(path, v)
	if is != "" && tags['S'] > 0 && (isNumberKind(v.Kind()) || v.Kind() == fieldtable.KindBool) {
		return is + " AND " + typeCondition(path, typesNamed(familyOf(v.Kind())), false)
	}
	return is
}

// of returns the choice of an operand. Of tags = vip AND tags = eu, checkboxes can show only one part.
func (c Choices) of(operand string) choice {
	own := choice{operand: operand}
	for i, part := range slices.Backward(c.conjuncts) {
		if part.operand != operand {
			continue
		}

		typed := withTypes(own.included, part.terms)
		switch {
		case part.excludes:
			own.excluded = slices.Concat(part.terms, own.excluded)
		case own.included == nil:
			own.included = part.terms
		case typed != nil:
			own.included = typed
		default:
			continue
		}
		own.places = append(own.places, i)
	}

	if own.isAlwaysSet() {
		own.excluded = slices.DeleteFunc(own.excluded, term.isUnset)
	}
	return own
}

func (c Choices) with(own choice) string { return c.replacing(own.places, own.conjuncts()) }

// replacing writes the filter without the conjuncts at some places. The others stand at the first of those, or at the end.
func (c Choices) replacing(places []int, others []conjunct) string {
	if len(c.conjuncts) == 0 && len(others) == 1 {
		return others[0].text
	}

	var all []conjunct
	for i, part := range c.conjuncts {
		if slices.Contains(places, i) {
			all = append(all, others...)
			others = nil
		} else {
			all = append(all, part)
		}
	}
	all = append(all, others...)

	var filter strings.Builder
	for i, part := range all {
		// The AND of (a)AND(b) would run into a neighbour without parentheses.
		isSpaced := strings.HasPrefix(part.joiner, " ") && strings.HasSuffix(part.joiner, " ")
		if i > 0 && isSpaced {
			filter.WriteString(part.joiner)
		} else if i > 0 {
			filter.WriteString(" AND ")
		}

		if part.isOr && len(all) > 1 {
			filter.WriteString("(" + part.text + ")")
		} else {
			filter.WriteString(part.text)
		}
	}
	return filter.String()
}
