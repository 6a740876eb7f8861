package query

import (
	"cmp"
	"slices"
	"time"
)

// summand is a part of a sum, which is added or subtracted.
type summand struct {
	expression

	minus bool
}

func appendSummands(all []summand, e expression, minus bool) []summand {
	switch e := e.(type) {
	case *signedExpression:
		return appendSummands(all, e.of, minus != e.minus)
	case *arithmetic:
		if e.op == '+' || e.op == '-' {
			return appendSummands(appendSummands(all, e.left, minus), e.right, minus != (e.op == '-'))
		}
	}
	return append(all, summand{e, minus})
}

// summands returns the parts of left - right.
func (c *calculation) summands() []summand {
	return appendSummands(appendSummands(nil, c.left, false), c.right, true)
}

func (s summand) isNow() bool {
	c, ok := s.expression.(*constant)
	return ok && c.text == "NOW()"
}

// markTimes finds the operands that are added to NOW(), subtracted from it or compared with it, as in
// NOW() - due < 3600. They must count seconds. One that is scaled first, as in due / 1000, stays the number that it is.
func markTimes(sum []summand) {
	hasNow := slices.ContainsFunc(sum, summand.isNow)
	for _, s := range sum {
		switch e := s.expression.(type) {
		case *operandExpression:
			e.inSeconds = hasNow
		case *arithmetic:
			markTimes(appendSummands(nil, e.left, false))
			markTimes(appendSummands(nil, e.right, false))
		}
	}
}

// resultOf is the value of d, which is the operand or one of its elements.
func (o *operandExpression) resultOf(s *Scratch, d *datum) result {
	if o.isInstant && d.class != classTime && !d.nested() {
		text, _ := d.asText()
		if at, ok := timeInText(text); ok {
			return timeIn(at, cmp.Or(o.perSecond, perSecondOf(time.Second)))
		}
		return unknownResult()
	}

	at, guessed := d.guessedTime()
	switch {
	case guessed && o.perSecond != nil:
		return timeIn(at, o.perSecond)
	case guessed && o.inSeconds:
		return timeIn(at, perSecondOf(time.Second))
	case d.class == classTime && o.perSecond != nil:
		return timeIn(d.inOwnUnit(), o.perSecond)
	}
	return resultOf(s, d)
}

// solved returns the calculation with its one operand alone on the left: NOW() - due < 60 becomes due > NOW() - 60.
// It returns nil for any other node.
func solved(n node) *calculation {
	written, ok := n.(*calculation)
	if !ok {
		return nil
	}

	sum := written.summands()
	i := slices.IndexFunc(sum, func(s summand) bool {
		_, isOperand := s.expression.(*operandExpression)
		return isOperand
	})
	if i < 0 || len(sum) == 1 {
		return nil
	}

	operand := sum[i]
	c := &calculation{op: written.op, left: operand.expression}
	if operand.minus {
		c.op = mirrored(c.op)
	}

	rest := slices.Delete(sum, i, i+1)
	if now := slices.IndexFunc(rest, summand.isNow); now > 0 { // an offer reads better with NOW() in front
		rest[0], rest[now] = rest[now], rest[0]
	}

	for _, s := range rest {
		s.conditions(func(*condition) { ok = false })
		switch minus := s.minus == operand.minus; {
		case c.right == nil && minus:
			c.right = &signedExpression{minus: true, of: s.expression}
		case c.right == nil:
			c.right = s.expression
		case minus:
			c.right = &arithmetic{'-', c.right, s.expression}
		default:
			c.right = &arithmetic{'+', c.right, s.expression}
		}
	}
	if !ok {
		return nil
	}
	return c
}
