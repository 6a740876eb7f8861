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
	// isASCII is set if the text is ASCII. Its k and s may still match longer forms.
	isASCII bool
}

// newFinder equates the characters that have the same [lowRune].
func newFinder(text string) finder {
	return newFinderOf(text, func(r rune) []rune {
		return slices.DeleteFunc(foldedForms(r), func(form rune) bool { return lowRune(form) != lowRune(r) })
	})
}

// newFoldingFinder equates characters by Unicode's simple case folding, so Σ, σ and ς are one letter.
func newFoldingFinder(text string) finder { return newFinderOf(text, foldedForms) }

// newFinderOf lets each character of text match any of its forms.
func newFinderOf(text string, forms func(rune) []rune) finder {
	f := finder{low: make([]byte, len(text)), wide: newWideText(text, forms)}
	for i := range len(text) {
		f.low[i] = lowByte(text[i])
	}
	f.isASCII = !slices.ContainsFunc(f.low, func(c byte) bool { return c >= utf8.RuneSelf })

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
	switch {
	case f.wide == nil:
		return f.indexASCII(b)
	case f.isASCII:
		return f.wide.orLongerForm(b, f.indexASCII(b))
	}
	return f.wide.index(b)
}

func (f *finder) indexASCII(b []byte) int {
	// Skipping is faster for a long text in a short value. In a body of digits or dates, the skips are too short.
	const longText, longValue = 16, 1024
	last, at := len(f.low)-1, 0
	if len(f.low) < longText || len(b) >= longValue {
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

func (f *finder) at(b []byte) bool { return f.mismatch(b) < 0 }

// mismatch returns the last offset at which b differs from the text, or -1.
func (f *finder) mismatch(b []byte) int {
	i := len(f.low) - 1
	for i >= 0 && lowByte(b[i]) == f.low[i] {
		i--
	}
	return i
}

// indexByWords compares two bytes of the text, its probes, at 32 places at once. If it finds nothing, it returns where
// the rest of b begins that is too short for that.
func (f *finder) indexByWords(b []byte) (at int, found bool) {
	end := len(b) - (len(f.low) - 1)
	probes := probeChoice{current: [2]int{0, len(f.low) - 1}}

	for ; at+probeStep <= end; at += probeStep {
		x, y := probes.current[0], probes.current[1]
		skipped, equal := nextCandidates(b[at+x:end+x], b[at+y:end+y], f.low[x], f.low[y])
		if at += skipped; at+probeStep > end {
			break
		}

		for i, word := range equal {
			for ; word != 0; word &= word - 1 {
				start := at + 8*i + bits.TrailingZeros64(word)/8
				differs := f.mismatch(b[start:])
				if differs < 0 {
					return start, true
				}
				probes.missed(start, differs)
			}
		}
	}
	return at, false
}

// probeChoice picks the offsets of the probes during one search.
//
// The first and the last byte are good probes for a word, but those of 2026-13-01 agree with every 2026-12-01. So after a
// few false candidates, a byte that has differed is tried in place of one probe. The pair that has got furthest is kept.
type probeChoice struct {
	current, best [2]int
	// since is where the current pair began, and bestSpan how far the best one got.
	since, bestSpan int
	misses          int
}

// missed notes a false candidate, and an offset at which it differs from the text.
func (c *probeChoice) missed(at, differs int) {
	const perTrial, trials = 4, 10
	c.misses++
	if c.misses%perTrial != 0 || c.misses > perTrial*trials {
		return
	}

	if span := at - c.since; span >= c.bestSpan {
		c.best, c.bestSpan = c.current, span
	}
	c.current, c.since = c.best, at
	if trial := c.misses / perTrial; trial < trials {
		c.current[trial%2] = differs
	}
}

const probeStep = 32

// nextCandidates returns the first step in which xs may have x where ys has y, and a high bit for each such place. It
// ignores the bit that makes a letter's case, and the highest one. If there is none, at is after the last whole step.
func nextCandidates(xs, ys []byte, x, y byte) (at int, equal [4]uint64) {
	const ones, compared, highBits = 0x0101010101010101, 0x5f5f5f5f5f5f5f5f, 0x8080808080808080
	le := binary.LittleEndian
	allX, allY := ones*uint64(x), ones*uint64(y)

	for ys = ys[:len(xs)]; at+probeStep <= len(xs); at += probeStep {
		p, q := (*[probeStep]byte)(xs[at:]), (*[probeStep]byte)(ys[at:])
		// A byte that is 0 sets its highest bit when 1 is subtracted. Its neighbours may too, which costs only a look.
		first := (le.Uint64(p[0:])^allX|(le.Uint64(q[0:])^allY))&compared - ones
		second := (le.Uint64(p[8:])^allX|(le.Uint64(q[8:])^allY))&compared - ones
		third := (le.Uint64(p[16:])^allX|(le.Uint64(q[16:])^allY))&compared - ones
		fourth := (le.Uint64(p[24:])^allX|(le.Uint64(q[24:])^allY))&compared - ones
		if (first|second|third|fourth)&highBits != 0 {
			return at, [4]uint64{first & highBits, second & highBits, third & highBits, fourth & highBits}
		}
	}
	return at, equal
}
