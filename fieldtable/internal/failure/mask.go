package failure

import (
	"bytes"
	"unicode"
	"unicode/utf8"
)

// appendMasked appends the first line of an exception's message with # for each value, so that the messages of one
// defect become equal. It looks at one message only. A rule that learned from others would group by the order of
// arrival, and no filter could select such a group.
//
// Values are quoted texts, JSON, whatever follows =, URLs, addresses, paths, hosts, dates, words with a digit, names
// of people, and a word where a sentence has a value ("unknown tenant acme"). HTTP statuses and names of fields stay.
//
// It ends after about limit bytes. read is the part of the line that they stand for.
func appendMasked(dst, message []byte, limit int) (_, read []byte) {
	line := firstLine(bytes.TrimSpace(message))
	m := masker{out: dst, start: len(dst), limit: limit, maskEnd: -1, rest: line}
	for len(m.rest) > 0 && len(m.out)-m.start < limit {
		m.step()
	}
	return m.out, line[:len(line)-len(m.rest)]
}

type masker struct {
	out   []byte
	start int // of the result in out
	limit int
	// maskEnd is the length of out after the latest #.
	maskEnd int
	rest    []byte
	// previous and earlier are the last two words that were read. A value is an empty word.
	previous, earlier []byte
	// between is what was copied since the previous word.
	between int
}

func (m *masker) step() {
	c := m.rest[0]
	switch n := tokenLength(m.rest); {
	case hasPrefix(m.rest, overwritten):
		m.mask(overwrittenLength(m.rest))
	case n > 0:
		m.word(m.rest[:n])
	case m.opensQuote():
		m.quoted()
	case c == '{', c == '[' && len(m.rest) > 1 && bytes.IndexByte([]byte(`{["']`), m.rest[1]) >= 0, c == '(' && m.expectsGroup():
		m.mask(groupLength(m.rest))
	case hasPrefix(m.rest, "()") && m.after(" "): // an empty value
		m.out, m.rest = append(m.out, '('), m.rest[1:]
		m.mask(0)
	case c == '=' && !m.after("=", "!", "<", ">") && !hasPrefix(m.rest, "==") && !hasPrefix(m.rest, "=>"):
		m.assigned()
	case (c == ' ' || c == '\t') && m.after(" "):
		m.rest = m.rest[1:]
	default:
		_, n = utf8.DecodeRune(m.rest)
		m.out = append(m.out, m.rest[:n]...)
		m.rest = m.rest[n:]
		m.between = m.between + n
	}
}

// after reports whether the result so far ends in one of the texts.
func (m *masker) after(texts ...string) bool {
	for _, text := range texts {
		if hasSuffix(m.out[m.start:], text) {
			return true
		}
	}
	return false
}

// separator returns what stands between the previous word and the current one.
func (m *masker) separator() []byte { return m.out[len(m.out)-m.between:] }

// keep copies a word of n bytes, as far as it fits.
func (m *masker) keep(n int) {
	fits := min(n, m.limit+utf8.UTFMax-(len(m.out)-m.start))
	for fits > 0 && fits < n && !utf8.RuneStart(m.rest[fits]) {
		fits--
	}
	m.out = append(m.out, m.rest[:fits]...)
	m.earlier = m.previous
	m.previous = m.rest[:n]
	m.rest = m.rest[n:]
	m.between = 0
}

// keepField copies the name of a field between quotes of the given lengths, without the positions in it.
func (m *masker) keepField(open, n, closing int) {
	whole := open + n + closing
	if len(m.out)-m.start+whole > m.limit {
		m.keep(whole)
		return
	}

	m.keep(open)
	m.out = appendFieldName(m.out, m.rest[:n])
	m.rest = m.rest[n:]
	m.keep(closing)
}

// mask replaces n bytes. Values in a row share one #, since their number varies too.
func (m *masker) mask(n int) {
	if m.followsValue() {
		m.out = m.out[:m.maskEnd]
	} else {
		m.out = append(m.out, '#')
	}
	m.maskEnd = len(m.out)
	m.earlier = m.previous
	m.previous = nil
	m.rest = m.rest[n:]
	m.between = 0
}

func (m *masker) followsValue() bool {
	return m.maskEnd >= 0 && len(m.out)-m.maskEnd <= 2 && len(bytes.Trim(m.out[m.maskEnd:], " ,:")) == 0
}

func (m *masker) word(word []byte) {
	rest := m.rest[len(word):]
	switch {
	case hasPrefix(rest, "://"), len(word) == 1 && hasPrefix(rest, `:\`):
		m.mask(urlLength(m.rest))
	case bytes.Contains(word, []byte(overwritten)):
		m.mask(len(word))
	case string(word) == "b" && hasPrefix(rest, "'"): // Python's bytes
		m.rest = rest
	case m.isStatus(word, rest), m.closesTag(word, rest):
		m.keep(len(word))
	case namesPath(word, rest):
		m.keepField(0, len(word), 0)
	case looksLikeValue(word, rest), m.followsValue() && isUnit(word), isDateWord(word) && (m.followsValue() || startsWithNumber(rest)),
		m.standsForValue(word, rest):
		m.mask(len(word))
	default:
		if n := m.nameLength(); n > 0 {
			m.mask(n)
		} else {
			m.keep(len(word))
		}
	}
}

// closesTag tells </order> from a path.
func (m *masker) closesTag(word, rest []byte) bool {
	return len(word) > 1 && word[0] == '/' && m.after("<") && hasPrefix(rest, ">") && !looksLikeValue(word[1:], rest)
}

// tokenLength returns the length of the word, number, path or address that b begins with, without the punctuation
// after it. Scripts that are written without spaces have no words.
func tokenLength(b []byte) (n int) {
	const firstWithoutSpaces = 0x2E80
	for end := 0; end < len(b); {
		r, size := rune(b[end]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRune(b[end:])
		}
		switch {
		case r < firstWithoutSpaces && (unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r)), r == '/', r == '_', r == '%':
			n = end + size
		case r == '\'' && n == end && n > 1 && end+1 < len(b) && isAlphanumeric(b[end+1]): // can't
		case r == '.' && end > 0 && b[end-1] == '.' && n > 0:
			return n
		case r >= utf8.RuneSelf || bytes.IndexByte([]byte(`.-+@\~$#*&?`), b[end]) < 0, n == 0 && end > 2:
			return n
		}
		end += size
	}
	return n
}

func urlLength(b []byte) int {
	if end := bytes.IndexAny(b, " \t\"'`<>)]"); end >= 0 {
		b = b[:end]
	}
	return len(bytes.TrimRight(b, ".,:;"))
}

// groupLength returns the length up to the bracket that closes the first one, or all of b if it was cut.
func groupLength(b []byte) int {
	depth, inString := 0, false
	for i := 0; i < len(b); i++ {
		switch c := b[i]; {
		case c == '"':
			inString = !inString
		case inString && c == '\\':
			i++
		case inString:
		case c == '{' || c == '[' || c == '(':
			depth++
		case c == '}' || c == ']' || c == ')':
			depth--
			if depth == 0 {
				return i + 1
			}
		}
	}
	return len(b)
}

// expectsGroup reports whether parentheses hold a value, as in "The duplicate key value is (acme)".
func (m *masker) expectsGroup() bool { return m.after("value is ", "=") }

// assigned masks the value after =, unless it is a status or has brackets or quotes of its own.
func (m *masker) assigned() {
	m.out = append(m.out, '=')
	m.rest = m.rest[1:]
	m.between = m.between + 1
	if m.after(" =") && hasPrefix(m.rest, " ") {
		m.out = append(m.out, ' ')
		m.rest = m.rest[1:]
		m.between = m.between + 1
	}
	n := bytes.IndexAny(m.rest, " \t,;)]}>")
	if n < 0 {
		n = len(m.rest)
	}
	switch value := bytes.TrimRight(m.rest[:n], ".:"); {
	case hasPrefix(value, "["):
		m.mask(groupLength(m.rest))
	case hasPrefix(value, "("), hasPrefix(value, "{"), m.opensQuote(), m.isStatus(value, m.rest[len(value):]):
	default:
		m.mask(max(len(value), m.nameLength()))
	}
}

// closingQuote returns the quote that closes the one that b begins with, and the length of that one.
func closingQuote(b []byte) (closing string, size int) {
	switch r, size := utf8.DecodeRune(b); r {
	case '"':
		return `"`, size
	case '\'':
		return "'", size
	case '`':
		return "`'", size // Ruby closes with '
	case '“', '„':
		return "”“", size
	case '‘':
		return "’", size
	case '«':
		return "»", size
	case '»':
		return "«", size
	case '「':
		return "」", size
	}
	return "", 0
}

func (m *masker) opensQuote() bool {
	closing, _ := closingQuote(m.rest)
	return closing != "" && (m.between > 0 || len(m.previous) == 0)
}

// quoted masks what is in quotes, except for an HTTP status and a name from the program or its database.
func (m *masker) quoted() {
	closing, open := closingQuote(m.rest)
	inside := m.rest[open:]
	end, size := 0, 0
	if hasPrefix(inside, "{") || hasPrefix(inside, "[") { // JSON has quotes of its own
		end = groupLength(inside)
	}
	for ; end < len(inside); end += size {
		i := bytes.IndexAny(inside[end:], closing)
		if i < 0 {
			end, size = len(inside), 0
			break
		}
		end += i
		_, size = utf8.DecodeRune(inside[end:])
		if next := end + size; (end == 0 || inside[end-1] != '\\') && (next == len(inside) || !isAlphanumeric(inside[next])) {
			break
		}
	}
	if end = min(end, len(inside)); end == len(inside) {
		size = 0
	}
	const statusLength = 3
	text := inside[:end]
	isRedacted := bytes.Contains(text, []byte(overwritten))
	isStatus := len(text) > statusLength && hasReasonPhrase(text[:statusLength], text[statusLength:])
	if !isRedacted && (m.namesCode(text, inside[end+size:]) || isStatus) {
		m.keep(open + end + size)
		return
	}
	if !isRedacted && m.namesField(text, inside[end+size:]) {
		m.keepField(open, end, size)
		return
	}
	if m.followsValue() {
		m.mask(open + end + size)
		return
	}
	m.out = append(m.out, m.rest[:open+requestMethodLength(text)]...)
	m.mask(open + end + size)
	_, n := utf8.DecodeRuneInString(closing)
	m.out = append(m.out, closing[:n]...)
	m.maskEnd = len(m.out)
}
