package contrast

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
)

// Test is what a Condition asks of a field. Of conditions that select the same rows, the first here says most.
type Test uint8

// The tests.
const (
	HasType Test = iota
	Missing
	Present
	Equal
	Above
	Below
)

// Condition is a test of the fields with one path. It holds if any of them passes.
type Condition struct {
	Path    string
	Section Section
	Test    Test
	// Type is that of HasType and Equal. For HasType, Was is the usual type in the baseline, or 0.
	Type, Was uint8
	// Value is that of Equal, or the limit of Above and Below, which is excluded.
	Value string
}

// selects returns the rows that meet a condition on the column c.
func (t *table) selects(c *column, cond Condition) bitset {
	set := newBitset(len(t.rows))
	limit, _ := strconv.ParseFloat(cond.Value, 64)
	for i := range c.cells {
		v, passes := &c.cells[i], true
		switch cond.Test {
		case HasType:
			passes = v.typeCode == cond.Type
		case Equal:
			passes = v.form != Opaque && v.value == cond.Value
		case Above, Below:
			n, ok := v.number()
			passes = ok && ((cond.Test == Above && n > limit) || (cond.Test == Below && n < limit))
		case Missing, Present:
		}
		if passes {
			set.add(int(v.row))
		}
	}
	if cond.Test == Missing {
		return t.where(func(row int) bool { return !set.has(row) && !t.rows[row].Partial[c.section] })
	}
	return set
}

// conditionsOn returns the conditions that at least so many rows of inside may meet, and how many tests that took.
func conditionsOn(c *column, inside, outside bitset, support int) (found []Condition, tests int) {
	of := func(test Test) Condition { return Condition{Path: c.path, Section: c.section, Test: test} }
	type tally struct {
		rows     int
		typeCode uint8
	}
	types := map[uint8]int{}
	usualTypes := map[uint8]int{}
	values := map[string]tally{}
	for _, v := range c.cells {
		switch {
		case outside.has(int(v.row)):
			usualTypes[v.typeCode]++
		case inside.has(int(v.row)):
			types[v.typeCode]++
			if v.form != Opaque {
				values[v.value] = tally{values[v.value].rows + 1, v.typeCode}
			}
		}
	}
	found = append(found, of(Missing), of(Present))
	for _, code := range slices.Sorted(maps.Keys(types)) {
		typed := of(HasType)
		if typed.Type, typed.Was = code, usualType(usualTypes, code); types[code] >= support && code != 0 && typed.Was != 0 {
			found = append(found, typed)
		}
	}
	tests = len(found) + min(len(values), 20)
	maps.DeleteFunc(values, func(_ string, t tally) bool { return t.rows < support })
	for _, value := range slices.Sorted(maps.Keys(values)) {
		equal := of(Equal)
		equal.Value, equal.Type = value, values[value].typeCode
		found = append(found, equal)
	}
	for test, limit := range bestLimits(c, inside, outside) {
		if limit != "" {
			beyond := of([]Test{Above, Below}[test])
			beyond.Value = limit
			const testsOfALimit = 10 // neighbouring limits select almost the same rows
			found, tests = append(found, beyond), tests+testsOfALimit
		}
	}
	return found, tests
}

// usualType returns the most frequent type but one, or 0.
func usualType(counts map[uint8]int, but uint8) (usual uint8) {
	most := 0
	for code, n := range counts {
		if code != but && (n > most || (n == most && code < usual)) {
			usual, most = code, n
		}
	}
	return usual
}

// bestLimits returns the limits above and below which inside stands out most, or "".
func bestLimits(c *column, inside, outside bitset) (limits [2]string) {
	type sample struct {
		n      float64
		inside bool
	}
	var samples []sample
	var all Shares
	for i := range c.cells {
		v := &c.cells[i]
		if n, ok := v.number(); ok && inside.has(int(v.row)) {
			samples, all.InTotal = append(samples, sample{n, true}), all.InTotal+1
		} else if ok && outside.has(int(v.row)) {
			samples, all.OutTotal = append(samples, sample{n, false}), all.OutTotal+1
		}
	}
	slices.SortFunc(samples, func(a, b sample) int { return cmp.Compare(a.n, b.n) })
	var most [2]float64
	var at [2]int
	below := all
	for i := 0; i+1 < len(samples); i++ {
		if samples[i].inside {
			below.In++
		} else {
			below.Out++
		}
		if samples[i].n == samples[i+1].n {
			continue
		}
		g := below.evidence()
		for side, g := range []float64{-g, g} {
			if g > most[side] {
				most[side], at[side] = g, i
			}
		}
	}
	if most[0] > 0 {
		limits[0] = roundBetween(samples[at[0]].n, samples[at[0]+1].n, 1)
	}
	if most[1] > 0 {
		limits[1] = roundBetween(-samples[at[1]+1].n, -samples[at[1]].n, -1)
	}
	return limits
}

// roundBetween returns sign times the roundest number that is at least low and less than high.
func roundBetween(low, high, sign float64) string {
	n := low
	for exponent := 18; exponent >= -9; exponent-- {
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
