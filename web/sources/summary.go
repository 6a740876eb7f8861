package sources

import (
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/budget"
)

const (
	bars          = 120 // of a histogram, at most
	leastBars     = 48  // so that the first seconds are no wide blocks; the next longer step fills as many
	mostValues    = 20  // of a facet
	mostOfTheBars = 5   // values that the bars are split by
)

// Summary is what messages that match add up to.
type Summary struct {
	// Histogram is over the time of receipt: of what matches where Filtered, and else of
	// everything. Its Counts are nil where nothing is kept. It is not complete where time ran out.
	Histogram query.Histogram
	Filtered  bool
	// Total is how many match; nil: nothing filters.
	Total *query.Count
	// Names are the header names of what matches, or of everything.
	Names query.Names
}

// Summary counts what matches q, until ctx is done or limit is over: then the parts say
// that they are not complete. Where split is not nil, its values split the
// histogram. Without a filter, a range and a split no message is read. It waits for a query slot.
func (v View) Summary(ctx context.Context, q Query, split *query.Operand, limit time.Duration) (Summary, error) {
	f, r := q.Filter, q.request()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	sum := Summary{Histogram: query.Histogram{Complete: true}, Names: v.AllNames()}
	axis, ok := v.axis(r)
	filtered := !f.MatchesAll()
	ranged := !r.From.IsZero() || !r.To.IsZero()
	omits := v.omits(&q)
	if filtered || ranged || split != nil || r.Clock != nil || omits {
		release, err := v.set.Queries.Acquire(ctx)
		if err != nil {
			if errors.Is(err, context.DeadlineExceeded) {
				err = budget.ErrBusy
			}
			return sum, err
		}
		defer release()
	}
	scan := scanRequest{PageRequest: query.PageRequest{Dialect: r.Dialect, From: r.From, To: r.To, OmitNoTime: omits}}
	ended := func(err error) bool { return err != nil && !errors.Is(err, context.DeadlineExceeded) }
	if ranged || filtered && (f.ByShape() || r.Clock != nil) { // mostly this reads next to nothing
		n, err := v.count(ctx, f, scan)
		if ended(err) {
			return sum, err
		}
		sum.Total = &n
	}
	switch {
	case ok && r.Clock != nil:
		h, err := v.over(ctx, f, scan, r.Clock)
		if ended(err) {
			return sum, err
		}
		sum.Histogram, sum.Filtered = h, filtered
	case ok && (filtered || split != nil || omits):
		h, err := v.histogram(ctx, f, scan, axis, split)
		if ended(err) {
			return sum, err
		}
		sum.Histogram, sum.Filtered = h, filtered
		if sum.Total == nil && filtered { // the axis covers everything kept
			sum.Total = &query.Count{Matched: h.Matched, Complete: h.Complete, Explain: h.Explain}
		}
	case split == nil:
		sum.Histogram = v.arrivals(axis, ok)
	}
	if filtered || ranged {
		names, err := v.matchedNames(ctx, f, scan)
		if ended(err) {
			return sum, err
		}
		sum.Names = names
	}
	return sum, nil
}

// count counts in one source after the other: each of them is read on all cores.
func (v View) count(ctx context.Context, f *query.Filter, r scanRequest) (sum query.Count, err error) {
	sum.Complete = true
	for i, snap := range v.snaps {
		n, err := f.Count(ctx, snap, v.scan(i, r))
		sum.Matched += n.Matched
		sum.Complete = sum.Complete && n.Complete
		sum.Add(n.Explain)
		if err != nil {
			return sum, err
		}
	}
	return sum, nil
}

// facet counts the values of an operand in all sources, and has the most frequent ones.
func (v View) facet(ctx context.Context, f *query.Filter, r scanRequest, split *query.Operand, most int) (query.Facet, error) {
	return v.parts(f, r).Facet(ctx, split, most)
}

// histogram counts in all sources over the time of an axis, whatever the range of r.
func (v View) histogram(
	ctx context.Context, f *query.Filter, r scanRequest, axis query.Axis, split *query.Operand,
) (query.Histogram, error) {
	r.From, r.To = axis.Start, axis.End()
	return v.parts(f, r).Histogram(ctx, axis, split, mostOfTheBars)
}

// Locate counts the headers and properties in which the matches of q have a text. The result is empty if
// limit is over first. It waits for a query slot.
func (v View) Locate(ctx context.Context, q Query, text string, limit time.Duration) ([]query.Whereabouts, error) {
	f, r := q.Filter, q.request()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	release, err := v.set.Queries.Acquire(ctx)
	if err != nil {
		if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, budget.ErrBusy) {
			return nil, nil
		}
		return nil, err
	}
	defer release()
	within := scanRequest{PageRequest: query.PageRequest{Dialect: r.Dialect, From: r.From, To: r.To}}
	found, err := v.parts(f, within).Whereabouts(ctx, text, mostOfTheBars)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, nil
	}
	return found, err
}

// Whole is the summary of a filter without a range whose matches are all on one page, found, which
// therefore need not be looked for again. ok is false where there is nothing to draw it over.
func (v View) Whole(found Page) (sum Summary, ok bool) {
	axis, ok := v.axis(scanRequest{})
	if !ok || !found.Complete {
		return Summary{}, false
	}
	h := query.Histogram{Start: axis.Start, Width: axis.Width, Counts: make([]uint64, axis.Bars), Complete: true}
	for _, m := range found.Messages {
		if bar, ok := axis.BarAt(m.Received()); ok {
			h.Counts[bar]++
		}
	}
	total := &query.Count{Matched: found.Matched, Complete: true, Explain: found.Explain}
	return Summary{Histogram: h, Filtered: true, Total: total, Names: v.namesOf(found.Messages)}, true
}

// Traffic is the histogram of all arrivals in the time range of q, whatever its filter. It reads no message, so it
// has no bars if q omits some.
func (v View) Traffic(q Query) query.Histogram {
	axis, ok := v.axis(q.request())
	return v.arrivals(axis, ok && !v.omits(&q))
}

func (v View) arrivals(a query.Axis, ok bool) query.Histogram {
	if !ok {
		return query.Histogram{Complete: true}
	}
	sum := query.Histogram{Complete: true}
	for i, snap := range v.snaps {
		// Sources count by the second or by the minute, whichever they still can.
		h := snap.Histogram(a.Start, a.End(), a.Bars)
		if i == 0 {
			sum.Start, sum.Width = h.From, h.Step
			sum.Counts = make([]uint64, len(h.Counts))
		}
		addArrivals(sum.Counts, query.Axis{Start: sum.Start, Width: sum.Width, Bars: len(sum.Counts)}, h)
	}
	return sum
}

// addArrivals adds each bar of h to the bar of an axis in which it begins.
func addArrivals(counts []uint64, axis query.Axis, h archive.Histogram) {
	for i, n := range h.Counts {
		if bar, ok := axis.BarAt(h.From.Add(time.Duration(i) * h.Step)); ok {
			counts[bar] += n
		}
	}
}

// axis covers the time range asked for or everything kept. A short range is seen among what
// surrounds it. ok is false where nothing is kept.
func (v View) axis(r scanRequest) (_ query.Axis, ok bool) {
	var oldest, newest time.Time
	replayed := true
	for i, snap := range v.snaps {
		last, err := snap.Get(snap.Last())
		if err != nil {
			continue
		}
		at, _ := snap.Segment(0).Received() // the first message may have to be fetched from disk
		if oldest.IsZero() || at.Before(oldest) {
			oldest = at
		}
		if at := last.Received(); newest.IsZero() || at.After(newest) {
			newest = at
		}
		replayed = replayed && v.members[i].Status().State == source.Replayed
	}
	if oldest.IsZero() {
		return query.Axis{}, false
	}
	now := v.set.Now()
	// What was captured long ago would be a line at the edge of the time since.
	if replayed {
		now = newest.Add(1)
	}
	// Outside of what is kept there is nothing to see.
	from, to := r.From, r.To
	if from.Before(oldest) {
		from = oldest
	}
	if to.IsZero() || to.After(now) {
		to = now
	}
	if !from.Before(to) {
		from = to.Add(-time.Second)
	}
	a := query.Axis{Width: query.BarWidth(to.Sub(from), bars)}
	// A range that was asked for stands in the middle of a longer axis.
	if spare := bars*a.Width - to.Sub(from); to.Before(now) && spare > 0 {
		to = to.Add(spare / 2)
		if to.After(now) {
			to = now
		}
	}
	end := to.Truncate(a.Width)
	if end.Before(to) {
		end = end.Add(a.Width)
	}
	// Time before the first message takes no room.
	a.Bars = min(max(int((end.Sub(oldest)+a.Width-1)/a.Width), leastBars), bars)
	a.Start = end.Add(-time.Duration(a.Bars) * a.Width)
	return a, true
}
