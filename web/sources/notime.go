package sources

import (
	"cmp"
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// HasNoTime reports whether some stored message has no time: it records none, and was waiting in its queue when that
// was first read.
func (v View) HasNoTime() bool {
	for i, m := range v.members {
		if last := m.Archive.Origin().LastNoTime(); last > 0 && last >= v.snaps[i].First() {
			return true
		}
	}
	return false
}

// omits reports whether the counts over time of q leave out any message.
func (v View) omits(q *Query) bool { return q.OmitNoTime && v.HasNoTime() }

// omissionKey is equal while the counts over time of q leave out the same messages.
func (v View) omissionKey(q *Query) (key uint64) {
	if !q.OmitNoTime {
		return 0
	}
	for _, m := range v.members {
		key += m.Archive.Origin().LastNoTime()
	}
	return key
}

// CountNoTime counts the matches of q that have no time and meet a condition, which may be empty. It counts
// until ctx is done or limit is over.
func (v View) CountNoTime(ctx context.Context, q Query, condition string, limit time.Duration) (query.Count, error) {
	if !v.HasNoTime() {
		return query.Count{Complete: true}, nil
	}
	return v.countWhere(ctx, q, query.Conjoin(condition, query.WithoutTime), limit)
}

// countWhere counts the matches of q that meet a condition.
func (v View) countWhere(ctx context.Context, q Query, condition string, limit time.Duration) (query.Count, error) {
	var err error
	if q.Filter, err = query.Compile(query.Conjoin(cmp.Or(q.Filter, v.set.all).String(), condition)); err != nil {
		return query.Count{}, nil // the filter was at the limit of its length, so no link could hold it
	}
	n, _, err := v.Count(ctx, q, limit)
	return n, err
}
