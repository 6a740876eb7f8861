package layout

import (
	"encoding/binary"
	"math/bits"
	"unicode/utf8"
)

// Triple finds the places where three characters of a [Sought] may follow each other, whatever layout lies between them.
// It takes about three times as long as the search for a word. That pays for 1, 2, 3, whose pieces are everywhere.
type Triple struct {
	first, second, third uint64 // each has its byte eight times
	// anyThird has all bits set if the third character is unknown.
	anyThird uint64
}

const (
	ones     = 0x0101010101010101
	highBits = 0x8080808080808080
	// compared leaves out the bit that makes a letter's case, and the highest one.
	compared = 0x5f5f5f5f5f5f5f5f
)

// Triple returns the Triple that begins with the character i. ok is false unless that and the next one are ASCII.
func (s Sought) Triple(i int) (t Triple, ok bool) {
	spread := func(i int) (uint64, bool) {
		if i >= len(s) || s[i].r >= utf8.RuneSelf {
			return 0, false
		}
		return (ones * uint64(s[i].r)) & compared, true // #nosec G115 -- it is ASCII
	}

	if t.third, ok = spread(i + 2); !ok {
		t.anyThird = highBits
	}
	if t.first, ok = spread(i); ok {
		t.second, ok = spread(i + 1)
	}
	return t, ok
}

// Index returns the first offset at which t may begin in text, or -1. The first character must be written as one byte.
func (t *Triple) Index(text []byte) int {
	// The last two bytes of a word only follow the others.
	const step, stepBits = 6, highBits >> 16
	first, second := t.first, t.second
	third, anyThird := t.third, t.anyThird

	rest := text
	for ; len(rest) >= 8; rest = rest[step:] {
		word := binary.LittleEndian.Uint64(rest)
		low := word & compared

		// Each result is in the highest bit of a byte, which subtracting 1 sets in a 0. A borrow may set it wrongly, but
		// never clears it.
		layout := word | (word - ones*'!') | ((low ^ ones*'\\') - ones)
		fromThird := layout | ((low ^ third) - ones) | anyThird
		fromSecond := layout | (((low ^ second) - ones) & (fromThird >> 8))
		if found := ((low ^ first) - ones) & (fromSecond >> 8) & stepBits; found != 0 {
			return len(text) - len(rest) + bits.TrailingZeros64(found)/8
		}
	}

	if len(rest) > 0 {
		return len(text) - len(rest)
	}
	return -1
}
