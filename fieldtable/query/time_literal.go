package query

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// readTime sets the fields of l that say which time its text is.
func (l *literal) readTime(text string) {
	l.time, l.isTime = parseTime(text)

	const seconds = len(time.DateTime)
	if len(text) < seconds || text[len("2006")] != '-' || text[len(time.DateOnly)] != ' ' {
		return
	}
	if _, err := time.Parse(time.DateTime, text[:seconds]); err != nil {
		return
	}
	l.wholeSecond = l.isTime && (len(text) == seconds || text[seconds] == ' ')
	l.unknownZone = !l.isTime
}

// cmpTime orders a classTime against a literal that is a time.
func (l *literal) cmpTime(d *datum) int {
	at, guessed := d.guessedTime()
	if !guessed {
		at = d.inOwnUnit()
	}
	if d.scale != nanoseconds && l.wholeSecond {
		return compareSeconds(at, l.time)
	}
	if guessed {
		return at.Compare(l.time)
	}
	return d.cmpTime(l.time)
}

// isSecondOf reports whether a row shows $time, $sent or the like as l, by leaving out the fraction of the second.
func (l *literal) isSecondOf(s *Scratch, d *datum) bool {
	return l.wholeSecond && d.class == classTime && d.scale == nanoseconds && d != &s.instant &&
		compareSeconds(d.inOwnUnit(), l.time) == 0
}

// compareSeconds does not use time.Compare, which overflows for the largest timestamps.
func compareSeconds(a, b time.Time) int { return cmp.Compare(a.Unix(), b.Unix()) }

// inOwnUnit returns a classTime in the unit of its dialect.
func (d *datum) inOwnUnit() time.Time {
	switch d.scale {
	case nanoseconds:
		return time.Unix(0, d.int)
	case scaleOf(fieldtable.Milliseconds):
		return time.UnixMilli(d.int)
	}
	return time.Unix(d.int, 0)
}

// guessedTime returns the time of a timestamp that is too large for its dialect's unit, because its publisher counts
// milliseconds or less. The opened message shows the same guess.
func (d *datum) guessedTime() (at time.Time, ok bool) {
	if d.class != classTime || d.scale == nanoseconds {
		return at, false
	}

	stamp := fieldtable.Timestamp{Value: d.int, Unit: fieldtable.Seconds}
	if d.scale != 0 {
		stamp.Unit = fieldtable.Milliseconds
	}
	if _, isDate := stamp.Time(); isDate {
		return at, false
	}

	// The year 9999 in milliseconds and the largest int64 both mean "never". As finer units they would be 1978 and 2262.
	const year2001, year2096 = 1e9, 4e9
	unit, at, ok := stamp.Guess()
	return at, ok && (unit == "milliseconds" || (at.Unix() >= year2001 && at.Unix() < year2096))
}

// timeKeys returns the column keys of the timestamps that equal l, in each unit that guessedTime knows.
func (l *literal) timeKeys() (keys [][]byte, ok bool) {
	if l.wholeSecond || (l.time.Nanosecond() != 0 && l.time.Unix() < 0) {
		return nil, false
	}

	digits := strconv.AppendInt(nil, l.time.Unix(), 10)
	digits = append(digits, strconv.FormatInt(int64(time.Second)+int64(l.time.Nanosecond()), 10)[1:]...)
	for _, scale := range [...]int{nanoseconds, 6, 3, 0} {
		keys = append(keys, appendScaledKey(nil, digits, scale))
	}
	return keys, true
}

// withTimeOfDay extends a bare date by the time of day and the zone that follow it, as in 2026-12-01 15:00:00 UTC.
// No valid filter has two values in a row, so this takes nothing from the grammar.
func (p *parser) withTimeOfDay(date token) token {
	if whole, ok := p.withOffset(date); ok {
		p.tok = whole
		p.lex.pos = whole.end
		return whole
	}
	if _, isDate := parseTime(date.text); !isDate || date.kind != tokWord {
		return date
	}

	// Compiling the pattern is slow, and a list may have a thousand dates.
	if !strings.HasPrefix(p.lex.src[date.end:], " ") {
		return date
	}

	whole := regexp.MustCompile("^" + spelled.TimePattern()).FindString(p.lex.src[date.off:])
	if _, ok := parseTime(whole); !ok || len(whole) <= len(date.text) {
		return date
	}

	p.tok = token{kind: tokWord, off: date.off, end: date.off + len(whole), text: whole}
	p.lex.pos = p.tok.end
	return p.tok
}

// withOffset extends a bare time by the offset in 2026-12-01T15:00:00+02:00, whose plus would otherwise add two headers.
func (p *parser) withOffset(local token) (whole token, ok bool) {
	rest, hasPlus := strings.CutPrefix(p.lex.src[local.end:], "+")
	if local.kind != tokWord || !hasPlus {
		return local, false
	}

	offset := "+" + strings.TrimSuffix(rest, strings.TrimLeft(rest, "0123456789:"))
	whole = token{kind: tokWord, off: local.off, end: local.end + len(offset), text: local.text + offset}
	_, ok = parseTime(whole.text)
	return whole, ok
}
