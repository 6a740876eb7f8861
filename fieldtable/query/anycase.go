package query

import (
	"bytes"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query/internal/wordset"
)

// InBodyAnyCase is InBody without regard to case. A text that is too long for a regular expression keeps its case.
func InBodyAnyCase(text string) string {
	pattern := "(?i)" + regexp.QuoteMeta(text)
	if strings.ToLower(text) == strings.ToUpper(text) || len(pattern) > maxPattern || !utf8.ValidString(text) {
		return InBody(text)
	}
	return "$body MATCHES " + Text(pattern)
}

// Search writes the filter that finds a text in headers, properties and bodies.
func Search(text string) string { return Anywhere(text) + " OR " + InBodyAnyCase(text) }

// anyCaseFinder returns a finder if re is (?i) and plain ASCII text, which Go's regexp would try at every byte.
func anyCaseFinder(re *syntax.Regexp) *finder {
	text := string(re.Rune)
	if re.Op != syntax.OpLiteral || re.Flags&syntax.FoldCase == 0 || len(text) != len(re.Rune) {
		return nil
	}
	return new(newFinder(text))
}

// These are the only characters beyond ASCII that (?i) equates with ASCII letters: k and s.
const (
	kelvinSign = '\u212a'
	longS      = '\u017f'
)

func (r *regularExpression) foundIn(text []byte) bool {
	if r.anyCase == nil || bytes.ContainsRune(text, kelvinSign) || bytes.ContainsRune(text, longS) {
		return r.re.Match(text)
	}
	return r.anyCase.in(text)
}

// needle leaves out k and s, because the index does not know their other forms.
func (r *regularExpression) needle() (all wordset.Needle) {
	if r.anyCase == nil || r.not {
		return all
	}

	for piece := range bytes.FieldsFuncSeq(r.anyCase.low, func(c rune) bool { return c == 'k' || c == 's' }) {
		all = all.And(wordset.Find(piece, false, false))
	}
	return all
}
