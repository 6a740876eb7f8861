// Package printable decides whether a byte array is text. Rows, filters and the search must agree on that.
package printable

import (
	"bytes"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
)

// Bytes returns a byte array that is text, as some clients send every string.
func Bytes(v fieldtable.Value) (text []byte, ok bool) {
	text, ok = v.Bytes()
	return text, ok && utf8.Valid(text) && !bytes.ContainsFunc(text, unprintable) && len(bytes.TrimSpace(text)) > 0
}

func unprintable(r rune) bool { return !unicode.IsPrint(r) && r != '\n' && r != '\r' && r != '\t' }
