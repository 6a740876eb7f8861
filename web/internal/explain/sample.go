package explain

import (
	"bytes"
	"context"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/contrast"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// The size of a sample.
const (
	failedBytes   = 12 << 20
	healthyBytes  = 3 << 20
	stratumRows   = 2000
	healthyRows   = 800
	healthyGroups = 16 // the largest that have no rise
	rowBytes      = 6 << 10
	valueBytes    = 80 // a longer value is prose
	pathBytes     = 120
)

// sampler is the second pass. A group's rise and its past are sampled apart, so that neither crowds out the other.
type sampler struct {
	*census
	input   *Input
	groups  []groupStrata
	rare    *stratum
	healthy []healthyStrata
}

type groupStrata struct {
	window          contrast.Span
	inside, outside *stratum
}

// healthyStrata sample the messages that took a group's route and did not fail: while it failed, and at any time.
type healthyStrata struct {
	group          int
	routes         *routes
	window         contrast.Span
	during, always *stratum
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
	next := func() *stratum {
		size := sizes[0]
		sizes = sizes[1:]
		return newStratum(rowsFor(size), rowsFor(size)*min(failedBytes/wanted, rowBytes), size)
	}
	s.rare = next()
	for g := range s.groups {
		s.groups[g].inside, s.groups[g].outside = next(), next()
	}
	if seen.healthy > 0 || len(in.Healthy) > 0 {
		s.addHealthy(study)
	}
	return s
}

// rowsFor leaves room for an estimate that is too low.
func rowsFor(messages float64) int { return min(int(1.1*messages)+8, stratumRows) }

func (s *sampler) addHealthy(study *contrast.Study) {
	for g, cause := range s.input.Groups {
		if window, ok := study.NeedsBaseline(g); ok && len(s.healthy) < healthyGroups {
			s.healthy = append(s.healthy, healthyStrata{group: g, routes: s.routes[cause.Queue], window: window})
		}
	}
	for i := range s.healthy {
		// The same messages have a low priority in every stratum, and share their memory.
		budget := min(healthyBytes/len(s.healthy), healthyRows*rowBytes)
		s.healthy[i].during, s.healthy[i].always = newStratum(healthyRows, budget, 0), newStratum(healthyRows, budget, 0)
	}
}

func takeSample(ctx context.Context, in *Input, seen *census, study *contrast.Study) (contrast.Sample, error) {
	s := newSampler(in, seen, study)
	err := in.inspect(ctx, func() func(*query.Inspection) { return (&sampleWorker{sampler: s, failures: true}).visit })
	if err == nil && len(s.healthy) > 0 {
		err = in.Healthy.Inspect(ctx, nil, nil, func() func(*query.Inspection) { return (&sampleWorker{sampler: s}).visit })
	}
	sample := contrast.Sample{Healthy: map[int][]contrast.Row{}, Rare: map[string][]contrast.Row{}}
	for _, g := range s.groups {
		sample.Groups = append(sample.Groups, append(g.inside.weighted(), g.outside.weighted()...))
	}
	for _, r := range s.rare.rows {
		sample.Rare[r.queue] = append(sample.Rare[r.queue], r.Row)
	}
	for _, h := range s.healthy {
		const enough = 50
		sample.Healthy[h.group] = h.during.weighted()
		if len(h.during.rows) < enough {
			sample.Healthy[h.group] = h.always.weighted()
		}
	}
	return sample, err
}

type sampleWorker struct {
	*sampler
	failures bool // it takes failed messages too
	strata   []*stratum
	fields   []byte
}

func (w *sampleWorker) visit(i *query.Inspection) {
	if i.Failed && !w.failures {
		return
	}
	row := sampledRow{priority: priority(i)}
	row.At = w.at(momentOf(i))
	for _, s := range w.strataOf(i, row.At) {
		if !s.offer(row.priority) {
			continue
		}
		if row.Fields == "" {
			w.read(i, &row.Row)
		}
		if s == w.rare {
			row.queue = string(w.input.queueOf(i))
		}
		s.add(row)
	}
}

func (w *sampleWorker) strataOf(i *query.Inspection, at int64) []*stratum {
	w.strata = w.strata[:0]
	for _, index := range i.Groups {
		if g := &w.groups[index]; g.window.Contains(at) {
			w.strata = append(w.strata, g.inside)
		} else {
			w.strata = append(w.strata, g.outside)
		}
	}
	if i.Failed && len(i.Groups) == 0 && w.routes[string(w.input.queueOf(i))] != nil {
		w.strata = append(w.strata, w.rare)
	}
	for j := 0; j < len(w.healthy) && !i.Failed; j++ {
		if h := &w.healthy[j]; h.routes.has(i) {
			w.strata = append(w.strata, h.always)
			if w.realTime && h.window.Contains(at) {
				w.strata = append(w.strata, h.during)
			}
		}
	}
	return w.strata
}

func (w *sampleWorker) read(i *query.Inspection, row *contrast.Row) {
	w.fields = w.fields[:0]
	allHeaders, wholeBody := i.Fields(func(f query.InspectedField) bool {
		section, form := contrast.Header, contrast.Text
		if bytes.HasPrefix(f.Path, []byte("$body")) {
			section = contrast.Body
		} else if bytes.HasPrefix(f.Path, []byte("$")) {
			section = contrast.Property
		}
		if f.Text == nil || len(f.Text) > valueBytes {
			form, f.Text = contrast.Opaque, nil
		} else if f.Number {
			form = contrast.Number
		}
		if len(f.Path) <= pathBytes && !stamps.Named(f.Path) && string(f.Path) != "x-stream-offset" {
			w.fields = contrast.AppendField(w.fields, f.Path, section, uint8(f.Kind), form, f.Text)
		}
		// Headers leave a part of the row to the body.
		return len(w.fields) < rowBytes*int(section+2)/4
	})
	row.Fields = string(w.fields)
	row.Partial[contrast.Header] = !allHeaders
	row.Partial[contrast.Body] = !wholeBody
}
