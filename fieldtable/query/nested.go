package query

import (
	"iter"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// NestedFields yields the operand and the name of each wanted field in the tables among m's headers, at any depth. The
// operand is written as [Operand.String] does, with [*] for the elements of an array, so it may come more than once.
//
// wanted gets the names from the header down to the field, and must not keep them. It never gets those inside a redacted
// table. The dialect may be nil.
func NestedFields(m archive.Message, d *fieldtable.Dialect, wanted func(names [][]byte) bool) iter.Seq2[string, string] {
	return func(yield func(operand, name string) bool) {
		var w fieldWalker
		var names [][]byte

		w.open(m, d)
		w.walkHeaders(func() body.Next {
			if w.depth() == 1 || w.isElement() {
				return body.Enter
			}

			names = names[:0]
			for i := range w.levels {
				if w.levels[i].index == byName {
					names = append(names, w.levels[i].name)
				}
			}
			if wanted(names) && !yield(w.path().operand, string(w.level().name)) {
				return body.Stop
			}
			return body.Enter
		})
	}
}
