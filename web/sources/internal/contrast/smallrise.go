package contrast

import "slices"

// A rise of twenty failures is within what a rate does by itself. But if nearly all of them have something that was
// rare before, that confirms it.

const (
	// A small rise has at least fewestOfRise distinct messages, at steepRise times the rate outside it.
	fewestOfRise = 10
	steepRise    = 2
	// A past of fewer rows than fewestForLimit does not show whether a number drifts.
	fewestForLimit = 16
	// smallGroup is the most rows of a group whose newest failures are tried without a hint.
	smallGroup = 400
)

// explainSmallRise tries the window of the hint, and then the newest failures.
func (s *Study) explainSmallRise(g *group) {
	rows := withoutRetries(g.rows)

	var windows []Span
	if g.hint != nil {
		windows = append(windows, g.hint.Span)
	}
	for _, n := range []int{4 * fewestOfRise, 2 * fewestOfRise, fewestOfRise} {
		if n < len(rows) && len(rows) <= smallGroup && !g.New && g.Rise == nil {
			windows = append(windows, Span{rows[len(rows)-n].At, g.span.To})
		}
	}

	for _, w := range windows {
		if g.Findings == nil && g.isSteep(w) {
			s.explainWindow(g, rows, w)
		}
	}
}

func (g *group) isSteep(w Span) bool {
	inside := g.series.failuresIn(w)
	outside := g.series.failuresIn(g.span) - inside
	return g.span.length() >= shortestSpan && inside*float64(g.span.length()-w.length()) >= steepRise*outside*float64(w.length())
}

func (s *Study) explainWindow(g *group, rows []Row, w Span) {
	t := &table{rows: rows}
	inside := t.during(w)
	outside := t.all().without(inside)
	if inside.count() < fewestOfRise || outside.count() < FewestBaselineRows {
		return
	}

	c := &comparison{table: newTable(rows, nil), inside: inside, outside: outside, dispersion: clumps}
	c.allows = func(k *candidate) bool {
		if (k.Test == Above || k.Test == Below) && outside.count() < fewestForLimit {
			return false
		}
		return k.shares.inside() >= nearlyAll && !c.isDecoy(k) && !s.spreadElsewhere(k, w, func(other *group) bool { return other != g })
	}

	with, findings := c.separateOnce()
	if findings == nil {
		return
	}

	own := redate(t, t.all(), with, g.series, g.series.test(w))
	if rise := g.series.test(own); g.isSteep(own) && rise.Factor >= certainFactor {
		g.Findings = findings
		g.Rise = &rise
	}
}

// withoutRetries keeps one of a few rows that are alike in every field: they share any value without meaning it.
// More than mostRetries are a publisher's doing.
func withoutRetries(rows []Row) []Row {
	const mostRetries = 9

	copies := map[string]int{}
	for i := range rows {
		copies[rows[i].Fields]++
	}

	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(rows), func(r Row) bool {
		repeated := seen[r.Fields]
		seen[r.Fields] = true
		return repeated && copies[r.Fields] <= mostRetries
	})
}
