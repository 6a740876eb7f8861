package spelled

import (
	"strings"
	"unicode"
)

// URL returns a URL without the spaces, line ends and quotes around it. Docker's --env-file and cmd.exe pass quotes
// on, and a Kubernetes secret often ends with a line end.
func URL(text string) string {
	text = strings.TrimFunc(text, isBlank)

	for _, quotes := range [][2]string{{`"`, `"`}, {"'", "'"}, {"`", "`"}, {"“", "”"}, {"‘", "’"}} {
		inner, opened := strings.CutPrefix(text, quotes[0])
		inner, closed := strings.CutSuffix(inner, quotes[1])
		if opened && closed {
			return URL(inner)
		}
	}
	return text
}

// isBlank includes the invisible characters, such as a byte order mark.
func isBlank(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }
