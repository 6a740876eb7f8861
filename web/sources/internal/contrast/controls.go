package contrast

import "slices"

// maxControls is how many groups serve as controls: the first, which are the largest.
const maxControls = 32

// spreadElsewhere reports whether a candidate became about as much more frequent in the groups that did not rise during
// the window. It is then a roll-out or the time of day, and no cause.
func (s *Study) spreadElsewhere(k *candidate, w Span, isControl func(*group) bool) bool {
	const (
		ofOneGroup  = 20 // evidence
		ofAll       = 12
		aboutAsMuch = 0.4 // of the candidate's difference
	)

	comparable := aboutAsMuch * k.shares.Difference()
	// These add up to the Cochran-Mantel-Haenszel test, which compares within each group.
	var excess, variance, weight float64
	for _, g := range s.groups[:min(len(s.groups), maxControls)] {
		if !isControl(g) {
			continue
		}
		t := g.tableOf(k.Path)
		if len(t.columns) == 0 {
			continue
		}
		rows, inside := t.selects(t.columns[0], k.Condition), t.during(w)
		in := rows.countIn(inside)
		inTotal := inside.count()
		with := rows.count()
		total := float64(len(t.rows))
		if inTotal == 0 || inTotal == total || g.roseDuring(w) {
			continue
		}
		shares := Shares{in, inTotal, with - in, total - inTotal}
		if shares.evidence() >= ofOneGroup && shares.Difference() >= comparable {
			return true
		}
		excess += in - inTotal*with/total
		variance += inTotal * (total - inTotal) * with * (total - with) / (total * total * (total - 1))
		weight += inTotal * (total - inTotal) / total
	}
	return excess > 0 && excess*excess >= ofAll*variance && excess >= comparable*weight
}

// tableOf returns the group's rows with one column, or none if no row has it.
func (g *group) tableOf(path string) *table {
	const mostCached = 16
	i := slices.IndexFunc(g.cached, func(c cachedTable) bool { return c.path == path })
	if i < 0 {
		t := newTable(g.rows, func(p string) bool { return p == path })
		g.cached = append(g.cached[max(0, len(g.cached)-mostCached+1):], cachedTable{path, t})
		return t
	}
	return g.cached[i].table
}

type cachedTable struct {
	path  string
	table *table
}

func (g *group) roseDuring(w Span) bool {
	const (
		slackParts  = 4 // a new group may begin this part of the window earlier
		likelyScore = 2 * hintScore
	)

	if (g.New && g.span.From >= w.From-w.length()/slackParts) || g.series == nil {
		return true
	}
	r := g.series.test(w)
	return r.Factor >= plainFactor && r.score >= likelyScore
}
