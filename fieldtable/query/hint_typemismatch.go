package query

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// mismatchKind is a way in which the type of a literal does not fit that of a value.
type mismatchKind uint8

const (
	fits mismatchKind = iota
	quotedNumber
	numbersAsText
	quotedOther
	spelledBool
	timeAgainstNumber
	otherTimeUnit
	numberAgainstTime
	wholeDay
	patternOfTime
	wordAgainstOther
	againstTable
	keyOfTable
	packedText
	notATime
	unreadTime
	numberWithUnit
	durationAgainstTime
	unordered
)

// mismatch is a type that a term has met and cannot compare.
type mismatch struct {
	kind mismatchKind
	// variant tells apart the mismatches of one kind that need different filters.
	variant string
	example sampledValue
	// meant is the positive filter that compares such values, or "".
	meant string
	test  predicate // of meant, if that is one condition on the same operand
	// decisive is set if meant decides a value differently. Other values may fit, and the hint is still due.
	decisive bool
}

// dependsOnType reports whether a value can be compared wrongly even if the term has held for another.
func (t *sampledTerm) dependsOnType() bool {
	l := &t.literals[0]
	_, isTruth := truthOfWord(string(l.text))
	return isRange(t.test) || l.isTime || isTruth || l.kind == literalNumber || isNumber(string(bytes.Trim(l.text, "%")))
}

// observeType is shown each value that is not an array.
func (t *sampledTerm) observeType(c *sampledCondition, s *Scratch, d *datum) {
	const maxMismatches = 8

	if !t.typed && d.class == classText {
		t.comparable = true
		return
	}

	if _, guessed := d.guessedTime(); (guessed && c.inSeconds) || (d.class == classTime && c.convertsTimes) {
		t.comparable = true
		return
	}

	kind, variant := t.mismatchOf(s, d)
	if kind == fits {
		t.comparable = true
		t.observeSpelling(c, s, d)
		return
	}

	i := slices.IndexFunc(t.mismatches, func(m *mismatch) bool { return m.kind == kind && m.variant == variant })
	if i < 0 && len(t.mismatches) == maxMismatches {
		return
	}
	if i < 0 {
		i = len(t.mismatches)
		t.mismatches = append(t.mismatches, c.newMismatch(t, kind, variant))
	}

	m := t.mismatches[i]
	if m.decisive {
		return
	}
	m.decisive = m.test != nil && m.test.holds(s, d) != t.test.holds(s, d)
	if (m.decisive || m.example.text == "") && !d.nested() {
		shown := s.displayed(d)
		m.example = sampledValue{text: string(shown[:min(len(shown), maxSampledBytes)]), isText: d.class == classText}
	}
}

// observeKeys notes that a table has a field with the name that CONTAINS looks for among its values.
func (t *sampledTerm) observeKeys(c *sampledCondition, d *datum) {
	like, ok := t.test.(*likePattern)
	if !ok || t.held || len(t.mismatches) > 0 || !d.isTable() || len(like.pieces) != containsPieces {
		return
	}

	table, _ := d.value.Table()
	name, value, hasValue := strings.Cut(strings.Replace(string(like.pieces[1].text), "=", ":", 1), ":")
	if _, err := table.Lookup(name); err == nil {
		field := c.operandOfField(string(steps{{name, byName}}.append(nil)))
		meant := "EXISTS(" + field + ")"
		if hasValue { // as a row shows a field
			meant = field + " = " + string(appendWord(nil, strings.TrimSpace(value)))
		}
		t.mismatches = append(t.mismatches, &mismatch{kind: keyOfTable, meant: meant})
	}
}

// observePacked notes that the text which CONTAINS looks for is in a header that an opened message shows unpacked.
func (t *sampledTerm) observePacked(c *sampledCondition, s *Scratch, text []byte) {
	const maxUnpackedBytes = 1 << 20

	_, isLike := t.test.(*likePattern)
	if !isLike || t.held || len(t.mismatches) > 0 || c.source.prop != nil || t.unpacked > maxUnpackedBytes {
		return
	}

	layers, produced := UnpackHeader(text)
	t.unpacked += produced
	if len(layers) > 0 && t.test.holds(s, &datum{class: classText, bytes: layers[len(layers)-1].Inside}) == isYes {
		t.mismatches = append(t.mismatches, &mismatch{kind: packedText})
	}
}

func (t *sampledTerm) observeSpelling(c *sampledCondition, s *Scratch, d *datum) {
	l := &t.literals[0]
	if !isEquality(t.test) || l.kind != literalNumber || d.class != classText {
		return
	}

	if len(d.bytes) <= maxSampledBytes && bytes.Contains(l.text, []byte(".")) {
		c.fractions.observe(string(d.bytes))
	}
	if bytes.Equal(l.text, d.bytes) {
		t.ownSpelling = true
	} else if t.otherSpelling == "" && len(d.bytes) <= maxSampledBytes && t.test.holds(s, d) == isYes {
		t.otherSpelling = string(d.bytes)
	}
}

// confusesSpellings is true for version = 1.10 beside "1.1". It is false for price = 19.9 if every such price is
// written "19.90": whoever leaves out zeros means the number.
func (t *sampledTerm) confusesSpellings() bool {
	return t.otherSpelling != "" && (t.ownSpelling || len(t.literals[0].text) >= len(t.otherSpelling))
}

func (t *sampledTerm) mismatchOf(s *Scratch, d *datum) (_ mismatchKind, variant string) {
	l := &t.literals[0]
	text, isText := d.asText()
	compares := isEquality(t.test) || isRange(t.test)

	switch {
	case d.nested():
		return againstTable, fieldWithValue(s, d, t.test)
	case !compares && d.class == classTime && looksLikeDate(l):
		return patternOfTime, ""
	case !compares && !isText && l.kind == literalText:
		return quotedOther, ""
	case !compares:
		return fits, ""
	}

	if kind, unit := t.timeMismatchOf(s, d); kind != fits {
		return kind, unit
	}

	quoted := l.kind != literalNumber && isNumber(string(l.text))
	switch {
	case quoted && d.number() && (l.kind == literalText || isRange(t.test)):
		return quotedNumber, ""
	case quoted && isText && isRange(t.test) && isNumber(string(text)):
		return numbersAsText, ""
	case isRange(t.test) && isText && isNumber(string(text)) && hasUnit(l):
		return numberWithUnit, ""
	case isRange(t.test) && t.test.holds(s, d) == isUnknown:
		return unordered, ""
	case isRange(t.test) || t.test.holds(s, d) == isYes:
		return fits, ""
	}

	if spelling, ok := otherBoolSpelling(s, l, d); ok {
		return spelledBool, spelling
	}
	if l.kind == literalText && !isText && !l.isTime {
		return quotedOther, ""
	}
	if l.kind == literalWord && !l.isTime && !quoted && !l.isBool && (d.number() || d.class == classBool) {
		return wordAgainstOther, ""
	}
	return fits, ""
}

// hasUnit is true for 10s and 5kg.
func hasUnit(l *literal) bool {
	digits := leadingDigits(l.text)
	return l.kind != literalNumber && digits > 0 && digits < len(l.text) && !hasDigit(string(l.text[digits:]))
}

// isCompactDate is true for 2026 and 20261201, which a timestamp takes for seconds in 1970.
func isCompactDate(text string) bool {
	const layout = "20060102150405"

	_, err := time.Parse(layout[:min(len(text), len(layout))], text)
	return err == nil && len(text) >= len("2006") && strings.HasPrefix(text, "20")
}

// sameLayout reports whether two times have their digits and separators in the same places, up to the seconds. Only
// then is their order as texts their order in time.
func sameLayout(a, b []byte) bool {
	for i := range min(len(a), len(b), len(time.DateTime)) {
		if a[i] != b[i] && (!isDigitRune(rune(a[i])) || !isDigitRune(rune(b[i]))) {
			return false
		}
	}
	return true
}

// looksLikeDate reports whether a pattern begins like the date that a page shows beside a timestamp.
func looksLikeDate(pattern *literal) bool {
	text := bytes.TrimLeft(pattern.text, "%^")
	year := leadingDigits(text)
	return year == len("2006") && len(text) > year && text[year] == '-'
}

// otherBoolSpelling returns how the value's publisher would write the truth value that the literal stands for.
func otherBoolSpelling(s *Scratch, l *literal, d *datum) (spelling string, ok bool) {
	sought, isTruth := truthOfWord(string(l.text))
	if !isTruth {
		return "", false
	}

	shown, isText := d.asText()
	if !isText {
		shown = s.displayed(d)
	}
	found, hasTruth := truthOfWord(string(shown))
	if d.class == classBool {
		return strconv.FormatBool(sought), !l.isBool || l.kind == literalText
	}
	return string(shown), hasTruth && sought == found && (isBoolWord(string(l.text)) || isBoolWord(string(shown)))
}

func truthOfWord(word string) (truth, ok bool) {
	switch strings.ToLower(word) {
	case "true", "yes", "1":
		return true, true
	case "false", "no", "0":
		return false, true
	}
	return false, false
}

// timeMismatchOf returns as its variant the number of decimal places of the value's unit, such as 3 for milliseconds.
func (t *sampledTerm) timeMismatchOf(s *Scratch, d *datum) (_ mismatchKind, places string) {
	l := &t.literals[0]
	_, soughtPlaces, isEpoch := epochTime(string(l.text))
	text, isText := d.asText()

	if length, ok := durationOf(string(l.text)); ok && length != 0 && isOrdering(t.test) {
		_, places, isCount := epochTime(string(s.displayed(d)))
		_, isWritten := timeInText(text)
		switch {
		case d.class == classTime:
			return durationAgainstTime, "0"
		case isCount:
			return durationAgainstTime, strconv.Itoa(places)
		case isWritten:
			return durationAgainstTime, "text"
		}
	}

	if !l.isTime && !isEpoch {
		isWord := l.kind != literalNumber && !isNumber(string(l.text))
		if d.class == classTime && (isWord || isCompactDate(string(l.text))) {
			return notATime, ""
		}
		if isWord && isText && isRange(t.test) && !sameLayout(l.text, text) {
			if _, isTime := timeInText(text); isTime {
				return notATime, ""
			}
		}
		return fits, ""
	}

	_, textIsTime := timeInText(text)
	textIsTime = textIsTime && isText
	switch {
	case l.isTime && isEquality(t.test) && len(l.text) == len(time.DateOnly) && (d.class == classTime || (textIsTime && len(text) > len(l.text))):
		return wholeDay, strconv.FormatBool(textIsTime)
	case l.isTime && d.class == classTime:
		return fits, ""
	case isEpoch && textIsTime:
		return numberAgainstTime, "true"
	case isEpoch && soughtPlaces > 0 && d.class == classTime && !d.number():
		return otherTimeUnit, "0"
	}

	_, foundPlaces, ok := epochTime(string(s.displayed(d)))
	_, isInstant := t.test.(*instantCheck)
	switch {
	case !ok && l.isTime && isText && !textIsTime && isRange(t.test) && !isInstant && !sameLayout(l.text, text):
		return unreadTime, ""
	case !ok:
		return fits, ""
	case l.isTime:
		return timeAgainstNumber, strconv.Itoa(foundPlaces)
	case foundPlaces != soughtPlaces:
		return otherTimeUnit, strconv.Itoa(foundPlaces)
	}
	return fits, ""
}

// epochTime reads a number as a time in the years 2015 to 2039. places is 0 for seconds, 3 for milliseconds and so on.
func epochTime(number string) (_ time.Time, places int, ok bool) {
	const earliest, latest = 1_420_070_400, 2_208_988_800
	const secondsDigits = 10

	whole, _, _ := strings.Cut(number, ".")
	places = len(whole) - secondsDigits
	if places < 0 || places > nanoseconds || places%3 != 0 {
		return time.Time{}, 0, false
	}

	n, err := strconv.ParseInt(whole, 10, 64)
	unit := int64(math.Pow10(places))
	at := time.Unix(n/unit, n%unit*int64(math.Pow10(nanoseconds-places))).UTC()
	return at, places, err == nil && at.Unix() >= earliest && at.Unix() < latest
}

func literalTime(l *literal) time.Time {
	if l.isTime {
		return l.time
	}
	at, _, _ := epochTime(string(l.text))
	return at
}

func (c *sampledCondition) newMismatch(t *sampledTerm, kind mismatchKind, variant string) *mismatch {
	m := &mismatch{kind: kind, variant: variant}
	asTime := func(l *literal) string { return Text(literalTime(l).Format(time.RFC3339Nano)) }

	switch kind {
	case quotedNumber, numbersAsText:
		m.meant = c.withLiterals(t, func(l *literal) string { return string(l.text) })
	case quotedOther:
		m.meant = c.withLiterals(t, func(l *literal) string { return string(appendQuoted(nil, string(l.text))) })
	case spelledBool:
		m.meant = c.operand + " = " + string(appendQuoted(nil, variant))
	case timeAgainstNumber, otherTimeUnit:
		places, _ := strconv.Atoi(variant)
		m.meant = c.withLiterals(t, func(l *literal) string {
			at := literalTime(l)
			return strconv.FormatInt(at.Unix()*int64(math.Pow10(places))+int64(at.Nanosecond())/int64(math.Pow10(nanoseconds-places)), 10)
		})
	case numberAgainstTime:
		m.meant = "instant(" + c.operand + ")" + strings.TrimPrefix(c.withLiterals(t, asTime), c.operand)
	case durationAgainstTime:
		m.meant = c.withAge(t, variant)
	case wholeDay, patternOfTime:
		day, err := time.Parse(time.DateOnly, strings.Trim(string(t.literals[0].text), "%^ "))
		if err != nil {
			break
		}
		operand := c.operand
		if variant == "true" {
			operand = "instant(" + operand + ")"
		}
		next := day.AddDate(0, 0, 1)
		m.meant = operand + " >= " + Text(day.Format(time.DateOnly)) + " AND " + operand + " < " + Text(next.Format(time.DateOnly))

		// A message at midnight fulfils the term, and the others of that day must still raise the hint.
		within, _, _ := parse(operand + " BETWEEN " + Text(day.Format(time.RFC3339)) + " AND " + Text(next.Add(-1).Format(time.RFC3339Nano)))
		if within, ok := within.(*condition); ok {
			m.test = within.test
		}
	case againstTable:
		if variant != "" {
			m.meant = string(t.test.append(nil, c.operandOfField(variant)))
		}
	}

	root, _, _ := parse(m.meant)
	if meant, ok := root.(*condition); ok && kind != againstTable {
		m.test = meant.test
	}

	// A filter with NOW() must go on following the clock.
	if calculated := solved(c.written); calculated != nil && m.meant != "" {
		m.meant = ""
		if kind == otherTimeUnit {
			m.meant = c.withNowInUnit(calculated, variant)
		}
		if kind == numberAgainstTime && timesOf(calculated.summands()).certain {
			m.meant = "instant(" + c.operand + ") " + calculated.op + " " + string(calculated.right.append(nil, 0))
		}
	}
	return m
}

// comparisonWithNow returns created > NOW() - 3600 as a comparison with the number, or nil for any other node.
func comparisonWithNow(n node) *condition {
	calculated := solved(n)
	if calculated == nil || calculated.op == "=" || calculated.op == "<>" {
		return nil
	}

	limit := calculated.right.value(new(Scratch))
	if limit.state != isYes {
		return nil
	}
	number := string(limit.displayed())
	if _, _, isTime := epochTime(number); !isTime {
		return nil
	}
	left, _ := calculated.left.(*operandExpression)
	if left.isInstant {
		return nil
	}
	return left.with(&comparison{op: calculated.op, to: newLiteral(token{kind: tokWord, text: number})})
}

func (c *sampledCondition) withNowInUnit(calculated *calculation, unit string) string {
	places, _ := strconv.Atoi(unit)
	_, soughtPlaces, _ := epochTime(string(c.terms[0].literals[0].text))

	factor := " * 1" + strings.Repeat("0", max(places-soughtPlaces, 0))
	if places < soughtPlaces {
		factor = " / 1" + strings.Repeat("0", soughtPlaces-places)
	}
	return c.operand + " " + calculated.op + " (" + string(calculated.right.append(nil, 0)) + ")" + factor
}

// withAge writes created > 7d as a comparison with the time 7 days ago. unit is that of the operand, or "text".
func (c *sampledCondition) withAge(t *sampledTerm, unit string) string {
	places, _ := strconv.Atoi(unit)
	meant := c.withLiterals(t, func(l *literal) string {
		ago := "NOW() - " + strings.TrimLeft(string(l.text), "+-")
		if places > 0 {
			return "(" + ago + ") * 1" + strings.Repeat("0", places)
		}
		return ago
	})

	if unit == "text" {
		return "instant(" + c.operand + ")" + strings.TrimPrefix(meant, c.operand)
	}
	return meant
}

// explain says what a mismatch is, in one sentence.
func (m *mismatch) explain(c *sampledCondition, t *sampledTerm) string {
	sought := string(t.literals[0].append(nil))
	has := c.operand + " has values such as " + m.example.String()

	switch m.kind {
	case quotedNumber:
		return has + ", which is a number, but " + sought + " in quotes is text."
	case numbersAsText:
		return has + ", and " + sought + " in quotes orders them as text, character by character."
	case quotedOther:
		return has + ", which is not a string, but " + sought + " in single quotes matches only strings."
	case spelledBool:
		return has + ", which does not equal " + sought + "."
	case timeAgainstNumber:
		return has + ", which is a number and cannot be compared with a date. It looks like a time in " + unitName(m.variant) + "."
	case otherTimeUnit:
		return has + ", which counts " + unitName(m.variant) + ", but it is compared with a time in another unit."
	case numberAgainstTime:
		return has + ", which is text and cannot be compared with a number."
	case wholeDay:
		return midnightHint(sought)
	case patternOfTime:
		return c.operand + " is a timestamp, and a pattern sees its number and not its date."
	case wordAgainstOther:
		return has + ", and only a string can equal " + sought + "."
	case againstTable:
		return c.operand + " holds a table, which cannot be compared with " + sought + ". Name one of its fields, or use CONTAINS."
	case keyOfTable:
		return "CONTAINS looks at the values of the table " + c.operand + ", and not at the names of its fields."
	case packedText:
		return c.operand + " has that text only when it is unpacked, and a filter compares it as it was sent. " +
			"For a failure, use $failure.stack, $failure.message or search()."
	case unreadTime:
		return has + ", which is not read as a time, and is ordered against " + sought + " character by character."
	case numberWithUnit:
		return has + ", but " + sought + " is not a number, and orders them as text. Leave out the unit."
	case durationAgainstTime:
		return c.operand + " holds times, but " + sought + " alone is not a time. Subtract it from NOW(). " + whichDirection
	case notATime:
		return c.operand + " holds times, but " + sought + " is not read as one. Write a time such as '2026-01-31T18:00:00Z'."
	}
	return has + ", which cannot be ordered against " + sought + "."
}

func unitName(places string) string {
	return map[string]string{"0": "seconds", "3": "milliseconds", "6": "microseconds", "9": "nanoseconds"}[places]
}
