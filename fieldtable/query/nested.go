package query

import (
	"iter"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// NestedFields yields the operand and the name of each wanted field in the tables among m's headers, at any depth. The
// operand is written as [Operand.String] does, with [*] for the elements of an array, so it may come more than once.
//
// wanted gets the names from the header down to the field, and must not keep them. It never gets those inside a redacted
// table. The dialect may be nil.
func NestedFields(m archive.Message, d *fieldtable.Dialect, wanted func(names [][]byte) bool) iter.Seq2[string, string] {
	return func(yield func(operand, name string) bool) {
		w := fieldWalk{message: m.Unwrapped(), wanted: wanted, yield: yield}
		encoded, _ := w.message.HeaderTable()
		w.table(fieldtable.View(encoded, orLenient(d)))
	}
}

// fieldWalk writes no path until a field is wanted, because a table may have thousands.
type fieldWalk struct {
	message archive.Message
	wanted  func(names [][]byte) bool
	yield   func(operand, name string) bool

	// names lead to the current field, and indexes has byName for each of them and each for every array between them.
	names   [][]byte
	indexes []int
}

func (w *fieldWalk) table(t fieldtable.Table) (more bool) {
	more = true
	for fields := t.Scan(); more && fields.Next(); {
		field := fields.Field()
		if isNameRedacted(&w.message, &field) {
			continue
		}

		w.names = append(w.names, field.Name)
		more = w.enter(byName, field.Value)
		w.names = w.names[:len(w.names)-1]
	}
	return more
}

// isNameRedacted looks at the name alone. A table also counts as redacted if just one of its values is.
func isNameRedacted(m *archive.Message, field *fieldtable.Field) bool {
	if !m.Redacted() {
		return false
	}

	table := m.Header().HeaderTableOffset()
	return m.RemovedWithin(table+field.Offset, table+field.Value.Offset())
}

// enter takes one step, to the value v.
func (w *fieldWalk) enter(index int, v fieldtable.Value) (more bool) {
	if len(w.indexes) > maxSteps {
		return true
	}
	w.indexes = append(w.indexes, index)

	more = true
	if index == byName && len(w.names) > 1 && w.wanted(w.names) {
		more = w.yield(w.path().String(), string(w.names[len(w.names)-1]))
	}

	if table, ok := v.Table(); ok && more {
		more = w.table(table)
	} else if array, ok := v.Array(); ok {
		for elements := array.Scan(); more && elements.Next(); {
			more = w.enter(each, elements.Value())
		}
	}

	w.indexes = w.indexes[:len(w.indexes)-1]
	return more
}

func (w *fieldWalk) path() path {
	p := path{name: string(w.names[0])}
	names := w.names[1:]
	for _, index := range w.indexes[1:] {
		next := step{index: index}
		if index == byName {
			next.name = string(names[0])
			names = names[1:]
		}
		p.steps = append(p.steps, next)
	}
	return p
}
