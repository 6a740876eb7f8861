package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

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

// lengthNotes are for length() of a header that is never a string. The condition is then unknown for every message.
func (q *Filter) lengthNotes(e Evidence) (notes []Note) {
	visit(q.root, func(c *condition) {
		if _, isLength := c.test.(*lengthCheck); !isLength || c.prop != nil || len(c.path.steps) > 0 {
			return
		}

		i := slices.IndexFunc(e.Names, func(k archive.KeyCount) bool { return k.Key == c.path.name })
		if i < 0 || e.Names[i].Tags['S']+e.Names[i].Tags['s'] > 0 {
			return
		}

		text := "length() counts the characters of a string, and " + c.operand() + " is not a string."
		if e.Names[i].Tags['A'] > 0 {
			text += " An array has more than two elements if EXISTS(" + c.operand() + "[2])."
		}
		notes = append(notes, Note{Text: text})
	})
	return notes
}
