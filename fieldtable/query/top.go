package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Top returns the messages that come first of all that match when they are put in the order of an
// operand's values, which is that of Sort; of equal ones, the newest first. Limit and PageBytes
// bound them. It reads on all cores. Where Budget is used up, the page has the first of those that
// were looked at and is not Complete. There is nothing to go on with: Next is 0.
func (q *Filter) Top(
	ctx context.Context, s archive.Snapshot, r PageRequest, by *Operand, descending bool,
) (Page, error) {
	if by.text == "$seq" { // the order that they are kept in
		r.Ascending = !descending
		page, err := q.Page(ctx, s, r)
		page.Next = 0
		return page, err
	}
	if by.text == "$received" { // with the likeliest first, few segments have to be read
		r.Ascending = !descending
	}
	within, cancel := context.WithTimeout(ctx, cmp.Or(r.Budget, DefaultBudget))
	defer cancel()
	var workers []*topCollector
	explain, err := q.scan(within, s, r, func(columns archive.Columns) collector {
		c := newTopCollector(s, &r, by, descending, columns)
		workers = append(workers, c)
		return c
	})
	p := Page{Complete: err == nil, Explain: explain}
	all := newTopCollector(s, &r, by, descending, archive.Columns{})
	for _, c := range workers {
		p.Matched += c.matched
		all.rows = append(all.rows, c.rows...)
	}
	if r.IncludeDamaged {
		p.Matched -= p.Damaged
	}
	all.cut()
	p.Messages = fetchRows(ctx, s, all.rows)
	p.Cut = len(p.Messages) < len(all.rows)
	return p, ctx.Err()
}

// fetchRows returns the messages of the first rows, as many as PageBytes allow; none where ctx
// ends. It goes by their numbers, so that each segment is fetched once.
func fetchRows(ctx context.Context, s archive.Snapshot, rows []topRow) []archive.Message {
	ranks := make([]int, len(rows))
	for i := range ranks {
		ranks[i] = i
	}
	slices.SortFunc(ranks, func(a, b int) int { return cmp.Compare(rows[a].seq, rows[b].seq) })
	messages, copied := make([]archive.Message, len(rows)), 0
	for _, rank := range ranks {
		if ctx.Err() != nil {
			return nil
		}
		if rank >= len(messages) {
			continue
		}
		messages[rank], _ = s.Get(rows[rank].seq) // it was found in this snapshot
		copied += messages[rank].OwnBytes()
		for last := len(messages) - 1; copied-messages[last].OwnBytes() > PageBytes; last-- {
			copied -= messages[last].OwnBytes()
			messages = slices.Delete(messages, last, last+1)
		}
	}
	return messages
}

// topCollector is one worker's share.
type topCollector struct {
	byTime     bool // the operand is $received
	descending bool
	limit      int
	matched    uint64

	// rows are the first of the messages seen, and some that came after them and may be too many.
	rows []topRow
	// last is the last of the first, once there are as many as the limit.
	last *topRow

	operand operandReader
	key     sortKey // that it has read last
	digits  [32]byte
	column  *columnReader // nil: the operand has none
	keys    []sortKey     // scratch, by code
	behind  []bool        // likewise: no message of the segment with this code can be among the first
}

// topRow refers to no message: each would keep a whole segment in memory.
type topRow struct {
	seq uint64
	key sortKey
}

func newTopCollector(
	s archive.Snapshot, r *PageRequest, by *Operand, descending bool, columns archive.Columns,
) *topCollector {
	c := &topCollector{descending: descending, limit: cmp.Or(max(r.Limit, 0), defaultLimit)}
	c.byTime = by.text == "$received"
	c.operand = newOperandReader(by, r, func(_ *Scratch, d *datum) bool {
		if !d.removed {
			c.key = newSortKey(d, c.digits[:0])
		}
		return false
	})
	if columnable(&by.condition) {
		c.column = r.columnReader(s, columns, &by.condition)
	}
	return c
}

func (c *topCollector) shape(uint16, uint64) bool { return false }

func (c *topCollector) message(m archive.Message) {
	c.matched++
	c.key = sortKey{}
	c.operand.read(m)
	c.add(m.Seq(), &c.key)
}

// segment makes a key once for each value of a dictionary.
func (c *topCollector) segment(g archive.Segment, matches []int32) {
	newest := g.First() + uint64(matches[len(matches)-1]) // #nosec G115 -- an index
	if c.byTime && c.isBehind(newest, new(c.bestTime(g))) {
		c.matched += uint64(len(matches))
		return
	}
	var column *archive.Column
	if c.column != nil {
		column = c.column.of(g)
	}
	if column == nil || column.Keyed() {
		showEach(c, g, matches)
		return
	}
	c.keys = slices.Grow(c.keys[:0], len(column.Counts()))[:len(column.Counts())]
	clear(c.keys)
	for code := archive.FirstValue; int(code) < len(c.keys); code++ {
		c.keys[code] = newSortKey(c.column.load(column.Value(code)), nil)
	}
	c.behind = c.behind[:0]
	for code := range c.keys {
		c.behind = append(c.behind, c.isBehind(newest, &c.keys[code]))
	}
	if !slices.Contains(c.behind, false) && column.Counts()[archive.Unread] == 0 {
		c.matched += uint64(len(matches))
		return
	}
	codes := column.Codes()
	var unread []int32
	for _, i := range slices.Backward(matches) {
		if code := codes[i]; code == archive.Unread {
			unread = append(unread, i)
		} else if c.matched++; !c.behind[code] {
			c.add(g.First()+uint64(i), &c.keys[code]) // #nosec G115 -- an index
		}
	}
	showEach(c, g, unread)
}

// bestTime is a time of receipt that none in a segment comes before.
func (c *topCollector) bestTime(g archive.Segment) sortKey {
	best, newest := g.Received()
	if c.descending {
		best = newest
	}
	var d datum
	d.setInstant(best.UnixNano())
	return newSortKey(&d, c.digits[:0])
}

// isBehind reports whether enough messages are known that come before one.
func (c *topCollector) isBehind(seq uint64, key *sortKey) bool {
	return c.last != nil && cmp.Or(key.order(&c.last.key, c.descending), cmp.Compare(c.last.seq, seq)) > 0
}

func (c *topCollector) add(seq uint64, key *sortKey) {
	if c.isBehind(seq, key) {
		return
	}
	c.rows = append(c.rows, topRow{seq, key.clone()})
	if len(c.rows) >= 2*c.limit {
		c.cut()
	}
}

// cut puts the rows in order and lets go of those beyond the limit.
func (c *topCollector) cut() {
	slices.SortFunc(c.rows, func(a, b topRow) int { return c.order(&a, &b) })
	if len(c.rows) >= c.limit {
		clear(c.rows[c.limit:])
		c.rows = c.rows[:c.limit]
		last := c.rows[c.limit-1]
		c.last = &last
	}
}

func (c *topCollector) order(a, b *topRow) int {
	return cmp.Or(a.key.order(&b.key, c.descending), cmp.Compare(b.seq, a.seq))
}
