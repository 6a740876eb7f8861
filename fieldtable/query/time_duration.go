package query

import (
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// The word 30d has two meanings. In a JMS selector it is the number 30, a Java double. After --from it is 30 days.
// Likewise, 2h is two hours or the name of a header. The parser first reads the number or the name. Once it has a whole
// comparison, withDurations replaces those that stand in a sum with a time.

// longestDuration keeps the 86400d of a JMS selector a number.
const longestDuration = 36525 * 24 * time.Hour

// duration is a length of time in a sum with a time, such as the 30d of
//
//	$sent < NOW() - 30d
type duration struct {
	// written is the number or the header that the word is where it meets no time.
	written expression
	length  time.Duration
	// perSecond is the unit of the sum. If it is nil, only a message shows whether the operands in beside are
	// timestamps, and what they count.
	perSecond *big.Rat
	beside    []*operandExpression
}

func (d *duration) append(dst []byte, strength int) []byte { return d.written.append(dst, strength) }

func (d *duration) conditions(visit func(*condition)) {
	for _, operand := range d.beside {
		operand.conditions(visit)
	}
}

func (d *duration) value(s *Scratch) result {
	perSecond := d.perSecond
	for _, operand := range d.beside {
		if operand.lookup(s, &s.datum) != present || s.datum.class != classTime {
			continue
		}

		own := s.datum.perSecond()
		if perSecond != nil && perSecond.Cmp(own) != 0 {
			return result{state: anyTruth}
		}
		perSecond = own
	}

	if perSecond == nil {
		return d.written.value(s)
	}
	return lengthIn(d.length, perSecond)
}

func lengthIn(length time.Duration, perSecond *big.Rat) result {
	seconds := big.NewRat(int64(length), int64(time.Second))
	return exactResult(resultDecimal, seconds.Mul(seconds, perSecond))
}

// durationOf reads a word as --from does, and with a sign.
func durationOf(word string) (length time.Duration, ok bool) {
	unsigned, minus := strings.CutPrefix(strings.TrimPrefix(word, "+"), "-")
	if !beginsLikeNumber(unsigned) || isNumber(unsigned) {
		return 0, false
	}

	length, ok = spelled.Duration(unsigned)
	ok = ok && length <= longestDuration
	if minus {
		length = -length
	}
	return length, ok
}

func beginsLikeNumber(word string) bool {
	return word != "" && (isDigitRune(rune(word[0])) || word[0] == '.')
}

// looksLikeDuration is also true for a unit that is refused, as in 2weeks.
func looksLikeDuration(word string) bool {
	_, isDuration := durationOf(word)
	_, isMisspelled := respelledDuration(word)
	return isDuration || isMisspelled
}

// durationWord returns the word of e if that is bare, and looks like a duration.
func durationWord(e expression) (word token, ok bool) {
	switch e := e.(type) {
	case *constant:
		word = e.written
	case *operandExpression:
		if e.word != nil {
			word = *e.word
		}
	}
	return word, word.kind == tokWord && looksLikeDuration(word.text)
}

func (s summand) isDurationWord() bool {
	_, ok := durationWord(s.expression)
	return ok
}

// withDurations returns the two sides of a comparison, or one expression, with its times and durations in one unit.
// It builds new expressions, because BETWEEN and IN use their left side in several comparisons.
func (p *parser) withDurations(sides ...expression) []expression {
	var sum []summand
	for _, side := range sides {
		sum = appendSummands(sum, side, false)
	}

	var times sumTimes
	converts := false
	if slices.ContainsFunc(sum, summand.isDurationWord) || slices.ContainsFunc(sum, summand.isInstant) {
		times = timesOf(sum)
		converts = p.acceptsDurations(sides, sum, times)
	}

	var rebuild func(e expression) expression
	rebuild = func(e expression) expression {
		switch e := e.(type) {
		case *signedExpression:
			return &signedExpression{e.minus, rebuild(e.of)}
		case *arithmetic:
			if e.op == '+' || e.op == '-' {
				return &arithmetic{e.op, rebuild(e.left), rebuild(e.right)}
			}
			return &arithmetic{e.op, p.withDurations(e.left)[0], p.withDurations(e.right)[0]}
		}
		if converts {
			return times.converted(e)
		}
		return e
	}

	rebuilt := make([]expression, len(sides))
	for i, side := range sides {
		rebuilt[i] = rebuild(side)
	}
	return rebuilt
}

// converted returns a summand that counts in the unit of the sum.
func (t sumTimes) converted(e expression) expression {
	if word, ok := durationWord(e); ok {
		length, isDuration := durationOf(word.text)
		switch {
		case !isDuration:
			return e
		case t.perSecond == nil:
			return &duration{written: e, length: length, beside: t.operands}
		}
		return &duration{written: e, length: length, perSecond: t.perSecond}
	}

	if at, isDate := writtenDate(e); isDate && t.perSecond != nil {
		return &constant{result: timeIn(at, t.perSecond), text: string(e.append(nil, bindsSum))}
	}
	if operand, ok := e.(*operandExpression); ok {
		return &operandExpression{condition: operand.condition, perSecond: t.perSecond}
	}
	return e
}

// isDurationOnly reports whether a key of the filter is a word such as 2h, which no condition has as its header.
func (q *Filter) isDurationOnly(key string) bool {
	_, only := durationOf(key)
	if only {
		visit(q.root, func(c *condition) {
			only = only && c.path.name != key && (c.also == nil || c.also.path.name != key)
		})
	}
	return only
}
