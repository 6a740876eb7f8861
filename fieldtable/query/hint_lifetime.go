package query

import (
	"slices"
	"time"
)

// lifetimeNotes are for JMSExpiration < UTC(). In JMS that is the time at which a message expires. The property that it
// stands for here is a lifetime, which is below every time.
func (q *Filter) lifetimeNotes(e Evidence) (notes []Note) {
	var operand string
	deadlines := map[node]string{}

	walkConditions(q.root, position{}, func(n node, _ position) {
		var lifetime *condition
		hasOtherOperand := false
		visit(n, func(c *condition) {
			if e.isLifetime(c) {
				lifetime = c
			} else {
				hasOtherOperand = true
			}
		})
		if lifetime == nil || hasOtherOperand {
			return
		}

		deadline := deadlineOf(n, lifetime.operand())
		alone, err := Compile(string(n.append(nil)))
		if deadline == "" || err != nil {
			return
		}
		if filter, ok := alone.respelled(lifetime.operand(), "("+deadline+")"); ok {
			operand = lifetime.operand()
			deadlines[n] = filter
		}
	})

	if operand == "" {
		return nil
	}
	return []Note{{
		Text:     operand + " is the property expiration: a lifetime in milliseconds, and not the time at which the message expires.",
		Readings: q.replaced(deadlines),
	}}
}

func (e *Evidence) isLifetime(c *condition) bool {
	if c.also != nil {
		return !e.hasName(c.path.name) && e.isLifetime(c.also)
	}
	return c.prop != nil && c.body == nil && c.prop.name == "expiration"
}

// deadlineOf writes when a lifetime ends, in the unit of the time that n compares it with. It returns "" if n has no time.
func deadlineOf(n node, lifetime string) string {
	// In milliseconds, this is the year 2001. No lifetime is that long.
	const longestLifetime = "1000000000000"

	inMilliseconds := "JMSTimestamp + " + lifetime
	switch n := n.(type) {
	case *condition:
		isTime := func(l literal) bool {
			return l.isTime || (l.kind == literalNumber && leadingDigits(l.text) >= len(longestLifetime))
		}
		if slices.ContainsFunc(comparedLiterals(n.test), isTime) {
			return inMilliseconds
		}
	case *calculation:
		switch times := timesOf(n.summands()); {
		case !times.certain || times.perSecond == nil:
		case times.perSecond.Cmp(perSecondOf(time.Millisecond)) == 0:
			return inMilliseconds
		default:
			return "$sent + " + lifetime + " / 1000"
		}
	}
	return ""
}
