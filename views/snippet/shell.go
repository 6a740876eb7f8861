package snippet

import (
	"fmt"
	"strings"
)

// ShellWord is s as one word that sh, dash, bash and zsh all read the same, in quotes only where it needs them.
// Zero bytes are left out, since no argument can hold one.
//
// The result has only printable ASCII and line ends. A terminal or a line editor would take a control character
// for a key, and in the C locale a byte outside ASCII too, so printf makes those. Dash does not know $'…', in
// which a quote would end the string early. A line end stays in quotes, because $(…) drops it from its output.
func ShellWord(s string) string {
	s = strings.ReplaceAll(s, "\x00", "")
	switch {
	case s == "":
		return "''"
	case hasOnly(s, "-_./"):
		return s
	}
	var word []byte
	for s != "" {
		n := 1
		for n < len(s) && isTypable(s[n]) == isTypable(s[0]) {
			n++
		}
		if isTypable(s[0]) {
			// An interactive bash rewrites a line that begins with ^, even within quotes.
			run := strings.ReplaceAll(strings.ReplaceAll(s[:n], "'", `'\''`), "\n^", "\n'\\^'")
			word = fmt.Appendf(word, "'%s'", run)
		} else {
			word = append(word, `"$(printf '`...)
			for i := range n {
				word = fmt.Appendf(word, `\%03o`, s[i])
			}
			word = append(word, `')"`...)
		}
		s = s[n:]
	}
	return string(word)
}

// shellComment makes the text of a comment harmless as a command, since an interactive zsh knows no comments by
// default. It would run what follows a semicolon, and a lone quote would invert the quoting of the next lines.
func shellComment(s string) string {
	s = strings.ReplaceAll(s, "; ", ", ")
	for i := 0; i < len(s); i++ {
		if i+2 < len(s) && s[i] == '\'' && s[i+2] == '\'' && hasOnly(s[i+1:i+2], "") { // a type tag, such as 'b'
			i += 2
		} else if !hasOnly(s[i:i+1], "-_./,: ()") {
			return ShellWord(s)
		}
	}
	return s
}

func isTypable(c byte) bool { return c >= ' ' && c <= '~' || c == '\n' }

// hasOnly reports whether s consists of ASCII letters, digits and the given characters.
func hasOnly(s, others string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune(others, r)
	})
}
