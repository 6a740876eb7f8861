package contrast

import (
	"cmp"
	"slices"
)

const (
	fewestBaselineRows = 10
	mostBaselineRows   = 600
)

// explainWithoutPast compares a group with the older failures of its queue, and then with healthy rows.
func (s *Study) explainWithoutPast(g *group, healthy, rare []Row) {
	older := s.olderFailures(g, rare)
	if (g.New || g.Rise != nil) && len(older) >= fewestBaselineRows {
		// Those failed for other reasons, so their values are no baseline. Their types and names are.
		g.Findings = s.compareWith(g, older, nil)
	}
	if g.Findings == nil && len(healthy) >= fewestBaselineRows {
		g.Findings = s.compareWith(g, healthy, &table{rows: older})
	}
	if g.Findings == nil && g.Rise == nil && (g.New || (g.alone && len(s.groups) == 1)) {
		g.Common = inCommon(g, older)
	}
}

// olderFailures returns other failures of the group's queue from before it began, or of any time if it has always been
// there. It prefers those of the group's publishers, since every publisher has headers of its own.
func (s *Study) olderFailures(g *group, rare []Row) (older []Row) {
	began := g.span.To
	if g.Rise != nil {
		began = g.Rise.From
	} else if g.New {
		began = g.own.From
	}
	add := func(rows []Row) {
		for _, r := range rows {
			if r.At < began {
				older = append(older, r)
			}
		}
	}
	add(rare)
	for _, other := range s.groups {
		if other != g && other.queue == g.queue {
			add(other.rows)
		}
	}
	slices.SortFunc(older, compareRows)
	publishers := map[string]bool{}
	for i := range g.rows {
		publishers[publisherOf(&g.rows[i])] = true
	}
	same := slices.DeleteFunc(slices.Clone(older), func(r Row) bool { return !publishers[publisherOf(&r)] })
	if len(same) >= fewestBaselineRows {
		older = same
	}
	return older[max(0, len(older)-mostBaselineRows):]
}

func publisherOf(r *Row) string {
	for f := range r.fields() {
		if f.Path == PublisherPath {
			return f.Value
		}
	}
	return ""
}

// newComparison compares all rows of a group with a baseline.
func newComparison(g *group, baseline []Row) *comparison {
	type sided struct {
		Row
		inside bool
	}
	all := make([]sided, 0, len(g.rows)+len(baseline))
	for side, rows := range [][]Row{g.rows, baseline} {
		for _, r := range rows {
			all = append(all, sided{r, side == 0})
		}
	}
	slices.SortStableFunc(all, func(a, b sided) int { return compareRows(a.Row, b.Row) })
	rows := make([]Row, len(all))
	for i := range all {
		rows[i] = all[i].Row
	}
	const clumps = 1.5
	c := &comparison{table: newTable(rows, nil), dispersion: clumps, allows: func(*candidate) bool { return true }}
	c.inside = c.table.where(func(row int) bool { return all[row].inside })
	c.outside = c.table.all().without(c.inside)
	return c
}

// compareWith returns the conditions that most of a group has, and the baseline has far less often. For a healthy
// baseline, failed has other failures of the queue; it is nil if those are the baseline.
func (s *Study) compareWith(g *group, baseline []Row, failed *table) []Finding {
	c := newComparison(g, baseline)
	c.structural = failed == nil
	c.allows = func(k *candidate) bool {
		if (c.structural && (k.shares.outside() > 0.1 || c.isAnotherSchema(k))) || (!c.structural && allHave(failed.rows, k)) {
			return false
		}
		// A faulty release reaches the other failures of its queue too, so those are no controls.
		return !s.spreadElsewhere(k, g.own, func(other *group) bool { return other.queue != g.queue })
	}
	var causes [][]Finding
	total := c.inside.count()
	for len(causes) < maxCauses && c.inside.count() > 0.2*total {
		best, ok := c.best()
		if !ok || best.shares.In < 0.25*total || best.shares.oddsRatio() < 6 {
			break
		}
		causes = append(causes, c.findings(best))
		c.inside, c.outside = c.inside.without(best.rows), c.outside.without(best.rows)
		c.candidates, c.tests = nil, 0
	}
	if c.inside.count() > 0.5*total {
		return nil
	}
	return merged(causes)
}

// allHave reports whether a candidate comes with failing, whatever the cause, as a counter of retries does.
func allHave(failures []Row, k *candidate) bool {
	t := newTable(failures, func(path string) bool { return path == k.Path })
	col := &column{section: k.Section}
	if len(t.columns) > 0 {
		col = t.columns[0]
	}
	return len(failures) >= fewestBaselineRows && t.selects(col, k.Condition).count() >= 0.9*float64(len(failures))
}

// isAnotherSchema reports whether a body field is one of many that come or go together, as with another message type.
func (c *comparison) isAnotherSchema(k *candidate) bool {
	const mostChanged = 3
	if k.Section != Body || k.Test == HasType {
		return false
	}
	var changed []string
	for _, other := range c.candidates {
		if other.Section == Body && other.Test != HasType && other.shares.Difference() > 0.5 {
			changed = append(changed, other.Path)
		}
	}
	outermost := slices.DeleteFunc(slices.Clone(changed), func(path string) bool {
		return slices.ContainsFunc(changed, func(parent string) bool { return parent != path && isBelow(path, parent) })
	})
	return len(outermost) > mostChanged
}

// inCommon returns the values that nearly all rows of a group have, those first that are rarest in the baseline.
func inCommon(g *group, baseline []Row) (found []Finding) {
	c := newComparison(g, baseline)
	c.list()
	shared := slices.DeleteFunc(c.candidates, func(k *candidate) bool {
		return k.Test != Equal || k.shares.inside() < 0.9 || k.shares.outside() > 0.8 || (k.Section == Property && !isTelling(k.Path)) ||
			c.isUnique(k.column) || c.isClock(k.column)
	})
	slices.SortStableFunc(shared, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(b.shares.Difference(), a.shares.Difference()), compareConditions(a.Condition, b.Condition))
	})
	for _, k := range shared[:min(len(shared), MaxFindings)] {
		found = append(found, Finding{Conditions: []Condition{k.Condition}})
	}
	return found
}

// isTelling reports whether a property is worth naming when nothing is known to differ in it.
func isTelling(path string) bool {
	return path == PublisherPath || path == "$type" || path == "$failure.routing_key"
}
