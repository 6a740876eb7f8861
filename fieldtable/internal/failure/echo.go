package failure

import (
	"slices"
	"strings"
	"unicode"
)

// Echoes reports whether a header is written because a message failed, and so cannot be why it did.
func Echoes(header string) bool {
	for _, c := range conventions() {
		// Applications have headers of these names too, and Wolverine's are recognized by their words.
		if header != "attempts" && header != "retry-count" && c.name != "wolverine" && Resets(c.name, header) {
			return true
		}
	}
	return header == "rascal" || strings.HasPrefix(header, "x-headerglass-") || strings.HasPrefix(header, "original-") ||
		hasWord(header, "death", "error", "errors", "failure", "failed", "fault", "poisoned", "dlq", "dlx") || NamesException(header) ||
		MayDescribe(header)
}

// EchoesInEnvelope reports whether a member of an envelope is about the failure, and not the original message.
func EchoesInEnvelope(member string) bool {
	role := labelOf([]byte(member), 0).role
	return role != noRole && role != roleOriginal
}

// NamesException reports whether the name of a header or a body field says that it holds an exception.
func NamesException(name string) bool {
	return hasWord(name, "exception", "stacktrace", "traceback")
}

// hasWord splits a name at punctuation and before capitals.
func hasWord(name string, words ...string) bool {
	start, previous := 0, ' '
	isOne := func(end int) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(name[start:end], word) })
	}
	for i, r := range name {
		if unicode.IsLetter(previous) && (!unicode.IsLetter(r) || (unicode.IsUpper(r) && unicode.IsLower(previous))) {
			if isOne(i) {
				return true
			}
			start = i
		} else if !unicode.IsLetter(previous) {
			start = i
		}
		previous = r
	}
	return isOne(len(name))
}
