// Package shellword writes the words of a command line that is offered for pasting. The reader's shell is unknown,
// and the text may be a publisher's, so no word runs anything in sh, bash, zsh or PowerShell.
package shellword

import (
	"encoding/base64"
	"fmt"
	"strings"
)

// No filter has this form, because base64 is not a function. The bracket also reveals a value that was copied in part.
const (
	encodedStart = "base64("
	encodedEnd   = ")"
)

// Arg returns text as one argument of headerglass: readable if all shells read it alike, and otherwise encoded.
func Arg(text string) string {
	if word, ok := readable(text); ok {
		return word
	}
	return "'" + encodedStart + base64.RawURLEncoding.EncodeToString([]byte(text)) + encodedEnd + "'"
}

// Encodes reports whether Arg encodes text, which should then be shown beside the command.
func Encodes(text string) bool {
	_, ok := readable(text)
	return !ok
}

// Decode returns the text of an argument that Arg has encoded.
func Decode(arg string) (text string, ok bool) {
	digits, starts := strings.CutPrefix(arg, encodedStart)
	digits, ends := strings.CutSuffix(digits, encodedEnd)
	if !starts || !ends {
		return "", false
	}

	digits = strings.NewReplacer("+", "-", "/", "_").Replace(strings.TrimRight(digits, "="))
	decoded, err := base64.RawURLEncoding.DecodeString(digits)
	return string(decoded), err == nil && len(decoded) > 0
}

func readable(text string) (word string, ok bool) {
	switch {
	case strings.HasPrefix(text, "-"), strings.HasPrefix(text, encodedStart): // headerglass would misread it
		return "", false
	case strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' }):
		return "", false
	case strings.Contains(text, `"`), strings.HasSuffix(text, `\`): // PowerShell before 7.3 passes these on unescaped
		return "", false
	case strings.ContainsAny(text, ";&|`"), strings.Contains(text, "$("): // would run if ssh or a script dropped the quotes
		return "", false
	case strings.Contains(text, "  "): // a browser copies one space
		return "", false
	case strings.Contains(text, "'"):
		return `"` + text + `"`, !strings.ContainsAny(text, `$\!`)
	case isBare(strings.ReplaceAll(text, "=", "")) && text[0] != '=':
		return text, true
	}
	return "'" + text + "'", true
}

func isBare(text string) bool {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./"
	return text != "" && strings.Trim(text, plain) == ""
}

// Literal returns text as one word for another program, which cannot decode what Arg writes. Zero bytes are left out,
// since no argument can hold one.
//
// The word has only printable ASCII and line ends: a terminal would take other bytes for keys, so printf makes them.
// An apostrophe goes between double quotes, because a backslash escapes nothing in PowerShell. PowerShell joins the
// quoted parts only after an unquoted start, such as name=.
func Literal(text string) string {
	text = strings.ReplaceAll(text, "\x00", "")
	if word, ok := readable(text); ok {
		return word
	}

	doubleQuoted := "'"
	if strings.ContainsFunc(text, func(r rune) bool { return r > '~' || (r < ' ' && r != '\n') }) {
		doubleQuoted += "{}" // in a word with $(…), PowerShell reads a single-quoted {0} as a format
	}

	var word strings.Builder
	open := ""
	for i := 0; i < len(text); {
		quote, part, next := literalPart(text, doubleQuoted, i)
		if quote != open {
			word.WriteString(open + quote)
			open = quote
		}

		word.WriteString(part)
		i = next
	}
	return word.String() + open
}

// literalPart spells text[i:next], and says which quotes it needs.
func literalPart(text, doubleQuoted string, i int) (quote, part string, next int) {
	// An interactive bash rewrites a line that begins with ^, even within quotes.
	if strings.Contains(doubleQuoted, text[i:i+1]) || strings.HasSuffix(text[:i+1], "\n^") {
		return `"`, text[i : i+1], i + 1
	}
	if isTypable(text[i]) {
		return "'", text[i : i+1], i + 1
	}

	var escapes []byte
	for next = i; next < len(text) && !isTypable(text[next]); next++ {
		escapes = fmt.Appendf(escapes, `\%03o`, text[next])
	}
	return `"`, "$(printf '" + string(escapes) + "')", next
}

// isTypable includes the line end, which $(…) would drop.
func isTypable(c byte) bool { return (c >= ' ' && c <= '~') || c == '\n' }
