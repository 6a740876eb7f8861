package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
)

// topOptions is how many are listed of more than frequentOptions values.
const topOptions = 10

// Browsing says which values and fields [Parts.Browse] lists. The zero value lists the usual ones.
type Browsing struct {
	// Search is what they must contain, in any case.
	Search string
	// Top is how many are listed for their counts, those that occur once included.
	Top int
	// Open are the operands that the sidebar has open. Those that are fields of this one are listed in any case.
	Open []string
}

// Browse counts what the sidebar shows of an operand: its types, values and fields, and the range of its numbers.
// The parts must select what [Choices.Cleared] of that operand does. The facet has only the totals.
// If ctx ends first, its error comes with what was counted so far.
//
// Up to 20 values are all listed, by their text. Of more, it lists the ten most frequent that occur more than once, by
// their counts. The values that the filter names are always listed.
func (p Parts) Browse(ctx context.Context, o *Operand, c Choices, want Browsing) (Facet, Options, error) {
	b := optionBuilder{own: c.of(o.text), browsing: &want}
	browsed := &browsedValues{search: want.Search, chosen: b.chosenTexts(), hasEach: o.condition.hasEach()}

	// A range narrows the values, but not its own fields, which would otherwise vanish around the last 20 values.
	own, _ := c.rangeOf(o.text)
	isRanged := own.condition() != ""
	var offered *Range
	if isRanged && want.Search == "" {
		offered = p.rangeWithout(ctx, o, own)
	}
	if isRanged {
		p, b.Estimated = p.narrowed(own.condition())
	}

	f, err := p.facet(ctx, o, maxDistinct, true, browsed)
	b.facet = &f
	b.build(c)
	if o.IsBodyField() && (browsed.hasJSON || f.Unreadable > 0) { // an object that is cut is unreadable, but has names
		err = b.sampleFieldsAfterCount(ctx, p, o, err)
	}
	b.addFields(o, c)

	b.Range = offered
	if !isRanged && b.Many && browsed.numbers.isRange() {
		b.Range = browsed.rangeWith(own)
	}

	err = p.correctCounts(ctx, &b.Options, err)
	if b.Many {
		slices.SortStableFunc(b.Values, byFallingCount)
	}

	f.Complete = err == nil
	f.Values = nil
	return f, b.Options, err
}

// rangeWithout returns the range of an operand, or nil if its values are few or not all numbers or dates. It needs no second pass.
func (p Parts) rangeWithout(ctx context.Context, o *Operand, own bounds) *Range {
	browsed := new(browsedValues)
	f, _ := p.facet(ctx, o, AllOrNone, true, browsed) // the next scan meets the end of ctx too

	b := optionBuilder{facet: &f, browsing: &Browsing{}}
	b.readValues()
	if !b.listingOf(b.rankValues()).byCount || !browsed.numbers.isRange() {
		return nil
	}
	return browsed.rangeWith(own)
}

func (v *browsedValues) rangeWith(own bounds) *Range {
	if dates := &v.numbers.dates; dates.isAll() {
		return &Range{Min: dateText(dates.first), Max: dateText(dates.last), From: own.from, To: own.to, OfDates: true}
	}
	return &Range{Min: string(v.numbers.least.text), Max: string(v.numbers.greatest.text), From: own.from, To: own.to}
}

// narrowed returns the parts under one more condition, or as they are if the filter would become too long.
func (p Parts) narrowed(condition string) (_ Parts, tooLong bool) {
	narrow := slices.Clone(p)
	for i := range narrow {
		filter, err := Compile(Conjoin(p[i].Filter.String(), condition))
		if err != nil {
			return p, true
		}
		narrow[i].Filter = filter
	}
	return narrow, false
}

// byFallingCount leaves "not set" last.
func byFallingCount(x, y Option) int {
	switch {
	case x.Unset:
		return 1
	case y.Unset:
		return -1
	}
	return cmp.Compare(y.Count, x.Count)
}

// listing is the rule for which values or fields are listed without being chosen.
type listing struct {
	most       int
	leastCount uint64
	byCount    bool
}

func (l listing) admits(listed int, count uint64) bool {
	return listed < l.most && count >= l.leastCount
}

// listingOf returns the rule for so many values or fields, and adds them to the totals.
func (b *optionBuilder) listingOf(distinct int) listing {
	if b.browsing == nil {
		return listing{most: frequentOptions}
	}

	b.Distinct += distinct
	isFew := distinct <= frequentOptions && !b.facet.Bounded
	if isFew && !b.searches() {
		return listing{most: frequentOptions}
	}

	b.Many = true
	switch {
	case b.browsing.Top > 0:
		return listing{most: b.browsing.Top, byCount: true}
	case b.searches():
		return listing{most: frequentOptions, byCount: true}
	}
	return listing{most: topOptions, leastCount: 2, byCount: true}
}

func (b *optionBuilder) searches() bool { return b.browsing != nil && b.browsing.Search != "" }

func (b *optionBuilder) chosenTexts() map[string]bool {
	texts := map[string]bool{}
	for _, t := range b.namedTerms() {
		if t.value != nil {
			texts[string(t.value.text)] = true
		}
	}
	return texts
}

// identity is the same for counted values that are one option, such as an int32 and an int64.
type identity struct{ family, text string }

func (v *countedValue) identity() identity { return identity{v.family(), v.Text} }

// mayRepeat reports whether two counted values can have one identity.
func (b *optionBuilder) mayRepeat() bool { return len(b.facet.Tags) > 1 || b.Several }

// rankValues sorts the values by the counts of their options, with those last that a search has missed. It returns how
// many options it has found.
func (b *optionBuilder) rankValues() int {
	if b.browsing == nil {
		return 0
	}

	sums := map[identity]uint64{}
	if b.mayRepeat() {
		for i := range b.values {
			sums[b.values[i].identity()] += b.values[i].Count
		}
	}

	for i := range b.values {
		v := &b.values[i]
		switch {
		case v.missed:
			v.rank = 0
		case b.mayRepeat():
			v.rank = sums[v.identity()]
		}
	}
	if b.mayRepeat() || b.searches() {
		slices.SortStableFunc(b.values, func(x, y countedValue) int { return cmp.Compare(y.rank, x.rank) })
	}
	return b.countUnlisted()
}

// countUnlisted counts options, where Options.Other counts messages.
func (b *optionBuilder) countUnlisted() (n int) {
	counted := map[identity]bool{}
	for i := range b.values {
		v := &b.values[i]
		switch {
		case v.listed || v.missed:
		case b.mayRepeat():
			counted[v.identity()] = true
		default:
			n++
		}
	}
	return n + len(counted)
}

// opensToFields reports whether a table or an array needs no checkbox. Where types differ, the list of types has one
// for it, but an operand with [*] has no such list, nor has a field of the body.
func (b *optionBuilder) opensToFields(v *countedValue) bool {
	switch {
	case b.browsing == nil || !v.isContainer():
		return false
	case v.Tag == 0:
		return !slices.ContainsFunc(b.facet.Values, v.differsInKind)
	}
	return !b.hasEach || len(b.facet.Tags) == 1
}

// differsInKind is false for null, which "not set" stands for.
func (v *countedValue) differsInKind(other FacetValue) bool {
	if other.inArray {
		return v.Kind != fieldtable.KindArray
	}
	return other.Kind != v.Kind && other.Kind != fieldtable.KindVoid
}

// mayEqualMissed reports whether a literal can select a value that is spelled otherwise, and that a search has
// therefore not counted: 3.0 selects 3.
func mayEqualMissed(l *literal) bool { return l.kind != literalText || l.isTime }

// isCutText reports whether only the start of a string is known.
func (v *countedValue) isCutText() bool {
	return v.Cut && (v.Kind == fieldtable.KindLongStr || v.Kind == fieldtable.KindShortStr)
}
