package query

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
)

const (
	// frequentOptions is how many values are listed for their counts.
	frequentOptions = 20
	// chosenOptions is how many more are listed because the filter names them.
	chosenOptions = 50
)

// Options are the checkboxes of one header or property.
type Options struct {
	// Types is empty unless the operand has several, or the filter chooses one. The rarest comes first.
	Types []Option
	// Values are sorted by their text, because values that are sorted by count trade places as messages arrive.
	// With Many, they are sorted by count. "Not set" comes last.
	Values []Option
	// Other counts how often the values occur that are not listed, and Redacted those that cannot be.
	// [Parts.Browse] sets More instead of Other.
	Other, Redacted uint64
	// Estimated is set if a count may be wrong although the facet is complete.
	Estimated bool
	// Several is set if one message can have several values.
	Several bool

	// Only [Parts.Browse] sets the rest.

	Fields []Field
	// Many is set if there are too many values or fields to list them all, and for a search.
	Many bool
	// Distinct is the number of values and fields that were found, and More of those that are not listed. Both may be too
	// low if the facet is Bounded or not Complete.
	Distinct, More int
	// Range is set if the values are many, and all numbers or all dates.
	Range *Range
	// Sample is set if the names of Fields come from a sample, as those in bodies do.
	Sample *BodySample
}

// Option is a value, a type or "not set". Its Count is the number of messages that Only selects.
type Option struct {
	FacetValue

	Unset bool
	// CountsNull is set with Unset if some of its messages have the operand, with the value null.
	CountsNull bool
	// Date is the Text of a timestamp as a date that filters take. It is "" for other values.
	Date string
	// Named is set if the filter names it. Ticked is also set if the filter only excludes others.
	Named, Ticked bool
	// Condition selects it. It is "" for a value that is too long, which then has no filters either.
	// [Parts.Browse] selects a long text by its start.
	Condition string
	// Only, Toggle and Not are the whole filter after a click on it, on its checkbox and on "not". Not is "" if that
	// would exclude nothing.
	Only, Toggle, Not string

	term    term
	members []*countedValue
	// needsCount is set if adding up its members does not give the number of messages.
	needsCount bool
}

// Options counts the values of an operand for the checkboxes of a filter, and lists the 20 most frequent ones. The parts
// must select what [Choices.Without] that operand does. The facet has only the totals.
// If ctx ends first, its error comes with what was counted so far.
//
// The sidebar uses [Parts.Browse].
func (p Parts) Options(ctx context.Context, o *Operand, c Choices) (Facet, Options, error) {
	f, err := p.facet(ctx, o, maxDistinct, true, nil)
	options := c.Options(f)
	err = p.correctCounts(ctx, &options, err)

	f.Complete = err == nil
	f.Values = nil
	return f, options, err
}

// correctCounts scans once more for each option that needs it, unless the count before has ended with err.
func (p Parts) correctCounts(ctx context.Context, options *Options, err error) error {
	for i := 0; i < len(options.Values) && err == nil; i++ {
		option := &options.Values[i]
		if !option.needsCount {
			continue
		}

		narrow, tooLong := p.narrowed(option.Condition)
		if tooLong {
			options.Estimated = true
			continue
		}
		option.Count, err = narrow.count(ctx)
	}
	return err
}

func (p Parts) count(ctx context.Context) (total uint64, err error) {
	for i := 0; i < len(p) && err == nil; i++ {
		var n Count
		n, err = p[i].Filter.Count(ctx, p[i].Snapshot, p[i].Request)
		total += n.Matched
	}
	return total, err
}

// Options returns the checkboxes for values that have been counted. [Parts.Options] also corrects the counts of
// values that one message can have twice.
func (c Choices) Options(f Facet) Options {
	b := optionBuilder{facet: &f, own: c.of(f.Operand)}
	b.build(c)
	return b.Options
}

func (b *optionBuilder) build(c Choices) {
	b.readValues()
	b.addValues(b.listingOf(b.rankValues()))
	b.addTypes()
	b.addNamed()

	slices.SortStableFunc(b.Values, func(x, y Option) int {
		return cmp.Or(cmp.Compare(numberOrLast(x.Text), numberOrLast(y.Text)),
			strings.Compare(strings.ToLower(x.Text), strings.ToLower(y.Text)), strings.Compare(x.Text, y.Text), cmp.Compare(x.Kind, y.Kind))
	})
	b.addUnset()

	for _, list := range [...][]Option{b.Types, b.Values} {
		for i := range list {
			b.addClicks(&list[i], c)
		}
	}
}

type optionBuilder struct {
	Options

	facet *Facet
	own   choice
	// browsing is nil but for [Parts.Browse].
	browsing *Browsing

	values []countedValue
	voids  uint64
	// hasEach is set for an operand with [*].
	hasEach bool
	scratch Scratch
}

func (b *optionBuilder) readValues() {
	var prop *property
	if operand, _, err := parseOperand(b.facet.Operand); err == nil {
		prop = operand.prop
		b.hasEach = operand.hasEach()
	}

	b.Several = b.hasEach
	b.values = make([]countedValue, 0, len(b.facet.Values))
	for _, v := range b.facet.Values {
		switch {
		case v.isField:
		case v.Kind == fieldtable.KindVoid:
			b.voids += v.Count
		case v.redacted:
			b.Redacted += v.Count
		default:
			counted := newCountedValue(v, prop)
			counted.listed = b.opensToFields(&counted)
			b.values = append(b.values, counted)
			b.Several = b.Several || v.inArray
		}
	}

	// The same value may be among the unlisted ones, with another type.
	b.Estimated = b.Estimated || (b.facet.Bounded && len(b.facet.Tags) > 1)
}

func (b *optionBuilder) namedTerms() []term {
	terms := slices.Concat(b.own.included, b.own.excluded)
	return terms[:min(len(terms), chosenOptions)]
}

func (b *optionBuilder) addValues(rule listing) {
	named := b.namedTerms()
	for i := range b.values {
		v := &b.values[i]
		isNamed := func(t term) bool { return t.selects(&b.scratch, v) }
		isFrequent := !v.missed && rule.admits(len(b.Values), v.rank)
		if v.listed || len(b.Values) >= rule.most+chosenOptions || (!isFrequent && !slices.ContainsFunc(named, isNamed)) {
			continue
		}

		option := b.optionOf(v)
		if at, isDate := v.datum.date(); isDate {
			option.Date = dateText(at)
		}
		b.Values = slices.DeleteFunc(b.Values, func(earlier Option) bool { return option.term.value != nil && b.covers(option.term, &earlier) })
		b.Values = append(b.Values, option)
		v.listed = true
		for _, member := range option.members {
			member.listed = true
		}
	}

	if b.browsing != nil {
		b.More = b.countUnlisted()
		return
	}

	b.Other = b.facet.Other
	for i := range b.values {
		if !b.values[i].listed {
			b.Other += b.values[i].Count
		}
	}
}

func (b *optionBuilder) optionOf(v *countedValue) Option {
	if v.isContainer() {
		return Option{FacetValue: v.FacetValue, term: term{types: typesNamed(v.Kind.String())}, needsCount: len(b.values) > 1 || b.hasEach}
	}

	if b.browsing != nil && v.isCutText() {
		return b.startingWith(startTerm(v.Text), v.FacetValue)
	}

	value := v.literal(b.facet.Operand)
	if value == nil {
		return Option{FacetValue: v.FacetValue}
	}
	option := b.selectedBy(term{value: value}, v.FacetValue)

	// The number 3 also selects the text 3. type() tells them apart, but does not look at the elements of an array.
	var types []string
	mixed := b.hasNamesake(v)
	for _, member := range option.members {
		if member.inArray || b.hasEach {
			return option
		}

		if member.family() != v.family() {
			mixed = true
		} else if name := familyOf(member.Kind); !slices.Contains(types, name) {
			types = append(types, name)
		}
	}
	if mixed && types != nil {
		return b.selectedBy(term{value: value, types: typesNamed(types...)}, v.FacetValue)
	}
	return option
}

// hasNamesake reports whether a text such as 3 or true also occurs with another type. The quotes of '3' would do to
// select it, but they look like a mistake, and would get a hint.
func (b *optionBuilder) hasNamesake(v *countedValue) bool {
	if len(b.facet.Tags) == 1 || v.family() != "string" || (!isNumber(v.Text) && !isBoolWord(v.Text)) {
		return false
	}

	bare := term{value: new(newLiteral(token{kind: tokWord, text: v.Text}))}
	members := b.selectedBy(bare, v.FacetValue).members
	return slices.ContainsFunc(members, func(member *countedValue) bool { return member.family() != "string" })
}

// selectedBy returns the option for all the values that a term selects.
func (b *optionBuilder) selectedBy(t term, shown FacetValue) Option {
	option := Option{FacetValue: shown, term: t}
	option.Count = 0

	inArrays := 0
	hasContainers := b.Several
	for i := range b.values {
		v := &b.values[i]
		hasContainers = hasContainers || isContainerKind(v.Kind)
		if !t.selects(&b.scratch, v) {
			continue
		}

		option.members = append(option.members, v)
		option.Count += v.Count
		if v.inArray {
			inArrays++
		}
	}

	mayBeUncounted := b.facet.Bounded || len(t.value.text) > maxFacetText/2 || b.voids > 0
	mayCountTwice := inArrays > 1 || (b.hasEach && (b.browsing == nil || len(option.members) > 1))
	option.needsCount = mayCountTwice || (hasContainers && t.value.spellsNested()) || (option.members == nil && mayBeUncounted) ||
		(b.searches() && mayEqualMissed(t.value))
	return option
}

func (b *optionBuilder) addTypes() {
	tags := b.facet.Tags
	if b.hasEach || (len(tags) < 2 && !slices.ContainsFunc(b.namedTerms(), b.isUnlistedType)) {
		return
	}

	rarestFirst := func(x, y byte) int { return cmp.Or(cmp.Compare(tags[x], tags[y]), cmp.Compare(x, y)) }
	for _, tag := range slices.SortedFunc(maps.Keys(tags), rarestFirst) {
		b.Types = append(b.Types, Option{
			FacetValue: FacetValue{Kind: fieldtable.Lenient().Kind(tag), Tag: tag, Count: tags[tag]},
			term:       term{types: &typeCheck{types: []typeName{{tag: tag}}}},
		})
	}
}

func (b *optionBuilder) isUnlistedType(t term) bool { return t.isType() && !b.lists(t) }

func (b *optionBuilder) lists(t term) bool {
	isCovered := func(option Option) bool { return b.covers(t, &option) }
	return slices.ContainsFunc(b.Values, isCovered) || slices.ContainsFunc(b.Types, isCovered)
}

// addNamed lists what the filter names although no counted message has it.
func (b *optionBuilder) addNamed() {
	for _, t := range b.namedTerms() {
		switch {
		case t.isUnset() || b.lists(t):
		case t.isType():
			shown := FacetValue{Text: typeCondition(b.facet.Operand, t.types, false)}
			b.Values = append(b.Values, Option{FacetValue: shown, term: t, needsCount: true})
		case t.start != nil:
			b.Values = append(b.Values, b.startingWith(t, FacetValue{Text: t.startText(), Cut: true}))
		default:
			b.Values = append(b.Values, b.selectedBy(t, FacetValue{Text: string(t.value.text)}))
		}
	}
}

func (b *optionBuilder) addUnset() {
	f := b.facet
	count := f.Matched - min(f.Matched, f.With+f.Unreadable) + b.voids

	// tenant != acme excludes "not set" without naming it.
	isNamed := slices.ContainsFunc(b.own.included, term.isUnset) ||
		(slices.ContainsFunc(b.own.excluded, term.isUnset) && !slices.ContainsFunc(b.own.excluded, term.isPlainValue))
	if (count > 0 && !b.searches()) || isNamed {
		needsCount := (b.hasEach && b.voids+f.Unreadable > 0) || f.Bounded
		b.Values = append(b.Values, Option{FacetValue: FacetValue{Count: count}, Unset: true, CountsNull: b.voids > 0, needsCount: needsCount})
	}
}

// covers reports whether a term of the filter selects all of an option.
func (b *optionBuilder) covers(t term, option *Option) bool {
	switch {
	case t.isUnset():
		return option.Unset
	case t == option.term:
		return true
	case t.isType():
		return option.term.isType() && t.types.is(option.Tag, option.Kind) == isYes
	case option.members == nil:
		return t.sameValue(option.term)
	}
	return !slices.ContainsFunc(option.members, func(v *countedValue) bool { return !t.selects(&b.scratch, v) })
}

// without takes an option out of some terms. A typed retries = 3 ticks the number and the text, and one of them stays.
func (b *optionBuilder) without(terms []term, option *Option) (rest []term) {
	for _, t := range terms {
		if !b.covers(t, option) {
			rest = append(rest, t)
			continue
		}

		for _, other := range slices.Concat(b.Types, b.Values) {
			if b.covers(t, &other) && !b.covers(other.term, option) {
				rest = append(rest, other.term)
			}
		}
	}
	return rest
}

func (b *optionBuilder) addClicks(option *Option, c Choices) {
	if option.term.isUnset() && !option.Unset {
		return
	}

	covers := func(t term) bool { return b.covers(t, option) }
	included := slices.ContainsFunc(b.own.included, covers)
	excluded := slices.ContainsFunc(b.own.excluded, covers)
	onlyExcludes := len(b.own.included) == 0 && len(b.own.excluded) > 0
	option.Named = included || excluded
	option.Ticked = !excluded && (included || onlyExcludes)

	only := choice{operand: b.own.operand, included: []term{option.term}, places: b.own.places}
	option.Condition = only.condition(only.included, false)
	option.Only = c.with(only)

	remove := func(terms []term) []term { return b.without(terms, option) }
	if !excluded && option.Kind != fieldtable.KindVoid { // OR IS NULL would bring a void back
		option.Not = c.with(b.own.excluding(option.term, remove, included, b.Several))
	}

	toggled := b.own
	switch {
	case excluded:
		toggled.excluded = remove(toggled.excluded)
		if !onlyExcludes && !included {
			toggled.included = slices.Concat(toggled.included, only.included)
		}
	case included:
		toggled.included = remove(toggled.included)
	case onlyExcludes:
		toggled.excluded = slices.Concat(toggled.excluded, only.included)
	default:
		toggled.included = slices.Concat(toggled.included, only.included)
	}
	option.Toggle = c.with(toggled)
}

// numberOrLast orders numbers by their value, and before all other texts.
func numberOrLast(text string) float64 {
	if n, err := strconv.ParseFloat(text, 64); err == nil && isNumber(text) {
		return n
	}
	return math.Inf(1)
}
