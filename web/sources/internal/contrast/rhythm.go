package contrast

import "math"

const (
	minute = 60
	hour   = 60 * minute
	day    = 24 * hour
	week   = 7 * day
)

// rhythm is how the ordinary rate may vary without that being a rise. Time is divided into slots that recur, and
// each slot has a level.
//
// With two days or more, the levels are free, so that a nightly batch is ordinary. With less, no slot is seen often
// enough, and the levels must follow one of a few smooth curves.
type rhythm struct {
	slots  int
	slotOf func(at int64) int
	curves []curve // nil: the levels are free
}

// curve has a level and its logarithm for each half hour of the day.
type curve struct{ level, log [48]float64 }

func rhythmFor(span Span, curves []curve) rhythm {
	const (
		showsWeekdays = 3 * week
		showsWeekends = 9 * day
		showsHours    = 2*day - hour
	)

	switch length := span.length(); {
	case length >= showsWeekdays:
		return rhythm{slots: 7 * 24, slotOf: func(at int64) int { return modulo(at, week) / hour }}
	case length >= showsWeekends:
		return rhythm{slots: 2 * 24, slotOf: func(at int64) int {
			const saturday = 2 // 1970 began on a Thursday
			if weekday := modulo(at, week) / day; weekday == saturday || weekday == saturday+1 {
				return 24 + modulo(at, day)/hour
			}
			return modulo(at, day) / hour
		}}
	case length >= showsHours:
		return rhythm{slots: 24, slotOf: func(at int64) int { return modulo(at, day) / hour }}
	case length < hour:
		return rhythm{slots: 1, slotOf: func(int64) int { return 0 }}
	}
	return rhythm{slots: 48, slotOf: func(at int64) int { return modulo(at, day) / (hour / 2) }, curves: curves}
}

func modulo(at, period int64) int { return int((at%period + period) % period) }

// dailyCurves returns a flat curve, and curves with one peak at each hour and of several heights.
func dailyCurves() []curve {
	var all []curve
	add := func(level func(phase float64) float64, peak int) {
		var c curve
		for slot := range c.level {
			c.level[slot] = level(math.Cos(2 * math.Pi * float64(slot-2*peak) / float64(len(c.level))))
			c.log[slot] = math.Log(c.level[slot])
		}
		all = append(all, c)
	}
	add(func(float64) float64 { return 1 }, 0)
	for peak := range 24 {
		for _, swing := range []float64{0.2, 0.4, 0.6, 0.75, 0.9} {
			add(func(phase float64) float64 { return 1 + swing*phase }, peak)
		}
		for _, swing := range []float64{0.7, 1.1, 1.5} {
			add(func(phase float64) float64 { return math.Exp(swing * phase) }, peak)
		}
	}
	return all
}

// slotTotals is what a slot has: its failures, and its seconds inside and outside a window.
type slotTotals struct{ failures, inside, outside float64 }

// model is a rate for each slot, which is multiplied by factor inside the window.
type model struct {
	window        Span
	rates         []float64 // failures a second
	factor        float64
	logLikelihood float64
}

// fit returns the most likely model. inside is the number of failures in the window.
func (r *rhythm) fit(slots []slotTotals, inside float64) model {
	if r.curves != nil {
		return r.fitCurve(slots, inside)
	}
	m := model{rates: make([]float64, len(slots)), factor: 1}
	const rounds = 40 // the levels and the factor are improved in turn
	for range rounds {
		var expected float64
		for i, s := range slots {
			m.rates[i] = s.failures / max(s.outside+m.factor*s.inside, 1e-9)
			expected += m.rates[i] * s.inside
		}
		if expected == 0 {
			break
		}
		m.factor = inside / expected
	}
	m.logLikelihood = inside * math.Log(max(m.factor, 1e-12))
	for i, s := range slots {
		m.logLikelihood += s.failures * math.Log(max(m.rates[i], 1e-300))
	}
	return m
}

func (r *rhythm) fitCurve(slots []slotTotals, inside float64) model {
	best, scale := model{logLikelihood: math.Inf(-1)}, 0.0
	chosen := &r.curves[0]
	for i := range r.curves {
		c := &r.curves[i]
		var sum slotTotals
		var logLikelihood float64
		for slot, s := range slots {
			sum.failures += s.failures
			sum.inside += c.level[slot] * s.inside
			sum.outside += c.level[slot] * s.outside
			logLikelihood += s.failures * c.log[slot]
		}
		outside := sum.failures - inside
		logLikelihood += xLogRatio(inside, sum.inside) + xLogRatio(outside, sum.outside)
		if logLikelihood > best.logLikelihood {
			chosen, scale = c, max(outside, 0.5)/max(sum.outside, 1e-9)
			best = model{logLikelihood: logLikelihood, factor: inside / max(scale*sum.inside, 1e-12)}
		}
	}
	for _, level := range chosen.level {
		best.rates = append(best.rates, scale*level)
	}
	return best
}
