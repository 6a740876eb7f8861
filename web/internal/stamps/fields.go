package stamps

import (
	"bytes"
	"iter"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
)

// Walk goes through the top-level fields of a header table that belong to the message, for a hash that is the same for
// every delivery. Each field is encoded, with its name.
type Walk struct {
	Dialect *fieldtable.Dialect
	// Omits reports whether a field is left out. Nil: those are that any broker stamps.
	Omits func(field []byte) bool
	// Most, if positive, ends the walk before a further field.
	Most int
}

// NameOf returns the name of an encoded field.
func NameOf(field []byte) []byte { return field[1 : 1+int(field[0])] }

func (w Walk) omits(field []byte) bool {
	if w.Omits == nil {
		return Named(NameOf(field))
	}
	return w.Omits(field)
}

// Each visits the fields as they stand, with their offsets. It returns the rest of the table, and the damage if that is
// why there is one.
func (w Walk) Each(table []byte, visit func(at int, field []byte)) (rest []byte, damage error) {
	scan := fieldtable.View(table, w.Dialect).Scan()
	at := scan.Offset()
	for visited := 0; scan.Skip(); at = scan.Offset() {
		field := table[at:scan.Offset()]
		if w.omits(field) {
			continue
		}
		if w.Most > 0 && visited == w.Most {
			break
		}
		visit(at, field)
		visited++
	}
	return table[min(at, len(table)):], scan.Err()
}

// Sorted is Each in the order of the fields' bytes, since a broker may reorder them when it adds its own. It takes four
// bytes of memory for a field, which is at most twice the table.
func (w Walk) Sorted(table []byte) (fields iter.Seq[[]byte], rest []byte, damage error) {
	const usualFields = 32

	starts := make([]uint32, 0, usualFields)
	rest, damage = w.Each(table, func(at int, _ []byte) {
		if len(starts) == usualFields { // growing step by step would take several times as much
			starts = slices.Grow(starts, w.count(table)-len(starts))
		}
		starts = append(starts, uint32(at)) // #nosec G115 -- a table's length has 32 bits
	})

	slices.SortFunc(starts, func(a, b uint32) int { return w.compare(table, a, b) })
	return func(yield func([]byte) bool) {
		for _, at := range starts {
			if !yield(w.fieldAt(table, at)) {
				return
			}
		}
	}, rest, damage
}

func (w Walk) count(table []byte) (n int) {
	_, _ = w.Each(table, func(int, []byte) { n++ }) // the caller meets the damage too
	return n
}

// compare measures values only if the names are equal.
func (w Walk) compare(table []byte, a, b uint32) int {
	nameAt := func(at uint32) []byte { return table[at : at+1+uint32(table[at])] }
	if order := bytes.Compare(nameAt(a), nameAt(b)); order != 0 {
		return order
	}
	return bytes.Compare(w.fieldAt(table, a), w.fieldAt(table, b))
}

func (w Walk) fieldAt(table []byte, at uint32) []byte {
	var value fieldtable.Value
	value.Seek(table, w.Dialect, int(at)+1+int(table[at]))
	return table[at:value.End()]
}
