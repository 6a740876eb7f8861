package query

import (
	"bytes"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// maxProbedTables is how many of the headers that hold a table or an array are searched for a field.
const maxProbedTables = 16

// soughtField collects the nested fields that a filter may mean by the name of a header, as channel means
// "context".channel. A name with dots may also be the end of a path, as user.id is of "context".user.id.
type soughtField struct {
	name  string
	parts []string // between its dots
	// lastPart spares the walk through a message that cannot have the field.
	lastPart finder
	// isHeader is set once a message has a header of this name, which then needs no hint.
	isHeader bool
	// inTrace is set once a wrapper of the firehose has a field of this name.
	inTrace bool

	// Operands in the order of their discovery, at most maxReadings of each.
	sameCase, otherCase []string
}

func appendSoughtFields(sought []*soughtField, names []string) []*soughtField {
	for _, name := range names[:min(len(names), maxSampledConditions)] {
		parts := strings.Split(name, ".")
		isSought := slices.ContainsFunc(sought, func(f *soughtField) bool { return f.name == name })
		if last := parts[len(parts)-1]; last != "" && !isSought {
			sought = append(sought, &soughtField{name: name, parts: parts, lastPart: newFinder(last)})
		}
	}
	return sought
}

func (f *soughtField) add(m archive.Message, d *fieldtable.Dialect) {
	f.inTrace = f.inTrace || (m.Traced() && slices.Contains(archive.TraceFields(), f.name))
	if f.isHeader || len(f.sameCase) == maxReadings || !f.lastPart.in(m.Header().Payload()) {
		return
	}

	encoded, _ := m.Unwrapped().HeaderTable()
	if _, f.isHeader = fieldtable.View(encoded, d).Get(f.name); f.isHeader {
		return
	}

	for operand, name := range NestedFields(m, d, f.isEndOf) {
		found := &f.otherCase
		if strings.HasSuffix(f.name, name) {
			found = &f.sameCase
		}
		if len(*found) < maxReadings && !slices.Contains(*found, operand) {
			*found = append(*found, operand)
		}
	}
}

func (f *soughtField) isEndOf(names [][]byte) bool {
	same := func(name []byte, written string) bool { return bytes.EqualFold(name, []byte(written)) }
	if same(names[len(names)-1], f.name) {
		return true
	}

	// A name that begins with the header has a hint of its own, see nestedOperand.
	skipped := len(names) - len(f.parts)
	return len(f.parts) > 1 && skipped > 0 && slices.EqualFunc(names[skipped:], f.parts, same)
}

// fieldProbes finds the messages that may have a field in place of a missing header. Each table has a probe of its own,
// or one that every message has would hide a rare x-death.
func (s *ValueSample) fieldProbes(names []archive.KeyCount) (filters []string) {
	var mentions []string
	for _, f := range s.fields {
		if (&Evidence{Names: names}).hasName(f.name) {
			continue
		}

		mentions = append(mentions, Anywhere(f.parts[len(f.parts)-1]))
		if !f.inTrace && slices.Contains(archive.TraceFields(), f.name) {
			filters = append(filters, exists("$"+tracePrefix+f.name))
		}
	}
	if mentions == nil {
		return nil
	}

	for _, k := range names {
		if k.Tags['F']+k.Tags['A'] > 0 && len(filters) < maxProbedTables {
			filters = append(filters, "EXISTS("+Name([]byte(k.Key))+") AND ("+strings.Join(mentions, " OR ")+")")
		}
	}
	return filters
}

// nestedFields returns the operands of the fields that have the name of a missing header, the likeliest first.
func (e *Evidence) nestedFields(name string) []string {
	if e.Values == nil {
		return nil
	}

	for _, f := range e.Values.fields {
		if f.name == name {
			operands := slices.Concat(f.sameCase, f.otherCase)
			return operands[:min(len(operands), maxReadings)]
		}
	}
	return nil
}

// isTraceField reports whether a header is named like a field that the firehose has added to the messages.
func (e *Evidence) isTraceField(name string) bool {
	return e.Values != nil && slices.ContainsFunc(e.Values.fields, func(f *soughtField) bool { return f.name == name && f.inTrace })
}
