package contrast

import (
	"slices"
	"strings"
)

// FewestBaselineRows is how many rows a baseline needs.
const FewestBaselineRows = 10

// compareWithHealthy returns what sets a group's current failures apart from messages that did not fail, or else
// the findings that the group has already.
func (s *Study) compareWithHealthy(g *group, healthy, failing, rare []Row) []Finding {
	others := [][]Row{rare}
	for _, other := range s.groups[:min(len(s.groups), maxControls)] {
		if other != g && other.queue == g.queue {
			others = append(others, other.rows)
		}
	}

	failed := g.servedBy(healthy)
	if distinctShare(healthy) >= nearlyAll {
		failed = withoutRetries(failed)
	}

	c := newLiveComparison(failed, healthy, failing)
	c.allows = func(k *candidate) bool { return !comesWithFailing(k, others) }
	found := c.separateByAge()

	if g.Findings == nil || c.live.blamesRestart(g.Findings[0]) {
		return found
	}
	if found == nil {
		return g.Findings
	}

	lead := found[0].Conditions[0]
	if !lead.Gone || (lead.Test.isDefect() && meeting(healthy, g.Findings[0].Conditions[0]).count() > 0) {
		return found
	}
	return g.Findings
}

func distinctShare(rows []Row) float64 {
	distinct := map[string]bool{}
	for i := range rows {
		distinct[rows[i].Fields] = true
	}
	return float64(len(distinct)) / float64(len(rows))
}

// current returns the rows of the group's rise, or all if it has none.
func (g *group) current() []Row {
	if g.Rise == nil {
		return g.rows
	}
	return slices.DeleteFunc(slices.Clone(g.rows), func(r Row) bool { return !g.Rise.Contains(r.At) })
}

// comesWithFailing reports whether a header or property differs because the messages failed, or because they are
// older than the healthy ones. others has the rows of the other causes in the queue.
func comesWithFailing(k *candidate, others [][]Row) bool {
	switch {
	case k.Section == Body || k.Test == HasType:
		return false
	case k.Test == Missing && strings.HasPrefix(k.Path, failurePrefix): // the convention does not record it
		return true
	case k.Section == Header && k.Test != Missing && CountsRetries(k.Path):
		return true
	}

	var alike, unlike int
	for _, rows := range others {
		switch {
		case len(rows) < FewestBaselineRows:
		case k.isUsualIn(rows):
			alike++
		default:
			unlike++
		}
	}
	return alike > 0 && alike >= unlike
}

// isUsualIn reports whether some rows meet the candidate about as often as the failures do.
func (k *candidate) isUsualIn(rows []Row) bool {
	const aboutAsOften = 0.8

	return len(rows) > 0 && meeting(rows, k.Condition).count() >= aboutAsOften*k.shares.inside()*float64(len(rows))
}

// CountsRetries reports whether a header's name says that a consumer changes it with each attempt.
func CountsRetries(path string) bool {
	path = strings.ToLower(path)
	return slices.ContainsFunc([]string{"retry", "retrie", "attempt", "redeliver"}, func(word string) bool {
		return strings.Contains(path, word)
	})
}
