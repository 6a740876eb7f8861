package contrast

import "math"

// Shares says how many rows meet a condition: In of InTotal on one side, and Out of OutTotal on the other.
type Shares struct{ In, InTotal, Out, OutTotal float64 }

// Difference is how much larger the share is on the first side, from -1 to 1.
func (s Shares) Difference() float64 { return s.inside() - s.outside() }

// Significant reports whether chance is unlikely to cause such a difference in any of so many comparisons.
func (s Shares) Significant(comparisons int) bool {
	const chance = 0.05

	return math.Abs(s.evidence()) >= requiredEvidence(comparisons, chance)
}

func (s Shares) inside() float64 { return s.In / max(s.InTotal, 1) }

func (s Shares) outside() float64 { return s.Out / max(s.OutTotal, 1) }

// evidence is the statistic of the G-test. It is negative if the share is smaller on the first side.
func (s Shares) evidence() float64 {
	with, total := s.In+s.Out, s.InTotal+s.OutTotal
	g := 2 * (logLikelihood(s.In, s.InTotal) + logLikelihood(s.Out, s.OutTotal) - logLikelihood(with, total))
	return math.Copysign(max(g, 0), s.Difference())
}

// surprise is minus the logarithm of the hypergeometric probability of the shares. Unlike evidence, it is exact for a
// few rows.
func (s Shares) surprise() float64 {
	return logChoose(s.InTotal+s.OutTotal, s.In+s.Out) - logChoose(s.InTotal, s.In) - logChoose(s.OutTotal, s.Out)
}

func logChoose(n, k float64) float64 {
	logFactorial := func(x float64) float64 {
		y, _ := math.Lgamma(x + 1)
		return y
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}

func logLikelihood(with, total float64) float64 {
	with = min(with, total)
	return xLogRatio(with, total) + xLogRatio(total-with, total)
}

// oddsRatio is how much more the rows with the condition have grown than the others. Half a row in each count
// keeps it finite.
func (s Shares) oddsRatio() float64 {
	return (s.In + 0.5) * (s.OutTotal - s.Out + 0.5) / ((s.Out + 0.5) * (s.InTotal - s.In + 0.5))
}

// xLogRatio returns x·ln(x/y), which is 0 for x = 0.
func xLogRatio(x, y float64) float64 {
	if x <= 0 {
		return 0
	}
	return x * math.Log(x/max(y, 1e-12))
}

// requiredEvidence is the G that chance reaches in one of so many tests with the given probability (Bonferroni).
func requiredEvidence(tests int, probability float64) float64 {
	z := math.Sqrt2 * math.Erfcinv(probability/float64(max(tests, 1)))
	return z * z
}
