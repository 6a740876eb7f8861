package contrast

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file recognizes the conditions that set any window apart, and so explain nothing. It looks at how values
// behave, never at what a field is called.

// The rank correlations with time that make a number a clock.
const (
	trendInBaseline = 0.3
	trendInWindow   = 0.7
	trendOfCounter  = 0.9
)

// mostReleases is how many values a field may take one after another without being a clock.
const mostReleases = 8

// isArbitrary reports whether a candidate is about an id, a date or a counter, or only says who the publisher is.
func (c *comparison) isArbitrary(k *candidate) bool {
	switch {
	case k.Test == HasType || k.Path == MalformedPath:
		return false
	case k.Test.isStructural():
		return hasSerialName(k.Path) || (k.Test == Present && c.followsPublisher(k))
	case k.Test == Equal && (k.Value == "" || k.Value == "0"): // a blank is no id and no date
		return c.followsPublisher(k)
	case (k.Test == Equal || k.Test == OneOf) && c.isUnique(k.column):
		return true
	case k.Test >= Contains && c.tellsTime(k.column.valuesIn(c.outside)): // a date in another format
		return false
	}

	out := k.column.valuesIn(c.outside)
	return c.tellsTime(out) || c.isPartOfDate(k.column) || trends(out, trendOfCounter) || c.followsPublisher(k)
}

// isDecoy is isArbitrary for two sides that are stretches of time, which anything that changes by itself sets apart.
func (c *comparison) isDecoy(k *candidate) bool {
	return c.isArbitrary(k) || (!k.Test.isStructural() && (c.isClock(k.column) || c.wanders(k) || c.isClump(k)))
}

// isClump reports whether a set of values was seen only briefly, as when a few clients retry at the same time.
func (c *comparison) isClump(k *candidate) bool {
	const brief = 0.02 // of the time of all rows

	if k.Test != OneOf {
		return false
	}
	points := c.table.points(k.rows.and(c.inside))
	return float64(points[len(points)-1].At-points[0].At) < brief*slices.Max(c.times())
}

// isPartOfDate reports whether a column is the year, the month or the day of its rows, in some time zone.
func (c *comparison) isPartOfDate(col *column) bool {
	const westmost, eastmost = -12 * hour, 14 * hour

	in, out := col.valuesIn(c.inside), col.valuesIn(c.outside)
	month := func(t time.Time) int { return int(t.Month()) }
	for _, part := range []func(time.Time) int{time.Time.Year, month, time.Time.Day} {
		for zone := int64(westmost); zone <= eastmost; zone += hour {
			if c.spells(in, part, zone) && c.spells(out, part, zone) {
				return true
			}
		}
	}
	return false
}

// spells reports whether nearly all cells are a part of the date of their row.
func (c *comparison) spells(cells []cell, part func(time.Time) int, zone int64) bool {
	misses := 0.0
	for _, v := range cells {
		if strings.TrimPrefix(v.value, "0") != strconv.Itoa(part(time.Unix(c.table.rows[v.row].At+zone, 0).UTC())) {
			misses++
		}
		if misses > (1-nearlyAll)*float64(len(cells)) {
			return false
		}
	}
	return len(cells) > 0
}

// hasSerialName reports whether a path goes through an object whose keys are ids or dates.
func hasSerialName(path string) bool {
	const serialDigits = 4

	digits := 0
	for _, c := range []byte(path) {
		digits++
		if c < '0' || c > '9' {
			digits = 0
		} else if digits == serialDigits {
			return true
		}
	}
	return false
}

// valuesIn returns the first value of each of these rows that has one.
func (c *column) valuesIn(rows bitset) (cells []cell) {
	for _, v := range c.cells {
		if v.hasValue() && rows.has(int(v.row)) && (cells == nil || cells[len(cells)-1].row != v.row) {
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
	const (
		retryParts   = 200 // a retry follows within this part of the span
		fewestIDs    = 15
		idsPerRepeat = 20
	)

	cells, rows := col.valuesIn(c.outside), c.table.rows
	timeOf := func(v cell) float64 { return float64(rows[v.row].At) }
	span := float64(rows[len(rows)-1].At - rows[0].At)
	if c.live != nil && len(cells) > 0 { // a whole copy is only a moment beside the age of the failures
		timeOf = func(v cell) float64 { return c.times()[v.row] }
		span = timeOf(cells[len(cells)-1]) - timeOf(cells[0])
	}

	first, again := map[string]float64{}, 0
	for _, v := range cells {
		if at, seen := first[v.value]; !seen {
			first[v.value] = timeOf(v)
		} else if timeOf(v)-at > span/retryParts {
			again++
		}
	}
	return len(first) >= fewestIDs && idsPerRepeat*again < len(first)
}

func (c *comparison) isClock(col *column) bool {
	const tooFewToTell = 2 // values

	clock, known := c.clocks[col]
	if !known {
		in, out := col.valuesIn(c.inside), col.valuesIn(c.outside)
		clock = c.tellsTime(in) || c.tellsTime(out) || c.isPartOfDate(col) || trends(out, trendInBaseline) || trends(in, trendInWindow) ||
			((keepsToStretches(out) || (len(countValues(out)) <= tooFewToTell && keepsToStretches(in))) && c.ticks(col))
		c.clocks[col] = clock
	}
	return clock
}

// tellsTime reports whether most values are a date or an epoch time near that of their row. A date may change only
// once in a span, and then behaves like a release.
func (c *comparison) tellsTime(cells []cell) bool {
	const probes = 32

	near, tried := 0, 0
	for i := 0; i < len(cells); i += 1 + len(cells)/probes {
		tried++
		if IsNear(cells[i].value, c.table.rows[cells[i].row].At) {
			near++
		}
	}
	return 2*near > tried
}

// IsNear reports whether a value is a date or an epoch time within some weeks of at, in seconds since 1970.
func IsNear(value string, at int64) bool {
	const earliest = 10 * nearTime // a smaller time is a position

	if IsNearDate(value, at) {
		return true
	}
	n, err := strconv.ParseFloat(value, 64)
	return err == nil && at > earliest && slices.ContainsFunc([]float64{1, 1e3, 1e6, 1e9}, func(unit float64) bool {
		return math.Abs(n/unit-float64(at)) < nearTime
	})
}

const nearTime = 40 * day

// IsNearDate is IsNear for a value that begins with a date.
func IsNearDate(value string, at int64) bool {
	for _, layout := range []string{time.DateOnly, "20060102", "2006/01/02", "02.01.2006", "01/02/2006", "02/01/2006", "2006-01"} {
		if t, err := time.Parse(layout, value[:min(len(value), len(layout))]); err == nil && max(t.Unix()-at, at-t.Unix()) < nearTime {
			return true
		}
	}
	return false
}

// trends reports whether numbers grow or shrink with time, by their rank correlation. Two or three values in a row are
// releases rather than a counter.
func trends(cells []cell, least float64) bool {
	const (
		fewestSteps     = 4
		deviations      = 3 // by which the correlation must differ from none
		fewestOfCounter = 6
	)

	ranks := ranksOf(numbersOf(cells))
	if len(slices.Compact(slices.Sorted(slices.Values(ranks)))) < fewestSteps {
		return false
	}

	n := float64(len(ranks))
	mean := (n - 1) / 2
	var product, ofRanks, ofPositions float64
	for i, rank := range ranks {
		position := float64(i) - mean
		product += (rank - mean) * position
		ofRanks += (rank - mean) * (rank - mean)
		ofPositions += position * position
	}

	correlation := math.Abs(product) / math.Sqrt(ofRanks*ofPositions)
	return (correlation > least && correlation*math.Sqrt(n) > deviations) || (correlation > trendOfCounter && n >= fewestOfCounter)
}

// keepsToStretches reports whether neighbours in time have the same value far more often than chance allows.
func keepsToStretches(cells []cell) bool {
	const (
		constant       = 0.99 // the chance of equal neighbours in a column with about one value
		leastAgreement = 0.6  // Cohen's kappa
	)

	var chance, same float64
	for _, n := range slices.Sorted(maps.Values(countValues(cells))) {
		chance += float64(n) * float64(n-1) / float64(len(cells)*max(len(cells)-1, 1))
	}
	for i := 1; i < len(cells); i++ {
		if cells[i].value == cells[i-1].value {
			same++
		}
	}
	return len(cells) >= FewestBaselineRows && chance < constant && same/float64(len(cells)-1)-chance > leastAgreement*(1-chance)
}

// ticks tells the stretches of a clock from those of releases, which are few and of irregular length.
func (c *comparison) ticks(col *column) bool {
	const (
		fewestTicks = 3
		tolerance   = 0.1 // of an hour, a day or a week
		regular     = 1.5 // the longest stretch over the shortest
	)

	first := map[string]int64{}
	for _, v := range col.valuesIn(c.table.all()) {
		if _, seen := first[v.value]; !seen {
			first[v.value] = c.table.rows[v.row].At
		}
	}
	if len(first) < fewestTicks || len(first) > mostReleases {
		return len(first) > mostReleases
	}
	starts := slices.Sorted(maps.Values(first))[1:] // the first stretch began before the span
	var lengths []float64
	for i := 1; i < len(starts); i++ {
		lengths = append(lengths, float64(starts[i]-starts[i-1]))
	}
	if len(lengths) == 1 {
		return slices.ContainsFunc([]float64{hour, day, week}, func(unit float64) bool { return math.Abs(lengths[0]/unit-1) < tolerance })
	}
	return slices.Max(lengths) <= regular*slices.Min(lengths)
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
	const (
		trimmedParts = 6 // this part of the stretches is left out at each end
		beyondChance = 1.7
	)

	if len(parts) < trimmedParts {
		return false
	}
	slices.SortFunc(parts, func(a, b Shares) int { return cmp.Compare(a.inside(), b.inside()) })
	low, high := parts[len(parts)/trimmedParts].inside(), parts[len(parts)-1-len(parts)/trimmedParts].inside()
	p := of.outside()
	byChance := 2 * math.Sqrt(p*(1-p)*float64(len(parts))/of.OutTotal)
	return high-low > beyondChance*byChance && of.inside() < min(high+(high-low)/2, (1+high)/2)
}

// followsPublisher reports whether each of a few publishers has the candidate always or never. After a restart
// that is true of whatever sets the failures apart.
func (c *comparison) followsPublisher(k *candidate) bool {
	const always = 0.98

	const mostPublishers = 12 // more are instances, whose names change with a release
	publishers := c.table.column(PublisherPath)
	if publishers == nil || publishers == k.column || (c.live != nil && c.live.newPublisher) {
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
		if share := s.inside(); share > 1-always && share < always {
			return false
		}
	}
	return len(by) > 1 && len(by) <= mostPublishers && named >= always*k.rows.count()
}
