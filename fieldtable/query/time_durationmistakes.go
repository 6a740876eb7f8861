package query

import (
	"cmp"
	"math/big"
	"slices"
	"strconv"
	"strings"
)

// durationMistake is a duration that a filter is refused for. The parser reads on, so that one offer corrects them all.
type durationMistake struct {
	err *Error
	// corrections are tokens of the source, each with the text that should replace it.
	corrections []token
	// neverValid is set if no release has accepted it, so that no saved filter has it.
	neverValid bool
}

// whichDirection stands beside an offer that keeps the operator of $timestamp > 7d, which may have meant "older than".
const whichDirection = "Newer messages are > that time, and older ones are <."

// CompileSaved is [Compile] for a filter that an earlier release may have accepted. A duration that Compile refuses,
// as in $timestamp > 7d, stays the number or the name that it was there.
func CompileSaved(src string) (*Filter, error) {
	p := &parser{lex: lexer{src: src}, saved: true}
	return p.compile()
}

// Corrections returns what a filter may have meant that [Compile] refuses for a duration, or nil.
func Corrections(src string) []Note {
	p := &parser{lex: lexer{src: src}}
	if _, err := p.compile(); err == nil || len(p.mistakes) == 0 {
		return nil
	}

	var corrections []token
	for _, mistake := range p.mistakes {
		corrections = append(corrections, mistake.corrections...)
	}
	slices.SortStableFunc(corrections, func(a, b token) int { return cmp.Compare(b.off, a.off) })

	untouched := len(src)
	for _, c := range corrections {
		if c.end <= untouched {
			src = src[:c.off] + c.text + src[c.end:]
			untouched = c.off
		}
	}

	corrected, err := Compile(src)
	if err != nil {
		return nil
	}
	return []Note{{Text: "Subtract a duration from a time. " + whichDirection, Readings: []string{corrected.text}}}
}

// firstMistake returns the error of a filter that has been read to its end, or nil.
func (p *parser) firstMistake() *Error {
	for _, mistake := range p.mistakes {
		if !p.saved || mistake.neverValid {
			return mistake.err
		}
	}
	return nil
}

func (p *parser) refuse(err *Error, corrections ...token) {
	p.mistakes = append(p.mistakes, durationMistake{err: err, corrections: corrections})
}

func (t token) replacedBy(text string) token {
	t.text = text
	return t
}

// checkLiteral says what is wrong with comparing the operand c with the value l, which was written as t.
func (p *parser) checkLiteral(c *condition, l *literal, t token, equality bool) *Error {
	problem := ""
	if c.prop != nil {
		problem = c.prop.accepts(l, equality)
	}

	clock := c.clock()
	if clock == "" && c.isInstant {
		clock = "NOW()"
	}
	meant, _ := respelledDuration(t.text)
	meant = cmp.Or(meant, t.text)

	length, isDuration := durationOf(meant)
	if clock == "" || !isDuration || length == 0 { // zero is the same in every unit
		if problem != "" {
			return errorAt(t, "$%s %s.", c.prop.name, problem)
		}
		return nil
	}
	if t.end == 0 { // BETWEEN and IN have made a constant of a literal that was checked before
		return nil
	}

	moment := clock + " - " + strings.TrimPrefix(meant, "-")
	if ahead, ok := strings.CutPrefix(meant, "+"); ok {
		moment = clock + " + " + ahead
	}
	err := errorAt(t, "%[1]s is a time, and %[2]s is a duration: write %[1]s > %[3]s for newer messages, or %[1]s < %[3]s for older ones.",
		(&operandExpression{condition: c}).append(nil, bindsSum), t.text, moment)
	p.mistakes = append(p.mistakes, durationMistake{err, []token{t.replacedBy(moment)}, problem != ""})
	if c.isInstant {
		return err
	}
	return nil
}

// orderAges corrects the last two mistakes if they are BETWEEN 1d AND 7d. As times, 7 days ago is the lower limit.
func (p *parser) orderAges(c *condition, low, high *literal) {
	younger, _ := durationOf(string(low.text))
	older, isDuration := durationOf(string(high.text))
	if c.clock() == "" || !isDuration || younger <= 0 || younger >= older || high.text[0] == '+' {
		return
	}

	last := len(p.mistakes) - 1
	first, second := &p.mistakes[last-1].corrections[0], &p.mistakes[last].corrections[0]
	first.text, second.text = second.text, first.text
}

// acceptsDurations reports whether the words of a sum that look like durations are to be read as such.
// It notes a mistake where they are beside a time, and their meaning is unclear.
func (p *parser) acceptsDurations(sides []expression, sum []summand, times sumTimes) bool {
	other := sideOppositeDurations(sides)
	isBare := other != nil && !isDifference(other)
	if !times.certain {
		return len(times.operands) > 0 && !isBare
	}

	before := len(p.mistakes)
	for _, s := range sum {
		word, ok := durationWord(s.expression)
		if !ok {
			continue
		}

		length, _ := durationOf(word.text)
		meant, isMisspelled := respelledDuration(word.text)
		switch {
		case isMisspelled:
			p.refuse(errorAt(word, "The unit of %s is unclear: use d, h, m (minutes), s or ms, as in %s.", word.text, cmp.Or(meant, "30d")),
				word.replacedBy(cmp.Or(meant, word.text)))
		case length == 0:
		case times.mixed:
			p.refuse(errorAt(word, "The unit of %s is unclear, because the times beside it differ: "+
				"NOW() and $sent count seconds, UTC() and JMSTimestamp milliseconds.", word.text), matchingClocks(sum)...)
		case times.perSecond == nil && times.scaled:
			p.refuse(errorAt(word, "The unit of %[1]s is unclear beside a timestamp that is multiplied or divided: "+
				"leave that out, as in $timestamp < NOW() - %[1]s.", word.text))
		case other != nil:
			p.checkAlone(word, times, isBare)
		}
	}
	return len(p.mistakes) == before
}

// checkAlone judges a duration on a side of a comparison that has no time.
func (p *parser) checkAlone(word token, times sumTimes, isBare bool) {
	length, _ := durationOf(word.text)
	if times.scaled && times.perSecond != nil && isNumeric(word.text) {
		// The 60d of (UTC() - JMSTimestamp) / 1000d > 60d may well be a number of seconds.
		number := word.text[:len(word.text)-1]
		written, _ := writtenNumber(number)
		converted := lengthIn(length, times.perSecond)
		if converted.state == isYes && written.state == isYes && converted.equal(written) {
			return
		}
		if !isBare {
			p.refuse(errorAt(word, "The unit of %[1]s is unclear beside times that are multiplied or divided: "+
				"write %[2]s for that number, or %[3]s for %[2]s days.", word.text, number, converted.displayed()))
		}
	}

	if isBare {
		p.refuse(errorAt(word, "A time cannot be compared with the duration %[1]s: subtract it from a time, as in $sent > NOW() - %[1]s.", word.text))
	}
}

// sideOppositeDurations returns the side of a comparison whose other side has only durations, or nil.
func sideOppositeDurations(sides []expression) expression {
	for i, side := range sides {
		if !slices.ContainsFunc(appendSummands(nil, side, false), func(s summand) bool { return !s.isDurationWord() }) {
			return sides[len(sides)-1-i]
		}
	}
	return nil
}

// isDifference reports whether e subtracts one value from another, even if the result is then scaled.
func isDifference(e expression) bool {
	sum := slices.DeleteFunc(appendSummands(nil, e, false), summand.isDurationWord)
	return slices.ContainsFunc(sum, func(s summand) bool {
		product, isProduct := s.expression.(*arithmetic)
		return s.minus != sum[0].minus || (isProduct && (isDifference(product.left) || isDifference(product.right)))
	})
}

// matchingClocks returns the corrections that give NOW() and UTC() the unit of the other times in a sum.
func matchingClocks(sum []summand) (corrections []token) {
	var others []summand
	for _, s := range sum {
		if c, ok := s.expression.(*constant); ok && c.isClock {
			corrections = append(corrections, c.name)
		} else {
			others = append(others, s)
		}
	}

	name := "NOW"
	if unit := cmp.Or(timesOf(others).perSecond, new(big.Rat)); unit.Cmp(perSecondOfClock("UTC()")) == 0 {
		name = "UTC"
	}
	for i := range corrections {
		corrections[i].text = name
	}
	return corrections
}

// respelledDuration recognizes a duration in a unit that --from does not take either, such as 2weeks.
// meant is "" for months and years, which have no fixed length, and for M, which may be minutes or months.
func respelledDuration(word string) (meant string, ok bool) {
	const daysPerWeek = 7

	unit := strings.TrimLeft(word, "0123456789.")
	number := strings.TrimSuffix(word, unit)
	if number == "" || !isNumber(number) {
		return "", false
	}
	if _, isDuration := durationOf("1" + unit); isDuration {
		return "", false
	}

	switch unit = strings.ToLower(unit); unit {
	case "s", "sec", "secs", "second", "seconds", "min", "mins", "minute", "minutes", "h", "hr", "hrs", "hour", "hours", "day", "days":
		return number + unit[:1], true
	case "w", "week", "weeks":
		weeks, _ := strconv.ParseFloat(number, 64) // it is a number
		return strconv.FormatFloat(weeks*daysPerWeek, 'f', -1, 64) + "d", true
	case "m", "mo", "month", "months", "y", "year", "years":
		return "", true
	}
	return "", false
}
