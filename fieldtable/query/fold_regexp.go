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

// anyCaseFinder returns a finder if re is (?i) and plain text, which Go's regexp would try at every byte.
// U+FFFD is left to regexp, where it also matches every byte that is not UTF-8.
func anyCaseFinder(re *syntax.Regexp) *finder {
	text := string(re.Rune)
	if re.Op != syntax.OpLiteral || re.Flags&syntax.FoldCase == 0 || strings.ContainsRune(text, utf8.RuneError) {
		return nil
	}
	return new(newFinderOf(text, foldedForms))
}

func (r *regularExpression) foundIn(text []byte) bool {
	if r.anyCase == nil {
		return r.re.Match(text)
	}
	return r.anyCase.in(text)
}

// needle leaves out k and s, because the index does not know their other forms: the Kelvin sign and the long s.
func (r *regularExpression) needle() (all wordset.Needle) {
	if r.anyCase == nil || r.not {
		return all
	}

	for piece := range bytes.FieldsFuncSeq(r.anyCase.low, func(c rune) bool { return c == 'k' || c == 's' }) {
		all = all.And(wordset.Find(piece, false, false))
	}
	return all
}
