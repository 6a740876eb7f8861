package preview

import (
	"slices"
	"strings"
	"unicode"
)

const (
	// A hash has at least minHashLength hexadecimal digits, and a ULID or a base64 token minTokenLength characters.
	minHashLength  = 7
	minTokenLength = 16
	// minSwitches between letters and digits sets these apart from a number such as DE123456.
	minSwitches = 2
	// judgedValues are enough to judge a field. One is not, because a short hash may happen to have no letter.
	judgedValues = 12

	uuidPattern = "00000000-0000-0000-0000-000000000000"
	hexDigits   = "0123456789abcdefABCDEF"
)

// obscurity says how hard it is to recognize a message by a field.
type obscurity int

const (
	readable  obscurity = iota
	generated           // an id, a hash or a time
	technical           // describes the transport or the bytes instead of the message
)

// obscurity judges the part that a narrow column shows, so a sentence that ends with an id is readable.
func (f *field) obscurity() obscurity {
	if isPlumbing(f.name) || repeatsBrokerFact(f.name) || namesChecksum(f.name) {
		return technical
	}
	if f.path == "$timestamp" {
		return generated
	}
	if len(f.values) == 0 || namesType(f.name) {
		return readable
	}

	prefix, suffix := f.shared()
	keepsEnd := f.path != bodyPath && f.keepsEnd()
	values := f.values[:min(len(f.values), judgedValues)]
	ids := 0
	for _, value := range values {
		from := len(prefix)
		end := len(value) - len(suffix)
		if keepsEnd && canLoseStart([]byte(value)) {
			from = max(from, end-narrowWidth)
		}

		if isTime(value) || isMostlyID(value, from, min(from+narrowWidth, end)) {
			ids++
		}
	}

	if 2*ids >= len(values) {
		return generated
	}
	return readable
}

// namesChecksum goes by the name, because a checksum in decimal digits looks like an order number.
func namesChecksum(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc([]string{"checksum", "crc", "crc32", "crc32c"}, func(end string) bool { return strings.HasSuffix(name, end) })
}

// isMostlyID reports whether generated ids fill at least half of text[from:to]. They may reach beyond it.
func isMostlyID(text string, from, to int) bool {
	filled := 0
	for start := 0; start < to; {
		word := firstWord(text[start:])
		if isGeneratedID(word) {
			filled += max(min(start+len(word), to)-max(start, from), 0)
		}
		start += len(word) + 1
	}
	return 2*filled >= to-from
}

// firstWord returns the UUID, or else the ASCII letters and digits, with which text begins.
func firstWord(text string) string {
	if start := text[:min(len(text), len(uuidPattern))]; isUUID(start) {
		return start
	}

	rest := strings.TrimLeftFunc(text, func(r rune) bool { return r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) })
	return text[:len(text)-len(rest)]
}

func isUUID(text string) bool {
	return len(text) == len(uuidPattern) && strings.Count(text, "-") == strings.Count(uuidPattern, "-") && isOpaque(text)
}

func isGeneratedID(word string) bool {
	switches := 0
	for i := 1; i < len(word); i++ {
		if unicode.IsDigit(rune(word[i])) != unicode.IsDigit(rune(word[i-1])) {
			switches++
		}
	}

	isHex := strings.Trim(word, hexDigits) == ""
	if len(word) >= minTokenLength {
		return isHex || isUUID(word) || switches > minSwitches
	}

	isUnixMillis := len(word) == len("1767607200000") && word[0] == '1' && switches == 0
	return isUnixMillis || (isHex && len(word) >= minHashLength && switches >= minSwitches)
}
