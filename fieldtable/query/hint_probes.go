package query

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Settled reports whether no further message can lead to a hint about a value. matched says that the filter has a match,
// which shows that the conditions that it requires have held. It is for a sample of stored messages, in which each path
// costs a search, so it gives up all but the first paths.
func (s *ValueSample) Settled(matched bool) bool {
	const mostSearchedPaths = 32
	s.paths = s.paths[:min(len(s.paths), mostSearchedPaths)]

	settled := len(s.searches) == 0 && len(s.markup) == 0 && len(s.measured) == 0 && len(s.searchedValues) == 0
	for _, p := range s.paths {
		p.held = p.held || (matched && p.required)
		settled = settled && (p.held || p.near == nil)
	}
	for _, c := range s.conditions {
		if matched && c.required && len(c.terms) == 1 {
			c.terms[0].held = true
		}
		settled = settled && c.settled()
	}
	return settled
}

// Probes returns filters for the stored messages that are worth adding, where not all can be. matched says that the
// filter has a match. The fewer questions the added messages leave open, the fewer probes there are.
func (s *ValueSample) Probes(matched bool, names []archive.KeyCount) (probes []*Filter) {
	filters := s.fieldProbes(names)
	if !s.Settled(matched) {
		filters = append(filters, s.valueProbes(names)...)
	}

	slices.Sort(filters)
	for _, filter := range slices.Compact(filters) {
		if probe, err := Compile(filter); err == nil {
			probes = append(probes, probe)
		}
	}
	return probes
}

func (s *ValueSample) valueProbes(names []archive.KeyCount) (filters []string) {
	for _, e := range s.searches {
		filters = append(filters, e.trimmed.filter)
	}
	for _, t := range s.markup {
		filters = append(filters, t.probes()...)
	}
	for _, v := range s.measured {
		if !v.lengthless.held {
			filters = append(filters, v.lengthless.filter)
		}
	}
	for _, v := range s.searchedValues {
		if !v.isLikely() {
			filters = append(filters, strings.Join(v.filters(), " OR "))
		}
	}
	for _, p := range s.paths[:min(len(s.paths), maxSampledConditions)] {
		if p.near != nil && p.never() && !(&Evidence{Names: names}).lacksHeader(p.source) {
			filters = append(filters, p.near.probes()...)
		}
	}
	for _, c := range s.conditions {
		if c.mayOccur(names) {
			filters = append(filters, c.probes(names)...)
		} else if c.asValue != nil && !c.asValue.held {
			filters = append(filters, c.asValue.filter)
		}
	}
	return filters
}

func (c *sampledCondition) mayOccur(names []archive.KeyCount) bool {
	isHeader := c.source.prop == nil && c.source.also == nil
	return !isHeader || len(names) >= archive.MaxKeys || (&Evidence{Names: names}).hasName(c.source.path.name)
}

func (c *sampledCondition) probes(names []archive.KeyCount) (filters []string) {
	const maxProbedTerms = 8

	if c.negatesEach() && !c.mixed && len(c.terms) > 0 {
		positive, _ := withoutNegation(c.source.test)
		filters = append(filters, string(c.source.append(nil))+" AND "+string(positive.append(nil, c.operand)))
	}

	hasText, hasOther := c.headerTypes(names)
	if c.isBareName() && hasText {
		filters = append(filters, c.operand+" IN ('false', 'False', 'FALSE')")
	}

	unheld := 0
	for _, t := range c.terms {
		if !t.held {
			unheld++
		}
		if !t.held && unheld <= maxProbedTerms {
			filters = append(filters, c.nearProbe(t, hasText)...)
		}
		if len(filters) < maxProbedTerms {
			filters = append(filters, c.typeProbe(t, hasText, hasOther)...)
		}
		if hasText {
			filters = append(filters, c.partProbes(t)...)
		}
	}
	return filters
}

// headerTypes reports whether the operand may be text, and whether it may be anything else.
func (c *sampledCondition) headerTypes(names []archive.KeyCount) (hasText, hasOther bool) {
	if c.source.prop != nil && c.source.body == nil && !c.source.prop.isOfTrace() {
		isText := c.source.prop.kind == propertyText
		return isText, !isText
	}

	i := slices.IndexFunc(names, func(k archive.KeyCount) bool { return k.Key == c.source.path.name })
	if i < 0 || c.source.prop != nil || len(c.source.path.steps) > 0 {
		return true, true
	}
	for tag := range names[i].Tags {
		hasText = hasText || strings.IndexByte("SsxAF", tag) >= 0
		hasOther = hasOther || tag != 'S'
	}
	return hasText, hasOther
}

// nearProbe finds the rare values that may resemble a literal, and any values if none was met yet.
func (c *sampledCondition) nearProbe(t *sampledTerm, hasText bool) (filters []string) {
	if t.anyCase != nil {
		if t.anyCase.held {
			return nil
		}
		return []string{t.anyCase.filter}
	}
	if !c.met {
		filters = append(filters, "EXISTS("+c.operand+")")
	}
	if !hasText || isRange(t.test) {
		return filters
	}

	var either []string
	for _, piece := range probedPieces(string(t.literals[0].text)) {
		either = append(either, c.operand+" MATCHES "+Text("(?i)"+regexp.QuoteMeta(piece)))
	}
	if like, ok := t.test.(*likePattern); ok && c.several { // MATCHES does not enter tables
		pattern := string(like.pattern.text)
		either = append(either, c.operand+" LIKE "+Text(strings.ToLower(pattern)), c.operand+" LIKE "+Text(strings.ToUpper(pattern)))
	}
	if unescaped := unescapedTest(t.test); unescaped != "" {
		either = append(either, c.operand+unescaped)
	}
	if either != nil {
		filters = append(filters, strings.Join(either, " OR "))
	}
	return filters
}

// probedPieces returns texts of which a near value contains one. A typo leaves the start or the end of a word intact.
func probedPieces(sought string) []string {
	const minPiece, maxPiece = 2, 64

	var longest []rune
	for piece := range strings.FieldsFuncSeq(sought, func(r rune) bool { return strings.ContainsRune("%*#?^$|", r) }) {
		if runes := []rune(strings.TrimSpace(piece)); len(runes) > len(longest) {
			longest = runes[:min(len(runes), maxPiece)]
		}
	}

	half := len(longest) / 2
	switch {
	case len(longest) == 0:
		return nil
	case hasDigit(string(longest)): // an id has no typos, but may have other separators
		digits := strings.FieldsFunc(string(longest), func(r rune) bool { return r < '0' || r > '9' })
		if run := slices.MaxFunc(digits, func(a, b string) int { return len(a) - len(b) }); len(run) > minPiece {
			return []string{run}
		}
		return []string{string(longest)}
	case half < minPiece:
		return []string{string(longest)}
	}
	return []string{string(longest[:max(half-1, minPiece)]), string(longest[half:])}
}

// typeProbe finds the values for which the type of a literal changes the outcome, even among others for which it is right.
func (c *sampledCondition) typeProbe(t *sampledTerm, hasText, hasOther bool) []string {
	if t.anyCase != nil || slices.ContainsFunc(t.mismatches, func(m *mismatch) bool { return m.decisive }) {
		return nil
	}

	l := &t.literals[0]
	text := string(l.text)
	unquoted := c.withLiterals(t, func(l *literal) string { return string(l.text) })

	switch {
	case t.lastDay != nil:
		return t.lastDay.probe(t)
	case isEquality(t.test) && l.isBool && hasText:
		return []string{c.operand + " MATCHES " + Text("(?i)^"+text+"$") + " AND NOT " + t.filter}
	case isEquality(t.test) && l.kind == literalNumber && hasText && !t.confusesSpellings() && !c.excludes():
		otherSpelling := t.filter + " AND " + c.operand + " NOT LIKE " + string(appendQuoted(nil, text))
		if t.ownSpelling {
			return []string{otherSpelling}
		}
		return []string{otherSpelling, c.operand + " = " + Text(text)}
	case isEquality(t.test) && l.kind == literalText && (isNumber(text) || isBoolWord(text)) && hasOther:
		return []string{unquoted + " AND NOT " + t.filter}
	case isEquality(t.test) && l.isTime && len(text) == len(time.DateOnly): // the other messages of that day
		return []string{c.operand + " > " + Text(text) + " AND " + c.operand + " < " + Text(l.time.AddDate(0, 0, 1).Format(time.DateOnly))}
	case isRange(t.test) && l.kind != literalNumber && isNumber(text):
		return []string{
			unquoted + " AND (NOT " + t.filter + " OR (" + t.filter + ") IS NULL) OR " + t.filter + " AND NOT " + unquoted,
		}
	}
	return nil
}

// Verify searches all messages for each test that a hint would call unfulfilled, because a rare value may lie outside
// the sample. search reports whether a filter has a match, and whether it has reached every message. If more messages
// follow, a later one may raise a suspicion, so every test that has not held yet is searched for.
func (s *ValueSample) Verify(names []archive.KeyCount, moreFollow bool, search func(*Filter) (found, complete bool)) {
	verify := func(o *occurrence, suspected bool) {
		if o.held || (!suspected && !moreFollow) {
			return
		}

		complete := false
		if probe := o.probe(); probe != nil {
			o.held, complete = search(probe)
		}
		o.unverified = o.unverified || !complete
	}

	for _, e := range s.searches {
		verify(&e.asTyped, e.trimmed.held)
	}
	for _, p := range s.paths {
		if !s.searchesPaths {
			verify(&p.occurrence, s.isSuspected(p, &Evidence{Names: names}))
		}
	}
	for _, c := range s.conditions {
		for _, t := range c.terms {
			suspected := len(t.near) > 0 || len(t.mismatches) > 0 || (t.anyCase != nil && t.anyCase.held)
			isName := t.literals[0].bare && (&Evidence{Names: names}).hasName(string(t.literals[0].text))
			verify(&t.occurrence, suspected || isName)
		}
	}
}
