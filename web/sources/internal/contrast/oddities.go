package contrast

import (
	"cmp"
	"slices"
)

// malformedBodies explains failures of which most have a body that does not parse. That needs no baseline, but one
// can refute it: some publishers declare the wrong content type for all messages.
func malformedBodies(rows, baseline []Row) []Finding {
	const most = 0.5

	cond := Condition{Path: MalformedPath, Section: Property, Test: Present}
	s := Shares{meeting(rows, cond).count(), float64(len(rows)), meeting(baseline, cond).count(), float64(len(baseline))}
	if s.inside() < most || s.outside() >= nearlyAll*s.inside() {
		return nil
	}
	return []Finding{{Conditions: []Condition{cond}}}
}

// inCommon returns what is notable about rows that nothing explains: the fields that are null or empty in all of
// them, and then the values that nearly all have. A value is notable only if the baseline shows that there are others,
// or if it says where the messages come from.
func (c *comparison) inCommon(withValues bool) []Finding {
	const usualInBaseline = 0.8

	var odd, shared []*candidate
	for _, col := range c.table.columns {
		for _, k := range c.blanksOf(col) {
			if k.shares.In == c.inside.count() && k.shares.outside() <= usualInBaseline {
				odd = append(odd, k)
			}
		}
	}

	if withValues {
		c.list(nearlyAll)
		shared = slices.DeleteFunc(c.candidates, func(k *candidate) bool {
			notable := namesOrigin(k.Path) || (k.Section != Property && c.outside.count() >= FewestBaselineRows)
			return k.Test != Equal || !notable || k.shares.inside() < nearlyAll || k.shares.outside() > usualInBaseline ||
				c.isUnique(k.column) || c.isClock(k.column) || (c.live != nil && c.suspicionOf(k) == mereAge)
		})
	}

	rarestFirst := func(a, b *candidate) int { return cmp.Compare(b.shares.Difference(), a.shares.Difference()) }
	slices.SortStableFunc(odd, func(a, b *candidate) int { // frameworks send many empty headers
		return cmp.Or(rarestFirst(a, b), cmp.Compare(b.Section, a.Section), compareConditions(a.Condition, b.Condition))
	})
	slices.SortStableFunc(shared, func(a, b *candidate) int {
		return cmp.Or(rarestFirst(a, b), compareConditions(a.Condition, b.Condition))
	})

	found := findingsOf(append(odd, shared...))
	for i := range found {
		found[i].Repeats = false
		found[i].Blank = slices.ContainsFunc(odd, func(k *candidate) bool { return k.Path == found[i].Conditions[0].Path })
	}
	return found
}

func hasNoBlank(r Row) bool {
	var previous Field
	for f := range r.fields() {
		if f.Form == Null || (f.Form == Text && f.Value == "") || (previous.Form == List && (f.Path == previous.Path || !isBelow(f.Path, previous.Path))) {
			return false
		}
		previous = f
	}
	return previous.Form != List
}

// blanksOf returns the conditions that a column is null, an empty text or an empty array, as far as they may hold.
func (c *comparison) blanksOf(col *column) (found []*candidate) {
	add := func(on *column, cond Condition) {
		cond.Path = on.path
		cond.Section = on.section
		rows := c.table.selects(on, cond).and(c.table.selects(col, Condition{Test: Present}))
		found = append(found, &candidate{Condition: cond, rows: rows, shares: c.sharesOf(rows)})
	}
	first := func(form Form) int {
		return slices.IndexFunc(col.cells, func(v cell) bool { return v.form == form && v.value == "" && c.inside.has(int(v.row)) })
	}

	if i := first(Null); i >= 0 {
		add(col, Condition{Test: HasType, Type: col.cells[i].typeCode})
	}
	if i := first(Text); i >= 0 {
		add(col, Condition{Test: Equal, Type: col.cells[i].typeCode})
	}
	if first(List) >= 0 && c.table.column(col.path+"[0]") == nil {
		elements := &column{path: col.path + anyElement, section: col.section}
		add(cmp.Or(c.table.column(elements.path), elements), Condition{Test: Missing})
	}
	return found
}

func namesOrigin(path string) bool {
	return path == PublisherPath || path == "$type" || path == failurePrefix+"routing_key"
}
