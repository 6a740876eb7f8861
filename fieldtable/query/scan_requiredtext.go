package query

import (
	"regexp/syntax"
	"strings"
	"unicode/utf8"
)

// requiredText returns a text that the stored bytes of a sound, unredacted message must contain, in some case of its
// letters, for n to hold. It is the longest that is known, in ASCII, or "".
func requiredText(n node) (text string) {
	longest := func(other string) {
		if len(other) > len(text) && !strings.ContainsFunc(other, func(r rune) bool { return r >= utf8.RuneSelf }) {
			text = other
		}
	}
	switch n := n.(type) {
	case *junction:
		for i := 0; i < len(n.ordered) && !n.or; i++ {
			longest(requiredText(n.ordered[i]))
		}
	case *everywhere:
		if n.textual {
			longest(n.text)
		}
	case *condition:
		for _, literal := range n.literals() {
			longest(literal)
		}
	}
	return text
}

// literals returns texts that a value must contain for c to hold, if that value is stored as it is compared.
func (c *condition) literals() (texts []string) {
	for of := c; of != nil; of = of.also {
		if of.negate || of.body != nil || (of.prop != nil && !of.prop.hasWords()) {
			return nil
		}
	}
	switch test := c.test.(type) {
	case *likePattern:
		for i := 0; i < len(test.pieces) && !test.not && test.pattern.kind == literalText; i++ {
			texts = append(texts, string(test.pieces[i].text))
		}
	case *regularExpression:
		if parsed, err := syntax.Parse(test.re.String(), syntax.Perl); err == nil && !test.not && test.pattern.kind == literalText {
			return literalsOf(parsed)
		}
	}
	return texts
}

// literalsOf returns texts that every match of a regular expression contains.
func literalsOf(re *syntax.Regexp) (texts []string) {
	switch {
	case re.Op == syntax.OpLiteral:
		// Without regard to case, k and s also match the Kelvin sign and the long s.
		if text := string(re.Rune); re.Flags&syntax.FoldCase == 0 || !strings.ContainsAny(text, "kKsS") {
			return []string{text}
		}
	case re.Op == syntax.OpConcat, re.Op == syntax.OpCapture, re.Op == syntax.OpPlus, re.Op == syntax.OpRepeat && re.Min > 0:
		for _, sub := range re.Sub {
			texts = append(texts, literalsOf(sub)...)
		}
	}
	return texts
}
