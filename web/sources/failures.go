package sources

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// Failures is the failed messages of a view by cause, the most frequent first.
type Failures struct {
	Groups []FailureGroup
	// Matched counts the messages that match, Failed those that record a failure, and Other those that
	// are in no group because there were too many causes.
	Matched, Failed, Other uint64
	// Axis is the time that each group's bars cover.
	Axis     query.Axis
	Coverage Coverage
}

// FailureGroup is the messages of one cause in all sources.
type FailureGroup struct {
	query.Cause
	query.Timeline
	// Publishers are the values of $publisher, the most frequent first.
	Publishers []string
	Example    Key
}

// Keep leaves the first n groups, and counts the messages of the rest as Other.
func (f *Failures) Keep(n int) {
	n = min(n, len(f.Groups))
	for _, g := range f.Groups[n:] {
		f.Other += g.Count
	}
	f.Groups = f.Groups[:n]
}

// TimedOut reports whether some stored messages were not searched.
func (f *Failures) TimedOut() bool { return f.Coverage.Why == ShortOfTime }

// causeBars is how many bars show when the messages of a cause failed.
const causeBars = 30

// Failures groups the failed messages that match q, until ctx is done or limit is over. It waits for a
// query slot as Find does.
func (v View) Failures(ctx context.Context, q Query, limit time.Duration) (Failures, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return Failures{}, err
	}
	defer end()
	r := q.whole()
	// Finding the axis must leave time for the groups. If it is cut short, only the bars are incomplete.
	spanCtx, cancel := context.WithTimeout(ctx, limit/3)
	defer cancel()
	span, _, _ := v.timeline(spanCtx, q.Filter, r, query.Axis{})
	found := Failures{Axis: axisOver(span, causeBars)}
	groups, examples := map[query.Cause]*query.CauseGroup{}, map[query.Cause]string{}
	var searched uint64
	for i, snap := range v.snaps {
		var part query.Causes
		if part, err = q.Filter.Causes(ctx, snap, v.scan(i, r), found.Axis); !timedOutOrNil(err) {
			return Failures{}, err
		}
		found.Matched, found.Failed = found.Matched+part.Matched, found.Failed+part.Failed
		found.Other += part.Other
		searched += part.Scanned + part.Skipped + part.Answered
		for cause, group := range part.Groups {
			if groups[cause] == nil {
				groups[cause] = new(query.CauseGroup)
			}
			if groups[cause].Add(group) {
				examples[cause] = v.members[i].Name
			}
		}
	}
	for cause, g := range groups {
		example := Key{Seq: g.Example}
		if v.set.Several() {
			example.Source = examples[cause]
		}
		found.Groups = append(found.Groups, FailureGroup{cause, g.Timeline, byCount(g.Publishers), example})
	}
	slices.SortFunc(found.Groups, func(a, b FailureGroup) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(a.Reason, b.Reason),
			strings.Compare(a.Queue, b.Queue), strings.Compare(a.Type, b.Type), strings.Compare(a.Template, b.Template))
	})
	if found.Coverage = v.Coverage(r); err != nil {
		found.Coverage.TimedOut(searched)
	}
	return found, nil
}

// whole is the request for all matches of q, without cursors or a limit.
func (q *Query) whole() Request {
	r := q.Request()
	return Side{From: r.From, To: r.To}.request(r)
}

func timedOutOrNil(err error) bool { return err == nil || errors.Is(err, context.DeadlineExceeded) }

func byCount(counts map[string]uint64) (names []string) {
	for name := range counts {
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), strings.Compare(a, b))
	})
	return names
}

// timeline counts the matches of all sources by $time.
func (v View) timeline(
	ctx context.Context, f *query.Filter, r Request, axis query.Axis,
) (all query.Timeline, explain query.Explain, err error) {
	for i, snap := range v.snaps {
		var part query.Timeline
		var scan query.Explain
		part, scan, err = f.Timeline(ctx, snap, v.scan(i, r), axis)
		if all.Add(part); i == 0 {
			explain = scan
		} else {
			addScan(&explain, scan)
		}
	}
	return all, explain, err
}

// EventSpan returns the earliest and the latest $time, as far as it finds them within limit.
func (v View) EventSpan(ctx context.Context, r Request, limit time.Duration) (first, last time.Time) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return first, last
	}
	defer end()
	span, _, _ := v.timeline(ctx, v.set.all, Side{}.request(r), query.Axis{})
	return span.First, span.Last
}

// axisOver returns up to so many bars of a round width that cover the span.
func axisOver(span query.Timeline, bars int) query.Axis {
	if span.Count == 0 {
		return query.Axis{}
	}
	width := query.BarWidth(span.Last.Sub(span.First)+1, bars)
	start := span.First.Truncate(width)
	return query.Axis{Start: start, Width: width, Bars: min(max(int(span.Last.Sub(start)/width)+1, causeBars), bars)}
}

// overEventTime is the histogram of the matches by $time.
func (v View) overEventTime(ctx context.Context, f *query.Filter, r Request) (query.Histogram, error) {
	counted, explain, err := v.timeline(ctx, f, r, query.Axis{})
	h := query.Histogram{Matched: counted.Count, Explain: explain}
	if axis := axisOver(counted, bars); err == nil && axis.Bars > 0 {
		counted, _, err = v.timeline(ctx, f, r, axis)
		h.Start, h.Width, h.Counts = axis.Start, axis.Width, counted.Bars
	}
	h.Complete = err == nil
	return h, err
}
