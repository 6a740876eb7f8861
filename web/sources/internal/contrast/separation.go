package contrast

import (
	"cmp"
	"math"
	"slices"
)

// A defect trips over something that nearly all of its failures have, and few other messages. This file looks for
// such a condition by an exact test, so that three failures can be enough.

const (
	// chanceOfSeparation is how often a comparison may find a condition where there is none.
	chanceOfSeparation = 0.04
	// fewestPeers keeps the few fields of an envelope from being preferred to its content.
	fewestPeers = 10
	// nearlyAll is the share of some rows that stands for all of them.
	nearlyAll = 0.9

	// A condition that nearly all failures meet must be liftOfAll times as frequent as in the baseline, or liftOfPlain
	// times if it has no limit that was fitted to them. A later copy still has the messages that are going to fail.
	liftOfAll   = 5
	liftOfPlain = 2

	// One of several causes has at least leastPart of the failures and fewestOfPart rows, and is liftOfPart times as
	// frequent. Together the causes must have leastExplained.
	leastPart      = 0.25
	fewestOfPart   = 5
	liftOfPart     = 10
	leastExplained = 0.6
	choicesOfPart  = 10

	// rivalEvidence is the part of the best candidate's evidence that another needs to be listed beside it.
	rivalEvidence = 0.75
)

// separate returns the conditions that most rows of inside meet, and few of outside. It uses up the comparison.
func (c *comparison) separate() []Finding {
	var causes [][]Finding
	total := c.inside.count()
	for len(causes) < maxCauses && c.inside.count() > (1-nearlyAll)*total {
		rows, findings := c.separateOnce()
		if findings == nil {
			break
		}

		causes = append(causes, findings)
		c.inside = c.inside.without(rows)
		c.outside = c.outside.without(rows)
	}

	if c.inside.count() > (1-leastExplained)*total {
		return nil
	}
	return merged(causes)
}

func (c *comparison) separateOnce() (bitset, []Finding) {
	c.list(leastPart)
	ranked := c.separators()
	if pair, ok := c.separatingPair(); ok && (ranked == nil || rivalEvidence*pair.shares.evidence() > ranked[0].shares.evidence()) {
		return pair.rows, c.findings(pair)
	}
	if ranked == nil {
		return bitset{}, nil
	}

	// A body that is large because of one text is explained by that text.
	if i := slices.IndexFunc(ranked, func(k *candidate) bool { return k.Test == Longer }); i > 0 && ranked[0].Path == sizePath &&
		ranked[i].shares.surprise() >= ranked[0].shares.surprise() {
		ranked[0] = ranked[i]
	}

	best := ranked[0]
	rivals := slices.DeleteFunc(ranked, func(k *candidate) bool {
		return k.rows.and(c.inside).overlap(best.rows.and(c.inside)) < nearlyAll || k.shares.surprise() < rivalEvidence*best.shares.surprise()
	})
	return best.rows, findingsOf(rivals)
}

// separators returns the candidates that set inside apart by more than chance would, the best first.
func (c *comparison) separators() (ranked []*candidate) {
	for _, k := range c.candidates {
		if !k.separates(k.shares) || c.isArbitrary(k) {
			continue
		}
		if k.separates(c.independentShares(k)) && c.allows(k) {
			ranked = append(ranked, k)
		}
	}

	slices.SortStableFunc(ranked, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(b.score(b.shares), a.score(a.shares)), compareConditions(a.Condition, b.Condition))
	})
	return ranked
}

func (k *candidate) separates(s Shares) bool {
	lift := float64(liftOfAll)
	switch {
	case s.inside() < nearlyAll && s.In < fewestOfPart:
		return false
	case s.inside() < nearlyAll:
		lift = liftOfPart
	case k.Test <= Equal || k.choices <= choicesOfPlain, s.In == s.InTotal && (k.Test == OneOf || k.Test == Contains):
		lift = liftOfPlain
	}
	return s.inside() >= lift*s.outside() && k.score(s) >= -math.Log(chanceOfSeparation)
}

// score is the surprise of some shares, less what picking the candidate from among its kind accounts for.
func (k *candidate) score(s Shares) float64 {
	choices := k.choices * float64(max(k.peers, fewestPeers))
	if s.inside() < nearlyAll {
		choices *= choicesOfPart
	}
	return k.directness()*s.surprise() - math.Log(choices)
}

// separatingPair returns two conditions that nearly all rows of inside meet, and that are rare outside only together.
func (c *comparison) separatingPair() (choice, bool) {
	best, ok := c.choose()
	if !ok || len(best.parts) == 1 || best.shares.inside() < nearlyAll || best.shares.inside() < liftOfPart*best.shares.outside() {
		return best, false
	}
	return best, !slices.ContainsFunc(best.parts, func(k *candidate) bool { return c.memory(k) > 0 })
}
