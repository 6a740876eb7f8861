package query

import "slices"

// MayReadBody reports whether the bodies of messages can change which of them match.
func (q *Filter) MayReadBody() bool { return mayReadBody(q.root) }

// MayReadBody reports whether the body of a message can change the operand's value.
func (o *Operand) MayReadBody() bool { return o.condition.mayReadBody() }

func mayReadBody(n node) (may bool) {
	switch n := n.(type) {
	case everything, damageCheck:
		return false
	case negation:
		return mayReadBody(n.of)
	case *unknownCheck:
		return mayReadBody(n.of)
	case *junction:
		return slices.ContainsFunc(n.written, mayReadBody)
	case *condition, *calculation, *calculatedTest:
		visit(n, func(c *condition) { may = may || c.mayReadBody() })
		return may
	}
	return true // such as violates(), which chooses its schema by the failure
}

// mayReadBody is also true of failures and their times, which some frameworks record in the body.
func (c *condition) mayReadBody() bool {
	switch {
	case c.body != nil, c.also != nil && c.also.mayReadBody():
		return true
	case c.prop == nil:
		return false
	}
	return c.prop.derived() || c.prop.name == "no_time" || c.prop.name == "size"
}
