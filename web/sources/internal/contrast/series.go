package contrast

import (
	"math"
	"slices"
	"sort"
)

// Span is the seconds from From up to To, without To.
type Span struct{ From, To int64 }

// Contains reports whether a second is in the span.
func (s Span) Contains(at int64) bool { return s.From <= at && at < s.To }

func (s Span) length() int64 { return max(s.To-s.From, 0) }

func (s Span) within(other Span) Span { return Span{max(s.From, other.From), min(s.To, other.To)} }

// Point is a sampled failure: its second, and how many failures it stands for.
type Point struct {
	At     int64
	Weight float64
}

// series is failures counted in bins of equal width.
type series struct {
	span   Span
	rhythm rhythm
	width  int64
	bins   []bin
	// points are sorted. before has the weight of the points before each, and then that of all.
	points []Point
	before []float64
	// grain is the dispersion that the weights cause by themselves.
	grain float64
	// exact is set if each point is the count of a bin, and no sample.
	exact bool
}

// bin is a part of the span. One that is left out has no length.
type bin struct {
	Span
	slot     int
	failures float64
}

const maxBins = 300

// binWidth divides a day, or is whole weeks, so that the bins of all days are alike.
func binWidth(span Span) int64 {
	for _, width := range []int64{
		1, 2, 5, 10, 15, 30, minute, 2 * minute, 5 * minute, 10 * minute, 15 * minute, 30 * minute,
		hour, 2 * hour, 3 * hour, 4 * hour, 6 * hour, 12 * hour, day,
	} {
		if span.length() <= width*maxBins {
			return width
		}
	}
	return week * (1 + span.length()/(week*maxBins))
}

// newSeries takes sorted points.
func newSeries(points []Point, span Span, curves []curve) *series {
	return newBinnedSeries(points, span, binWidth(span), curves)
}

func newBinnedSeries(points []Point, span Span, width int64, curves []curve) *series {
	s := &series{span: span, rhythm: rhythmFor(span, curves), width: width}
	for from := span.From - int64(modulo(span.From, s.width)); from < span.To; from += s.width {
		s.bins = append(s.bins, bin{Span: Span{from, from + s.width}.within(span), slot: s.rhythm.slotOf(from)})
	}
	s.count(points)
	return s
}

// binAt takes a second of the span.
func (s *series) binAt(at int64) int {
	return int((at - s.span.From + int64(modulo(s.span.From, s.width))) / s.width)
}

func (s *series) count(points []Point) {
	s.points, s.before = make([]Point, 0, len(points)), append(make([]float64, 0, len(points)+1), 0)
	for i := range s.bins {
		s.bins[i].failures = 0
	}
	var total, squares float64
	for _, p := range points {
		if !s.span.Contains(p.At) {
			continue
		}
		if b := &s.bins[s.binAt(p.At)]; b.length() > 0 {
			b.failures += p.Weight
			total, squares = total+p.Weight, squares+p.Weight*p.Weight
			s.points, s.before = append(s.points, p), append(s.before, total)
		}
	}
	if !s.exact {
		s.grain = squares / max(total, 1)
	}
}

// pointWidth is the seconds that a point covers.
func (s *series) pointWidth() int64 {
	if s.exact {
		return s.width
	}
	return 1
}

// leaveOut removes the bins that touch one of these spans.
func (s *series) leaveOut(spans ...Span) {
	for i := range s.bins {
		b := &s.bins[i]
		if slices.ContainsFunc(spans, func(span Span) bool { return b.within(span).length() > 0 }) {
			b.To = b.From
		}
	}
	s.count(s.points)
}

// firstAt returns the index of the first point at or after a second.
func (s *series) firstAt(at int64) int {
	return sort.Search(len(s.points), func(i int) bool { return s.points[i].At >= at })
}

func (s *series) failuresIn(w Span) float64 {
	return max(s.before[s.firstAt(w.To)]-s.before[s.firstAt(w.From)], 0)
}

// fit returns the maximum-likelihood model with a higher rate during w. An empty w gives the baseline model.
func (s *series) fit(w Span) model {
	slots := make([]slotTotals, s.rhythm.slots)
	for _, b := range s.bins {
		inside, t := b.within(w).length(), &slots[b.slot]
		t.failures = t.failures + b.failures
		t.inside = t.inside + float64(inside)
		t.outside = t.outside + float64(b.length()-inside)
	}
	m := s.rhythm.fit(slots, s.failuresIn(w))
	m.window = w
	return m
}

// expectedIn returns the failures that m has in w without its rise.
func (s *series) expectedIn(m *model, w Span) (n float64) {
	if w = w.within(s.span); w.length() == 0 {
		return 0
	}
	for _, b := range s.bins[s.binAt(w.From) : s.binAt(w.To-1)+1] {
		n += m.rates[b.slot] * float64(b.within(w).length())
	}
	return n
}

// dispersion returns how much more the failures outside the window of m fluctuate than independent ones would.
// Retries clump within minutes and traffic varies from hour to hour, so it takes the worst of several scales.
func (s *series) dispersion(m *model) float64 {
	const (
		leastFreedom = 5
		discount     = 0.5 // standard errors
	)

	const least = 1.3 // a short baseline can look calmer than it is
	slotSeconds := make([]float64, s.rhythm.slots)
	for _, b := range s.bins {
		slotSeconds[b.slot] += float64(b.length()) + (m.factor-1)*float64(b.within(m.window).length())
	}
	worst := least * s.grain
	for _, blocks := range []int{maxBins, 72, 24, 12} {
		var deviance, freedom, total, used float64
		for block := range slices.Chunk(s.bins, (len(s.bins)+blocks-1)/blocks) {
			if observed, expected, fitted := s.compare(m, block, slotSeconds); expected > 0 {
				deviance += 2 * (xLogRatio(observed, expected) - observed + expected)
				freedom = freedom + 1 - fitted
				total = total + expected
				used = used + 1
			}
		}
		if freedom >= leastFreedom && total >= used*s.grain {
			// The largest of several estimates is too high, the more so the fewer blocks they have.
			worst = max(worst, deviance/freedom/(1+discount*math.Sqrt(2/freedom)))
		}
	}
	return worst
}

// compare adds up the bins of a block. It leaves out those in the window, whose shape is unknown, unless too few would
// remain. fitted is the part of the block's freedom that the levels of its slots have used up.
func (s *series) compare(m *model, block []bin, slotSeconds []float64) (observed, expected, fitted float64) {
	const (
		mostLeftOut     = 0.75 // of the span
		curveParameters = 3
	)

	slots, last := 0.0, -1
	for _, b := range block {
		inside := b.within(m.window).length()
		if b.length() == 0 || (inside > 0 && float64(m.window.length()) < mostLeftOut*float64(s.span.length())) {
			continue
		}
		seconds := float64(b.length()) + (m.factor-1)*float64(inside)
		observed, expected = observed+b.failures, expected+m.rates[b.slot]*seconds
		fitted += seconds / max(slotSeconds[b.slot], 1)
		if b.slot != last {
			slots, last = slots+1, b.slot
		}
	}
	if s.rhythm.curves != nil {
		return observed, expected, min(curveParameters*float64(len(block))/float64(len(s.bins)), 1)
	}
	return observed, expected, fitted / max(slots, 1)
}
