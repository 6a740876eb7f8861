package query

import (
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// durationNotes are for a word that looks like a duration, and is not one where it stands.
func (q *Filter) durationNotes(e Evidence) (notes []Note) {
	walkConditions(q.root, position{}, func(n node, _ position) {
		calculated, ok := n.(*calculation)
		if !ok {
			return
		}

		sum := calculated.summands()
		for _, s := range sum {
			switch part := s.expression.(type) {
			case *duration:
				if part.perSecond == nil && len(e.Names) > 0 && !slices.ContainsFunc(part.beside, e.mayBeTimestamp) {
					notes = append(notes, q.untimedNotes(part, &e)...)
				} else {
					notes = append(notes, q.manyYearsNotes(part)...)
				}
			case *operandExpression:
				if part.isInstant && e.isNumber(part) {
					notes = append(notes, Note{Text: "instant() reads text, and " + part.operand() + " is a number. Leave instant() out."})
				}
			case *arithmetic:
				if timesOf(sum).certain {
					notes = append(notes, factorNotes(part)...)
				}
			}
		}
	})
	return slices.CompactFunc(notes, func(a, b Note) bool { return a.Text == b.Text })
}

func (e *Evidence) mayBeTimestamp(operand *operandExpression) bool {
	if operand.prop != nil || operand.also != nil || len(operand.path.steps) > 0 {
		return operand.body == nil
	}

	i := slices.IndexFunc(e.Names, func(k archive.KeyCount) bool { return k.Key == operand.path.name })
	return i < 0 || e.Names[i].Tags['T'] > 0
}

func (e *Evidence) isNumber(operand *operandExpression) bool {
	i := slices.IndexFunc(e.Names, func(k archive.KeyCount) bool { return k.Key == operand.path.name })
	if i < 0 || operand.prop != nil {
		return false
	}

	for tag := range e.Names[i].Tags {
		if !isNumberKind(fieldtable.Lenient().Kind(tag)) {
			return false
		}
	}
	return true
}

// manyYearsNotes are for NOW() - 3600d, which a JMS selector means as an hour.
func (q *Filter) manyYearsNotes(d *duration) []Note {
	const manyYears = 1500 * 24 * time.Hour

	word := string(d.append(nil, bindsSum))
	if d.length.Abs() < manyYears || !isNumeric(word) {
		return nil
	}

	number := word[:len(word)-1]
	note := Note{Text: word + " beside a time is " + number + " days, and not the number that it is in a JMS selector."}
	if filter, ok := q.respelled(word, number); ok {
		note.Readings = []string{filter}
	}
	return []Note{note}
}

// untimedNotes are for finished - started > 2d, if both are numbers. Nothing says what they count.
func (q *Filter) untimedNotes(d *duration, e *Evidence) []Note {
	word := string(d.append(nil, bindsSum))
	if e.hasName(word) || d.length == 0 {
		return nil
	}

	note := Note{Text: word + " is not a duration here, because " + d.beside[0].operand() + " is not a timestamp. " +
		"If it counts seconds or milliseconds, write their number. If it is a time as text, use instant()."}
	for _, unit := range [...]time.Duration{time.Second, time.Millisecond} {
		if filter, ok := q.respelled(word, string(lengthIn(d.length, perSecondOf(unit)).displayed())); ok {
			note.Readings = append(note.Readings, filter)
		}
	}
	return []Note{note}
}

// factorNotes are for NOW() - 7 * 1d, which is 7 seconds ago, and for (NOW() - $sent) / 1d. Whoever writes
// 30d * 86400 or JMSTimestamp / 1000d converts units, and means the number.
func factorNotes(product *arithmetic) (notes []Note) {
	secondsPerUnit := []string{"60", "3600", "60000", "86400", "3600000", "86400000"}
	isFixed := fixedNumber(product) != nil

	for _, leaf := range appendLeaves(nil, product) {
		number := ""
		if c, isConstant := leaf.(*constant); isConstant {
			number = string(c.displayed())
		}

		word, isWord := durationWord(leaf)
		if slices.Contains(secondsPerUnit, number) && (!isWord || !isFixed) {
			return nil
		}
		if isWord && number != "1000" {
			notes = append(notes, Note{Text: "As a factor or a divisor, " + word.text + " is not a duration. " +
				"Write the whole duration as one word, as in NOW() - $sent > 14d."})
		}
	}
	return notes
}

// LiveNotes are for a filter that tests each message as it arrives. NOW() then advances, so a message was always sent
// before it. The notes offer the time at which the filter was compiled instead.
func (q *Filter) LiveNotes() []Note {
	fixed := map[node]string{}
	text := ""
	walkConditions(q.root, position{}, func(n node, _ position) {
		c := solved(n)
		if c == nil {
			return
		}

		operand, _ := c.left.(*operandExpression)
		clock, isConstant := c.right.(*constant)
		if !isConstant || !clock.isClock || operand.clock() != clock.text || (c.op != ">" && c.op != ">=") {
			return
		}

		// A timestamp has whole seconds, so the second of the start is included.
		start := clock.at.UTC().Truncate(time.Second)
		fixed[n] = operand.operand() + " >= " + Text(start.Format(time.RFC3339))
		if clock.text == "UTC()" {
			fixed[n] = operand.operand() + " >= " + strconv.FormatInt(start.UnixMilli(), 10)
		}
		text = clock.text + " advances while messages arrive, so " + string(n.append(nil)) + " holds only for a time in the future. " +
			"For new messages, compare with a fixed time."
	})

	if text == "" {
		return nil
	}
	return []Note{{Text: text, Readings: q.replaced(fixed)}}
}
