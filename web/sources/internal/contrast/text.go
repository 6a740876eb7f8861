package contrast

import (
	"encoding/binary"
	"strings"
	"unicode/utf8"
)

// Besides single marks, these classes of characters are values of Contains and Lacks.
const (
	Digit    = "digit"
	Letter   = "letter"
	Control  = "control"
	NonASCII = "non-ASCII"
)

// A set of characters has a bit for each of these marks, and then for each class.
const marks = " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"

const (
	digitBit = len(marks) + iota
	letterBit
	controlBit
	nonASCIIBit
	characterBits
)

func characterName(bit int) string {
	if bit < len(marks) {
		return marks[bit : bit+1]
	}
	return [...]string{Digit, Letter, Control, NonASCII}[bit-len(marks)]
}

func characterNamed(name string) uint64 {
	for bit := range characterBits {
		if characterName(bit) == name {
			return 1 << bit
		}
	}
	return 0
}

func charactersOf[T string | []byte](text T) (set uint64) {
	var seen [256]bool // a long text repeats few bytes
	for i := range len(text) {
		c := text[i]
		if seen[c] {
			continue
		}
		seen[c] = true

		switch {
		case (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'):
			set |= 1 << letterBit
		case c >= '0' && c <= '9':
			set |= 1 << digitBit
		case c >= utf8.RuneSelf:
			set |= 1 << nonASCIIBit
		case c < ' ' || c > '~':
			set |= 1 << controlBit
		default:
			set |= 1 << strings.IndexByte(marks, c)
		}
	}
	return set
}

// AppendSummary appends the value of a field of the form Prose: the length and the set of characters of its text.
func AppendSummary(dst, text []byte) []byte {
	set, length := charactersOf(text), len(text)
	if set&(1<<nonASCIIBit) != 0 {
		length = utf8.RuneCount(text)
	}
	return binary.BigEndian.AppendUint64(dst, uint64(length)<<characterBits|set) // #nosec G115 -- a length
}

func (c *cell) isText() bool { return c.form == Text || c.form == Prose }

func (c *cell) summary() uint64 { return binary.BigEndian.Uint64([]byte(c.value)) }

func (c *cell) characters() uint64 {
	if c.form == Prose {
		return c.summary() & (1<<characterBits - 1)
	}
	return charactersOf(c.value)
}

func (c *cell) length() (float64, bool) {
	if c.form == Prose {
		return float64(c.summary() >> characterBits), true
	}
	return float64(utf8.RuneCountInString(c.value)), c.form == Text
}
