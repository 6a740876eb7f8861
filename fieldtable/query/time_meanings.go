package query

import (
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// TimeMeanings spells out the relative times and the durations of the filter, each once. A phrase reads like
// "NOW() - 6m is 2026-12-01 14:54:00 UTC, 6 minutes ago", or "90s is 1 minute 30 seconds".
func (q *Filter) TimeMeanings() (phrases []string) {
	walkConditions(q.root, position{}, func(n node, _ position) {
		c, ok := n.(*calculation)
		if !ok {
			return
		}

		for _, phrase := range c.timeMeanings() {
			if !slices.Contains(phrases, phrase) {
				phrases = append(phrases, phrase)
			}
		}
	})
	return phrases
}

func (c *calculation) timeMeanings() (phrases []string) {
	if phrase, ok := relativeTime(c.summands()); ok {
		return []string{phrase}
	}

	for _, leaf := range appendLeaves(appendLeaves(nil, c.left), c.right) {
		d, ok := leaf.(*duration)
		if !ok {
			continue
		}

		phrase := string(d.append(nil, bindsSum)) + " is " + lengthInWords(d.length)
		if d.perSecond == nil {
			phrase += " beside a timestamp"
		}
		phrases = append(phrases, phrase)
	}
	return phrases
}

// relativeTime describes the time that one value of a message is compared with, if that time is the clock plus or
// minus something. The parts may stand on either side: NOW() - $sent > 6m also compares with NOW() - 6m.
func relativeTime(sum []summand) (phrase string, ok bool) {
	var clocks, offsets, compared []summand
	for _, s := range sum {
		leaves := appendLeaves(nil, s.expression)
		switch {
		case slices.ContainsFunc(leaves, readsMessage):
			compared = append(compared, s)
		case slices.ContainsFunc(leaves, isClock):
			clocks = append(clocks, s)
		default:
			offsets = append(offsets, s)
		}
	}
	if len(clocks) != 1 || len(offsets) == 0 || len(compared) != 1 || compared[0].minus == clocks[0].minus {
		return "", false
	}

	clock := clocks[0]
	bound := clock.expression
	for _, s := range offsets {
		op := byte('+')
		if s.minus != clock.minus {
			op = '-'
		}
		bound = &arithmetic{op, bound, s.expression}
	}

	perSecond := timeOf(clock.expression).perSecond
	now, isNow := asInstant(clock.expression, perSecond)
	at, isInstant := asInstant(bound, perSecond)
	if !isNow || !isInstant {
		return "", false
	}

	phrase = string(bound.append(nil, bindsSum)) + " is " + at.UTC().Format(time.DateTime) + " UTC"
	switch distance := at.Sub(now); {
	case distance < -longestDuration || distance > longestDuration:
	case distance > 0:
		phrase += ", in " + lengthInWords(distance)
	case distance < 0:
		phrase += ", " + lengthInWords(distance) + " ago"
	}
	return phrase, true
}

func isClock(leaf expression) bool {
	c, ok := leaf.(*constant)
	return ok && c.isClock
}

func readsMessage(leaf expression) (reads bool) {
	leaf.conditions(func(*condition) { reads = true })
	return reads
}

// asInstant evaluates an expression that reads no message, and counts perSecond units a second since 1970.
func asInstant(e expression, perSecond *big.Rat) (at time.Time, ok bool) {
	r := e.value(new(Scratch))
	value := r.exact
	if r.class == resultFloat || r.class == resultNarrow {
		value = new(big.Rat).SetFloat64(r.float) // nil unless it is finite
	}
	if r.state != isYes || value == nil || perSecond == nil {
		return at, false
	}

	millis := new(big.Rat).Quo(value, perSecond)
	millis.Mul(millis, perSecondOf(time.Millisecond))
	whole := new(big.Int).Div(millis.Num(), millis.Denom())
	return time.UnixMilli(whole.Int64()), whole.IsInt64()
}

// lengthInWords leaves out the sign.
func lengthInWords(length time.Duration) string {
	units := []struct {
		name   string
		length time.Duration
	}{
		{"day", 24 * time.Hour}, {"hour", time.Hour}, {"minute", time.Minute}, {"second", time.Second},
		{"millisecond", time.Millisecond}, {"microsecond", time.Microsecond}, {"nanosecond", time.Nanosecond},
	}

	var parts []string
	rest := length.Abs()
	for _, unit := range units {
		if n := int64(rest / unit.length); n > 0 {
			parts = append(parts, plural.Of(n, unit.name))
		}
		rest %= unit.length
	}
	if parts == nil {
		return "0 seconds"
	}
	return strings.Join(parts, " ")
}
