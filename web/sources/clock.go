package sources

import (
	"context"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// Time is the current time by the clock of the sources.
func (v View) Time() time.Time { return v.set.Now() }

// over is the histogram of the matches by a time that the messages record. The first scan finds the axis.
func (v View) over(ctx context.Context, f *query.Filter, r scanRequest, clock *query.Operand) (query.Histogram, error) {
	parts := v.parts(f, r)
	counted, matched, explain, err := parts.Timeline(ctx, clock, query.Axis{})
	h := query.Histogram{Matched: matched, NoTime: counted.NoTime, Explain: explain}
	if axis := axisOver(counted, bars); err == nil && axis.Bars > 0 {
		counted, _, _, err = parts.Timeline(ctx, clock, axis)
		h.Start, h.Width, h.Counts = axis.Start, axis.Width, counted.Bars
	}
	h.Complete = err == nil
	return h, err
}

// axisOver returns up to so many bars of a round width that cover the span.
func axisOver(span query.Timeline, bars int) query.Axis {
	if !span.HasTimes() {
		return query.Axis{}
	}
	// A span of more than 292 years is the longest Duration, to which nothing can be added.
	width := query.BarWidth(min(span.Last.Sub(span.First), math.MaxInt64-1)+1, bars)
	start := span.First.Truncate(width)
	return query.Axis{Start: start, Width: width, Bars: min(max(int(span.Last.Sub(start)/width)+1, fewestAxisBars), bars)}
}

// span finds the first and the last time of the matches on a clock; nil is $time. It leaves two thirds of
// limit for the question that needs the span. If it is cut short, only that question's bars are incomplete.
func (v View) span(ctx context.Context, q Query, clock *query.Operand, limit time.Duration) query.Timeline {
	ctx, cancel := context.WithTimeout(ctx, limit/3)
	defer cancel()
	span, _, _, _ := v.parts(q.Filter, q.whole()).Timeline(ctx, clock, query.Axis{})
	return span
}

// SpanOn returns the first and the last time of all messages on the clock of q, as far as it finds them
// within limit. They may be rounded down to seconds.
func (v View) SpanOn(ctx context.Context, q Query, limit time.Duration) (first, last time.Time) {
	var timed *query.Filter
	if v.omits(&q) {
		timed, _ = query.Compile(query.WithTime) // it is valid
		if q.Clock == nil {
			q.Clock, _ = query.CompileOperand("$received") // so is this
		}
	}
	if q.Clock == nil {
		first, last, _ = v.Span()
		return first, last
	}
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return first, last
	}
	defer end()
	all := (&Query{Dialect: q.Dialect}).whole()
	span, _, _, _ := v.parts(timed, all).Timeline(ctx, q.Clock, query.Axis{})
	return span.First, span.Last
}
