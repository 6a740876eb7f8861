package contrast

import (
	"math"
	"slices"
)

// Rise is a time in which failures were more frequent than usual.
type Rise struct {
	Span
	// Open is set if it lasts to the end of what was observed.
	Open bool
	// Factor is the rate in it over the usual rate.
	Factor float64

	// score is the likelihood ratio statistic over the dispersion. A burst pays burstPenalty for its end.
	score, dispersion float64
}

// A score is about the square of a number of standard deviations. The limits are far above the textbook's, because
// the window is the best of thousands.
const (
	// hintScore is enough to look for a condition, which may then confirm the rise.
	hintScore = 3
	// certainScore, with certainFactor and certainExcess, is enough without a condition.
	certainScore  = 19
	certainFactor = 1.35
	certainExcess = 18 // failures; a few clients that retry make fewer
	burstPenalty  = 8
	// plainFactor is enough in a window that was chosen by other means.
	plainFactor = 1.25
	// The end of a burst is tried in steps of this part of its length.
	endSteps = 16

	// A shorter span is the time that a script needs to fill a queue.
	shortestSpan = 30
	fewestPoints = 12
)

func (s *series) certain(r *Rise) bool {
	excess := s.failuresIn(r.Span) * (1 - 1/max(r.Factor, 1))
	return r.score >= certainScore && r.Factor >= certainFactor && excess >= certainExcess*s.grain
}

// FindRise returns the rise in a histogram, if there certainly is one. bars has the start and the count of each bar
// that is not empty, in order.
func FindRise(bars []Point, width int64) (Rise, bool) {
	if len(bars) == 0 {
		return Rise{}, false
	}
	span := Span{bars[0].At, bars[len(bars)-1].At + width}
	s := newBinnedSeries(bars, span, max(width, binWidth(span)), dailyCurves())
	s.exact, s.grain = true, 1
	r, ok := s.findRise()
	return r, ok && s.certain(&r)
}

// findRise returns the most likely rise, if there is a hint of one. It may leave out bins of s.
func (s *series) findRise() (Rise, bool) {
	const attempts = 4
	for range attempts {
		if s.span.length() < shortestSpan || len(s.points) < fewestPoints {
			break
		}
		m, r := s.bestWindow()
		if r.score < hintScore || r.Factor <= 1 {
			break
		}
		if days := s.recurrences(&m); days != nil {
			s.leaveOut(days...)
		} else if !s.aboveItsPast(&m, r.dispersion) {
			s.leaveOut(Span{s.span.From, r.To}) // the rate fell; a rise may still come after that
		} else {
			return r, true
		}
	}
	return Rise{}, false
}

// bestWindow returns the best step, or the best burst if that is clearly better.
func (s *series) bestWindow() (model, Rise) {
	steady := s.fit(Span{})
	step, burst := s.search(&steady, true), s.search(&steady, false)
	if goesOn := s.fit(Span{burst.window.From, s.span.To}); goesOn.factor > 1 && goesOn.logLikelihood > step.logLikelihood {
		step = goesOn
	}
	dispersion := min(s.dispersion(&step), s.dispersion(&burst))
	best, open := burst, 2*(burst.logLikelihood-step.logLikelihood) <= burstPenalty*dispersion
	if open {
		best = step
	}
	r := s.riseOf(&best, &steady)
	if !open {
		r.score -= burstPenalty
	}
	return best, r
}

// search starts from a flat baseline and from the steady one. The steady rhythm has absorbed a part of the rise, so
// each result is searched again with the rhythm that goes with it.
func (s *series) search(steady *model, open bool) model {
	best := *steady
	for _, m := range []model{{rates: slices.Repeat([]float64{1}, s.rhythm.slots)}, *steady} {
		for range 2 {
			m = s.fit(s.sharpen(&m, s.scan(&m, open), open))
			if m.factor > 1 && m.logLikelihood > best.logLikelihood {
				best = m
			}
		}
	}
	return best
}

func (s *series) riseOf(m, steady *model) Rise {
	r := Rise{Span: m.window, Open: m.window.To >= s.span.To, Factor: m.factor, dispersion: s.dispersion(m)}
	r.score = 2 * (m.logLikelihood - steady.logLikelihood) / r.dispersion
	return r
}

// test measures the rate in a window that was chosen by other means.
func (s *series) test(w Span) Rise {
	m, steady := s.fit(w), s.fit(Span{})
	return s.riseOf(&m, &steady)
}

// gain is half the likelihood ratio statistic of a window with so many of all failures, and so much of all that were
// expected. It is 0 unless the rate in the window is higher.
func gain(observed, expected, allObserved, allExpected float64) float64 {
	if expected <= 0 || observed*allExpected <= expected*allObserved {
		return 0
	}
	return xLogRatio(observed, expected) + xLogRatio(allObserved-observed, allExpected-expected) - xLogRatio(allObserved, allExpected)
}

// scan returns the whole bins that stand out most against the rates of m. It tries fewer ends for longer windows.
func (s *series) scan(m *model, open bool) (best Span) {
	n := len(s.bins)
	observed, expected := make([]float64, n+1), make([]float64, n+1)
	for i, b := range s.bins {
		observed[i+1], expected[i+1] = observed[i]+b.failures, expected[i]+m.rates[b.slot]*float64(b.length())
	}
	most := 0.0
	try := func(from, to int) {
		if g := gain(observed[to]-observed[from], expected[to]-expected[from], observed[n], expected[n]); g > most {
			most, best = g, Span{s.bins[from].From, s.span.To}
			if to < n {
				best.To = s.bins[to].From
			}
		}
	}
	for from := 1; from < n; from++ {
		if open {
			try(from, n)
			continue
		}
		for to := from + 1; to < n; to += 1 + (to-from)/endSteps {
			try(from, to)
		}
	}
	return best
}

// sharpen moves the ends of a window from the edges of bins to failures.
func (s *series) sharpen(m *model, w Span, open bool) Span {
	const mostTried = 256

	if w.length() == 0 {
		return w
	}
	allObserved, allExpected := s.before[len(s.points)], s.expectedIn(m, s.span)
	// move tries the failures around one end, at most a few hundred of them.
	move := func(end int64, reach int64, to func(at int64) Span) {
		near := s.points[s.firstAt(end-reach):s.firstAt(end+reach)]
		most, around := 0.0, Span{end - reach, end + reach}
		farExpected, best := s.expectedIn(m, w)-s.expectedIn(m, w.within(around)), w
		for i := 0; i < len(near); i += 1 + len(near)/mostTried {
			moved := to(near[i].At)
			if g := gain(s.failuresIn(moved), farExpected+s.expectedIn(m, moved.within(around)), allObserved, allExpected); g > most {
				most, best = g, moved
			}
		}
		w = best
	}
	move(w.From, 2*s.width, func(at int64) Span { return Span{at, w.To} })
	if !open {
		move(w.To, 2*s.width+w.length()/endSteps, func(at int64) Span { return Span{w.From, at + s.pointWidth()} })
	}
	return w
}

// recurrences returns the same hours of all days if most other days have a like excess then, as with a nightly
// batch whose start varies. Otherwise it returns nil.
func (s *series) recurrences(m *model) []Span {
	const (
		slack        = 45 * minute
		longestBatch = 8 * hour
		mostDays     = 1000
		likeExcess   = 0.25
		likeScore    = 4
	)

	w := m.window
	if w.length() > longestBatch {
		return nil
	}
	total := s.failuresIn(s.span)
	excess := func(in Span) float64 { return s.failuresIn(in) - total*float64(in.length())/float64(s.span.length()) }
	ours := excess(Span{w.From - slack, w.To + slack}.within(s.span))
	var days []Span
	var seen, alike int
	for shift := (s.span.From - w.To - slack) / day * day; w.From+shift-slack < s.span.To && len(days) < mostDays; shift += day {
		same := Span{w.From + shift, w.To + shift}
		wide := Span{same.From - slack, same.To + slack}.within(s.span)
		days = append(days, wide)
		if shift != 0 && 2*same.within(s.span).length() >= w.length() {
			seen++
			if e := excess(wide); e > likeExcess*ours && e*e > likeScore*(s.failuresIn(wide)-e) {
				alike++
			}
		}
	}
	if 2*alike <= seen {
		return nil
	}
	return days
}

// aboveItsPast tells a rise from the high part of a series that has fallen since.
func (s *series) aboveItsPast(m *model, dispersion float64) bool {
	const (
		pastParts            = 10 // a past of less than this part of the span needs factorAfterShortPast
		factorAfterShortPast = 3
		burstScore           = 3 * hintScore
	)

	past := Span{s.span.From, m.window.From}
	observed, expected := s.failuresIn(m.window), s.expectedIn(m, m.window)
	pastObserved, pastExpected := s.failuresIn(past), s.expectedIn(m, past)
	if m.window.To >= s.span.To {
		// The first hour of a day can be quiet by chance.
		return pastObserved > 0 && (pastParts*past.length() > s.span.length() || m.factor >= factorAfterShortPast)
	}
	return 2*gain(observed, expected, observed+pastObserved, expected+pastExpected) >= burstScore*dispersion &&
		observed*pastExpected >= math.Sqrt(certainFactor)*pastObserved*expected
}
