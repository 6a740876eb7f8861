package layout

import (
	"bytes"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Sought is a text that is compared with others in place. The result is that of comparing both after Strip and in any
// case, but a mismatch costs only the characters up to it.
type Sought []char

// char is a character of a text that is not layout.
type char struct {
	r rune
	// offset is where it begins in the text.
	offset int
	// spaced says that white space precedes it.
	spaced bool
}

// NewSought reads text.
func NewSought(text []byte) (s Sought) {
	for at := 0; ; {
		c, end := charFrom(text, at)
		if c.r == dropped {
			return s
		}
		s = append(s, c)
		at = end
	}
}

// Index returns the index of the character that begins at an offset of the text, or -1.
func (s Sought) Index(offset int) int {
	for i, c := range s {
		if c.offset == offset {
			return i
		}
	}
	return -1
}

// Around reports whether text has s, with the character i of s at the offset at.
func (s Sought) Around(i int, text []byte, at int) bool {
	for j, from := i, at; j < len(s); j++ {
		var c char
		c, from = charFrom(text, from)
		if !equalFold(c.r, s[j].r) || (j > i && !s.allowsGap(j, c.spaced)) {
			return false
		}
	}

	for j, end := i, at; j > 0; j-- {
		r, start, spaced := charBefore(text, end)
		if !equalFold(r, s[j-1].r) || !s.allowsGap(j, spaced) {
			return false
		}
		end = start
	}
	return !isWithinEscape(text, at)
}

// isWithinEscape reports whether the byte at an offset belongs to an escape that begins before it.
func isWithinEscape(text []byte, at int) bool {
	from := max(at-len(`UNNNNNNNN`), 0)
	last := bytes.LastIndexByte(text[from:at], '\\')
	if last < 0 {
		return false
	}

	_, size := escape(text[from+last:])
	return from+last+size > at
}

// allowsGap reports whether white space, or its absence, may precede the character i.
func (s Sought) allowsGap(i int, spaced bool) bool {
	return spaced == s[i].spaced || isPunctuation(s[i-1].r) || isPunctuation(s[i].r)
}

// charFrom returns the first character from an offset on, and its end. At the end of text it is dropped.
func charFrom(text []byte, at int) (c char, end int) {
	for at < len(text) {
		r, size := next(text[at:])
		if unicode.IsSpace(r) {
			c.spaced = true
		} else if r != dropped && r != byteOrderMark {
			return char{r, at, c.spaced}, at + size
		}
		at += size
	}
	return char{r: dropped}, at
}

// charBefore returns the last character before an offset, its start, and whether white space follows it.
func charBefore(text []byte, at int) (r rune, start int, spaced bool) {
	for at > 0 {
		r, at = previous(text, at)
		if unicode.IsSpace(r) {
			spaced = true
		} else if r != dropped && r != byteOrderMark {
			return r, at, spaced
		}
	}
	return dropped, 0, spaced
}

// previous reads the character or escape that ends at end, as next does from its start.
func previous(text []byte, end int) (r rune, start int) {
	for _, length := range [...]int{len(`\`), len(`\n`), len(`\xNN`), len(`\uNNNN`), len(`\UNNNNNNNN`)} {
		if start = end - length; start < 0 || text[start] != '\\' {
			continue
		}
		r, size := escape(text[start:])
		if size != length {
			continue
		}

		start = startOfRun(text, start)
		if first := start - len(`\uNNNN`); utf16.IsSurrogate(r) && first >= 0 && text[first] == '\\' {
			if pair, size := escape(text[first:]); first+size == end {
				return pair, startOfRun(text, first)
			}
		}
		return r, start
	}

	r, size := utf8.DecodeLastRune(text[:end])
	if size == 1 {
		r = rune(text[end-1])
	}
	return r, end - size
}

// startOfRun returns the first of the backslashes that end at the offset last.
func startOfRun(text []byte, last int) int {
	for last > 0 && text[last-1] == '\\' {
		last--
	}
	return last
}

func equalFold(a, b rune) bool {
	if a == b {
		return true
	}
	if a < utf8.RuneSelf && b < utf8.RuneSelf {
		return a|0x20 == b|0x20 && 'a' <= a|0x20 && a|0x20 <= 'z'
	}

	form := unicode.SimpleFold(a)
	for form != a && form != b {
		form = unicode.SimpleFold(form)
	}
	return form == b
}
