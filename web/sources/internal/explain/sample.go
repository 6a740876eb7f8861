package explain

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// The size of a sample.
const (
	failedBytes   = 12 << 20
	healthyBytes  = 3 << 20
	stratumRows   = 2000
	healthyRows   = 800
	failingParts  = 4  // the arrivals that failed get this part of the rows and bytes of the healthy ones
	healthyGroups = 16 // the largest

	// A row is cut where it takes the bytes of rowsCrowdedOut others, within these limits.
	shortestRow    = 6 << 10
	longestRow     = 48 << 10
	rowsCrowdedOut = 4
)

// sampler is the second pass. A group's rise and its past are sampled apart, so that neither crowds out the other.
type sampler struct {
	*census
	input   *Input
	groups  []groupStrata
	rare    *stratum
	healthy []healthyStrata

	rowBytes int
}

type groupStrata struct {
	window          contrast.Span
	inside, outside *stratum
}

// healthyStrata sample the messages that took a group's route and did not fail: while it failed, and at any time.
type healthyStrata struct {
	group          int
	window         contrast.Span
	during, always *stratum
	// failing has those that look healthy, but are among the dead letters too.
	failing *stratum
}

func newSampler(in *Input, seen *census, study *contrast.Study) *sampler {
	s := &sampler{census: seen, input: in}
	// Each stratum gets bytes for the rows that it can have.
	sizes := []float64{float64(seen.rare)}
	for g := range in.Groups {
		window, share := study.Window(g)
		s.groups = append(s.groups, groupStrata{window: window})
		sizes = append(sizes, share*float64(in.Counts[g]), (1-share)*float64(in.Counts[g]))
	}
	var wanted int
	for _, size := range sizes {
		wanted += rowsFor(size)
	}
	s.rowBytes = min(max(rowsCrowdedOut*failedBytes/wanted, shortestRow), longestRow)

	next := func() *stratum {
		size := sizes[0]
		sizes = sizes[1:]
		return newStratum(rowsFor(size), rowsFor(size)*min(failedBytes/wanted, s.rowBytes), size)
	}
	s.rare = next()
	for g := range s.groups {
		s.groups[g].inside, s.groups[g].outside = next(), next()
	}
	if seen.hasHealthy.Load() || len(in.Healthy) > 0 {
		unused := max(failedBytes-wanted*s.rowBytes, 0)
		s.addHealthy(study, healthyBytes+unused/2) // half for each of the two strata
	}
	return s
}

// rowsFor leaves room for an estimate that is too low.
func rowsFor(messages float64) int { return min(int(1.1*messages)+8, stratumRows) }

// addHealthy divides some bytes among the baselines of the largest groups.
func (s *sampler) addHealthy(study *contrast.Study, bytes int) {
	groups := s.input.Groups[:min(len(s.input.Groups), healthyGroups)]
	for g := range groups {
		// The same messages have a low priority in every stratum, and share their memory.
		budget := bytes / len(groups)
		s.healthy = append(s.healthy, healthyStrata{
			group: g, window: study.Failing(g),
			during: newStratum(healthyRows, budget, 0), always: newStratum(healthyRows, budget, 0),
			failing: newStratum(healthyRows/failingParts, budget/failingParts, 0),
		})
	}
}

func (s *sampler) fill(ctx context.Context, values *valueCounts) error {
	workers := func(from *Baseline) func() func(*query.Inspection) {
		return func() func(*query.Inspection) {
			w := &sampleWorker{sampler: s, baseline: from, reader: newRowReader(s.rowBytes), byRoute: map[string][]*healthyStrata{}}
			return w.visit
		}
	}

	if len(s.healthy) > 0 {
		if err := s.findOriginals(ctx, s.input); err != nil {
			return err
		}
	}

	for _, b := range s.input.Healthy {
		if err := (query.Parts{b.Part}).Inspect(ctx, nil, nil, isHealthy, workers(&b)); err != nil {
			return err
		}
	}
	return values.during(ctx, s.input, nil, workers(nil))
}

func takeSample(ctx context.Context, in *Input, seen *census, study *contrast.Study, values *valueCounts) (contrast.Sample, error) {
	s := newSampler(in, seen, study)
	err := s.fill(ctx, values)

	sample := contrast.Sample{Healthy: map[int][]contrast.Row{}, Failing: map[int][]contrast.Row{}, Rare: map[string][]contrast.Row{}}
	for _, g := range s.groups {
		sample.Groups = append(sample.Groups, append(g.inside.weighted(), g.outside.weighted()...))
	}
	for _, r := range s.rare.rows {
		sample.Rare[r.queue] = append(sample.Rare[r.queue], r.Row)
	}
	for _, h := range s.healthy {
		sample.Healthy[h.group] = h.rows()
		sample.Failing[h.group] = h.failingRows()
	}
	return sample, err
}

// rows returns those from the time of the failures, and others too unless they are enough.
func (h *healthyStrata) rows() []contrast.Row {
	const enough = 200

	during := h.during.unweighted()
	if len(during) >= enough {
		return during
	}

	others := h.always.unweighted()
	if len(during) > 0 {
		others = slices.DeleteFunc(others, func(r contrast.Row) bool { return h.window.Contains(r.At) })
	}
	return append(during, others...)
}

// failingRows leaves out the originals that were noticed only because a worker met them before the sample was full.
func (h *healthyStrata) failingRows() (rows []contrast.Row) {
	for _, r := range h.failing.rows {
		if h.always.takes(r.priority) {
			rows = append(rows, r.Row)
		}
	}
	return rows
}

type sampleWorker struct {
	*sampler
	baseline *Baseline // nil while it reads the failed messages
	strata   []*stratum
	reader   *rowReader

	// byRoute is valid because a worker reads one source only.
	byRoute map[string][]*healthyStrata
	route   []byte
}

func (w *sampleWorker) visit(i *query.Inspection) {
	row := sampledRow{priority: priority(i.Seq)}
	row.At = w.at(momentOf(&i.Synopsis))
	if !w.realTime && w.baseline != nil { // positions in two sources say nothing about each other
		row.At += w.last.position
	}

	for _, s := range w.strataOf(i, &row) {
		if !s.offer(row.priority) {
			continue
		}
		if row.Fields == "" {
			if !i.Failed && w.originals.has(i) {
				w.addFailing(i, row)
				return
			}
			w.reader.read(i, &row.Row)

			widths := i.Widths()
			row.Republished = widths.Republished
			row.NamesNumber = widths.Named
		}
		if s == w.rare {
			row.queue = string(w.input.queueOf(&i.Synopsis))
		}
		s.add(row)
	}
}

// addFailing adds the original of a dead letter to the groups in whose baseline it would have been.
func (w *sampleWorker) addFailing(i *query.Inspection, row sampledRow) {
	for _, h := range w.healthy {
		if !slices.Contains(w.strata, h.always) || !h.failing.offer(row.priority) {
			continue
		}
		if row.Fields == "" {
			w.reader.read(i, &row.Row)
		}
		h.failing.add(row)
	}
}

func (w *sampleWorker) strataOf(i *query.Inspection, row *sampledRow) []*stratum {
	w.strata = w.strata[:0]
	for _, index := range i.Groups {
		if g := &w.groups[index]; g.window.Contains(row.At) {
			w.strata = append(w.strata, g.inside)
		} else {
			w.strata = append(w.strata, g.outside)
		}
	}
	if w.isRareBesideGroup(w.input, &i.Synopsis) {
		w.strata = append(w.strata, w.rare)
	}

	if i.Failed {
		return w.strata
	}

	for _, h := range w.baselinesOf(i) {
		isDuring := w.realTime && h.window.Contains(row.At)
		if isDuring && h.during.takes(row.priority) {
			w.strata = append(w.strata, h.always, h.during)
		} else if h.always.takes(row.priority) {
			w.strata = append(w.strata, h.always)
		}
	}
	return w.strata
}

// baselinesOf returns those that a healthy message belongs to. Outside a copy its route decides, so they are cached by that.
func (w *sampleWorker) baselinesOf(i *query.Inspection) []*healthyStrata {
	const mostCachedRoutes = 1000

	exchange, key := i.Route()
	w.route = append(append(append(w.route[:0], exchange...), 0), key...)
	baselines, isCached := w.byRoute[string(w.route)]
	if isCached {
		return baselines
	}

	for j := range w.healthy {
		if h := &w.healthy[j]; w.wentTo(w.input, h.group, w.copies(), i) {
			baselines = append(baselines, h)
		}
	}
	if w.copies() == "" && len(w.byRoute) < mostCachedRoutes {
		w.byRoute[string(w.route)] = baselines
	}
	return baselines
}

func (w *sampleWorker) copies() string {
	if w.baseline == nil {
		return ""
	}
	return w.baseline.Copies
}
