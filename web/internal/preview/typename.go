package preview

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	// anyTypePath names the column that shows each message's type, where several frameworks share a list.
	anyTypePath = "$anytype"
	// anyPackage, as the prefix of a column, cuts each type down to its name. No shared prefix is this short.
	anyPackage = "*"
)

// typePaths are where frameworks name the type of a message.
func typePaths() []string {
	return []string{
		"$type", "__TypeId__", "task", "NServiceBus.EnclosedMessageTypes", "MT-MessageType", "rbs2-msg-type",
		"cap-msg-name", envelopeTypePath,
	}
}

// splitType separates the name of a type from its package and its .NET assembly.
func splitType(value string) (prefix, name, suffix string) {
	qualified, _, _ := strings.Cut(value, ",")
	start := strings.LastIndexAny(qualified, `.:\`) + 1
	if len(value) <= shortValue || len(qualified)-start <= len("v10") { // a version is no name
		return "", value, ""
	}
	return qualified[:start], qualified[start:], value[len(qualified):]
}

// typeNames returns the values without their packages, or nil if they are no types or would become ambiguous.
func (f *field) typeNames() (names []string) {
	if !namesType(f.name) {
		return nil
	}

	for _, v := range f.values {
		_, name, _ := splitType(v)
		if f.path != anyTypePath && slices.Contains(names, name) {
			return nil
		}
		names = append(names, name)
	}
	return names
}

// mergeTypes replaces the frameworks' type fields with one, unless one of them covers the others.
func (s *sample) mergeTypes(fields []*field) []*field {
	merged := &field{path: anyTypePath, name: "$type", size: len(s.messages)}
	isType := func(f *field) bool { return slices.Contains(typePaths(), f.name) }
	mostRows := 0

	for _, f := range fields {
		if !isType(f) {
			continue
		}

		mostRows = max(mostRows, f.rows)
		for row, group := range f.groups {
			if group > 0 {
				merged.add(row, []byte(f.values[group-1]))
			}
		}
	}
	if merged.rows == mostRows {
		return fields
	}

	s.fields[anyTypePath] = merged
	return append(slices.DeleteFunc(fields, isType), merged)
}

func typeColumns() []Column {
	var types Layout
	for _, path := range typePaths() {
		types.add(Column{Path: path, prefix: anyPackage})
	}
	return types.Columns
}

func (l *Layout) anyTypeCell(m archive.Message, scratch *query.Scratch) Cell {
	for i := range l.types {
		if l.types[i].Path == envelopeTypePath && !isEnvelope(m) {
			continue
		}
		if c := l.Cell(&l.types[i], m, scratch); c.Set {
			return c
		}
	}
	return Cell{}
}
