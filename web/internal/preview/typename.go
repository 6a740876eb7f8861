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
	// packageSeparators end the package of a type in Java, .NET, PHP and Python.
	packageSeparators = `.:\/`
)

// typePaths are where frameworks name the type of a message.
func typePaths() []string {
	return []string{
		"$type", "__TypeId__", "task", "NServiceBus.EnclosedMessageTypes", "MT-MessageType", "rbs2-msg-type",
		"cap-msg-name", envelopeTypePath,
	}
}

// packageOf returns what precedes the name of a type.
func packageOf(value string) string {
	qualified, _, _ := strings.Cut(value, ",")
	pkg := throughLast(qualified, packageSeparators)

	name := qualified[len(pkg):]
	if isVersion := strings.Trim(name, "vV0123456789") == ""; isVersion && pkg != "" {
		return throughLast(pkg[:len(pkg)-1], packageSeparators)
	}
	return pkg
}

// mergeTypes replaces the frameworks' type fields with one, unless one of them covers the others.
func (s *sample) mergeTypes(fields []*field) []*field {
	merged := &field{path: anyTypePath, name: "$type", size: len(s.messages)}
	isType := func(f *field) bool { return slices.Contains(typePaths(), f.name) }
	mostRows := 0

	for _, name := range typePaths() { // in the order of anyTypeCell
		i := slices.IndexFunc(fields, func(f *field) bool { return f.name == name })
		if i < 0 {
			continue
		}

		f := fields[i]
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
		types.add(Column{Path: path})
	}
	return types.Columns
}

func (l *Layout) anyTypeCell(column *Column, m archive.Message, scratch *query.Scratch) Cell {
	for i := range l.types {
		if l.types[i].Path == envelopeTypePath && !isEnvelope(m) {
			continue
		}

		one := *column
		one.Path, one.Operand = l.types[i].Path, l.types[i].Operand
		if c := l.Cell(&one, m, scratch); c.Set {
			return c
		}
	}
	return Cell{}
}
