package contrast

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"
)

// This file recognizes the conditions that set any window apart, and so explain nothing. It looks at how values
// behave, never at what a field is called.

// PublisherPath is the path of the field that names a row's publisher.
const PublisherPath = "$publisher"

// isDecoy reports whether a candidate follows the clock, is an id, or only says who the publisher is.
func (c *comparison) isDecoy(k *candidate) bool {
	switch k.Test {
	case HasType:
		return false
	case Missing:
		return hasSerialName(k.Path)
	case Present:
		return hasSerialName(k.Path) || c.followsPublisher(k)
	case Equal:
		if k.Value != "" && c.isUnique(k.column) {
			return true
		}
	case Above, Below:
	}
	return c.isClock(k.column) || c.followsPublisher(k) || c.wanders(k)
}

// hasSerialName reports whether a path goes through an object whose keys are ids or dates.
func hasSerialName(path string) bool {
	digits := 0
	for _, c := range []byte(path) {
		digits++
		if c < '0' || c > '9' {
			digits = 0
		} else if digits == 4 {
			return true
		}
	}
	return false
}

// valuesIn returns the first value of each of these rows that has one.
func (c *column) valuesIn(rows bitset) (cells []cell) {
	for _, v := range c.cells {
		if v.form != Opaque && rows.has(int(v.row)) && (cells == nil || cells[len(cells)-1].row != v.row) {
			cells = append(cells, v)
		}
	}
	return cells
}

func countValues(cells []cell) map[string]int {
	counts := map[string]int{}
	for _, v := range cells {
		counts[v.value]++
	}
	return counts
}

// isUnique reports whether hardly any value of the baseline comes again, except in retries that follow at once.
func (c *comparison) isUnique(col *column) bool {
	cells, rows := col.valuesIn(c.outside), c.table.rows
	soon := (rows[len(rows)-1].At - rows[0].At) / 200
	first, again := map[string]int64{}, 0
	for _, v := range cells {
		if at, seen := first[v.value]; !seen {
			first[v.value] = rows[v.row].At
		} else if rows[v.row].At-at > soon {
			again++
		}
	}
	return len(first) >= 15 && 20*again < len(first)
}

func (c *comparison) isClock(col *column) bool {
	clock, known := c.clocks[col]
	if !known {
		in, out := col.valuesIn(c.inside), col.valuesIn(c.outside)
		clock = c.tellsTime(in) || c.tellsTime(out) || trends(out, 0.3) || trends(in, 0.7) ||
			((keepsToStretches(out) || (len(countValues(out)) <= 2 && keepsToStretches(in))) && c.ticks(col))
		c.clocks[col] = clock
	}
	return clock
}

// tellsTime reports whether most values are a date or an epoch time near that of their row. A date may change only
// once in a span, and then behaves like a release.
func (c *comparison) tellsTime(cells []cell) bool {
	near, tried := 0, 0
	for i := 0; i < len(cells); i += 1 + len(cells)/32 {
		tried++
		if isNear(cells[i].value, c.table.rows[cells[i].row].At) {
			near++
		}
	}
	return 2*near > tried
}

func isNear(value string, at int64) bool {
	const reach = 40 * day
	for _, layout := range []string{time.DateOnly, "20060102", "2006/01/02", "02.01.2006", "01/02/2006", "02/01/2006", "2006-01"} {
		if t, err := time.Parse(layout, value[:min(len(value), len(layout))]); err == nil && max(t.Unix()-at, at-t.Unix()) < reach {
			return true
		}
	}
	n, err := strconv.ParseFloat(value, 64)
	return err == nil && at > 10*reach && slices.ContainsFunc([]float64{1, 1e3, 1e6, 1e9}, func(unit float64) bool {
		return math.Abs(n/unit-float64(at)) < reach
	})
}

// trends reports whether numbers grow or shrink with time, by their rank correlation. Two or three values in a row are
// releases rather than a counter.
func trends(cells []cell, least float64) bool {
	var numbers []float64
	for i := range cells {
		if n, ok := cells[i].number(); ok {
			numbers = append(numbers, n)
		}
	}
	sorted := slices.Sorted(slices.Values(numbers))
	if len(slices.Compact(slices.Clone(sorted))) <= 3 {
		return false
	}
	n := float64(len(numbers))
	var product, squares float64
	for i, x := range numbers {
		first, _ := slices.BinarySearch(sorted, x)
		end, _ := slices.BinarySearch(sorted, math.Nextafter(x, math.Inf(1)))
		rank := float64(first+end-1)/2 - (n-1)/2
		product, squares = product+rank*(float64(i)-(n-1)/2), squares+rank*rank
	}
	correlation := math.Abs(product) / math.Sqrt(squares*n*(n*n-1)/12)
	return (correlation > least && correlation*math.Sqrt(n) > 3) || (correlation > 0.9 && n >= 6)
}

// keepsToStretches reports whether neighbours in time have the same value far more often than chance allows.
func keepsToStretches(cells []cell) bool {
	var chance, same float64
	for _, n := range slices.Sorted(maps.Values(countValues(cells))) {
		chance += float64(n) * float64(n-1) / float64(len(cells)*max(len(cells)-1, 1))
	}
	for i := 1; i < len(cells); i++ {
		if cells[i].value == cells[i-1].value {
			same++
		}
	}
	return len(cells) >= 10 && chance < 0.99 && same/float64(len(cells)-1)-chance > 0.6*(1-chance)
}

// ticks tells the stretches of a clock from those of releases, which are few and of irregular length.
func (c *comparison) ticks(col *column) bool {
	const mostReleases = 8
	first := map[string]int64{}
	for _, v := range col.valuesIn(c.table.all()) {
		if _, seen := first[v.value]; !seen {
			first[v.value] = c.table.rows[v.row].At
		}
	}
	if len(first) < 3 || len(first) > mostReleases {
		return len(first) > mostReleases
	}
	starts := slices.Sorted(maps.Values(first))[1:] // the first stretch began before the span
	var lengths []float64
	for i := 1; i < len(starts); i++ {
		lengths = append(lengths, float64(starts[i]-starts[i-1]))
	}
	if len(lengths) == 1 {
		return slices.ContainsFunc([]float64{hour, day, week}, func(unit float64) bool { return math.Abs(lengths[0]/unit-1) < 0.1 })
	}
	return slices.Max(lengths) <= 1.5*slices.Min(lengths)
}

// wanders reports whether the candidate's share varies by itself, as a mix of regions does over a day, and the
// window is within that. A few unusual stretches do not count: they may be the same incident at another time.
func (c *comparison) wanders(k *candidate) bool {
	const stretches, fewestRows = 24, 5
	rows := c.table.rows
	from, length := rows[0].At, rows[len(rows)-1].At-rows[0].At+1
	// Stretches of a day's hours are for long spans, in which a stretch of the span would average the day out.
	for _, stretchOf := range []func(at int64) int{
		func(at int64) int { return int((at - from) * stretches / length) },
		func(at int64) int { return modulo(at, day) / (2 * hour) },
	} {
		var parts [stretches]Shares
		for i := range rows {
			p := &parts[stretchOf(rows[i].At)]
			if c.outside.has(i) && k.rows.has(i) {
				p.In, p.InTotal = p.In+1, p.InTotal+1
			} else if c.outside.has(i) {
				p.InTotal++
			}
		}
		if withinOwnRange(slices.DeleteFunc(parts[:], func(p Shares) bool { return p.InTotal < fewestRows }), k.shares) {
			return true
		}
	}
	return false
}

func withinOwnRange(parts []Shares, of Shares) bool {
	if len(parts) < 6 {
		return false
	}
	slices.SortFunc(parts, func(a, b Shares) int { return cmp.Compare(a.inside(), b.inside()) })
	low, high := parts[len(parts)/6].inside(), parts[len(parts)-1-len(parts)/6].inside()
	p := of.outside()
	byChance := 2 * math.Sqrt(p*(1-p)*float64(len(parts))/of.OutTotal)
	return high-low > 1.7*byChance && of.inside() < min(high+(high-low)/2, (1+high)/2)
}

// followsPublisher reports whether each of a few publishers has the candidate always or never.
func (c *comparison) followsPublisher(k *candidate) bool {
	const mostPublishers = 12 // more are instances, whose names change with a release
	publishers := c.table.column(PublisherPath)
	if publishers == nil || publishers == k.column {
		return false
	}
	by, named := map[string]Shares{}, 0.0
	for _, v := range publishers.cells {
		s := by[v.value]
		s.InTotal++
		if k.rows.has(int(v.row)) {
			s.In, named = s.In+1, named+1
		}
		by[v.value] = s
	}
	for _, s := range by {
		if share := s.inside(); share > 0.02 && share < 0.98 {
			return false
		}
	}
	return len(by) > 1 && len(by) <= mostPublishers && named >= 0.98*k.rows.count()
}
