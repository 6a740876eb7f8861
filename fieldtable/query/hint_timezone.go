package query

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// ZoneNotes tells a user who sees times in another zone that the filter's times without a zone are UTC, and offers the
// filter with that zone's offsets. isTimestamp says whether a header holds timestamps: a date that is compared with a
// text is only a text, and an offset would spoil it.
func (q *Filter) ZoneNotes(zone *time.Location, isTimestamp func(operand string) bool) []Note {
	root, _, err := parse(q.text) // a copy, whose literals can be changed
	if err != nil || q.MatchesAll() {
		return nil
	}

	changed := false
	visit(root, func(c *condition) {
		zoned := map[*literal]string{}
		for _, l := range editableLiterals(c.test) {
			if text, differs := l.inZone(zone); differs {
				zoned[l] = text
			}
		}
		if len(zoned) == 0 || !c.holdsTimes(isTimestamp) {
			return
		}

		for l, text := range zoned {
			*l = newLiteral(token{kind: tokText, text: text})
		}
		changed = true
	})
	if !changed {
		return nil
	}

	return []Note{{
		Text:     "In a filter, a time without a zone is UTC, but this page shows times in " + zone.String() + ".",
		Readings: []string{string(root.append(nil))},
	}}
}

func (c *condition) holdsTimes(isTimestamp func(operand string) bool) bool {
	if _, isInstant := c.test.(*instantCheck); isInstant {
		return true
	}
	if c.prop != nil {
		return c.prop.kind == propertyTime
	}
	return isTimestamp(c.operand())
}

func editableLiterals(p predicate) (literals []*literal) {
	switch p := p.(type) {
	case *instantCheck:
		return editableLiterals(p.test)
	case *comparison:
		return []*literal{&p.to}
	case *betweenBounds:
		return []*literal{&p.low, &p.high}
	case *inList:
		for i := range p.values {
			literals = append(literals, &p.values[i])
		}
	}
	return literals
}

// inZone writes a time with the offset that zone has on its date. differs is false if that is the same instant.
func (l *literal) inZone(zone *time.Location) (text string, differs bool) {
	text = string(l.text)
	local, ok := spelled.Time(text, zone)
	if !ok || !l.isTime || local.Equal(l.time) {
		return "", false
	}

	if len(text) == len(time.DateOnly) {
		text += " 00:00"
	}
	return text + " " + spelled.Offset(local), true
}
