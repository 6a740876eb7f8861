package kit

// firstWide is where the scripts begin that a monospace font may draw twice as wide, such as Hangul, Han and emoji.
const firstWide = '\u1100'

// Width returns how many characters of a monospace font [Visible] needs for a text, at most.
func Width(text string) (n int) {
	for _, r := range VisibleText([]byte(text)) {
		n++
		if r >= firstWide && r != '…' {
			n++
		}
	}
	return n
}
