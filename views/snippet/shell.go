package snippet

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
)

// ShellWord is s as one word that sh, dash, bash and zsh all read the same. It is [shellword.Literal].
func ShellWord(s string) string { return shellword.Literal(s) }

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

// hasOnly reports whether s consists of ASCII letters, digits and the given characters.
func hasOnly(s, others string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune(others, r)
	})
}
