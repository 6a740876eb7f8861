package sources

import (
	"cmp"
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// UndecidedCount counts the messages that may match a filter, and that an export leaves out.
type UndecidedCount struct {
	// Limited is that of [query.Explain].
	Limited uint64
	// Cut of those are stored with a part of their body, so another reading may decide them.
	Cut int
	// Unreadable are all that are not cut: their headers are damaged, or their body is in an unknown encoding, too large
	// to decompress or not JSON.
	Unreadable int
	// CutIn names the sources of the cut messages. Largest is the whole size of their largest body.
	CutIn   []string
	Largest uint64
}

// CountUndecided counts the messages that would be in the range of q if they matched. It scans only if the search
// for that range has met one.
func (v View) CountUndecided(ctx context.Context, q Query, over Range) (count UndecidedCount, err error) {
	if !over.metUndecided {
		return count, nil
	}

	r := q.request()
	r.Ascending = false
	r.IncludeDamaged = true
	r.Limit = maxLook
	r.Under = over.To
	if over.More {
		r.Over = over.From
	}

	v = v.At(nil) // snapshots keep what is evicted meanwhile
	var scratch query.Scratch
	for r.Under != nil && err == nil {
		err = v.lookNow(ctx, q.Filter, r, func(p Page) {
			for _, m := range p.Messages {
				if dialect := cmp.Or(q.Dialect, v.DialectOf(m)); q.Filter.Match(m, dialect, &scratch) == query.Damaged {
					count.add(v, m, q.Filter.StopsAtLimit(m, dialect, &scratch))
				}
			}
			r.Under = p.Next
		})
	}
	return count, err
}

func (c *UndecidedCount) add(v View, m archive.Message, limited bool) {
	if limited {
		c.Limited++
	}
	if !limited || !IsCut(m) {
		c.Unreadable++
		return
	}

	c.Cut++
	c.Largest = max(c.Largest, m.BodySize())
	if name := v.members[v.of(m)].Name; !slices.Contains(c.CutIn, name) {
		c.CutIn = append(c.CutIn, name)
	}
}

// CountingLimited returns q for an answer whose coverage leaves out the messages that it lacks because of headerglass's own
// limits on bodies: the filter cannot decide them, or they match and one of the values, which may be nil, cannot be read.
// It is for [View.Count], [View.Values] and [View.Failures].
func (q *Query) CountingLimited(values ...*query.Operand) Query {
	counting := *q
	counting.limits = &query.Limits{Values: values}
	return counting
}

// BodyFieldOfGroups returns By if that is a field of the body, which may be unreadable, and otherwise nil.
func (q *Query) BodyFieldOfGroups() *query.Operand {
	if q.By != nil && q.By.ReadsBodyField() {
		return q.By
	}
	return nil
}
