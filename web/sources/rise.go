package sources

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// RiseOf returns when the matches of q became more frequent on its clock, or the zero time. It leaves the rest of
// limit to the caller's other questions.
func (v View) RiseOf(ctx context.Context, q Query, limit time.Duration) time.Time {
	h, covered, err := v.Histogram(ctx, q, limit/3)
	if err != nil || covered.Why == ShortOfTime || h.Width < time.Second {
		return time.Time{}
	}
	return riseIn(&h)
}

// riseIn allows for the messages without a time. A publisher that sets no timestamp is missing from the bars before
// the first read, and is in those after it, so even traffic would seem to rise at that moment. A rise must therefore
// stand out although those messages are spread evenly over the earlier bars, or else lie within these bars.
func riseIn(h *query.Histogram) time.Time {
	start, width := h.Start.Unix(), int64(h.Width/time.Second)
	first := start + width*int64(slices.IndexFunc(h.Counts, func(n uint64) bool { return n > 0 }))
	read := h.NoTime.From.Unix()

	var all, beforeRead []contrast.Point
	for i, n := range h.Counts {
		bar := contrast.Point{At: start + int64(i)*width, Weight: float64(n)}
		if n > 0 && bar.At+width <= read {
			beforeRead = append(beforeRead, bar)
		}
		inSpan := bar.At >= first && slices.Max(h.Counts[i:]) > 0
		if h.NoTime.Count > 0 && inSpan && bar.At < read {
			bar.Weight += float64(h.NoTime.Count) * float64(min(width, read-bar.At)) / float64(read-first)
		}
		if bar.Weight > 0 {
			all = append(all, bar)
		}
	}

	for _, bars := range [][]contrast.Point{all, beforeRead} {
		if rise, ok := contrast.FindRise(bars, width); ok {
			return time.Unix(rise.From, 0).UTC()
		}
	}
	return time.Time{}
}
