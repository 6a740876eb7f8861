package query

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

const (
	shownValues     = 5
	shownValueBytes = 60
)

// MissingCauseHint says why an id of a cause may select nothing, and what to do.
const MissingCauseHint = "Its messages may have left the queue, or the id may be from another release. " +
	"The Failures page and query --failures list the current causes."

// finding is a likely mistake in a condition.
type finding struct {
	in   *sampledCondition
	term *sampledTerm // nil if the mistake is not in one term
	text string
	// meant are positive filters to take the place of the term, the likeliest first.
	meant []string
	// correction takes its place if the mistake is a known one: see [Filter.WithoutKnownMistakes].
	correction string
}

// findings returns the likely mistakes in literals.
func (s *ValueSample) findings(none string) (findings []finding) {
	for _, c := range s.conditions {
		for _, t := range c.terms {
			if f, ok := s.judge(c, t, none); ok {
				findings = append(findings, f)
			}
		}
		if c.negatesEach() && c.mixed {
			findings = append(findings, finding{in: c, meant: []string{""},
				text: string(c.source.append(nil)) + " holds as soon as one element differs, even if another one matches."})
		}
	}
	return findings
}

// bareNameNotes are for a name alone that was meant as a value, or as a test for true.
func (s *ValueSample) bareNameNotes() (notes []Note) {
	for _, c := range s.conditions {
		if c.asValue != nil && c.asValue.held && !c.met {
			notes = append(notes, s.loneValueNote(c))
		}
		if c.isBareName() && len(c.values) > 0 {
			notes = append(notes, s.falseTextNote(c))
		}
	}
	return notes
}

// valueNotes returns a note for each likely mistake in a literal. Every offer corrects the other mistakes as well,
// because a filter that is half corrected still selects too many.
func (s *ValueSample) valueNotes(none string) []Note {
	notes := s.bareNameNotes()
	findings := s.findings(none)
	for _, f := range findings[:min(len(findings), maxNotes)] {
		note := Note{Text: f.text}
		for _, meant := range f.meant[:min(len(f.meant), maxReadings)] {
			note.Readings = append(note.Readings, s.corrected(findings, f.term, meant)...)
		}
		notes = append(notes, note)
	}
	return notes
}

func (s *ValueSample) loneValueNote(c *sampledCondition) Note {
	meant := c.asValue.filter
	if c.negated {
		meant = opposite(meant)
	}
	return Note{
		Text:     c.operand + " alone asks for a header of that name, but there are messages with " + c.asValue.filter + ".",
		Readings: s.filter.replaced(map[node]string{c.written: meant}),
	}
}

func (s *ValueSample) falseTextNote(c *sampledCondition) Note {
	var spellings []string
	for value := range c.values {
		spellings = append(spellings, c.operand+" = "+Text(value.text))
	}
	slices.Sort(spellings)

	meant := "(" + c.operand + " AND " + opposite(anyOf(c.operand, spellings)) + ")"
	return Note{
		Text:     c.operand + " alone also holds for a string that says false. Only the boolean false fails it.",
		Readings: s.filter.replaced(map[node]string{c.written: meant}),
	}
}

// corrected returns the filter with meant in place of a term, and with the likeliest correction of every other finding.
func (s *ValueSample) corrected(findings []finding, term *sampledTerm, meant string) []string {
	terms := map[*sampledTerm]string{}
	for _, f := range findings {
		if len(f.meant) > 0 {
			terms[f.term] = f.meant[0]
		}
	}
	terms[term] = meant

	replacements := map[node]string{}
	for _, f := range findings {
		if len(f.meant) > 0 && replacements[f.in.written] == "" {
			replacements[f.in.written] = f.in.rewrite(terms)
		}
	}
	return s.filter.replaced(replacements)
}

func (s *ValueSample) judge(c *sampledCondition, t *sampledTerm, none string) (f finding, ok bool) {
	if f, ok = c.judgeParts(t); ok {
		return f, true
	}
	if f, ok = c.judgeType(t); ok {
		return f, true
	}
	if f, ok = c.judgeLastDay(t); ok {
		return f, true
	}

	f = finding{in: c, term: t}
	between, isBetween := t.test.(*betweenBounds)
	switch {
	case isBetween && isBelow(&between.high, &between.low) && !c.holdsVersions():
		f.text = "No value is " + strings.TrimPrefix(t.filter, c.operand+" ") + ": the lower limit comes first."
		f.meant = []string{string((&betweenBounds{low: between.high, high: between.low}).append(nil, c.operand))}
		f.correction = f.meant[0]
		return f, true
	case (t.confusesSpellings() || (t.otherSpelling != "" && c.holdsVersions())) && !c.excludes() && !c.onlyNumbers:
		number := string(t.literals[0].text)
		f.text = number + " is compared as a number, so it also selects the text " + Text(t.otherSpelling) + " in " + c.operand + "."
		f.meant = []string{c.operand + " = " + Text(number)}
		f.correction = f.meant[0]
		return f, true
	case !t.never() || c.redacted:
		return f, false
	case t.anyCase != nil:
		f.text = "CONTAINS, LIKE and MATCHES are case-sensitive, and spaces count."
		f.correction = t.anyCase.filter
		if like, isLike := t.test.(*likePattern); isEquality(t.test) || (isLike && len(like.pieces) == 1) {
			f.text = t.filter + " compares the whole body, and not a part of it."
			f.correction = c.operand + wholeInAnyCase(t.literals[0].text)
		}
		f.meant = []string{t.anyCase.filter}
		return f, t.anyCase.held
	case isEquality(t.test) && t.literals[0].bare && strings.EqualFold(string(t.literals[0].text), "null") && !c.excludes() && len(t.near) == 0:
		f.text = "After =, " + string(t.literals[0].text) + " is compared as text."
		f.meant = []string{c.operand + " IS NULL"}
		return f, !c.negated
	}
	return s.judgeNear(c, t, none)
}

func (c *sampledCondition) judgeType(t *sampledTerm) (f finding, ok bool) {
	f = finding{in: c, term: t}
	hopeless := t.never() && !t.comparable && !c.redacted

	var meant []string
	for _, m := range t.mismatches {
		if m.kind == numbersAsText && t.ordersParts() && c.holdsVersions() { // decimals would be no better than texts
			continue
		}

		due := hopeless
		switch m.kind {
		case numbersAsText, spelledBool: // text is compared all the same
			due = false
		case keyOfTable, packedText, wholeDay, patternOfTime:
			due = t.never() && !c.redacted
		case notATime, otherTimeUnit, unreadTime, numberWithUnit, durationAgainstTime:
			due = !t.comparable
		}
		if !due && (!m.decisive || c.typeChecked) {
			continue
		}

		if f.text == "" {
			f.text = m.explain(c, t)
		}
		if m.meant != "" && (m.decisive || m.kind != quotedOther) {
			meant = append(meant, m.meant)
			if m.kind == spelledBool && t.held {
				meant = slices.Insert(meant, 0, t.filter)
			}
		}
	}

	switch {
	case len(meant) == 0:
	case !isRange(t.test):
		f.meant = []string{anyOf(c.operand, meant)}
	case len(meant) == 1 && (!t.comparable || t.mismatches[0].kind <= quotedOther):
		f.meant = meant
	case t.mismatches[0].kind <= numbersAsText: // a bare number orders numbers and numeric texts alike
		f.meant = meant[:1]
	}
	if len(f.meant) > 0 {
		f.correction = f.meant[0]
	}
	return f, f.text != ""
}

func (s *ValueSample) judgeNear(c *sampledCondition, t *sampledTerm, none string) (f finding, ok bool) {
	f = finding{in: c, term: t}
	var shown, respelled []string
	for _, near := range t.near {
		if s.asksFor(c.operand, near.text) {
			continue
		}

		shown = append(shown, sampledValue{text: near.text, isText: true}.String())
		f.meant = append(f.meant, c.operand+near.test)
		if near.respelled {
			respelled = append(respelled, c.operand+near.test)
		}
	}
	if shown == nil {
		return f, false
	}
	f.correction = anyOf(c.operand, respelled)

	slices.Sort(shown)
	slices.Sort(f.meant)
	if t.near[0].slip != slipTypo { // these are forms of one value, while typos are guesses at different ones
		f.meant = []string{anyOf(c.operand, f.meant)}
	}

	f.text = none + " has " + t.filter + ", but there is " + strings.Join(shown[:min(len(shown), shownValues)], " and ") + "."
	return f, true
}

// asksFor reports whether the filter has a test that a value passes. Whoever writes IN (acme, Acme) knows both.
func (s *ValueSample) asksFor(operand, text string) bool {
	value := &datum{class: classText, bytes: []byte(text)}
	for _, c := range s.conditions {
		for _, t := range c.terms {
			if c.operand == operand && isEquality(t.test) && t.test.holds(&s.scratch, value) == isYes {
				return true
			}
		}
	}
	return false
}

// emptyResultNotes lists the values that the first unfulfilled condition has met. It is for a filter without matches,
// in which no mistake was found.
func (s *ValueSample) emptyResultNotes() []Note {
	for _, c := range s.conditions {
		if len(c.terms) == 0 || c.excludes() || slices.ContainsFunc(c.terms, func(t *sampledTerm) bool { return !t.never() }) {
			continue
		}
		if c.operand == "$failure.cause" {
			cause := sampledValue{text: string(c.terms[0].literals[0].text)}
			return []Note{{Text: "No message with the cause " + cause.String() + " was found. " + MissingCauseHint}}
		}

		values := slices.SortedFunc(maps.Keys(c.values), func(a, b sampledValue) int {
			return cmp.Or(cmp.Compare(c.values[b], c.values[a]), cmp.Compare(a.String(), b.String()))
		})
		var shown []string
		for _, v := range values[:min(len(values), shownValues)] {
			shown = append(shown, v.String())
		}
		if shown != nil {
			return []Note{{Text: "Values of " + c.operand + " include " + strings.Join(shown, ", ") + "."}}
		}
	}
	return nil
}

// hasHeld reports whether a value was, or may have been, equal to a word.
func (s *ValueSample) hasHeld(c *condition, word string) bool {
	for _, sampled := range s.conditions {
		for _, t := range sampled.terms {
			if sampled.source == c && string(t.literals[0].text) == word {
				return isEquality(t.test) && (!t.never() || sampled.redacted)
			}
		}
	}
	return false
}

// String quotes a text, so that its spaces show, and so that it differs from a number.
func (v sampledValue) String() string {
	text := v.text
	if len(text) > shownValueBytes {
		text = strings.ToValidUTF8(text[:shownValueBytes], "") + "…"
	}
	if v.isText || !isWord(text) {
		return quotedAsShown(text)
	}
	return text
}
