package query

import (
	"bytes"
	"slices"
	"strings"
)

// branch is a part of an AND or OR that tests a single value against one literal.
type branch struct {
	node    node
	operand string
	term    *sampledTerm
	// afterNot is set if a NOT stands in front of it, negated if it asks for the opposite of term.
	afterNot, negated bool
}

// junctionNotes are for conditions on one operand that are joined wrongly, as in tenant <> a OR tenant <> b.
func (s *ValueSample) junctionNotes(written string) (notes []Note) {
	var look func(n node)
	look = func(n node) {
		switch n := n.(type) {
		case negation:
			look(n.of)
		case *junction:
			if note, ok := s.junctionNote(n); ok {
				notes = append(notes, note)
			}
			for _, of := range n.written {
				look(of)
			}
		}
	}
	look(s.filter.root)

	// The parsed filter does not keep parentheses that change nothing, so only the typed text shows the intent.
	if j, ok := s.filter.root.(*junction); ok && j.or && written != "" && !strings.Contains(written, "(") {
		notes = append(notes, s.precedenceNotes(j)...)
	}
	return notes
}

func (s *ValueSample) branches(j *junction) (found []branch) {
	for _, n := range j.written {
		inner := n
		not, afterNot := n.(negation)
		if afterNot {
			inner = not.of
		}

		for _, c := range s.conditions {
			single := len(c.terms) == 1 && c.met && !c.several && !c.source.hasEach()
			if single && c.written == inner {
				found = append(found, branch{n, c.operand, c.terms[0], afterNot, c.negated != afterNot})
			}
		}
	}
	return found
}

func (s *ValueSample) junctionNote(j *junction) (_ Note, ok bool) {
	branches := s.branches(j)
	for i, first := range branches {
		var text, meant string
		group := []branch{first}
		for _, other := range branches[i+1:] {
			mistake := s.joiningMistake(j.or, first, other)
			if mistake != "" && (text == "" || mistake == text) {
				text = mistake
				group = append(group, other)
			}
		}
		if text == "" {
			continue
		}

		var filters []string
		for _, b := range group {
			filters = append(filters, b.term.filter)
		}
		switch {
		case first.negated:
			meant = opposite(anyOf(first.operand, filters))
		case j.or:
			meant = strings.Join(filters, " AND ")
		default:
			meant = anyOf(first.operand, filters)
		}
		return Note{Text: text, Readings: s.filter.replaced(map[node]string{j: j.withGroup(group, meant)})}, true
	}
	return Note{}, false
}

// joiningMistake says what is wrong with two branches of one junction, or returns "".
func (s *ValueSample) joiningMistake(or bool, a, b branch) string {
	switch {
	case a.operand != b.operand:
		return ""
	case or && !a.negated && !b.negated && (overlap(a.term, b.term) || overlap(b.term, a.term)):
		return "Every value of " + a.operand + " is within at least one of these limits, so the OR excludes none of them."
	case !s.disjoint(a.term, b.term):
		return ""
	case or && a.negated && b.negated:
		return "Every value of " + a.operand + " differs from at least one of these, so the OR excludes none of them."
	case or && a.negated && a.afterNot:
		return "NOT applies only to " + a.term.filter + ", and not to what follows the OR."
	case !or && !a.negated && !b.negated:
		return "No value of " + a.operand + " passes more than one of these tests, so the AND never holds."
	}
	return ""
}

// overlap is true for n > 1 and n < 5.
func overlap(from, to *sampledTerm) bool {
	low, hasLow := from.test.(*comparison)
	high, hasHigh := to.test.(*comparison)
	return hasLow && hasHigh && low.op[0] == '>' && high.op[0] == '<' && isBelow(&low.to, &high.to)
}

// isBelow reports whether two literals are both numbers or both times, and the first is the smaller.
func isBelow(a, b *literal) bool {
	if a.isTime && b.isTime {
		return a.time.Before(b.time)
	}
	if a.kind != literalNumber || b.kind != literalNumber {
		return false
	}
	sign, ok := b.num.cmpText(a.text)
	return ok && sign < 0
}

// disjoint reports whether no value passes both terms.
func (s *ValueSample) disjoint(a, b *sampledTerm) bool {
	if isEquality(a.test) && isEquality(b.test) {
		passes := func(t, other *sampledTerm) bool {
			return t.test.holds(&s.scratch, &datum{class: classText, bytes: other.literals[0].text}) == isYes
		}
		return !passes(a, b) && !passes(b, a)
	}

	startA, endA := fixedEnds(a.test)
	startB, endB := fixedEnds(b.test)
	sameStart := bytes.HasPrefix(startA, startB) || bytes.HasPrefix(startB, startA)
	sameEnd := bytes.HasSuffix(endA, endB) || bytes.HasSuffix(endB, endA)
	return !sameStart || !sameEnd
}

// fixedEnds returns the texts with which every value that passes a test begins and ends.
func fixedEnds(test predicate) (start, end []byte) {
	if like, ok := test.(*likePattern); ok && len(like.pieces) > 0 {
		return like.pieces[0].text, like.pieces[len(like.pieces)-1].text
	}
	if c, ok := test.(*comparison); ok && isEquality(c) && c.to.kind != literalNumber {
		return c.to.text, c.to.text
	}
	return nil, nil
}

// withGroup writes the junction with meant in place of some of its branches.
func (j *junction) withGroup(group []branch, meant string) string {
	parts := []string{meant}
	for _, n := range j.written {
		if !slices.ContainsFunc(group, func(b branch) bool { return b.node == n }) {
			parts = append(parts, string(n.append(nil)))
		}
	}

	if j.or {
		return strings.Join(parts, " OR ")
	}
	return "(" + strings.Join(parts, ") AND (") + ")"
}

// precedenceNotes are for tenant = a OR tenant = b AND urgent, in which urgent does not narrow tenant = a.
func (s *ValueSample) precedenceNotes(or *junction) []Note {
	isAnd := func(n node) bool {
		_, ok := n.(*junction)
		return ok
	}
	at := slices.IndexFunc(or.written, isAnd)
	if at != 0 && at != len(or.written)-1 {
		return nil
	}

	and, _ := or.written[at].(*junction)
	nextToOr := and.written[0]
	if at == 0 {
		nextToOr = and.written[len(and.written)-1]
	}

	var operand string
	var filters []string
	for _, n := range slices.Concat(or.written[:at], []node{nextToOr}, or.written[at+1:]) {
		c, ok := n.(*condition)
		if !ok || (operand != "" && c.operand() != operand) {
			return nil
		}
		if like, isLike := c.test.(*likePattern); !isEquality(c.test) && (!isLike || like.not) {
			return nil
		}
		operand = c.operand()
		filters = append(filters, string(c.append(nil)))
	}

	meant := and.withGroup([]branch{{node: nextToOr}}, anyOf(operand, filters))
	return []Note{{
		Text:     "AND binds tighter than OR, so it narrows only " + string(nextToOr.append(nil)) + ". If you mean that, put the AND in parentheses.",
		Readings: s.filter.replaced(map[node]string{or: meant}),
	}}
}

// quotedNameNotes are for a header's name in single quotes, which makes it a text: 'Tenant Name' <> 'acme' is always true.
func (q *Filter) quotedNameNotes(e Evidence) (notes []Note) {
	walkConditions(q.root, position{}, func(n node, _ position) {
		name, rest, ok := quotedName(n, &e)
		if !ok {
			return
		}

		note := Note{Text: Text(name) + " in single quotes is a text. The name of a header takes double quotes."}
		operand := string(appendName(nil, name))
		for _, k := range e.Names {
			if !e.hasName(name) && fold(k.Key) == fold(name) {
				operand = string(appendName(nil, k.Key))
			}
		}
		if strings.HasPrefix(name, "$") && !e.hasName(name) {
			operand = name
		}
		note.Readings = q.replaced(map[node]string{n: operand + rest})
		notes = append(notes, note)
	})
	return notes
}

// quotedName returns the text that stands where a condition has its operand, and the test after it.
func quotedName(n node, e *Evidence) (name, rest string, ok bool) {
	var left expression
	switch n := n.(type) {
	case *calculatedTest:
		left = n.of
	case *calculation:
		left = n.left
		n.right.conditions(func(*condition) { left = nil })
	case *condition: // the parser has turned 'tenant' <> acme round
		test, isComparison := n.test.(*comparison)
		if !isComparison || isOrdering(test) || test.to.kind != literalText || n.prop != nil || len(n.path.steps) > 0 {
			return "", "", false
		}
		name = string(test.to.text)
		return name, " " + test.op + " " + string(appendWord(nil, n.path.name)), e.hasName(name) && !e.hasName(n.path.name)
	}

	text, ok := left.(*constant)
	if !ok || text.class != resultText {
		return "", "", false
	}
	rest, ok = strings.CutPrefix(string(n.append(nil)), text.text)
	return string(text.result.text), rest, ok
}
