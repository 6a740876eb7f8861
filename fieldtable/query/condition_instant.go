package query

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// instantCheck reads a text as a time before it is compared, such as
//
//	instant(eta) > '2026-12-01T09:00:00Z'
//
// A timestamp is compared as it is. Any other value is unknown.
type instantCheck struct{ test predicate }

func (c *instantCheck) holds(s *Scratch, d *datum) truths {
	return s.testValue(c, d, false).notIf(isNegative(c.test))
}

// isNegative reports whether p is <>, NOT BETWEEN or NOT IN.
func isNegative(p predicate) bool {
	switch p := p.(type) {
	case *comparison:
		return p.op == "<>"
	case *betweenBounds:
		return p.not
	case *inList:
		return p.not
	}
	return false
}

func (c *instantCheck) positive(s *Scratch, d *datum) truths {
	const nanosecondScale = 9

	if d.class == classTime {
		return c.test.holds(s, d).notIf(isNegative(c.test))
	}
	text, isText := d.asText()
	if !isText {
		return isUnknown
	}
	at, ok := timeInText(text)
	if !ok {
		return isUnknown
	}

	s.instant = datum{class: classTime, int: at.UnixNano(), scale: nanosecondScale}
	if !time.Unix(0, at.UnixNano()).Equal(at) { // the years 1 and 9999 are common, and overflow
		s.instant = datum{class: classTime, int: at.Unix()}
	}
	return c.test.holds(s, &s.instant).notIf(isNegative(c.test))
}

// timeInText reads a time as a filter writes it, or as a framework records a failure's.
func timeInText(text []byte) (at time.Time, ok bool) {
	if at, ok = parseTime(string(text)); ok {
		return at, true
	}

	at = failure.TimeInText(text)
	return at, !at.IsZero()
}

func (*instantCheck) absent() truths { return isUnknown }

func (*instantCheck) tag(byte, *fieldtable.Dialect) truths { return anyTruth }

func (c *instantCheck) append(dst []byte, left string) []byte {
	return c.test.append(dst, "instant("+left+")")
}

func (p *parser) instant() (node, *Error) {
	c, err := p.instantOperand()
	if err != nil {
		return nil, err
	}
	return p.instantCondition(c)
}

// instantOperand reads what follows the opening parenthesis, up to the closing one.
func (p *parser) instantOperand() (*condition, *Error) {
	first := p.tok
	if first.kind == tokText {
		return nil, errorAt(first, "instant() takes a header or a field; write a time without it, as in eta > '2026-01-31T18:00:00Z'.")
	}

	c, err := p.operand()
	if err != nil {
		return nil, err
	}
	if c.body != nil && len(c.body.steps) == 0 {
		return nil, errorAt(first, "The body is not a time; name a field of it, as in instant($body.eta).")
	}

	c.word = nil
	c.isInstant = true
	return c, p.expect(")", "after the name")
}

func (p *parser) instantCondition(c *condition) (node, *Error) {
	operator := p.tok
	parsed, err := p.asked(c)
	if err != nil || parsed != node(c) {
		return parsed, err
	}
	return c.withInstantCheck(operator)
}

// withInstantCheck moves instant() from the operand to the test of a condition that is not a calculation.
func (c *condition) withInstantCheck(at token) (node, *Error) {
	if !comparesTimes(c.test) {
		return nil, errorAt(at, "Expected a comparison with a time, as in instant(eta) > '2026-01-31T18:00:00Z'.")
	}

	c.isInstant = false
	c.test = &instantCheck{c.test}
	return c.finish(), nil
}

func (s summand) isInstant() bool {
	operand, ok := s.expression.(*operandExpression)
	return ok && operand.isInstant
}

// comparedLiterals returns what a comparison, BETWEEN or IN compares with.
func comparedLiterals(p predicate) []literal {
	switch p := p.(type) {
	case *comparison:
		return []literal{p.to}
	case *betweenBounds:
		return []literal{p.low, p.high}
	case *inList:
		return p.values
	}
	return nil
}

func comparesTimes(p predicate) bool {
	literals := comparedLiterals(p)
	return len(literals) > 0 && !slices.ContainsFunc(literals, func(l literal) bool { return !l.isTime })
}

// mayCompareTimeAsText reports whether c compares a time with a value that can be text.
func (c *condition) mayCompareTimeAsText() bool {
	wholeBody := c.body != nil && len(c.body.steps) == 0
	return comparesTimes(c.test) && !wholeBody && (c.prop == nil || c.prop.kind == propertyText)
}

// TimesAsText returns a filter for each condition that compares a time with what may be text. It matches the messages
// for which that misleads: instant() decides otherwise, or texts of different time zones are ordered.
func (q *Filter) TimesAsText() (probes []*Filter) {
	const withOffset = `'^\d{4}-.*:.*[+-]\d\d:\d\d$'`

	visit(q.root, func(c *condition) {
		if !c.mayCompareTimeAsText() {
			return
		}

		operand := c.operand()
		asText := string(c.append(nil))
		asInstant := string(c.with(&instantCheck{c.test}).append(nil))
		probe := asText + " AND NOT " + asInstant + " OR " + asInstant + " AND NOT " + asText
		if _, between := c.test.(*betweenBounds); between || isOrdering(c.test) {
			offset := comparedLiterals(c.test)[0].time.Format("-07:00")
			probe += " OR " + operand + " MATCHES " + withOffset + " AND " + operand + " NOT LIKE " + Text("%"+offset)
		}
		if c.prop == nil && c.also == nil { // the header schemas then rule out timestamps without a scan
			probe = "type(" + operand + ") = string AND (" + probe + ")"
		}

		if f, err := Compile(probe); err == nil {
			probes = append(probes, f)
		}
	})
	return probes
}
