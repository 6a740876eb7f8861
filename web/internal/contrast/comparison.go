package contrast

import (
	"cmp"
	"slices"
	"strings"
)

// Finding is one condition, or two that must both hold.
type Finding struct {
	Conditions []Condition
	// Repeats is set if it selects about the same rows as the finding before it.
	Repeats bool
	// Share is the part of the group's sampled failures that it selects.
	Share float64
}

// comparison looks for what sets the rows of inside apart from those of outside. The table is sorted by time.
type comparison struct {
	table           *table
	inside, outside bitset
	// dispersion divides all evidence, since retries repeat their values.
	dispersion float64
	// allows may rule a candidate out. It is asked late, because it can be slow.
	allows func(*candidate) bool
	// structural leaves out all conditions on values.
	structural bool

	candidates []*candidate // the best first
	tests      int
	clocks     map[*column]bool
}

type candidate struct {
	Condition
	column   *column
	rows     bitset
	shares   Shares
	evidence float64
	// admitted is valid once asked is set.
	asked, admitted bool
}

// choice is the best candidate or pair of a comparison.
type choice struct {
	parts    []*candidate
	rows     bitset
	shares   Shares
	evidence float64
}

func (c *comparison) sharesOf(rows bitset) Shares {
	return Shares{rows.countIn(c.inside), c.inside.count(), rows.countIn(c.outside), c.outside.count()}
}

// list finds the candidates that are more frequent inside.
func (c *comparison) list() {
	c.clocks = map[*column]bool{}
	support := max(2, int(c.inside.count()/20))
	for _, col := range c.table.columns {
		if len(col.cells) < support && len(col.cells) < int(c.outside.count()/20) {
			continue
		}
		conditions, tests := conditionsOn(col, c.inside, c.outside, support)
		c.tests += tests
		for _, cond := range conditions {
			if c.structural && (cond.Test > Present || cond.Section == Property) {
				continue
			}
			k := &candidate{Condition: cond, column: col, rows: c.table.selects(col, cond)}
			k.shares = c.sharesOf(k.rows)
			if k.evidence = k.shares.evidence() / c.dispersion; k.shares.In >= float64(support) && k.evidence >= 0 {
				c.candidates = append(c.candidates, k)
			}
		}
	}
	slices.SortStableFunc(c.candidates, func(a, b *candidate) int { return cmp.Compare(b.evidence, a.evidence) })
}

func (c *comparison) admits(k *candidate) bool {
	if !k.asked {
		k.asked, k.admitted = true, !c.isDecoy(k) && c.allows(k)
	}
	return k.admitted
}

// best returns the candidate or pair with the most evidence, unless that could be chance.
func (c *comparison) best() (best choice, ok bool) {
	const leaders = 6
	if c.inside.count() == 0 || c.outside.count() == 0 {
		return best, false
	}
	c.list()
	required := requiredEvidence(c.tests, 0.01)
	var top []*candidate
	for _, k := range c.candidates {
		if k.evidence < required/2 || len(top) == leaders {
			break
		}
		if c.admits(k) {
			top = append(top, k)
		}
	}
	if top == nil {
		return best, false
	}
	best = choice{top[:1], top[0].rows, top[0].shares, top[0].evidence}
	for _, first := range top {
		for _, second := range c.candidates {
			if pair, ok := c.pair(first, second, required); ok && pair.evidence > best.evidence {
				best = pair
			}
		}
	}
	return best, best.evidence >= required
}

// pair reports whether each of two candidates sets rows apart among those that have the other.
func (c *comparison) pair(first, second *candidate, required float64) (choice, bool) {
	if c.structural || first.column == second.column || second.shares.In < 0.5*first.shares.In {
		return choice{}, false
	}
	both := choice{parts: []*candidate{first, second}, rows: first.rows.and(second.rows)}
	both.shares = c.sharesOf(both.rows)
	both.evidence = both.shares.evidence() / c.dispersion
	adds := func(k, to *candidate) bool {
		needed := required
		if k.evidence >= required/2 { // it was not picked from among all tests for this purpose
			needed = requiredEvidence(1, 0.01)
		}
		return Shares{both.shares.In, to.shares.In, both.shares.Out, to.shares.Out}.evidence()/c.dispersion >= needed
	}
	// A value that keeps to its own time narrows any other down to the window.
	timed := func(k *candidate) bool { return k.Test == Equal && keepsToStretches(k.column.valuesIn(c.outside)) }
	return both, adds(second, first) && adds(first, second) && c.admits(second) && !timed(first) && !timed(second)
}

// findings returns a choice, and the candidates that select about the same rows. Of those that select the very same
// rows, the one that says most comes first.
func (c *comparison) findings(best choice) []Finding {
	if len(best.parts) > 1 {
		conditions := []Condition{best.parts[0].Condition, best.parts[1].Condition}
		slices.SortFunc(conditions, compareConditions)
		return []Finding{{Conditions: conditions}}
	}
	var alike []*candidate
	for _, k := range c.candidates {
		if k.rows.overlap(best.rows) >= 0.9 && c.admits(k) {
			alike = append(alike, k)
		}
	}
	rank := func(k *candidate) float64 { return min(k.rows.overlap(best.rows), 0.97) }
	slices.SortStableFunc(alike, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(rank(b), rank(a)), compareConditions(a.Condition, b.Condition))
	})
	var found []Finding
	for _, k := range alike {
		if !slices.ContainsFunc(found, func(f Finding) bool { return isBelow(k.Path, f.Conditions[0].Path) }) {
			found = append(found, Finding{Conditions: []Condition{k.Condition}, Repeats: found != nil})
		}
	}
	return found
}

func compareConditions(a, b Condition) int {
	inBody := func(c Condition) Section { return c.Section / Body }
	return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(inBody(a), inBody(b)), cmp.Compare(len(a.Path), len(b.Path)),
		strings.Compare(a.Path, b.Path))
}

// isBelow reports whether a path is another, or goes on from it. A first name is quoted if a step follows it.
func isBelow(path, parent string) bool {
	rest, ok := strings.CutPrefix(path, parent)
	return (ok && (rest == "" || rest[0] == '.' || rest[0] == '[')) || strings.HasPrefix(path, `"`+parent+`".`)
}
