package contrast

import (
	"cmp"
	"math"
	"slices"
	"strconv"
)

// bestLimit returns the limit beyond which the rows of inside stand out most, or "". sign is 1 for the values above
// it, and -1 for those below.
func (c *comparison) bestLimit(col *column, measure func(*cell) (float64, bool), sign float64) string {
	type extreme struct {
		n   float64
		row int
	}

	var rows []extreme
	var beyond Shares
	for i := range col.cells {
		row := int(col.cells[i].row)
		switch n, ok := measure(&col.cells[i]); {
		case !ok:
		case len(rows) > 0 && rows[len(rows)-1].row == row:
			rows[len(rows)-1].n = max(rows[len(rows)-1].n, sign*n)
		case c.inside.has(row):
			rows = append(rows, extreme{sign * n, row})
			beyond.InTotal++
		case c.outside.has(row):
			rows = append(rows, extreme{sign * n, row})
			beyond.OutTotal++
		}
	}
	slices.SortFunc(rows, func(a, b extreme) int { return cmp.Compare(b.n, a.n) })

	var most float64
	var at int
	for i := 0; i+1 < len(rows); i++ {
		if c.inside.has(rows[i].row) {
			beyond.In++
		} else {
			beyond.Out++
		}
		if rows[i].n == rows[i+1].n || beyond.Difference() <= 0 {
			continue
		}

		if g := beyond.evidence(); g > most {
			most = g
			at = i
		}
	}

	if most == 0 {
		return ""
	}
	return roundBetween(rows[at+1].n, rows[at].n, sign)
}

// roundBetween returns sign times the roundest number that is at least low and less than high.
func roundBetween(low, high, sign float64) string {
	const largestExponent, smallestExponent = 18, -9

	n := low
	for exponent := largestExponent; exponent >= smallestExponent; exponent-- {
		unit := math.Pow10(exponent)
		round := math.Ceil(low/unit) * unit
		if exponent < 0 { // 3/10 is closer to 0.3 than 3×0.1 is
			round = math.Ceil(low*math.Pow10(-exponent)) / math.Pow10(-exponent)
		}
		if round >= low && round < high {
			n = round
			break
		}
	}
	if n == 0 {
		return "0"
	}
	return strconv.FormatFloat(sign*n, 'f', -1, 64)
}
