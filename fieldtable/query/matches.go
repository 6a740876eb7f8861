package query

import (
	"bytes"
	"errors"
	"regexp"
	"regexp/syntax"

	"github.com/headerglass/headerglass/fieldtable"
)

const (
	// maxPattern bounds a regular expression, in bytes.
	maxPattern = 256
	// maxProgram bounds what it becomes: a count in it stands for so many copies, and a class such
	// as \pL for hundreds of ranges.
	maxProgram = 2000
	// maxMatches bounds the regular expressions of one filter.
	maxMatches = 16
)

// regularExpression is MATCHES, such as
//
//	tenant MATCHES '^acme-[0-9]+$'
//
// with the syntax of Go's regexp, whose cost is linear in the text. It holds where the pattern is
// found anywhere in the text. As with LIKE, a pattern in single quotes is for text only, one in
// double quotes is for the displayed text of any value.
type regularExpression struct {
	not     bool
	pattern literal
	re      *regexp.Regexp
	anyCase *finder // nil unless it can stand in for re

	inBodyField bool
}

func (r *regularExpression) holds(s *Scratch, d *datum) truths {
	if d.value == nil { // an array in a body is matched as its JSON text
		return r.positive(s, d).notIf(r.not)
	}
	return s.testValue(r, d, false).notIf(r.not)
}

func (r *regularExpression) positive(s *Scratch, d *datum) truths {
	if text, ok := d.asText(); ok && !r.inBodyField { // the common case, without an indirect call
		return truthOf(r.foundIn(text))
	} else if ok {
		return s.findPattern(r.foundIn, text, true)
	}
	if d.class == classVoid {
		return isUnknown
	}
	if r.pattern.kind == literalText {
		return isNo
	}
	return s.findPattern(r.re.Match, s.displayed(d), r.inBodyField)
}

// mayTestEnd reports whether a match may depend on where the text ends.
func (r *regularExpression) mayTestEnd() bool {
	return bytes.ContainsRune(r.pattern.text, '$') || bytes.Contains(r.pattern.text, []byte(`\z`))
}

func (*regularExpression) absent() truths { return isUnknown }

func (r *regularExpression) tag(tag byte, d *fieldtable.Dialect) truths {
	if d.Kind(tag) == fieldtable.KindVoid {
		return isUnknown
	}
	return anyTruth
}

func (r *regularExpression) append(dst []byte, left string) []byte {
	dst = append(dst, left...)
	if r.not {
		dst = append(dst, " NOT"...)
	}
	dst = append(dst, " MATCHES "...)
	if r.pattern.kind == literalText { // never as a word, which would also match the digits of a number
		return appendText(dst, string(r.pattern.text))
	}
	return appendQuoted(dst, string(r.pattern.text)) // MATCHES takes no bare word
}

func (p *parser) matches(c *condition, not bool) (node, *Error) {
	if err := p.advance(); err != nil {
		return nil, err
	}
	if c.prop != nil && c.prop.kind != propertyText {
		return nil, errorAt(p.last, "$%s is not text, so MATCHES does not apply.", c.prop.name)
	}
	at := p.tok
	if at.kind != tokText && at.kind != tokName {
		return nil, p.expected("Expected a regular expression in quotes after MATCHES")
	}
	if p.patterns++; p.patterns > maxMatches {
		return nil, errorAt(at, "A filter may have at most %d regular expressions.", maxMatches)
	}
	if len(at.text) > maxPattern {
		return nil, errorAt(at, "A regular expression may have at most %d bytes.", maxPattern)
	}
	parsed, err := syntax.Parse(at.text, syntax.Perl)
	if err != nil {
		reason := "its syntax is that of RE2"
		if e, ok := errors.AsType[*syntax.Error](err); ok {
			reason = e.Code.String()
		}
		return nil, errorAt(at, "This regular expression is not valid: %s.", reason)
	}
	if programSize(parsed) > maxProgram {
		return nil, errorAt(at, "This regular expression repeats too much.")
	}
	re, err := regexp.Compile(at.text)
	if err != nil {
		return nil, errorAt(at, "Go's regexp does not compile this regular expression.")
	}
	c.test = &regularExpression{not: not, pattern: newLiteral(at), re: re, anyCase: anyCaseFinder(parsed), inBodyField: c.testsBodyField()}
	return c.finish(), p.advance()
}

// programSize is about how many instructions and ranges an expression becomes.
func programSize(re *syntax.Regexp) int {
	size := 1 + len(re.Rune)/2
	for _, sub := range re.Sub {
		size += programSize(sub)
	}
	if re.Op == syntax.OpRepeat {
		size *= max(re.Min, re.Max, 1)
	}
	return min(size, maxProgram+1)
}
