package contrast

import (
	"math"
	"slices"
)

// boundary is a row at which a window may begin or end, with the totals of what is before it.
type boundary struct {
	at int64
	// with counts the rows that have the condition. observed and expected are failures, the latter without a rise.
	with, observed, expected float64
}

// redate moves the ends of a rise to where both the share of a condition and the rate change. The share has no daily
// rhythm, and the rate is the better clue where the past has few rows.
func redate(t *table, among, with bitset, total *series, rise Rise) Span {
	m := total.fit(rise.Span)
	var bounds []boundary
	next := boundary{at: total.span.From}
	advance := func(to int64) {
		step := Span{next.at, to}
		next.at = to
		next.observed = next.observed + total.failuresIn(step)
		next.expected = next.expected + total.expectedIn(&m, step)
		bounds = append(bounds, next)
	}
	for i := range t.rows {
		if among.has(i) && total.span.Contains(t.rows[i].At) {
			advance(t.rows[i].At)
			if with.has(i) {
				next.with++
			}
		}
	}
	advance(total.span.To)
	n := len(bounds) - 1
	if n < 2 {
		return rise.Span
	}
	evidence := func(from, to int) float64 {
		a := bounds[from]
		b := bounds[to]
		all := bounds[n]
		in, rows := b.with-a.with, float64(to-from)
		return Shares{in, rows, all.with - in, float64(n) - rows}.evidence() +
			2*gain(b.observed-a.observed, b.expected-a.expected, all.observed, all.expected)/rise.dispersion
	}
	to, _ := slices.BinarySearchFunc(bounds[:n], rise.To, func(b boundary, at int64) int { return int(b.at - at) })
	from := argMax(0, max(to-1, 0), func(i int) float64 { return evidence(i, to) })
	to = argMax(from+1, n, func(i int) float64 { return evidence(from, i) })
	from = argMax(0, to-1, func(i int) float64 { return evidence(i, to) })
	step := argMax(0, n-1, func(i int) float64 { return evidence(i, n) })
	if evidence(from, to) < evidence(step, n)+2*burstPenalty {
		return Span{bounds[step].at, total.span.To}
	}
	return Span{bounds[from].at, bounds[to-1].at + 1}
}

func argMax(first, last int, of func(i int) float64) (index int) {
	most := math.Inf(-1)
	for i := first; i <= last; i++ {
		if value := of(i); value > most {
			index, most = i, value
		}
	}
	return index
}
