package query

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"
	"unicode"
	"unicode/utf8"
)

// wideText is the part of a [finder] for a text that characters beyond ASCII can match.
//
// Decoding every character is about 20 times slower than comparing bytes. But the cases of a letter nearly always have
// the same length in UTF-8, so two bytes of a match lie at known offsets and rule out most positions. The few longer
// forms, such as ẞ for ß, shift these offsets. They are looked for separately, and only a text that has one is decoded.
type wideText struct {
	chars       [][]rune // the forms of each character
	first, last probe
	longer      []rune // forms that take more bytes than another form of their character
	longerLeads []byte // the distinct first bytes of longer
	invalid     bool   // the text is not UTF-8, so equal bytes may be a part of another character
}

// probe is the bits that all forms of a character share in their last byte, which tells letters apart best.
type probe struct {
	offset      int // from the start of a match
	mask, value byte
}

// foldedForms returns r and the characters that (?i) equates with it.
func foldedForms(r rune) []rune {
	forms := []rune{r}
	for form := unicode.SimpleFold(r); form != r; form = unicode.SimpleFold(form) {
		forms = append(forms, form)
	}
	return forms
}

// newWideText returns nil if all forms of all characters are ASCII.
func newWideText(text string, formsOf func(rune) []rune) *wideText {
	w := &wideText{invalid: !utf8.ValidString(text)}
	ascii := true
	offset := 0

	for rest := []byte(text); len(rest) > 0; {
		r, n := decode(rest)
		rest = rest[n:]
		forms := formsOf(r)
		ascii = ascii && slices.Max(forms) < utf8.RuneSelf

		w.last = w.addChar(forms, offset)
		if offset == 0 {
			w.first = w.last
		}
		offset = w.last.offset + 1
	}

	if ascii {
		return nil
	}
	return w
}

// addChar appends a character that begins at offset in a match without longer forms.
func (w *wideText) addChar(forms []rune, offset int) probe {
	w.chars = append(w.chars, forms)
	shortest := string(slices.Min(forms))
	end := len(shortest) - 1
	p := probe{offset: offset + end, mask: 0xff, value: shortest[end]}

	for _, form := range forms {
		encoded := string(form)
		if len(encoded) == len(shortest) {
			p.mask &^= encoded[end] ^ p.value
			continue
		}

		w.longer = append(w.longer, form)
		if !slices.Contains(w.longerLeads, encoded[0]) {
			w.longerLeads = append(w.longerLeads, encoded[0])
		}
	}
	return p
}

func (w *wideText) index(b []byte) int {
	if w.invalid {
		return w.indexByDecoding(b)
	}
	return w.orLongerForm(b, w.indexByProbes(b))
}

// orLongerForm returns the first match, given at, which is the first without a longer form, or -1.
func (w *wideText) orLongerForm(b []byte, at int) int {
	searched := b
	if at >= 0 { // an earlier match has its first longer form before the end of this one
		searched = b[:min(len(b), at+w.last.offset+utf8.UTFMax)]
	}
	if w.hasLongerForm(searched) {
		return w.indexByDecoding(b)
	}
	return at
}

// indexByProbes tests both probes at 32 positions at once. It may miss a match that has a longer form.
func (w *wideText) indexByProbes(b []byte) int {
	const ones, highBits = 0x0101010101010101, 0x8080808080808080
	const step = 32
	starts := len(b) - w.last.offset
	if starts < step {
		return w.indexInShort(b)
	}

	first, firstMask := ones*uint64(w.first.value), ones*uint64(w.first.mask)
	last, lastMask := ones*uint64(w.last.value), ones*uint64(w.last.mask)
	// A byte is 0 where both probes agree, and then sets its highest bit. Its neighbours may too, which is harmless.
	agree := func(x, y []byte) uint64 {
		differs := (binary.LittleEndian.Uint64(x)^first)&firstMask | (binary.LittleEndian.Uint64(y)^last)&lastMask
		return (differs - ones) &^ differs
	}

	firsts, lasts := b[w.first.offset:], b[w.last.offset:]
	for next := 0; next < starts; next += step {
		at := min(next, starts-step) // the last step overlaps the one before
		x, y := (*[step]byte)(firsts[at:]), (*[step]byte)(lasts[at:])
		words := [4]uint64{agree(x[0:], y[0:]), agree(x[8:], y[8:]), agree(x[16:], y[16:]), agree(x[24:], y[24:])}
		if (words[0]|words[1]|words[2]|words[3])&highBits == 0 {
			continue
		}

		for i, word := range words {
			for word &= highBits; word != 0; word &= word - 1 {
				if start := at + 8*i + bits.TrailingZeros64(word)/8; w.begins(b[start:]) {
					return start
				}
			}
		}
	}
	return -1
}

func (w *wideText) indexInShort(b []byte) int {
	for at := range len(b) - w.last.offset {
		if w.first.agrees(b[at:]) && w.last.agrees(b[at:]) && w.begins(b[at:]) {
			return at
		}
	}
	return -1
}

func (p probe) agrees(b []byte) bool { return (b[p.offset]^p.value)&p.mask == 0 }

func (w *wideText) hasLongerForm(b []byte) bool {
	for _, lead := range w.longerLeads {
		for rest := b; ; rest = rest[1:] {
			at := bytes.IndexByte(rest, lead)
			if at < 0 {
				break
			}

			rest = rest[at:]
			if r, _ := utf8.DecodeRune(rest); slices.Contains(w.longer, r) {
				return true
			}
		}
	}
	return false
}

func (w *wideText) indexByDecoding(b []byte) int {
	for at := 0; at < len(b); {
		r, n := decode(b[at:])
		if slices.Contains(w.chars[0], r) && w.begins(b[at:]) {
			return at
		}
		at += n
	}
	return -1
}

func (w *wideText) begins(b []byte) bool {
	for _, forms := range w.chars {
		if len(b) == 0 {
			return false
		}

		r, n := decode(b)
		if !slices.Contains(forms, r) {
			return false
		}
		b = b[n:]
	}
	return true
}
