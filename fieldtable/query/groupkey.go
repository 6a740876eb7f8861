package query

import (
	"bytes"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
)

// grouper finds the keys of the groups that a failed message is in.
type grouper struct {
	by *operandReader // nil: by cause
	// found has slices of buffer. Under [*] a message is in the group of each of its values.
	found   [][]byte
	buffer  []byte
	present bool
}

// maxGroupsOfMessage keeps the search for a repeated value short.
const maxGroupsOfMessage = 256

func newGrouper(by *Operand, r *PageRequest) *grouper {
	g := new(grouper)
	if by == nil {
		return g
	}
	g.by = new(newOperandReader(by, r, func(s *Scratch, d *datum) bool {
		g.present = g.present || d.class != classVoid
		if !d.isArray() {
			return g.add(s, d)
		}

		// The filter of a string also selects the arrays that have it. That of another value names its type.
		s.eachElement(d, false, func(element *datum) bool {
			_, isText := element.asText()
			return !isText || g.add(s, element)
		})
		return len(g.found) < maxGroupsOfMessage
	}))
	return g
}

// add puts the current message into the group of d, if a filter can name that.
func (g *grouper) add(s *Scratch, d *datum) (more bool) {
	start := len(g.buffer)
	if text, ok := d.asText(); ok && d.isBinary() && len(text) <= maxFacetText { // the filter of that string selects it
		g.buffer = appendKeyTraits(append(g.buffer, text...), 0, fieldtable.KindLongStr, 'S', 0)
	} else {
		g.buffer = g.by.appendValueKey(g.buffer, s, d)
	}

	key := g.buffer[start:]
	cut, kind := valueKeyTraits(key)
	nameable := !cut && !d.removed && kind != fieldtable.KindVoid && !isContainerKind(kind)
	if nameable && !slices.ContainsFunc(g.found, func(other []byte) bool { return bytes.Equal(other, key) }) {
		g.found = append(g.found, key)
	}
	return len(g.found) < maxGroupsOfMessage
}

// keys returns those of the current message, which has failed. They are valid until the next call. The messages
// without a value have the empty key.
func (g *grouper) keys(s *Scratch) [][]byte {
	g.found = g.found[:0]
	g.buffer = g.buffer[:0]
	g.present = false
	if g.by == nil && s.failed.reader.Truncated() {
		return nil
	}
	if g.by == nil {
		g.buffer = s.appendCause(g.buffer)
		g.found = append(g.found, g.buffer)
	} else if _, unreadable := g.by.read(s.message); !g.present && !unreadable {
		g.found = append(g.found, nil)
	}
	return g.found
}

// appendCause appends the key of the cause of the current message, which has failed. Summaries store this key.
func (s *Scratch) appendCause(dst []byte) []byte {
	c := s.cause()
	for _, field := range [...][]byte{c.ID, s.failed.failure.Queue, c.Type, c.Masked, c.Site, c.Task} {
		dst = appendBytes(dst, field)
	}
	return dst
}

// causeOf decodes a key.
func causeOf(key string, by *Operand) Cause {
	const failedAnd = "$failure.reason IS NOT NULL AND "
	switch {
	case by == nil:
		f := keyFields(key)
		return Cause{ID: f.text(), Queue: f.text(), Type: f.text(), Template: f.text(), Site: f.text(), Task: f.text()}
	case key == "":
		return Cause{Condition: failedAnd + by.text + " IS NULL"}
	}
	v := facetValueOf(key)
	return Cause{Condition: failedAnd + v.exactFilter(by.text), Value: v.Text, ValueType: v.Type(), HasValue: true}
}

// exactFilter is Filter without the equal values of other types: 3 also matches the int64 3 and the text "3".
func (v FacetValue) exactFilter(operand string) string {
	is := v.Filter(operand)
	if v.Kind == fieldtable.KindInvalid || v.Kind == fieldtable.KindLongStr {
		return is
	}
	return is + " AND type(" + operand + ") = " + v.Type()
}
