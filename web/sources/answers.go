package sources

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// Count counts the matches of q, until ctx is done or limit is over. Like Values and Histogram, it waits
// for a query slot as Find does, and a timeout is not an error but shows in the coverage.
func (v View) Count(ctx context.Context, q Query, limit time.Duration) (query.Count, Coverage, error) {
	var n query.Count
	covered, err := v.cover(ctx, q, limit, func(ctx context.Context, r scanRequest) (_ query.Explain, err error) {
		n, err = v.count(ctx, q.Filter, r)
		return n.Explain, err
	})
	return n, covered, err
}

// Values returns the most frequent values of an operand among the matches of q.
func (v View) Values(
	ctx context.Context, q Query, of *query.Operand, most int, limit time.Duration,
) (query.Facet, Coverage, error) {
	var f query.Facet
	covered, err := v.cover(ctx, q, limit, func(ctx context.Context, r scanRequest) (_ query.Explain, err error) {
		f, err = v.facet(ctx, q.Filter, r, of, most)
		return f.Explain, err
	})
	return f, covered, err
}

// Histogram counts the matches of q over time, in the bars that the page shows.
func (v View) Histogram(ctx context.Context, q Query, limit time.Duration) (query.Histogram, Coverage, error) {
	h := query.Histogram{Complete: true}
	covered, err := v.cover(ctx, q, limit, func(ctx context.Context, r scanRequest) (_ query.Explain, err error) {
		axis, ok := v.axis(r)
		switch {
		case ok && q.Clock != nil:
			h, err = v.over(ctx, q.Filter, r, q.Clock)
		case ok:
			// Unlike the page, this shows nothing around the range, so that the bars add up to the count.
			h, err = v.histogram(ctx, q.FilterWithRange(), r, axis, nil)
		}
		return h.Explain, err
	})
	return h, covered, err
}

// FilterWithRange returns the filter with the time range as a part of it.
func (q *Query) FilterWithRange() *query.Filter {
	if q.Clock != nil || (q.From.IsZero() && q.To.IsZero()) {
		return q.Filter
	}
	f, err := query.Compile(QueryText{Filter: q.Filter.String(), From: q.From, To: q.To, Clock: "$received"}.filterWithRange())
	if err != nil { // the filter was at the limit of its length
		return q.Filter
	}
	return f
}

// cover runs a scan over all matches of q, and returns how far it came.
func (v View) cover(
	ctx context.Context, q Query, limit time.Duration, scan func(context.Context, scanRequest) (query.Explain, error),
) (Coverage, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return Coverage{}, err
	}
	defer end()
	r := q.whole()
	r.Limits = q.limits
	covered := v.CoverageOf(q)
	e, err := scan(ctx, r)
	if !timedOutOrNil(err) {
		return Coverage{}, err
	}
	covered = v.CoverageAfterScan(q, covered)
	if err != nil {
		covered.TimedOut(e.Scanned + e.Skipped + e.Answered)
	}
	return covered.WithTruncated(e.Limited), nil
}

// EachAfter is EachIn for the matches of q between a position and the end of v. Nil is the beginning.
func (v View) EachAfter(ctx context.Context, q Query, after Position, room Room, do func(archive.Message) error) error {
	if after == nil {
		after = make(Position, len(v.members))
	}
	return v.EachIn(ctx, q, Range{From: after, To: v.End(), Count: 1}, room, do)
}

// EachStored calls do for each match of q, oldest first, without completing its body from a history. The
// message is valid during the call.
func (v View) EachStored(ctx context.Context, q Query, do func(archive.Message) error) error {
	return v.eachStored(ctx, q.Filter, q.whole(), do)
}

func (v View) eachStored(ctx context.Context, filter *query.Filter, r scanRequest, do func(archive.Message) error) error {
	r.Ascending = true
	r.Limit = maxLook
	r.Over = make(Position, len(v.members))
	for r.Over != nil {
		p, err := v.look(ctx, filter, r)
		for i := 0; i < len(p.Messages) && err == nil; i++ {
			if m := p.Messages[i]; !v.deletedFromHistory(m) {
				err = do(m)
			}
		}
		r.Over = p.Next
		if err != nil {
			return err
		}
	}
	return nil
}

// deletedFromHistory reports whether m is the empty placeholder of a message whose file was deleted after v was taken.
func (v View) deletedFromHistory(m archive.Message) bool {
	return m.Lost() && m.Seq() < v.members[v.of(m)].Archive.Snapshot().First()
}

// EvictedAfter counts the messages after a position that v no longer has.
func (v View) EvictedAfter(p Position) (n uint64) {
	for i, snap := range v.snaps {
		n += snap.First() - min(snap.First(), p[i]+1)
	}
	return n
}
