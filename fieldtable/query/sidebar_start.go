package query

import (
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
)

// A facet keeps only the start of a long text, such as a stack trace. Its checkbox therefore stands for all texts that
// begin so, and writes LIKE 'that start%'.

// startTerm returns the term for a text that was cut after maxFacetText bytes.
func startTerm(cut string) term {
	for i := len(cut) - 1; i > len(cut)-utf8.UTFMax; i-- {
		if utf8.RuneStart(cut[i]) && !utf8.FullRuneInString(cut[i:]) {
			cut = cut[:i]
			break
		}
	}

	pattern, escape := containingPattern([]byte(cut))
	pattern = pattern[len("%"):]
	kind := literalWord
	if strings.HasPrefix(equal("", fieldtable.KindLongStr, 0, cut), " = '") {
		kind = literalText
	}

	like, _ := newLike(literal{kind: kind, text: pattern}, escape, false) // it has no wildcard but the last
	return term{start: like}
}

// startTerms returns the term of a pattern that startTerm could have made, or nil.
func startTerms(l *likePattern) []term {
	if len(l.pieces) != 2 || l.pieces[1].wild != nil || len(l.pieces[1].text) > 0 {
		return nil
	}
	if n := len(l.pieces[0].text); n <= maxFacetText-utf8.UTFMax || n > maxFacetText {
		return nil
	}

	positive := *l
	positive.not = false
	return []term{{start: &positive}}
}

func (t term) startText() string { return string(t.start.pieces[0].text) }

// startingWith returns the option for all the texts that a term with a start selects.
func (b *optionBuilder) startingWith(t term, shown FacetValue) Option {
	option := Option{FacetValue: shown, term: t}
	option.Count = 0

	start := t.startText()
	for i := range b.values {
		if v := &b.values[i]; strings.HasPrefix(v.Text, start) {
			option.members = append(option.members, v)
			option.Count += v.Count
		}
	}

	option.needsCount = b.mayRepeat() || b.searches() || b.facet.Bounded
	return option
}
