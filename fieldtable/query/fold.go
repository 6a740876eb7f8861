package query

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"unicode"
	"unicode/utf8"
)

// finder finds a text in others, in any case of its letters.
type finder struct {
	// low is the text with its ASCII letters in lower case.
	low []byte
	// skip is how far the text may move where an octet stands at its end (Horspool).
	skip [256]uint8
	// wide is nil if only ASCII can match.
	wide *wideText
}

// newFinder equates the characters that have the same [lowRune].
func newFinder(text string) finder {
	return newFinderOf(text, func(r rune) []rune {
		return slices.DeleteFunc(foldedForms(r), func(form rune) bool { return lowRune(form) != lowRune(r) })
	})
}

// newFinderOf lets each character of text match any of its forms.
func newFinderOf(text string, forms func(rune) []rune) finder {
	f := finder{low: make([]byte, len(text)), wide: newWideText(text, forms)}
	for i := range len(text) {
		f.low[i] = lowByte(text[i])
	}

	const most = 255
	last := len(f.low) - 1
	for i := range f.skip {
		f.skip[i] = uint8(min(last+1, most))
	}
	for i, c := range f.low[:max(last, 0)] {
		far := uint8(min(last-i, most))
		f.skip[c] = far
		if 'a' <= c && c <= 'z' {
			f.skip[c-'a'+'A'] = far
		}
	}
	return f
}

func lowByte(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// lowRune leaves what is not ASCII beyond it.
func lowRune(r rune) rune {
	if r < utf8.RuneSelf {
		return rune(lowByte(byte(r)))
	}
	if low := unicode.ToLower(r); low >= utf8.RuneSelf {
		return low
	}
	return r
}

// in reports whether the text, which is not empty, stands anywhere in b.
func (f *finder) in(b []byte) bool { return f.index(b) >= 0 }

// index returns where the text first begins in b, or -1.
func (f *finder) index(b []byte) int {
	if f.wide != nil {
		return f.wide.index(b)
	}

	const long = 16 // from here on, skipping is faster than comparing many places at once
	last, at := len(f.low)-1, 0
	if len(f.low) < long {
		var found bool
		if at, found = f.indexByWords(b); found {
			return at
		}
	}
	for at += last; at < len(b); at += int(f.skip[b[at]]) {
		if f.at(b[at-last:]) {
			return at - last
		}
	}
	return -1
}

func (f *finder) at(b []byte) bool {
	for i := len(f.low) - 1; i >= 0; i-- {
		if lowByte(b[i]) != f.low[i] {
			return false
		}
	}
	return true
}

// indexByWords compares the text's first and last byte at 32 places at once, without the bit that makes a letter's
// case and the highest one. If it finds nothing, it returns where the rest of b begins that is too short for that.
func (f *finder) indexByWords(b []byte) (at int, found bool) {
	const ones, compared, highBits, step = 0x0101010101010101, 0x5f5f5f5f5f5f5f5f, 0x8080808080808080, 32
	le, last := binary.LittleEndian, len(f.low)-1
	first, end := ones*uint64(f.low[0]), ones*uint64(f.low[last])
	for ; at+last+step <= len(b); at += step {
		x, y := (*[step]byte)(b[at:]), (*[step]byte)(b[at+last:])
		// A byte that is 0 sets its highest bit when 1 is subtracted. Its neighbours may too, which costs only a look.
		equal := [4]uint64{
			(le.Uint64(x[0:])^first|(le.Uint64(y[0:])^end))&compared - ones,
			(le.Uint64(x[8:])^first|(le.Uint64(y[8:])^end))&compared - ones,
			(le.Uint64(x[16:])^first|(le.Uint64(y[16:])^end))&compared - ones,
			(le.Uint64(x[24:])^first|(le.Uint64(y[24:])^end))&compared - ones,
		}
		if (equal[0]|equal[1]|equal[2]|equal[3])&highBits == 0 {
			continue
		}
		for i, word := range equal {
			for word &= highBits; word != 0; word &= word - 1 {
				if start := at + 8*i + bits.TrailingZeros64(word)/8; f.at(b[start:]) {
					return start, true
				}
			}
		}
	}
	return at, false
}
