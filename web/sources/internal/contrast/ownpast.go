package contrast

import (
	"math"
	"slices"
)

const maxCauses = 3

// cause is a choice that accounts for a rise, or for a part of it.
type cause struct {
	choice
	findings []Finding
	// rise is that of the failures that were not explained before, in the window in which the choice is frequent.
	rise Rise
}

// explainRise compares the window of the hint with the rest of the group. It takes out the rows of one cause after
// another, until what is left has no rise.
func (s *Study) explainRise(g *group) {
	const (
		farOutOdds       = 10
		farOutDifference = 0.3
		remainingScore   = certainScore / 2
	)

	t := newTable(g.rows, nil)
	left := t.all()
	rise := *g.hint
	certain := g.Rise != nil
	var causes []cause
	explained := false
	for len(causes) < maxCauses && !explained {
		found, ok := s.findCause(g, t, left, rise, certain)
		if !ok {
			break
		}
		causes, left = append(causes, found), left.without(found.rows)
		rest := newSeries(t.points(left), g.span, s.curves)
		still := rest.test(found.rise.Span)
		next, hinted := rest.findRise()
		switch {
		case hinted && rest.certain(&next):
			rise, certain = next, true
		case still.Factor >= max(steepRise, math.Sqrt(found.rise.Factor)) && still.score >= remainingScore:
			rise, certain = still, true
		default:
			explained = true
		}
	}
	if !explained {
		// In an outage everything rises, and some values more than others. Only what stands far out is named then.
		causes = slices.DeleteFunc(causes, func(c cause) bool {
			return c.shares.oddsRatio() < farOutOdds || c.shares.Difference() < farOutDifference
		})
	}
	if len(causes) > 0 {
		g.adopt(causes)
	}
}

// adopt sets the findings, and a rise that covers those of all causes.
func (g *group) adopt(causes []cause) {
	var findings [][]Finding
	w := causes[0].rise.Span
	for _, c := range causes {
		findings, w = append(findings, c.findings), Span{min(w.From, c.rise.From), max(w.To, c.rise.To)}
	}
	g.Findings, g.Rise = merged(findings), new(g.series.test(w))
}

// findCause explains the rise of the rows that are left. Unless that rise is certain, the cause has to confirm it.
func (s *Study) findCause(g *group, t *table, left bitset, rise Rise, certain bool) (cause, bool) {
	const mostDispersion = 2

	const attempts = 3
	total := g.series // it has more points than the table has rows
	if int(left.count()) < len(t.rows) {
		total = newSeries(t.points(left), g.span, s.curves)
	}
	var refused []*column
	compare := func(w Span) (*comparison, choice, bool) {
		inside := t.during(w)
		c := &comparison{
			table: t, inside: inside.and(left), outside: left.without(inside),
			dispersion: min(max(rise.dispersion/g.series.grain, 1), mostDispersion),
		}
		c.allows = func(k *candidate) bool {
			return !slices.Contains(refused, k.column) && !c.onlyDrifts(k) && !s.spreadElsewhere(k, w, func(other *group) bool { return other != g })
		}

		c.list(leastSupport)
		best, ok := c.choose()
		return c, best, ok
	}
	for range attempts {
		w := rise.Span
		c, best, ok := compare(w)
		if !ok {
			break
		}
		if own := redate(t, left, best.rows, total, rise); own != w {
			if sharper, again, ok := compare(own); ok {
				c = sharper
				best = again
				w = own
			}
		}
		found := cause{choice: best, rise: total.test(w)}
		rest := newSeries(t.points(left.without(best.rows)), g.span, s.curves).test(w)
		// One client that retries makes a burst of equal values too.
		enough := weightOf(t.points(best.rows.and(c.inside))) >= certainExcess*c.dispersion
		if enough && accountsFor(&found, rest, total.test(rise.Span), certain) {
			found.findings = c.findings(best)
			return found, true
		}
		refused = append(refused, best.parts[0].column)
	}
	return cause{}, false
}

// accountsFor reports whether a cause has added failures. rest is the change of the failures without it, and hinted
// the rise that led to it.
func accountsFor(c *cause, rest, hinted Rise, certain bool) bool {
	const (
		leastOdds       = 2
		leastDifference = 0.08
		leastFactor     = 1.15
		replacedBelow   = 0.7 // the factor of the other failures
		confirmedScore  = 1.5 * hintScore
		plainScore      = 0.75 * certainScore
		ofHinted        = 0.6 // of its evidence
	)

	if c.shares.oddsRatio() < leastOdds || c.shares.Difference() < leastDifference || c.rise.Factor < leastFactor {
		return false
	}
	if rest.Factor >= replacedBelow || rest.score < hintScore {
		return c.rise.score >= confirmedScore || certain
	}
	// The condition has replaced other failures, as a roll-out does whether or not it is faulty. Then the rise
	// itself has to be plain, and to begin with the roll-out.
	return c.rise.Factor >= plainFactor && c.rise.score >= plainScore &&
		c.rise.score*c.rise.dispersion >= ofHinted*hinted.score*hinted.dispersion
}
