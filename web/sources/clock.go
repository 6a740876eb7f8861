package sources

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// over is what matches over a time that the messages say themselves. Bars lack what has none of the
// 10,000 most frequent times, and then the histogram is not complete.
func (v View) over(ctx context.Context, f *query.Filter, r Request, clock *query.Operand) (query.Histogram, error) {
	if clock.String() == "$time" {
		return v.overEventTime(ctx, f, r)
	}
	// The unit of a timestamp depends on the dialect, so sources that differ are counted one by one.
	parts := []View{v}
	if r.Dialect == nil && v.Dialect() == nil {
		parts = parts[:0]
		for i := range v.members {
			parts = append(parts, v.alone(i))
		}
	}
	h := query.Histogram{Complete: true}
	var at []time.Time
	var counts []uint64
	var err error
	for i, part := range parts {
		var times query.Facet
		times, err = part.facet(ctx, f, r, clock, told)
		if h.Matched += times.Matched; i == 0 {
			h.Explain = times.Explain
		} else {
			addScan(&h.Explain, times.Explain)
		}
		h.Complete = h.Complete && times.Complete && !times.Bounded && times.Other == 0
		unit := cmp.Or(r.Dialect, part.members[0].ownDialect(), fieldtable.Lenient()).TimestampUnit()
		at, counts = slices.Grow(at, len(times.Values)), slices.Grow(counts, len(times.Values))
		for _, value := range times.Values {
			n, err := strconv.ParseInt(value.Text, 10, 64)
			stamp := fieldtable.Timestamp{Value: n, Unit: unit}
			if t, ok := stamp.Time(); err == nil && ok && !stamp.NeverSet() && fieldtable.HasRFC3339(t) {
				at, counts = append(at, t), append(counts, value.Count)
			}
		}
		if err != nil {
			break
		}
	}
	if len(at) == 0 {
		return h, err
	}
	from, to := slices.MinFunc(at, time.Time.Compare), slices.MaxFunc(at, time.Time.Compare)
	h.Width = query.BarWidth(to.Sub(from)+1, bars)
	h.Start = from.Truncate(h.Width)
	h.Counts = make([]uint64, bars)
	for i, t := range at {
		h.Counts[int(t.Sub(h.Start)/h.Width)] += counts[i]
	}
	return h, err
}
