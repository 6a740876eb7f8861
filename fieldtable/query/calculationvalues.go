package query

// compared returns the values that one side of a calculation offers to the other: the elements of an array, or else
// its one value. hidden is as for eachElement; it is also unknown if the value is absent.
func (s *Scratch) compared(values []result, side expression) (_ []result, hidden truths) {
	r := side.value(s)
	if r.state != isYes {
		return values, r.state
	}
	operand, isOperand := side.(*operandExpression)
	if !isOperand {
		return append(values, r), isNo
	}

	d := &s.datum // where value has left it
	if !d.nested() || (d.value == nil && !d.isArray()) {
		return append(values, r), isNo
	}
	if d.value == nil { // a field of a body also matches by its JSON text
		r.isArrayText = true
		values = append(values, r)
	}

	tables := isNo
	hidden = s.eachElement(d, false, func(element *datum) bool {
		if element.isTable() {
			tables = isUnknown
		} else if element.class != classVoid {
			values = append(values, operand.resultOf(s, element))
		}
		return len(values) <= maxComparedElements
	})
	if len(values) > maxComparedElements {
		hidden = anyTruth
	}
	return values, hidden.or(tables)
}

// maxComparedElements bounds the work of comparing two arrays, which is the product of their lengths.
const maxComparedElements = 256

// comparePair is the positive test of c for one value of each side.
func (c *calculation) comparePair(a, b *result) truths {
	if a.state != isYes || b.state != isYes {
		return isUnknown
	}
	if c.op == "=" || c.op == "<>" {
		return truthOf(a.equal(*b))
	}
	if a.isArrayText || b.isArrayText {
		return isNo
	}

	sign, ok := a.compare(*b)
	if !ok {
		return isUnknown
	}
	return truthOf(holdsOrder(c.op, sign))
}
