package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// SortTerm is one key of an [Order].
type SortTerm struct {
	By         *Operand
	Descending bool
}

// Order sorts messages by its first term, those that are equal there by the second, and so on.
// Values compare as they do in [Sort].
type Order []SortTerm

// Rank holds the sort keys of one message. It does not refer to the message, so it stays valid
// after the message is evicted.
type Rank struct {
	seq  uint64
	key  sortKey   // of the first term
	rest []sortKey // of the other terms
}

// Rank returns the sort keys of m, read under dialect d. The order must have a term.
func (o Order) Rank(m archive.Message, d *fieldtable.Dialect, s *Scratch) Rank {
	r := Rank{seq: m.Seq(), key: o[0].By.sortKey(m, d, s)}
	for _, term := range o[1:] {
		r.rest = append(r.rest, term.By.sortKey(m, d, s))
	}
	return r
}

// Compare returns a negative number if a sorts before b, and 0 if all their keys are equal. Both
// must come from this order.
func (o Order) Compare(a, b *Rank) int {
	c := a.key.order(&b.key, o[0].Descending)
	for i := 0; c == 0 && i < len(a.rest); i++ {
		c = a.rest[i].order(&b.rest[i], o[i+1].Descending)
	}
	return c
}
