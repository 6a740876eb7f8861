package contrast

import bits "github.com/bits-and-blooms/bitset"

// bitset is a set of the rows of one table, with its sizes as the statistics need them.
type bitset struct{ rows *bits.BitSet }

// #nosec G115 -- rows are not negative
func newBitset(rows int) bitset { return bitset{bits.New(uint(rows))} }

func (b bitset) add(row int)      { b.rows.Set(uint(row)) }         // #nosec G115 -- likewise
func (b bitset) has(row int) bool { return b.rows.Test(uint(row)) } // #nosec G115 -- likewise

func (b bitset) and(other bitset) bitset     { return bitset{b.rows.Intersection(other.rows)} }
func (b bitset) without(other bitset) bitset { return bitset{b.rows.Difference(other.rows)} }

func (b bitset) count() float64 { return float64(b.rows.Count()) }

// countIn returns the size of the intersection.
func (b bitset) countIn(other bitset) float64 {
	return float64(b.rows.IntersectionCardinality(other.rows))
}

// overlap returns the size of the intersection over that of the union.
func (b bitset) overlap(other bitset) float64 {
	return b.countIn(other) / float64(max(1, b.rows.UnionCardinality(other.rows)))
}
