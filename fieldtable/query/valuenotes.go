package query

import (
	"cmp"
	"encoding/hex"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/nearest"
)

const (
	shownValues     = 5
	shownValueBytes = 60
)

// MissingCauseHint says why an id of a cause may select nothing, and what to do.
const MissingCauseHint = "Its messages may have left the queue, or the id may be from another release. " +
	"The Failures page and query --failures list the current causes."

// numberTextNotes warn where a number has selected a text that is spelled differently.
func (q *Filter) numberTextNotes(sample *ValueSample) (notes []Note) {
	for _, c := range sample.conditions {
		if c.number == "" {
			continue
		}

		quoted := c.written
		for _, l := range c.literals {
			if alone, err := Compile(quoted); err == nil && isNumberLiteral(l) {
				quoted, _ = alone.respelled(string(l.text), Text(string(l.text)))
			}
		}
		notes = append(notes, Note{
			Text:     c.number + " is compared as a number, so it also selects the text " + Text(c.otherText) + " in " + c.operand + ".",
			Readings: q.withCondition(c.written, quoted),
		})
	}
	return notes
}

// valueNotes returns one note, on the first comparison that has held for no value.
func (q *Filter) valueNotes(sample *ValueSample) []Note {
	for _, c := range sample.conditions {
		if !c.held && c.operand == "$failure.cause" && len(c.literals) > 0 {
			return []Note{{Text: "No message with the cause " + sampledValue{text: string(c.literals[0].text)}.String() + " was found. " + MissingCauseHint}}
		}
		if c.held || len(c.values) == 0 {
			continue
		}

		values := slices.SortedFunc(maps.Keys(c.values), func(a, b sampledValue) int {
			return cmp.Or(cmp.Compare(c.values[b], c.values[a]), cmp.Compare(a.String(), b.String()))
		})
		var shown []string
		for _, v := range values[:min(len(values), shownValues)] {
			shown = append(shown, v.String())
		}

		note := Note{Text: "Values of " + c.operand + " include " + strings.Join(shown, ", ") + "."}
		for _, l := range c.literals {
			for _, test := range c.meantTests(string(l.text), values) {
				note.Readings = append(note.Readings, q.withCondition(c.written, c.operand+test)...)
			}
		}
		note.Readings = slices.Compact(note.Readings)
		note.Readings = note.Readings[:min(len(note.Readings), maxReadings)]
		return []Note{note}
	}
	return nil
}

// String quotes a text, so that its spaces show, and so that it differs from a number.
func (v sampledValue) String() string {
	text := v.text
	if len(text) > shownValueBytes {
		text = strings.ToValidUTF8(text[:shownValueBytes], "") + "…"
	}
	if v.isBytes {
		return string(appendQuoted(nil, text)) + " (a byte array)"
	}
	if v.isText || !isWord(text) {
		return string(appendQuoted(nil, text))
	}
	return text
}

func (v sampledValue) equality() string {
	if v.isBytes {
		return " = 0x" + hex.EncodeToString([]byte(v.text))
	}
	if !v.isText && isNumber(v.text) {
		return " = " + v.text
	}
	return " = " + string(appendWord(nil, v.text))
}

// meantTests returns tests that hold for some of the values, by the likeliest mistake in the text that was sought.
func (c *sampledCondition) meantTests(sought string, values []sampledValue) (tests []string) {
	const lettersPerTypo = 4

	normal := func(s string) string { return strings.ToLower(strings.TrimSpace(s)) }
	within := func(typos int) (tests []string) {
		for _, v := range values {
			if _, near := nearest.Within(normal(sought), normal(v.text), typos); near && len(v.text) < maxSampledBytes {
				tests = append(tests, v.equality())
			}
		}
		return tests
	}
	if tests = within(0); tests != nil {
		return tests
	}

	// The wildcards of shells, topic bindings and regular expressions, and then a part of the value.
	glob := strings.NewReplacer("*", "%", "#", "%", "?", "_").Replace(sought)
	anyCase := strings.ReplaceAll(regexp.QuoteMeta(strings.Trim(glob, "%")), "%", ".*")
	for _, test := range []string{
		" LIKE " + Text(glob), " LIKE " + Text(strings.ReplaceAll(sought, ".*", "%")),
		" LIKE " + Text("%"+strings.Trim(glob, "%")+"%"), " MATCHES " + Text("(?i)"+anyCase),
	} {
		if sought != "" && !isNumber(sought) && holdsForAny(test, values) {
			return []string{test}
		}
	}

	if strings.ContainsAny(sought, "0123456789") { // a similar id is another id
		return nil
	}
	return within(len(sought) / lettersPerTypo)
}

func holdsForAny(test string, values []sampledValue) (holds bool) {
	root, _, invalid := parse("x" + test)
	if invalid != nil {
		return false
	}

	var scratch Scratch
	visit(root, func(c *condition) {
		holds = slices.ContainsFunc(values, func(v sampledValue) bool {
			return v.isText && c.test.holds(&scratch, &datum{class: classText, bytes: []byte(v.text)}) == isYes
		})
	})
	return holds
}

// withCondition returns the filter with one of its conditions replaced by another on the same operand.
func (q *Filter) withCondition(old, replacement string) []string {
	root, _, invalid := parse(replacement)
	if invalid != nil {
		return nil
	}

	return q.rewritten(func(c *condition) {
		if string(c.append(nil)) == old {
			visit(root, func(other *condition) { c.test = other.test })
		}
	})
}
