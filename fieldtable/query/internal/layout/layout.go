// Package layout removes from a text what depends on how it was printed. A page indents JSON, wraps lines and writes
// invisible characters as escapes, so a line that is copied from it differs from the stored bytes. Both are equal
// after Strip.
package layout

import (
	"bytes"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// isPunctuation reports whether JSON may have white space around r.
func isPunctuation(r rune) bool {
	return r == '{' || r == '}' || r == '[' || r == ']' || r == ':' || r == ','
}

// Strip appends text without its layout. Escapes become their characters, a run of white space becomes one space, and
// none is left beside JSON's punctuation or at either end.
func Strip(dst, text []byte) []byte { return strip(dst, text, nil) }

// StripWithSpans is Strip, and tells for each byte of the result where in text its character lies.
func StripWithSpans(text []byte) (stripped []byte, spans []Span) {
	stripped = strip(nil, text, &spans)
	return stripped, spans
}

// Span is the range text[From:To].
type Span struct{ From, To int }

func strip(dst, text []byte, spans *[]Span) []byte {
	spaceWaits := false
	takesSpace := false

	for at := 0; at < len(text); {
		r, size := next(text[at:])
		from := at
		at += size

		switch {
		case r == dropped, r == byteOrderMark:
			continue
		case unicode.IsSpace(r):
			spaceWaits = true
			continue
		}

		before := len(dst)
		if spaceWaits && takesSpace && !isPunctuation(r) {
			dst = append(dst, ' ')
		}
		dst = utf8.AppendRune(dst, r)
		spaceWaits, takesSpace = false, !isPunctuation(r)

		for i := before; spans != nil && i < len(dst); i++ {
			*spans = append(*spans, Span{from, at})
		}
	}
	return dst
}

// dropped stands for backslashes that only quote the next character.
const dropped rune = -1

const byteOrderMark = '\ufeff'

// next reads one character or escape. A byte that is not UTF-8 is the character of that number, as its escape \xNN is.
func next(text []byte) (r rune, size int) {
	if c := text[0]; c < utf8.RuneSelf && c != '\\' {
		return rune(c), 1
	}
	if text[0] == '\\' {
		return escape(text)
	}

	if r, size = utf8.DecodeRune(text); size == 1 {
		return rune(text[0]), 1
	}
	return r, size
}

// escape reads a run of backslashes like a single one, because each level of JSON doubles them. A class name such as
// App\new is thereby misread, but in the same way wherever it stands.
func escape(text []byte) (r rune, size int) {
	rest := bytes.TrimLeft(text, `\`)
	run := len(text) - len(rest)
	if len(rest) == 0 {
		return dropped, run
	}

	switch rest[0] {
	case 'n', 'r', 't':
		return ' ', run + 1
	case '"', '\'', '/', ' ', '\n', '\r', '\t':
		return dropped, run
	}

	r, size = numbered(rest)
	if size == 0 {
		return '\\', run
	}

	if second := bytes.TrimLeft(rest[size:], `\`); utf16.IsSurrogate(r) && len(second) < len(rest[size:]) {
		if low, lowSize := numbered(second); lowSize > 0 {
			return utf16.DecodeRune(r, low), len(text) - len(second) + lowSize
		}
	}
	return r, run + size
}

// numbered reads xNN, uNNNN or UNNNNNNNN. size is 0 if text begins with none of them.
func numbered(text []byte) (r rune, size int) {
	switch {
	case bytes.HasPrefix(text, []byte("x")):
		size = len("xNN")
	case bytes.HasPrefix(text, []byte("u")):
		size = len("uNNNN")
	case bytes.HasPrefix(text, []byte("U")):
		size = len("UNNNNNNNN")
	}
	if size == 0 || len(text) < size {
		return 0, 0
	}

	const runeBits = 21
	n, err := strconv.ParseUint(string(text[1:size]), 16, runeBits)
	if err != nil {
		return 0, 0
	}
	return rune(n), size // #nosec G115 -- it has 21 bits
}

// Pieces returns the runs of text that no layout changes. A text that is equal to it after Strip has each of them, unless
// it writes one of their characters as a numbered escape. A # ends a piece too, because it stands for an id in a cause.
func Pieces(text []byte) (pieces [][]byte) {
	start := 0
	for at := 0; at <= len(text); {
		r, size := dropped, 1
		if at < len(text) && text[at] != '\\' {
			r, size = next(text[at:])
		} else if at < len(text) {
			_, size = escape(text[at:])
		}

		if r == dropped || r == byteOrderMark || unicode.IsSpace(r) || isPunctuation(r) || strings.ContainsRune(`"'/#`, r) {
			if start < at {
				pieces = append(pieces, text[start:at])
			}
			start = at + size
		}
		at += size
	}
	return pieces
}
