package query

import (
	"bytes"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

const (
	maxSampledConditions = 16
	maxSampledTerms      = 100 // of one IN list
	maxSampledValues     = 100
	maxSampledBytes      = 200
)

// ValueSample collects what each condition of a filter meets, as [Evidence] for hints. It has no redacted value.
// Either add every message, or add those that [ValueSample.Probes] find and call [ValueSample.Verify].
// One goroutine uses it at a time.
type ValueSample struct {
	filter     *Filter
	conditions []*sampledCondition
	searches   []*excludedSearch
	markup     []*markupText
	paths      []*sampledPath
	fields     []*soughtField
	measured   []*measuredValue

	searchedValues []*searchedValues

	scratch Scratch
	// searchesPaths is set once the added messages are known to be only a sample of those that SearchPaths searches.
	searchesPaths bool
}

// sampledCondition is the evidence about one condition.
type sampledCondition struct {
	// written is the node that an offer replaces. It is source, unless source was derived from a calculation.
	written node
	source  *condition
	operand string
	// negated is set for <>, NOT IN and the like, underNot under an odd number of NOTs.
	negated, underNot bool
	// required is set if every match of the filter fulfils the condition.
	required bool
	// typeChecked is set if the filter also tests the operand's type, so its author knows of mixed types.
	typeChecked bool
	// onlyNumbers is set if that test leaves out strings.
	onlyNumbers bool
	// inSeconds is set if the operand is compared with NOW(), see markTimes.
	inSeconds bool
	// convertsTimes is set if a timestamp takes the unit of what it is compared with, see withDurations.
	convertsTimes bool

	terms []*sampledTerm

	// asValue is tenant = globex for the name alone in tenant = acme OR globex, and otherwise nil.
	asValue *occurrence

	reader *condition // shows the operand's values to observe
	values map[sampledValue]int

	fractions fractions
	// met is set once there was a value, redacted once one was hidden, several once a message had more than one.
	met, redacted, several bool
	// mixed is set if a message had a value that passes the positive test beside one that fails it.
	mixed bool
	// inArray is set while the elements of an array are observed.
	inArray        bool
	passed, failed bool // in the current message
}

// sampledTerm is a positive test of one literal. tenant NOT IN (a, b) has the terms tenant = a and tenant = b.
type sampledTerm struct {
	occurrence

	test     predicate
	literals []literal // two for BETWEEN
	// anyCase stands in for near if the operand is the whole body.
	anyCase *occurrence

	near       []nearValue
	resembles  func(text string) (nearValue, bool)
	mismatches []*mismatch
	parts      partOrder
	lastDay    *lastDay // nil unless it is a range that ends on a date
	typed      bool     // see dependsOnType
	// comparable is set once a value had a type that fits the literal.
	comparable bool
	// otherSpelling is a text that equals a number although it is spelled differently, as "1.1" equals 1.10.
	otherSpelling string
	// ownSpelling is set once a text was spelled like that number.
	ownSpelling bool
	unpacked    int // bytes, by observePacked
}

// occurrence is what is known of whether any message matches a filter.
type occurrence struct {
	filter string
	held   bool
	// unverified is set if a search for a match has not reached every message.
	unverified bool

	compiled *Filter
}

func (o *occurrence) never() bool { return !o.held && !o.unverified }

func (o *occurrence) probe() *Filter {
	if o.compiled == nil {
		o.compiled, _ = Compile(o.filter) // nil for what is too long
	}
	return o.compiled
}

func (o *occurrence) add(m archive.Message, d *fieldtable.Dialect, s *Scratch) {
	if o.held || o.probe() == nil {
		return
	}

	verdict := o.compiled.Match(m, d, s)
	o.held = verdict == Yes
	o.unverified = o.unverified || (verdict == Unknown && m.BodyRedacted())
}

type sampledValue struct {
	text   string
	isText bool
}

// NewValueSample returns an empty sample for the filter's first conditions.
func (q *Filter) NewValueSample() *ValueSample {
	sample := &ValueSample{filter: q, fields: appendSoughtFields(nil, q.keys)}
	sample.addFilterPaths()
	sample.searchedValues = q.findSearchedValues()

	var typeChecked, onlyNumbers []string
	walkConditions(q.root, position{required: true}, func(n node, at position) {
		if e := newExcludedSearch(n); e != nil && at.underNot && len(sample.searches) < maxSampledConditions {
			sample.searches = append(sample.searches, e)
		}
		if t := newMarkupText(n); t != nil && len(sample.markup) < maxSampledConditions {
			sample.markup = append(sample.markup, t)
		}
		if v := newMeasuredValue(n); v != nil && len(sample.measured) < maxSampledConditions {
			sample.measured = append(sample.measured, v)
		}

		source, ok := n.(*condition)
		if !ok {
			source = comparisonWithNow(n)
		}
		if source == nil || len(sample.conditions) == maxSampledConditions {
			return
		}

		if check, isType := source.test.(*typeCheck); isType {
			typeChecked = append(typeChecked, source.operand())
			if check.is('S', fieldtable.KindLongStr) == isNo {
				onlyNumbers = append(onlyNumbers, source.operand())
			}
		}
		if c := newSampledCondition(n, source, at); len(c.terms) > 0 || c.isBareName() {
			sample.conditions = append(sample.conditions, c)
		}
	})

	sample.measured = slices.DeleteFunc(sample.measured, func(v *measuredValue) bool { return slices.Contains(typeChecked, v.written.operand()) })

	var compared *sampledCondition
	for _, c := range sample.conditions {
		c.typeChecked = slices.Contains(typeChecked, c.operand)
		c.onlyNumbers = slices.Contains(onlyNumbers, c.operand)

		if len(c.terms) > 0 && isEquality(c.terms[0].test) && !c.isWholeBody() {
			compared = c
		} else if compared != nil && c.isBareName() && len(c.source.path.steps) == 0 && c.source.prop == nil {
			c.asValue = &occurrence{filter: compared.operand + " = " + string(appendWord(nil, c.source.path.name))}
			c.negated = compared.negated
		}
	}
	return sample
}

func newSampledCondition(written node, source *condition, at position) *sampledCondition {
	c := &sampledCondition{
		written: written, source: source, operand: source.operand(), underNot: at.underNot,
		values: map[sampledValue]int{},
	}

	if calculated := solved(written); calculated != nil {
		operand, _ := calculated.left.(*operandExpression)
		c.convertsTimes = operand.perSecond != nil
		c.inSeconds = slices.ContainsFunc(calculated.summands(), summand.isNow)
	}

	positive, negated := withoutNegation(source.test)
	c.negated = negated
	c.required = at.required && !negated
	c.reader = source.with(visitor{c.observe})

	for _, test := range splitTest(positive) {
		t := &sampledTerm{test: test, literals: testedLiterals(test)}
		t.typed = t.dependsOnType()
		t.lastDay = newLastDay(c.operand, test)
		t.filter = string(test.append(nil, c.operand))
		if c.isWholeBody() {
			anyCase := looseBodyTest(test)
			if anyCase == "" {
				continue
			}
			t.anyCase = &occurrence{filter: c.operand + anyCase}
		}
		c.terms = append(c.terms, t)
	}
	return c
}

func (c *sampledCondition) isWholeBody() bool {
	return c.source.body != nil && len(c.source.body.steps) == 0
}

func (c *sampledCondition) isBareName() bool {
	isFact := c.source.prop != nil && (c.source.body == nil || c.isWholeBody())
	return c.source.test == predicate(existence{}) && !isFact
}

// excludes reports whether the filter asks for the opposite of the terms, so that a mistake in one selects too many.
func (c *sampledCondition) excludes() bool { return c.negated != c.underNot }

// negatesEach reports whether the condition is like tags[*] <> vip, which holds if any one element differs.
func (c *sampledCondition) negatesEach() bool { return c.negated && c.source.hasEach() }

// splitTest returns the tests of the terms of a positive test, or nil if it has no literal.
func splitTest(positive predicate) (tests []predicate) {
	if list, ok := positive.(*inList); ok {
		for _, l := range list.values[:min(len(list.values), maxSampledTerms)] {
			tests = append(tests, &comparison{op: "=", to: l})
		}
		return tests
	}
	if testedLiterals(positive) == nil {
		return nil
	}
	return []predicate{positive}
}

// testedLiterals is comparedLiterals with patterns, and with the times of instant().
func testedLiterals(p predicate) []literal {
	switch p := p.(type) {
	case *likePattern:
		return []literal{p.pattern}
	case *regularExpression:
		return []literal{p.pattern}
	case *instantCheck:
		return comparedLiterals(p.test)
	}
	return comparedLiterals(p)
}

// Add reads the compared values of a message.
func (s *ValueSample) Add(m archive.Message, d *fieldtable.Dialect) {
	d = orLenient(d)
	for _, f := range s.fields {
		f.add(m, d)
	}
	for _, e := range s.searches {
		e.asTyped.add(m, d, &s.scratch)
		e.trimmed.add(m, d, &s.scratch)
	}
	for _, t := range s.markup {
		t.add(m, d, &s.scratch)
	}
	for _, v := range s.measured {
		v.add(m, d, &s.scratch)
	}
	for _, v := range s.searchedValues {
		v.add(m, d, &s.scratch)
	}
	for _, p := range s.paths {
		p.add(m, d, &s.scratch)
	}
	for _, c := range s.conditions {
		if c.asValue != nil {
			c.asValue.add(m, d, &s.scratch)
		}
		if !c.isWholeBody() {
			continue
		}
		for _, t := range c.terms {
			t.add(m, d, &s.scratch)
			if !t.held {
				t.anyCase.add(m, d, &s.scratch)
			}
		}
	}

	s.scratch.message = m
	s.scratch.start(d, nil, s.filter.keys)
	for _, c := range s.conditions {
		if c.isWholeBody() || c.settled() {
			continue
		}

		c.passed = false
		c.failed = false
		c.reader.eval(&s.scratch)
		c.mixed = c.mixed || (c.passed && c.failed)
	}
}

// settled reports whether no further value can lead to a hint.
func (c *sampledCondition) settled() bool {
	if c.isBareName() {
		return false
	}

	open := func(t *sampledTerm) bool { return !t.held || t.typed }
	return !slices.ContainsFunc(c.terms, open) && (c.mixed || !c.negatesEach() || len(c.terms) == 0)
}

// observe is shown each value of the operand.
func (c *sampledCondition) observe(s *Scratch, d *datum) (more bool) {
	c.met = true
	if d.removed {
		c.redacted = true
		return true
	}

	if c.isBareName() {
		c.observeFalse(d)
		return true
	}

	passes := false
	for _, t := range c.terms {
		if t.test.holds(s, d) == isYes {
			t.held = true
			passes = true
		}
	}
	c.passed = c.passed || passes
	c.failed = c.failed || (!passes && d.class != classVoid)

	if !d.nested() {
		c.observeElement(s, d)
		return true
	}

	c.several = true
	c.inArray = d.isArray()
	c.terms[0].observeKeys(c, d)
	_, entersTables := c.terms[0].test.(*likePattern)
	s.eachElement(d, entersTables, func(element *datum) bool {
		c.observeElement(s, element)
		return true
	})
	return true
}

// observeFalse keeps the texts that say false. A name alone holds for them, as for every value but the boolean false.
func (c *sampledCondition) observeFalse(d *datum) {
	if text, ok := d.asText(); ok && len(text) == len("false") && strings.EqualFold(string(text), "false") {
		c.values[sampledValue{text: string(text), isText: true}]++
	}
}

func (c *sampledCondition) observeElement(s *Scratch, d *datum) {
	if d.class == classVoid {
		return
	}

	unheld := false
	for _, t := range c.terms {
		t.observeType(c, s, d)
		t.observeParts(c, s, d)
		t.observeLastDay(s, d)
		unheld = unheld || !t.held
	}
	if !unheld || d.nested() {
		return
	}

	text, isText := d.asText()
	if !isText {
		text = s.displayed(d)
	}
	value := sampledValue{text: string(text[:min(len(text), maxSampledBytes)]), isText: isText}
	known := c.values[value] > 0
	if known || len(c.values) < maxSampledValues {
		c.values[value]++
	}

	if !isText && d.isBinary() {
		c.observeHex(text)
	}

	const maxComparedBytes = 64 << 10
	if !isText || len(text) > maxComparedBytes || (known && len(text) <= maxSampledBytes) {
		return
	}

	// A long list holds ids, which have no typos, and trying each on every value would slow down a plan.
	const maxGuessedTerms = 16
	whole := string(text)
	for i, t := range c.terms {
		if !t.held && (i < maxGuessedTerms || bytes.EqualFold(bytes.TrimSpace(text), t.literals[0].text)) {
			t.observeText(whole, c.several)
			t.observePacked(c, s, text)
		}
	}
}

// observeHex is shown a byte array as its row shows it, which is in lower case.
func (c *sampledCondition) observeHex(shown []byte) {
	for _, t := range c.terms {
		if !t.held && t.literals[0].kind == literalWord && bytes.EqualFold(shown, t.literals[0].text) {
			t.observeText(string(shown), c.several)
		}
	}
}
