package failure

import (
	"bytes"
	"unicode/utf8"
)

// maxTemplate limits a template, so that a filter can always spell it out.
const maxTemplate = 200

// AppendTemplate appends the first line of an exception message with # in place of each id and number,
// so that "order 4711 not found" and "order 4712 not found" are the same. An id is a word with a digit
// in it, which may contain - _ . : between letters and digits.
func AppendTemplate(dst, message []byte) []byte {
	start, line := len(dst), firstLine(message)
	for len(line) > 0 && len(dst)-start < maxTemplate {
		n := wordLength(line)
		isRedacted := hasPrefix(line, overwritten)
		if isRedacted {
			n = overwrittenLength(line)
		} else if n == 0 {
			_, n = utf8.DecodeRune(line)
		}
		if isRedacted || bytes.ContainsAny(line[:n], "0123456789") {
			dst = append(dst, '#')
		} else {
			dst = append(dst, line[:min(n, max(maxTemplate-(len(dst)-start), utf8.UTFMax))]...)
		}
		line = line[n:]
	}
	return dst
}

// wordLength returns the length of the ASCII word that b begins with.
func wordLength(b []byte) (n int) {
	for n < len(b) {
		joins := n > 0 && n+1 < len(b) && bytes.IndexByte([]byte("-_.:"), b[n]) >= 0 && isAlphanumeric(b[n+1])
		if !joins && !isAlphanumeric(b[n]) {
			break
		}
		n++
	}
	return n
}

func isAlphanumeric(c byte) bool { return ('0' <= c && c <= '9') || ('a' <= c|0x20 && c|0x20 <= 'z') }
