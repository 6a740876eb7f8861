package contrast

import (
	"cmp"
	"math"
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
	// Blank is set on what rows have in common if it is a null, an empty text or an empty array.
	Blank bool

	// onlyRelease is set on the first finding if nothing but a past release sets the failures apart.
	onlyRelease bool
}

// comparison looks for what sets the rows of inside apart from those of outside. The table is sorted by time.
type comparison struct {
	table           *table
	inside, outside bitset
	// dispersion divides all evidence, since retries repeat their values.
	dispersion float64
	// allows may rule a candidate out. It is asked late, because it can be slow.
	allows func(*candidate) bool
	// live is nil unless outside is healthy traffic.
	live *liveTraffic

	candidates []*candidate // the best first
	tests      int
	spread     []float64 // see times
	clocks     map[*column]bool
}

const (
	// chanceOfFinding is how often a comparison may find a condition where there is none.
	chanceOfFinding = 0.01
	// A candidate needs leastSupport of the rows of inside, and fewestSupporters.
	leastSupport     = 0.05
	fewestSupporters = 2
	// A candidate with promising of the required evidence may be a part of a pair.
	promising = 0.5
	// Candidates whose rows overlap by sameRows are equally good.
	sameRows = 0.97
	// clumps is the dispersion that retries usually cause.
	clumps = 1.5
)

// newComparison compares some rows with a baseline.
func newComparison(rows, baseline []Row) *comparison {
	type sided struct {
		Row
		side int
	}
	all := make([]sided, 0, len(rows)+len(baseline))
	for side, rows := range [][]Row{rows, baseline} {
		for _, r := range rows {
			all = append(all, sided{r, side})
		}
	}
	slices.SortFunc(all, func(a, b sided) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.side, b.side), compareRows(a.Row, b.Row))
	})

	sorted := make([]Row, len(all))
	for i := range all {
		sorted[i] = all[i].Row
	}

	c := &comparison{table: newTable(sorted, nil), dispersion: clumps, allows: func(*candidate) bool { return true }}
	c.inside = c.table.where(func(row int) bool { return all[row].side == 0 })
	c.outside = c.table.all().without(c.inside)
	return c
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

// list finds the candidates that a share of inside meets, and that are no more frequent outside.
func (c *comparison) list(share float64) {
	c.clocks = map[*column]bool{}
	c.candidates = nil
	c.tests = 0

	var depths []int // of the columns that vary

	support := max(fewestSupporters, math.Floor(share*c.inside.count()))
	for _, col := range c.table.columns {
		if float64(len(col.cells)) < min(support, math.Floor(share*c.outside.count())) {
			continue
		}

		known := c.sharesOf(c.table.known(col))
		varies := false
		for _, k := range c.propose(col, support) {
			k.rows = c.table.selects(col, k.Condition)
			k.shares = Shares{k.rows.countIn(c.inside), known.In, k.rows.countIn(c.outside), known.Out}
			k.evidence = k.directness() * k.shares.evidence() / c.dispersion
			if k.shares.In >= support && k.evidence >= 0 {
				c.candidates = append(c.candidates, k)
				varies = varies || k.shares.Difference() > 0
			}
		}
		if varies {
			depths = append(depths, depthOf(col.path))
		}
	}

	slices.Sort(depths)
	for _, k := range c.candidates {
		k.peers, _ = slices.BinarySearch(depths, depthOf(k.Path)+1)
	}

	slices.SortStableFunc(c.candidates, func(a, b *candidate) int { return cmp.Compare(b.evidence, a.evidence) })
}

// depthOf is 1 for a property, a header and a member of the body, and more for what is nested in them.
func depthOf(path string) int { return max(1, strings.Count(path, ".")+strings.Count(path, "[")) }

// directness discounts the conditions that often only reflect another. A set of
// values or the look of a text can be fitted to nearly the same rows as the one value that matters.
func (k *candidate) directness() float64 {
	const indirect = 0.9

	if k.Test == OneOf || k.Test >= Contains {
		return indirect
	}
	return 1
}

func (c *comparison) admits(k *candidate) bool {
	if !k.asked {
		k.asked, k.admitted = true, !c.isDecoy(k) && c.allows(k)
	}
	return k.admitted
}

// choose returns the listed candidate or pair with the most evidence, unless that could be chance.
func (c *comparison) choose() (best choice, ok bool) {
	const leaders = 6

	required := requiredEvidence(c.tests, chanceOfFinding)
	var top []*candidate
	for _, k := range c.candidates {
		if k.evidence < promising*required || len(top) == leaders {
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
	const leastKept = 0.5 // of the rows of the first

	if first.column == second.column || second.shares.In < leastKept*first.shares.In || first.directness()*second.directness() < 1 {
		return choice{}, false
	}
	both := choice{parts: []*candidate{first, second}, rows: first.rows.and(second.rows)}
	both.shares = c.sharesOf(both.rows)
	both.evidence = both.shares.evidence() / c.dispersion
	adds := func(k, to *candidate) bool {
		needed := required
		if k.evidence >= promising*required { // it was not picked from among all tests for this purpose
			needed = requiredEvidence(1, chanceOfFinding)
		}
		return Shares{both.shares.In, to.shares.In, both.shares.Out, to.shares.Out}.evidence()/c.dispersion >= needed
	}
	return both, adds(second, first) && adds(first, second) && c.admits(second)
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
		if k.rows.overlap(best.rows) >= nearlyAll && k.evidence >= promising*best.evidence && c.admits(k) {
			alike = append(alike, k)
		}
	}
	rank := func(k *candidate) float64 { return min(k.rows.overlap(best.rows), k.evidence/best.evidence, sameRows) }
	slices.SortStableFunc(alike, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(rank(b), rank(a)), compareConditions(a.Condition, b.Condition))
	})
	return findingsOf(alike)
}

// findingsOf names each field of some candidates once, and marks all but the first as repetitions.
func findingsOf(ranked []*candidate) (found []Finding) {
	for _, k := range ranked {
		named := slices.ContainsFunc(found, func(f Finding) bool { return covers(f.Conditions[0], k.Path) })
		if !named && len(found) < MaxFindings && (found == nil || k.Path != sizePath) {
			found = append(found, Finding{Conditions: []Condition{k.Condition}, Repeats: found != nil})
		}
	}
	return found
}

// covers reports whether a condition on a path would add nothing to one that is named already.
func covers(named Condition, path string) bool {
	array, isElement := strings.CutSuffix(path, anyElement)
	return path == named.Path || (named.Test.isStructural() && isBelow(path, named.Path)) ||
		(isElement && strings.HasPrefix(named.Path, array+"["))
}

func compareConditions(a, b Condition) int {
	place := func(c Condition) int {
		if c.Path == sizePath {
			return math.MaxInt
		}
		return int(c.Section/Body) + strings.Count(c.Path, anyElement)
	}
	return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(place(a), place(b)), cmp.Compare(len(a.Path), len(b.Path)),
		strings.Compare(a.Path, b.Path))
}

// isBelow reports whether a path is another, or goes on from it. A first name is quoted if a step follows it.
func isBelow(path, parent string) bool {
	rest, ok := strings.CutPrefix(path, parent)
	return (ok && (rest == "" || rest[0] == '.' || rest[0] == '[')) || strings.HasPrefix(path, `"`+parent+`".`)
}
