package query

import "slices"

// MayReadBody reports whether the bodies of messages can change which of them match.
func (q *Filter) MayReadBody() bool { return mayReadBody(q.root, (*condition).mayReadBody) }

// MayReadBody reports whether the body of a message can change the operand's value.
func (o *Operand) MayReadBody() bool { return o.condition.mayReadBody() }

// mayReadBody asks reads about each condition.
func mayReadBody(n node, reads func(*condition) bool) (may bool) {
	switch n := n.(type) {
	case everything, damageCheck:
		return false
	case *everywhere:
		return n.phrase != nil // a search also looks in the failure
	case negation:
		return mayReadBody(n.of, reads)
	case *unknownCheck:
		return mayReadBody(n.of, reads)
	case *junction:
		return slices.ContainsFunc(n.written, func(of node) bool { return mayReadBody(of, reads) })
	case *condition, *calculation, *calculatedTest:
		visit(n, func(c *condition) { may = may || reads(c) })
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

// namesBody leaves out what reads a body only for a failure.
func (c *condition) namesBody() bool { return c.body != nil || (c.also != nil && c.also.namesBody()) }
