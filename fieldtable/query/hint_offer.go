package query

import (
	"slices"
	"strings"
)

// position is where a condition stands in a filter.
type position struct {
	// underNot is set under an odd number of NOTs.
	underNot bool
	// required is set if only ANDs lie above it.
	required bool
}

// walkConditions shows each node that is neither a NOT, an AND nor an OR, in the order written.
func walkConditions(n node, at position, show func(node, position)) {
	switch n := n.(type) {
	case negation:
		walkConditions(n.of, position{underNot: !at.underNot}, show)
	case *junction:
		at.required = at.required && !n.or
		for _, of := range n.written {
			walkConditions(of, at, show)
		}
	default:
		show(n, at)
	}
}

// replaced returns the filter with other text in place of some of its nodes, as a list that is empty unless the
// result is valid and new. Everything around those nodes stays, above all a NOT.
func (q *Filter) replaced(replacements map[node]string) []string {
	var write func(n node) string
	write = func(n node) string {
		switch n := n.(type) {
		case negation:
			return "NOT (" + write(n.of) + ")"
		case *condition, *calculation, *calculatedTest, *junction, *search:
			if text, ok := replacements[n]; ok {
				return text
			}
		}

		j, ok := n.(*junction)
		if !ok {
			return string(n.append(nil))
		}
		parts := make([]string, len(j.written))
		for i, of := range j.written {
			parts[i] = "(" + write(of) + ")"
		}
		if j.or {
			return strings.Join(parts, " OR ")
		}
		return strings.Join(parts, " AND ")
	}

	edited, err := Compile(write(q.root))
	if err != nil || edited.text == q.text {
		return nil
	}
	return []string{edited.text}
}

// withoutNegation returns the test of which p is the opposite, or p itself if it is not negated.
func withoutNegation(p predicate) (_ predicate, negated bool) {
	switch p := p.(type) {
	case *comparison:
		if p.op == "<>" {
			return &comparison{op: "=", to: p.to}, true
		}
	case *inList:
		if p.not {
			return newIn(p.values, false), true
		}
	case *betweenBounds:
		return &betweenBounds{low: p.low, high: p.high}, p.not
	case *likePattern:
		positive := *p
		positive.not = false
		return &positive, p.not
	case *regularExpression:
		positive := *p
		positive.not = false
		return &positive, p.not
	}
	return p, false
}

// negatedTest is the reverse of withoutNegation. ok is false for a test that has no negated form.
func negatedTest(p predicate) (_ predicate, ok bool) {
	switch p := p.(type) {
	case *comparison:
		return &comparison{op: "<>", to: p.to}, p.op == "="
	case *inList:
		return newIn(p.values, true), true
	case *betweenBounds:
		return &betweenBounds{not: true, low: p.low, high: p.high}, true
	case *likePattern:
		negated := *p
		negated.not = true
		return &negated, true
	case *regularExpression:
		negated := *p
		negated.not = true
		return &negated, true
	}
	return nil, false
}

// opposite writes the filter for the messages that fail a positive one. Under [*] that takes a NOT in front.
func opposite(positive string) string {
	root, _, _ := parse(positive)
	if c, ok := root.(*condition); ok {
		// tags <> vip also selects an empty array, for which NOT tags[*] = vip is unknown.
		array, _, err := parseOperand(strings.TrimSuffix(c.operand(), "[*]"))
		isPlain := err == nil && !array.hasEach() && c.operand() != "$body[*]"
		if negated, ok := negatedTest(c.test); ok && isPlain {
			return string(negated.append(nil, array.operand()))
		}
	}
	return "NOT (" + positive + ")"
}

func (c *condition) hasEach() bool {
	return slices.ContainsFunc(c.allSteps(), func(s step) bool { return s.index == each })
}

// allSteps returns the steps into a header or into the body.
func (c *condition) allSteps() steps {
	if c.body == nil {
		return c.path.steps
	}
	return stepsOf(c.body.steps)
}

// moveTo gives the condition another operand. If that adds a [*], a negation moves in front of it:
// x-death.reason <> rejected means that no reason is rejected, and not that some reason is another one.
func (c *condition) moveTo(operand string) {
	other, _, err := parseOperand(operand)
	if err != nil {
		return
	}

	other.test = c.test
	other.isInstant = c.isInstant
	if positive, negated := withoutNegation(c.test); negated && other.hasEach() {
		other.test = notInFront{positive}
	}
	*c = *other
}

// notInFront is only printed.
type notInFront struct{ predicate }

func (n notInFront) append(dst []byte, left string) []byte {
	return n.predicate.append(append(dst, "NOT "...), left)
}

func isEquality(p predicate) bool {
	c, ok := p.(*comparison)
	return ok && c.op == "="
}

// isRange reports whether p orders values.
func isRange(p predicate) bool {
	switch p.(type) {
	case *betweenBounds, *instantCheck:
		return true
	}
	return isOrdering(p)
}

// withLiterals writes the term with its literals spelled otherwise, and without an instant() around the operand.
func (c *sampledCondition) withLiterals(t *sampledTerm, spell func(*literal) string) string {
	test := t.test
	if instant, ok := test.(*instantCheck); ok {
		test = instant.test
	}

	switch test := test.(type) {
	case *comparison:
		return c.operand + " " + test.op + " " + spell(&test.to)
	case *betweenBounds:
		return c.operand + " BETWEEN " + spell(&test.low) + " AND " + spell(&test.high)
	case *regularExpression:
		return c.operand + " MATCHES " + spell(&test.pattern)
	case *likePattern:
		if test.escape != "" {
			return c.operand + " LIKE " + spell(&test.pattern) + " ESCAPE " + Text(test.escape)
		}
		return c.operand + " LIKE " + spell(&test.pattern)
	}
	return t.filter
}

// rewrite writes the condition with other positive filters in place of some terms. It keeps the negation.
func (c *sampledCondition) rewrite(meant map[*sampledTerm]string) string {
	var parts []string
	for _, t := range c.terms {
		if filter, ok := meant[t]; ok {
			parts = append(parts, filter)
		} else {
			parts = append(parts, t.filter)
		}
	}
	if list, ok := c.source.test.(*inList); ok && len(list.values) > len(c.terms) {
		parts = append(parts, string(newIn(list.values[len(c.terms):], false).append(nil, c.operand)))
	}

	positive := anyOf(c.operand, parts)
	if c.negated {
		return opposite(positive)
	}
	return positive
}

// anyOf joins filters with OR, and the equalities of the operand among them to one IN list.
func anyOf(operand string, filters []string) string {
	var values []literal
	var others []string
	listed := map[string]bool{}

	for _, filter := range filters {
		root, _, _ := parse(filter)
		c, ok := root.(*condition)
		if !ok || c.operand() != operand {
			others = append(others, filter)
			continue
		}
		if list, isList := c.test.(*inList); !isEquality(c.test) && (!isList || list.not) {
			others = append(others, filter)
			continue
		}

		for _, l := range comparedLiterals(c.test) {
			if spelling := string(l.append(nil)); !listed[spelling] {
				listed[spelling] = true
				values = append(values, l)
			}
		}
	}

	if len(values) == 1 {
		others = slices.Insert(others, 0, operand+" = "+string(values[0].append(nil)))
	} else if len(values) > 1 {
		others = slices.Insert(others, 0, string(newIn(values, false).append(nil, operand)))
	}
	return strings.Join(others, " OR ")
}
