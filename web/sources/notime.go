package sources

import (
	"cmp"
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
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

	var err error
	if q.Filter, err = query.Compile(query.Conjoin(cmp.Or(q.Filter, v.set.all).String(), query.Conjoin(condition, query.WithoutTime))); err != nil {
		return query.Count{}, nil // the filter was at the limit of its length, so no link could hold it
	}
	n, _, err := v.Count(ctx, q, limit)
	return n, err
}

// Untimed counts the matches of a filter that have no time. A range on $time places them by when they were read.
// They are older than that, so LeftOut does not count those that were read before the range starts.
type Untimed struct{ Included, LeftOut uint64 }

// Untimed is zero unless q has a range on $time. It counts for at most the time of one page.
func (v View) Untimed(ctx context.Context, q Query) Untimed {
	if q.ranged == "" || !v.HasNoTime() {
		return Untimed{}
	}

	var err error
	if q.Filter, err = query.Compile(q.unranged); err != nil {
		return Untimed{}
	}

	// What was counted before an error is still a lower bound.
	included, _ := v.CountNoTime(ctx, q, q.ranged, v.Budget())
	leftOut, _ := v.CountNoTime(ctx, q, query.Conjoin(q.sinceStart, "NOT ("+q.ranged+")"), v.Budget())
	return Untimed{included.Matched, leftOut.Matched}
}

func (u Untimed) hints() (hints Hints) {
	say := func(n uint64, one, many string) {
		if n > 0 {
			hints = append(hints, query.Note{Text: plural.Of(n, "message") + plural.Verb(n, one, many)})
		}
	}

	say(u.LeftOut, " has no time, so the time range leaves it out. Without a range, "+query.WithoutTime+" selects it.",
		" have no time, so the time range leaves them out. Without a range, "+query.WithoutTime+" selects them.")
	say(u.Included, " has no time, and is in the time range only by when it was read. "+query.WithTime+" leaves it out.",
		" have no time, and are in the time range only by when they were read. "+query.WithTime+" leaves them out.")
	return hints
}
