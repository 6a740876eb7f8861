package contrast

import "math/bits"

// bitset is a set of the rows of one table.
type bitset []uint64

func newBitset(rows int) bitset { return make(bitset, (rows+63)/64) }

func (b bitset) add(row int) { b[row/64] |= 1 << (row % 64) }

func (b bitset) has(row int) bool { return b[row/64]&(1<<(row%64)) != 0 }

func (b bitset) and(other bitset) bitset {
	both := make(bitset, len(b))
	for i := range b {
		both[i] = b[i] & other[i]
	}
	return both
}

func (b bitset) without(other bitset) bitset {
	rest := make(bitset, len(b))
	for i := range b {
		rest[i] = b[i] &^ other[i]
	}
	return rest
}

func (b bitset) count() float64 { return b.countIn(b) }

// countIn returns the size of the intersection, as the statistics need it.
func (b bitset) countIn(other bitset) float64 {
	n := 0
	for i := range b {
		n += bits.OnesCount64(b[i] & other[i])
	}
	return float64(n)
}

// overlap returns the size of the intersection over that of the union.
func (b bitset) overlap(other bitset) float64 {
	both := b.countIn(other)
	return both / max(1, b.count()+other.count()-both)
}
