package failure

import (
	"bytes"
	"strings"
)

// maxText limits the unmasked text that each group keeps.
const maxText = 2 * maxTemplate

// SharedText returns a template with the values that two of its texts agree on, and # for the others. Either text may
// be an earlier result, or empty for no messages.
func SharedText(template, a string, b []byte) string {
	switch {
	case a == "":
		return string(b)
	case len(b) == 0, a == template, a == string(b):
		return a
	}

	var room [2][maxText]byte
	shared := room[0][:0]
	texts := [...][]byte{append(room[1][:0], a...), b}
	for rest, more := template, true; more; {
		first := len(rest) == len(template)
		var literal string
		literal, rest, more = strings.Cut(rest, "#")

		var values [len(texts)][]byte
		for i, text := range texts {
			n := valueLength(text, literal, !more)
			if n < 0 || (first && n > 0) {
				return template
			}
			values[i], texts[i] = text[:n], text[n+len(literal):]
		}

		if bytes.Equal(values[0], values[1]) {
			shared = append(shared, values[0]...)
		} else {
			shared = append(shared, '#')
		}
		shared = append(shared, literal...)
	}

	if string(shared) == a {
		return a
	}
	return string(shared)
}

// valueLength returns how much of a text comes before a literal part of its template, or -1.
func valueLength(text []byte, literal string, last bool) int {
	switch {
	case !last:
		return bytes.Index(text, []byte(literal))
	case hasSuffix(text, literal):
		return len(text) - len(literal)
	}
	return -1
}
