package contrast

import "slices"

const mostOlderRows = 600

// compareWithOlder compares a group with the older failures of its queue. Those failed for other reasons, so their
// values are no baseline. Their types and names are.
func (s *Study) compareWithOlder(g *group, older, healthy []Row) []Finding {
	if len(older) < FewestBaselineRows {
		return nil
	}

	c := newComparison(g.rows, older)
	c.allows = func(k *candidate) bool {
		if !k.Test.isStructural() || k.Section == Property || k.shares.outside() > 1-nearlyAll || c.isAnotherSchema(k) {
			return false
		}
		if c.isDefectOfBaseline(k) || (k.Test != HasType && k.isUsualIn(healthy)) {
			return false
		}

		// A faulty release reaches the other failures of its queue too, so those are no controls.
		return !s.spreadElsewhere(k, g.own, func(other *group) bool { return other.queue != g.queue })
	}
	return c.separate()
}

// olderFailures returns other failures of the group's queue from before it began, or of any time if it has always been
// there.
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
	return older
}

// latestAlike returns the last of some failures. It prefers those of the group's publishers, since every publisher has
// headers of its own.
func (g *group) latestAlike(older []Row) []Row {
	publishers := map[string]bool{}
	for i := range g.rows {
		publishers[publisherOf(&g.rows[i])] = true
	}
	same := slices.DeleteFunc(slices.Clone(older), func(r Row) bool { return !publishers[publisherOf(&r)] })
	if len(same) >= FewestBaselineRows {
		older = same
	}
	return older[max(0, len(older)-mostOlderRows):]
}

func publisherOf(r *Row) string {
	for f := range r.fields() {
		if f.Path == PublisherPath {
			return f.Value
		}
	}
	return ""
}

// isAnotherSchema reports whether a body field is one of many that come or go together, as with another message type.
func (c *comparison) isAnotherSchema(k *candidate) bool {
	const mostChanged = 3
	const changedBy = 0.5 // the difference of shares

	if k.Section != Body || k.Test == HasType {
		return false
	}
	var changed []string
	for _, other := range c.candidates {
		if other.Section == Body && (other.Test == Missing || other.Test == Present) && other.shares.Difference() > changedBy {
			changed = append(changed, other.Path)
		}
	}
	outermost := slices.DeleteFunc(slices.Clone(changed), func(path string) bool {
		return slices.ContainsFunc(changed, func(parent string) bool { return parent != path && isBelow(path, parent) })
	})
	return len(outermost) > mostChanged
}
