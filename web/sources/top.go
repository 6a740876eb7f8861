package sources

import (
	"cmp"
	"context"
	"maps"
	"math"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// SortCursor marks the end of a sorted page. It holds sort keys and not an offset, so arrivals and
// evictions between two pages neither repeat nor skip a message. It is only valid with the order
// that produced it.
type SortCursor struct {
	rank query.Rank // of the last message listed
	// ties has, by the ordinal of a source, the lowest sequence number listed with exactly these keys. Within a
	// source, messages with equal keys are listed newest first.
	ties map[int]uint64
}

// rankedMessage is a message of a sorted page.
type rankedMessage struct {
	archive.Message
	rank query.Rank
}

// sorted returns the first matches in an order, or those that follow the cursor.
func (v View) sorted(
	ctx context.Context, f *query.Filter, r scanRequest, order query.Order, after *SortCursor,
) (p Page, err error) {
	release, err := v.set.Queries.Acquire(ctx)
	if err != nil {
		return p, err
	}
	defer release()
	r.Budget, r.Ascending = cmp.Or(r.Budget, v.set.Budget), false
	f = cmp.Or(f, v.set.all)
	p.Complete = true
	merged := sortedMerge{order: order, limit: cmp.Or(max(r.Limit, 0), defaultLimit)}
	var scratch query.Scratch
	for i, snap := range v.snaps {
		rank, tie := after.in(v.members[i].ordinal)
		found, more, err := f.Sorted(ctx, snap, v.scan(i, r), order, rank, tie)
		dialect := cmp.Or(r.Dialect, v.members[i].dialect())
		if len(v.snaps) == 1 {
			p.Page = found
			if n := len(found.Messages); more && n > 0 {
				last := found.Messages[n-1]
				p.Resume = v.sortCursor(order, after, []rankedMessage{{last, order.Rank(last, dialect, &scratch)}})
			}
			return p, err
		}
		p.Matched += found.Matched
		p.Complete = p.Complete && found.Complete
		p.Add(found.Explain)
		if err != nil {
			return p, err
		}
		rows := make([]rankedMessage, len(found.Messages))
		for n, m := range found.Messages {
			rows[n] = rankedMessage{m, order.Rank(m, dialect, &scratch)}
		}
		merged.add(rows, more)
	}
	p.Messages = make([]archive.Message, len(merged.rows))
	for i, row := range merged.rows {
		p.Messages[i] = row.Message
	}
	if merged.more && len(merged.rows) > 0 {
		p.Cut, p.Resume = len(merged.rows) < merged.limit, v.sortCursor(order, after, merged.rows)
	}
	return p, nil
}

// in returns where a source continues, as query.Filter.Sorted takes it. c may be nil.
func (c *SortCursor) in(source int) (rank *query.Rank, tie uint64) {
	if c == nil {
		return nil, 0
	}
	return &c.rank, cmp.Or(c.ties[source], math.MaxUint64)
}

// SortCursorAfter returns the cursor after the first messages of a page that q has found.
func (v View) SortCursorAfter(q Query, messages []archive.Message) *SortCursor {
	var scratch query.Scratch
	rows := make([]rankedMessage, len(messages))
	for i, m := range messages {
		dialect := cmp.Or(q.Dialect, v.members[v.of(m)].dialect())
		rows[i] = rankedMessage{m, q.Order.Rank(m, dialect, &scratch)}
	}
	return v.sortCursor(q.Order, q.Resume, rows)
}

// sortCursor returns the cursor after rows, which end the page that followed previous.
func (v View) sortCursor(order query.Order, previous *SortCursor, rows []rankedMessage) *SortCursor {
	c := &SortCursor{rank: rows[len(rows)-1].rank, ties: make(map[int]uint64)}
	if previous != nil && order.Compare(&previous.rank, &c.rank) == 0 {
		maps.Copy(c.ties, previous.ties)
	}
	for i := range rows {
		if order.Compare(&rows[i].rank, &c.rank) == 0 {
			c.ties[v.members[v.of(rows[i].Message)].ordinal] = rows[i].Seq()
		}
	}
	return c
}

// sortedMerge merges the sorted pages of several sources into one.
type sortedMerge struct {
	order query.Order
	limit int
	rows  []rankedMessage
	more  bool // further matches follow rows
}

// add merges the page of one more source. Where one side runs out and has further matches, the
// result ends, because those could sort before the rest of the other side.
func (s *sortedMerge) add(b []rankedMessage, moreOfB bool) {
	a, copied := s.rows, 0
	s.rows = make([]rankedMessage, 0, min(len(a)+len(b), s.limit))
	for len(s.rows) < s.limit && copied <= query.PageBytes && len(a)+len(b) > 0 {
		if len(a) == 0 && s.more || len(b) == 0 && moreOfB {
			break
		}
		from := &a
		if len(a) == 0 || len(b) > 0 && s.before(&b[0], &a[0]) {
			from = &b
		}
		s.rows, copied = append(s.rows, (*from)[0]), copied+(*from)[0].OwnBytes()
		*from = (*from)[1:]
	}
	s.more = s.more || moreOfB || len(a)+len(b) > 0
}

// before reports whether a is listed before b: by their keys, and then the newer one first.
func (s *sortedMerge) before(a, b *rankedMessage) bool {
	return cmp.Or(s.order.Compare(&a.rank, &b.rank), cmp.Compare(b.ReceivedUnixNano(), a.ReceivedUnixNano())) < 0
}
