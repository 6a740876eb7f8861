package contrast

import (
	"math"
	"slices"
)

// Temperatures, prices and departure times drift: a message resembles the one before it. Twenty messages that failed
// in one outage are then all "colder than usual", yet they are one observation and not twenty. This file measures for
// how long a field remembers its value, and counts the rows of one side within that time as one.

const (
	// Rows count as independent once they differ by independentAt of what any two rows do.
	independentAt = 0.75
	// driftDeviations is by how many standard errors neighbours must be more alike than any two rows.
	driftDeviations = 2.2
)

// observation is a value of a column at a time. Numbers are ranks, and other values arbitrary codes.
type observation struct{ at, value float64 }

// memoryOf returns the seconds after which a series no longer resembles itself, or 0 if neighbours do not.
func memoryOf(series []observation, ordered bool) float64 {
	const probes = 16 // distances that stand for any two rows

	n := len(series)
	distance := func(lag, pairs int) (mean float64) {
		for i := range pairs {
			d := math.Abs(series[i].value - series[(i+lag)%n].value)
			if !ordered {
				d = min(d, 1)
			}
			mean += d / float64(pairs)
		}
		return mean
	}

	var usual float64
	for i := range probes {
		usual += distance(1+(2*i+1)*(n-1)/(2*probes), n) / probes
	}
	if usual == 0 || distance(1, n-1) >= usual*min(independentAt, 1-driftDeviations/math.Sqrt(float64(n))) {
		return 0
	}

	lag := 2
	for 2*lag < n && distance(lag, n-lag) < independentAt*usual {
		lag += lag / 2
	}

	gaps := make([]float64, n-lag)
	for i := range gaps {
		gaps[i] = series[i+lag].at - series[i].at
	}
	slices.Sort(gaps)
	return gaps[len(gaps)/2]
}

// times returns the time of each row. The rows of one second are spread over it, since much traffic is that fast.
func (c *comparison) times() []float64 {
	rows := c.table.rows
	for len(c.spread) < len(rows) {
		first := len(c.spread)
		end := first
		for end < len(rows) && rows[end].At == rows[first].At {
			end++
		}

		for i := range end - first {
			c.spread = append(c.spread, float64(rows[first].At-rows[0].At)+float64(i)/float64(end-first))
		}
	}
	return c.spread
}

func (c *comparison) memoryOfValues(col *column, side bitset) float64 {
	cells := col.valuesIn(side)
	numbers := numbersOf(cells)
	ordered := len(numbers) == len(cells)
	ranks := ranksOf(numbers)

	codes := map[string]float64{}
	series := make([]observation, len(cells))
	for i, v := range cells {
		if _, seen := codes[v.value]; !seen {
			codes[v.value] = float64(i)
		}

		series[i] = observation{c.times()[v.row], codes[v.value]}
		if ordered {
			series[i].value = ranks[i]
		}
	}
	return memoryOf(series, ordered)
}

// memory returns for how long a candidate's column remembers what the candidate tests.
func (c *comparison) memory(k *candidate) float64 {
	var series []observation
	for row, at := range c.times() {
		if c.outside.has(row) && k.rows.has(row) {
			series = append(series, observation{at, 1})
		} else if c.outside.has(row) {
			series = append(series, observation{at, 0})
		}
	}

	memory := memoryOf(series, false)
	if k.Test.isStructural() {
		return memory
	}
	return max(memory, c.memoryOfValues(k.column, c.outside), c.memoryOfValues(k.column, c.inside))
}

// independentShares counts episodes instead of rows. An episode is rows of one side that follow each other within
// the candidate's memory. Failures that alternate with healthy rows thus keep their weight.
func (c *comparison) independentShares(k *candidate) Shares {
	memory := c.memory(k)
	if memory == 0 {
		return k.shares
	}

	var total Shares
	var began, rows, with float64
	var inside bool
	finish := func() {
		if rows > 0 && inside {
			total.In += with / rows
			total.InTotal++
		} else if rows > 0 {
			total.Out += with / rows
			total.OutTotal++
		}
		rows, with = 0, 0
	}

	known := c.table.known(k.column)
	for row, at := range c.times() {
		if !known.has(row) || (!c.inside.has(row) && !c.outside.has(row)) {
			continue
		}
		if rows == 0 || inside != c.inside.has(row) || at-began >= memory {
			finish()
			began = at
			inside = c.inside.has(row)
		}

		rows++
		if k.rows.has(row) {
			with++
		}
	}

	finish()
	return total
}

// onlyDrifts reports whether a candidate owes its evidence to counting episodes many times. A column with few values
// is exempt, since a release is one episode too. So is a column that does not drift as a whole, if the rows span
// enough days for wanders to tell the condition from the time of day.
func (c *comparison) onlyDrifts(k *candidate) bool {
	const showsEveryHour = 2 * day

	if k.Test.isStructural() || len(countValues(k.column.valuesIn(c.table.all()))) <= mostReleases || c.memory(k) == 0 {
		return false
	}

	drifts := c.memoryOfValues(k.column, c.outside) > 0 || c.memoryOfValues(k.column, c.inside) > 0
	if !drifts && slices.Max(c.times()) >= showsEveryHour && k.shares.inside() >= liftOfPlain*k.shares.outside() {
		return false
	}
	return c.independentShares(k).evidence() < requiredEvidence(c.tests, chanceOfFinding)
}

// numbersOf includes texts of digits, since counters are often sent as those.
func numbersOf(cells []cell) (numbers []float64) {
	for _, v := range cells {
		if v.form == Text && v.characters() == 1<<digitBit {
			v.form = Number
		}
		if n, ok := v.number(); ok {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// ranksOf gives equal numbers the mean of their ranks, which begin at 0.
func ranksOf(numbers []float64) []float64 {
	sorted := slices.Sorted(slices.Values(numbers))
	ranks := make([]float64, len(numbers))
	for i, x := range numbers {
		first, _ := slices.BinarySearch(sorted, x)
		end, _ := slices.BinarySearch(sorted, math.Nextafter(x, math.Inf(1)))
		ranks[i] = float64(first+end-1) / 2
	}
	return ranks
}
