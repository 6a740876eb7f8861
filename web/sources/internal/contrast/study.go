package contrast

import (
	"cmp"
	"context"
	"slices"
)

// Study explains the groups of failures of one queue or several. Each group is a control for the others.
type Study struct {
	groups []*group
	curves []curve
}

// Result is what a Study says of one group.
type Result struct {
	// Rise is nil unless the group has a past, and is or was more frequent than in it.
	Rise *Rise
	// New is set if the group began after other failures had been recorded for a while, and Ended if it stopped well
	// before the latest of them.
	New, Ended bool
	// Remnant is set if it would be new, but for its older failures that have left. Its rows are then later than those
	// of the other groups, which alone gives them another release.
	Remnant bool
	// Findings explain the group, the best first. Common is for a group without findings.
	Findings, Common []Finding
	// Healthy is how many healthy rows the group was compared with.
	Healthy int
}

type group struct {
	Result
	queue string
	// own is from its first failure to its last, and span goes on to the latest failure of any group.
	own, span Span
	began     int64   // before own, if older failures have left
	series    *series // nil without times
	hint      *Rise   // it may be too weak to report
	// alone is set if no other group is older.
	alone  bool
	rows   []Row
	cached []cachedTable
}

// Times is a sample of the failures of one group.
type Times struct {
	Queue  string
	Points []Point
	// Left has times of failures of the group that are not in its queue any more. The earliest is among them.
	Left []int64
}

// NewStudy finds the rises of groups, which are sorted by falling size. observed is from the first failure of any
// group to the last, also of those that are too rare to be given. Without realTime the points only have an order,
// which shows what is new but not what rises.
func NewStudy(groups []Times, observed Span, realTime bool) *Study {
	s := &Study{curves: dailyCurves()}
	var all []Point
	for _, g := range groups {
		slices.SortFunc(g.Points, comparePoints)
		all = append(all, g.Points...)
	}
	slices.SortFunc(all, comparePoints)
	observed = withoutOutliers(all, observed)
	for _, times := range groups {
		g := &group{queue: times.Queue}
		s.groups = append(s.groups, g)
		if len(times.Points) == 0 {
			continue
		}
		g.place(times.Points, times.Left, observed)
		if realTime {
			g.findHint(times.Points, s.curves)
		}
	}
	return s
}

func comparePoints(a, b Point) int { return cmp.Compare(a.At, b.At) }

// withoutOutliers narrows a span if a few points are far from all others, as those of a publisher with a wrong clock.
func withoutOutliers(points []Point, span Span) Span {
	const (
		pointsPerOutlier = 200
		farSpans         = 3 // times the span of the other points
	)

	if len(points) < 2*fewestPoints {
		return span
	}
	few := 1 + len(points)/pointsPerOutlier
	reach := farSpans*(points[len(points)-1-few].At-points[few].At) + hour
	first, last := few, len(points)-1-few
	for first > 0 && points[first].At-points[first-1].At <= reach {
		first--
	}
	for last < len(points)-1 && points[last+1].At-points[last].At <= reach {
		last++
	}
	if first > 0 {
		span.From = points[first].At
	}
	if last < len(points)-1 || span.To-points[last].At > reach {
		span.To = points[last].At + 1
	}
	return span
}

// place decides whether the group is new, and whether it has ended: its absence must be longer than any pause
// within it, and long enough for several failures at its own rate.
func (g *group) place(points []Point, left []int64, observed Span) {
	const (
		expected        = 8 // failures
		longerThanPause = 1.5
		observedParts   = 50 // a group counts as lasting at least this part of the observed time
		ownParts        = 20 // and an absence must be more than this part of that
	)

	g.own = withoutOutliers(points, Span{points[0].At, points[len(points)-1].At + 1})
	g.span = Span{g.own.From, max(g.own.To, observed.To)}
	var pause int64
	for i := 1; i < len(points); i++ {
		if g.own.Contains(points[i-1].At) && g.own.Contains(points[i].At) {
			pause = max(pause, points[i].At-points[i-1].At)
		}
	}
	absent := func(seconds int64) bool {
		length := max(g.own.length(), observed.length()/observedParts)
		return float64(seconds) > longerThanPause*float64(pause) && ownParts*seconds > length && int64(len(points))*seconds >= expected*length
	}
	g.began = slices.Min(append(left, g.own.From))
	g.New = absent(g.began - observed.From)
	g.Remnant = !g.New && absent(g.own.From-observed.From)
	g.Ended, g.alone = absent(observed.To-g.own.To), g.own.From == observed.From
}

func (g *group) findHint(points []Point, curves []curve) {
	const factorOfNew = 4

	g.series = newSeries(points, g.span, curves)
	search := newSeries(points, g.span, curves)
	r, ok := search.findRise()
	// A new cause often starts slowly, as a release reaches one instance after another.
	if !ok || (g.New && (r.From-g.span.From < r.length() || r.Factor < factorOfNew || g.series.firstAt(r.From) < fewestPoints)) {
		return
	}
	g.hint = &r
	if search.certain(&r) {
		g.Rise = &r
	}
}

// Window returns the time in which a group may have risen, and the share of its failures in that time. Its sample
// needs rows from within the window and from outside. Without a rise, the window is empty.
func (s *Study) Window(group int) (w Span, share float64) {
	if g := s.groups[group]; g.hint != nil {
		return g.hint.Span, g.series.failuresIn(g.hint.Span) / g.series.failuresIn(g.span)
	}
	return w, 0
}

// Failing returns when a group rose, or else when it failed. Healthy rows of that time are its best baseline.
func (s *Study) Failing(group int) Span {
	g := s.groups[group]
	if g.Rise != nil {
		return g.Rise.Span
	}
	return g.own
}

// Sample is the rows for a Study.
type Sample struct {
	// Groups has the rows of each group. Healthy has, for some of them, rows that took the same route and did not fail.
	Groups  [][]Row
	Healthy map[int][]Row
	// Failing has the rows that were left out of Healthy because they went on to fail.
	Failing map[int][]Row
	// Rare has the failures that are in none of the groups, by queue.
	Rare map[string][]Row
}

// MaxFindings is how many findings a group has at most.
const MaxFindings = 5

// Explain returns a result for each group. The error is that of ctx.
func (s *Study) Explain(ctx context.Context, sample Sample) ([]Result, error) {
	for i, g := range s.groups {
		g.rows = sample.Groups[i]
		slices.SortFunc(g.rows, compareRows)
	}
	results := make([]Result, len(s.groups))
	for i, g := range s.groups {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if len(g.rows) > 0 {
			s.explain(g, sample.Healthy[i], sample.Failing[i], sample.Rare[g.queue])
		}
		g.measure(g.Findings)
		g.measure(g.Common)
		results[i] = g.Result
		results[i].New = g.New && g.Rise == nil && g.began == g.own.From
	}
	return results, nil
}

// explain tries one baseline after another.
func (s *Study) explain(g *group, healthy, failing, rare []Row) {
	if len(healthy) < FewestBaselineRows || g.rows[0].Wrapped {
		healthy = nil
	}
	g.Healthy = len(healthy)

	if g.hint != nil {
		s.explainRise(g) // first, because it dates the rise
	}
	if found := malformedBodies(g.current(), healthy); found != nil {
		g.Findings = found
		return
	}
	if g.Findings == nil && g.series != nil {
		s.explainSmallRise(g)
	}

	older := s.olderFailures(g, rare)
	if g.Findings == nil && g.hasNoPast() {
		g.Findings = s.compareWithOlder(g, g.latestAlike(g.ofSameQueue(older)), healthy)
	}

	if healthy != nil && !namesWireType(g.Findings) {
		g.Findings = s.compareWithHealthy(g, healthy, failing, rare)
	}

	withValues := g.Rise == nil && (g.New || (g.alone && len(s.groups) == 1))
	switch {
	case g.Findings != nil && !g.Findings[0].onlyRelease:
	case !withValues && slices.ContainsFunc(g.rows, hasNoBlank): // this spares most groups a table
	case healthy != nil:
		g.adoptCommon(newLiveComparison(g.rows, healthy, failing).inCommon(withValues))
	default:
		g.Common = newComparison(g.rows, g.latestAlike(older)).inCommon(withValues)
	}
}

func (g *group) hasNoPast() bool {
	if g.Rise != nil {
		return g.series.firstAt(g.Rise.From) < fewestPoints
	}
	return g.New
}

// namesWireType reports whether findings lead with a header's changed type. No other finding can be repaired.
func namesWireType(findings []Finding) bool {
	return findings != nil && findings[0].Conditions[0].Test == HasType && findings[0].Conditions[0].Section == Header
}

// measure sets the shares of findings.
func (g *group) measure(findings []Finding) {
	for i, f := range findings {
		t := &table{rows: g.rows}
		rows := t.all()
		for _, cond := range f.Conditions {
			rows = rows.and(meeting(g.rows, cond))
		}
		findings[i].Share = weightOf(t.points(rows)) / weightOf(t.points(t.all()))
	}
}

func weightOf(points []Point) (sum float64) {
	for _, p := range points {
		sum += p.Weight
	}
	return sum
}

// merged returns the findings of several causes, at most MaxFindings: each cause is named before any is repeated.
func merged(causes [][]Finding) (all []Finding) {
	spare := MaxFindings - len(causes)
	for _, findings := range causes {
		repeats := min(len(findings)-1, spare)
		all, spare = append(all, findings[:1+repeats]...), spare-repeats
	}
	return all
}
