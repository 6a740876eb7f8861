package query

import (
	"math/big"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

// sumTimes is what the text of a filter says about the times in a sum.
type sumTimes struct {
	// certain is set if the sum has a time in every message.
	certain bool
	// perSecond is the unit: 1 for seconds, 1000 for milliseconds. It is nil if the text does not say.
	perSecond *big.Rat
	// mixed is set if the times have different units.
	mixed bool
	// scaled is set if one is multiplied or divided, as in JMSTimestamp / 1000.
	scaled bool
	// operands may be timestamps, whose unit is the publisher's choice.
	operands []*operandExpression
}

func perSecondOf(unit time.Duration) *big.Rat { return big.NewRat(int64(time.Second), int64(unit)) }

func timesOf(sum []summand) (t sumTimes) {
	hasDate := false
	for _, s := range sum {
		if s.isDurationWord() {
			continue
		}

		_, isDate := writtenDate(s.expression)
		hasDate = hasDate || isDate || s.isInstant()
		t.add(timeOf(s.expression))
	}

	if hasDate && t.perSecond == nil { // a date can take any unit
		t.add(sumTimes{certain: true, perSecond: perSecondOf(time.Second)})
	}
	return t
}

func (t *sumTimes) add(other sumTimes) {
	if t.perSecond == nil {
		t.perSecond = other.perSecond
	}

	t.mixed = t.mixed || other.mixed || (other.perSecond != nil && other.perSecond.Cmp(t.perSecond) != 0)
	t.certain = t.certain || other.certain
	t.scaled = t.scaled || other.scaled
	t.operands = append(t.operands, other.operands...)
}

// timeOf is timesOf for one summand.
func timeOf(e expression) sumTimes {
	switch e := e.(type) {
	case *constant:
		if e.isClock {
			return sumTimes{certain: true, perSecond: perSecondOfClock(e.text)}
		}
	case *operandExpression:
		switch clock := e.clock(); {
		case e.operand() == "$timestamp":
			return sumTimes{certain: true, operands: []*operandExpression{e}}
		case clock != "":
			return sumTimes{certain: true, perSecond: perSecondOfClock(clock)}
		case e.prop == nil || e.body != nil:
			return sumTimes{operands: []*operandExpression{e}}
		}
	case *arithmetic:
		return timeOfProduct(e)
	}
	return sumTimes{}
}

// timeOfProduct knows a time that is multiplied or divided by a number. Any other product is not a time.
func timeOfProduct(product *arithmetic) sumTimes {
	scaled, by := product.left, product.right
	if product.op == '*' && fixedNumber(by) == nil {
		scaled, by = by, scaled
	}

	factor := fixedNumber(by)
	if product.op == '%' || factor == nil || factor.Sign() == 0 {
		return sumTimes{}
	}
	factor = new(big.Rat).Abs(factor)
	if product.op == '/' {
		factor.Inv(factor)
	}

	t := timesOf(appendSummands(nil, scaled, false))
	if t.perSecond != nil {
		t.perSecond = factor.Mul(factor, t.perSecond)
	}
	t.scaled = t.certain
	t.operands = nil
	return t
}

// fixedNumber returns the value of an expression that needs neither a message nor the clock, or nil.
func fixedNumber(e expression) *big.Rat {
	varies := func(leaf expression) bool {
		c, isConstant := leaf.(*constant)
		return !isConstant || c.isClock
	}
	if slices.ContainsFunc(appendLeaves(nil, e), varies) {
		return nil
	}
	return e.value(nil).exact
}

// appendLeaves appends the values, names and durations of an expression.
func appendLeaves(all []expression, e expression) []expression {
	switch e := e.(type) {
	case *signedExpression:
		return appendLeaves(all, e.of)
	case *arithmetic:
		return appendLeaves(appendLeaves(all, e.left), e.right)
	}
	return append(all, e)
}

// clock returns the function that has the unit of a time property, or "" for any other operand.
func (c *condition) clock() string {
	switch {
	case c.prop != nil && c.prop.kind == propertyTime:
		return "NOW()"
	case c.also != nil && c.also.clock() != "":
		return "UTC()"
	}
	return ""
}

func perSecondOfClock(clock string) *big.Rat {
	if clock == "UTC()" {
		return perSecondOf(time.Millisecond)
	}
	return perSecondOf(time.Second)
}

// writtenDate returns the time of a text such as '2026-12-01'.
func writtenDate(e expression) (at time.Time, ok bool) {
	c, ok := e.(*constant)
	if !ok || c.class != resultText {
		return at, false
	}
	return parseTime(string(c.result.text))
}

func timeIn(at time.Time, perSecond *big.Rat) result {
	seconds := big.NewRat(int64(at.Nanosecond()), int64(time.Second))
	seconds.Add(seconds, big.NewRat(at.Unix(), 1))
	return exactResult(resultDecimal, seconds.Mul(seconds, perSecond))
}

// perSecond returns the unit of the number that a classTime is in arithmetic.
func (d *datum) perSecond() *big.Rat {
	at, guessed := d.guessedTime()
	if !guessed || at.Unix() == 0 {
		return perSecondOf(time.Second)
	}

	perSecond := big.NewRat(d.int/at.Unix(), 1)
	if d.scale == scaleOf(fieldtable.Milliseconds) { // arithmetic has divided it once
		perSecond.Quo(perSecond, perSecondOf(time.Millisecond))
	}
	return perSecond
}
