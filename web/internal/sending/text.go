package sending

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// A browser turns every line end of a text area into LF, and sends it as CRLF. It cannot hold NUL or invalid UTF-8
// at all. What comes back is therefore compared with what the field could have held, and only the difference is applied.

// isPlainText reports whether a text survives a form, apart from its line ends.
func isPlainText(text string) bool {
	isControl := func(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' }
	return utf8.ValidString(text) && !strings.ContainsFunc(text, isControl)
}

func withLF(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
}

// splitLines returns one more line than ends.
func splitLines(text string) (lines, ends []string) {
	for {
		at := strings.IndexAny(text, "\r\n")
		if at < 0 {
			return append(lines, text), ends
		}

		end := text[at : at+1]
		if strings.HasPrefix(text[at:], "\r\n") {
			end = "\r\n"
		}
		lines = append(lines, text[:at])
		ends = append(ends, end)
		text = text[at+len(end):]
	}
}

// withEndsOf returns the typed text with the line ends of the original. A new line ends like the one above it.
func withEndsOf(original, typed string) string {
	oldLines, ends := splitLines(original)
	newLines, _ := splitLines(typed)

	end := "\n"
	if len(ends) > 0 {
		end = ends[0]
	}

	var text strings.Builder
	last := len(newLines) - 1
	for i, old := range alignLines(oldLines[:len(ends)], newLines[:last]) {
		if old >= 0 {
			end = ends[old]
		}
		text.WriteString(newLines[i] + end)
	}
	return text.String() + newLines[last]
}

// alignLines returns for each new line the index of the old one that it is or replaces, or -1.
func alignLines(before, after []string) []int {
	places := map[string][]int{}
	for i, line := range before {
		places[line] = append(places[line], i)
	}

	var aligned []int
	for at := 0; len(aligned) < len(after); {
		removed, added := nextChange(before, at, after[len(aligned):], places)
		for i := range added {
			if i < removed {
				aligned = append(aligned, at+i)
			} else {
				aligned = append(aligned, -1)
			}
		}

		at += removed
		if len(aligned) < len(after) { // an equal line follows
			aligned = append(aligned, at)
			at++
		}
	}
	return aligned
}

// nextChange returns the smallest numbers of old and new lines after which both have an equal line, or else all that
// are left. Of two changes of one size, it prefers that which leaves both with more nearly the same number of lines.
func nextChange(before []string, at int, after []string, places map[string][]int) (removed, added int) {
	oldLeft := len(before) - at
	removed = oldLeft
	added = len(after)

	consider := func(r, a int) {
		imbalance := func(r, a int) int { return max(oldLeft-r, len(after)-a) - min(oldLeft-r, len(after)-a) }
		smaller := max(r, a) - max(removed, added)
		if smaller < 0 || (smaller == 0 && imbalance(r, a) < imbalance(removed, added)) {
			removed = r
			added = a
		}
	}
	for a := 0; a < len(after) && a <= max(removed, added); a++ {
		if a < oldLeft && before[at+a] == after[a] {
			consider(a, a)
		}
		if i, _ := slices.BinarySearch(places[after[a]], at); i < len(places[after[a]]) {
			consider(places[after[a]][i]-at, a)
		}
	}
	return removed, added
}
