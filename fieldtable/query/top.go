package query

import (
	"cmp"
	"context"
	"math"
	"runtime"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Sorted is Top for an order of one or more terms, a page at a time. If after is not nil, the page
// starts with the messages that have the same keys and a sequence number below tie, followed by
// those that sort after it. more reports whether further matches may follow the page.
//
// A message whose key cannot be read sorts like one without a value. Unreadable counts such matches, on
// whichever page they are. Of the terms after the first, it considers only those in the body.
func (q *Filter) Sorted(
	ctx context.Context, s archive.Snapshot, r PageRequest, order Order, after *Rank, tie uint64,
) (p Page, more bool, err error) {
	if len(order) == 1 && order[0].By.text == "$seq" {
		return q.sortedBySeq(ctx, s, r, order[0].Descending, after, tie)
	}
	if order[0].By.text == "$received" { // with the likeliest first, few segments have to be read
		r.Ascending = !order[0].Descending
	}
	limit := cmp.Or(max(r.Limit, 0), defaultLimit)
	r.Limit = min(limit, math.MaxInt/4) + 1 // the extra row tells whether there are more
	within, cancel := context.WithTimeout(ctx, cmp.Or(r.Budget, DefaultBudget))
	defer cancel()
	var workers []*topCollector
	explain, err := q.scan(within, s, r, func(columns archive.Columns) collector {
		c := newTopCollector(s, &r, order, columns)
		c.after, c.tie = after, tie
		workers = append(workers, c)
		return c
	})
	p = Page{Complete: err == nil, Explain: explain}
	all := newTopCollector(s, &r, order, archive.Columns{})
	for _, c := range workers {
		p.Matched += c.matched
		p.Unreadable += c.unreadable
		all.rows = append(all.rows, c.rows...)
	}
	if r.IncludeDamaged {
		p.Matched -= p.Damaged
	}
	all.cut()
	rows := all.rows[:min(len(all.rows), limit)]
	p.Messages = fetchRows(ctx, s, rows)
	p.Cut = len(p.Messages) < len(rows)
	return p, len(p.Messages) < len(all.rows), ctx.Err()
}

// sortedBySeq needs no sort: messages are stored in this order.
func (q *Filter) sortedBySeq(
	ctx context.Context, s archive.Snapshot, r PageRequest, descending bool, after *Rank, tie uint64,
) (Page, bool, error) {
	r.Ascending = !descending
	if after != nil {
		var again uint64 // 1 if the cursor came from another source's message with the same number
		if after.seq < tie {
			again = 1
		}
		if descending {
			r.Before = min(cmp.Or(r.Before, math.MaxUint64), after.seq+again)
		} else {
			r.After = max(r.After, after.seq-again)
		}
	}
	p, err := q.Page(ctx, s, r)
	more := p.Next != 0
	p.Complete = p.Complete || p.Cut || len(p.Messages) == cmp.Or(max(r.Limit, 0), defaultLimit)
	p.Next = 0
	return p, more && len(p.Messages) > 0, err
}

// fetchRows returns the messages of the first rows, as many as PageBytes allow; none where ctx
// ends. It goes by their numbers, so that each segment is fetched once.
func fetchRows(ctx context.Context, s archive.Snapshot, rows []Rank) []archive.Message {
	ranks := make([]int, len(rows))
	for i := range ranks {
		ranks[i] = i
	}
	slices.SortFunc(ranks, func(a, b int) int { return cmp.Compare(rows[a].seq, rows[b].seq) })
	messages, copied := make([]archive.Message, len(rows)), 0
	var mu sync.Mutex // guards both
	fetch := func(rank int) {
		mu.Lock()
		wanted := rank < len(messages)
		mu.Unlock()
		if !wanted || ctx.Err() != nil {
			return
		}
		m, _ := s.Get(rows[rank].seq) // it was found in this snapshot
		mu.Lock()
		defer mu.Unlock()
		if rank >= len(messages) {
			return
		}
		messages[rank], copied = m, copied+m.OwnBytes()
		for last := len(messages) - 1; copied-messages[last].OwnBytes() > PageBytes; last-- {
			copied -= messages[last].OwnBytes()
			messages = slices.Delete(messages, last, last+1)
		}
	}
	var fetching sync.WaitGroup
	for some := range slices.Chunk(ranks, len(ranks)/runtime.GOMAXPROCS(0)+1) { // each may cost a block of a history
		fetching.Go(func() {
			for _, rank := range some {
				fetch(rank)
			}
		})
	}
	fetching.Wait()
	if ctx.Err() != nil {
		return nil
	}
	return messages
}

// topCollector is one worker's share.
type topCollector struct {
	byTime     bool // the operand is $received
	terms      Order
	descending bool // of the first term
	limit      int
	matched    uint64
	unreadable uint64
	// readsAll: a further term is in the body. To count the unreadable ones, no message is skipped.
	readsAll bool

	// rows are the first of the messages seen, and some that came after them and may be too many.
	// They refer to no message: each would keep a whole segment in memory.
	rows []Rank
	// last is the last of the first, once there are as many as the limit.
	last *Rank
	// after and tie are the cursor, see Sorted.
	after *Rank
	tie   uint64

	operand operandReader
	key     sortKey // that it has read last
	digits  [32]byte
	others  []operandReader // of the further terms
	rest    []sortKey       // that they have read last
	ends    *extremesReader // nil: the index has no extremes of the operand
	column  *columnReader   // nil: the operand has none
	keys    []sortKey       // scratch, by code
	behind  []bool          // likewise: no message of the segment with this code can be among the first
}

func newTopCollector(s archive.Snapshot, r *PageRequest, order Order, columns archive.Columns) *topCollector {
	by := order[0].By
	c := &topCollector{terms: order, descending: order[0].Descending, limit: r.Limit}
	c.rest = make([]sortKey, len(order)-1)
	for i, term := range order[1:] {
		var digits [32]byte
		c.readsAll = c.readsAll || term.By.condition.body != nil
		c.others = append(c.others, newOperandReader(term.By, r, func(_ *Scratch, d *datum) bool {
			if !d.removed {
				c.rest[i] = newSortKey(d, digits[:0])
			}
			return false
		}))
	}
	c.byTime = by.text == "$received"
	c.operand = newOperandReader(by, r, func(_ *Scratch, d *datum) bool {
		if !d.removed {
			c.key = newSortKey(d, c.digits[:0])
		}
		return false
	})
	c.ends = r.index(columns).extremes(&by.condition)
	if columnable(&by.condition) {
		c.column = r.columnReader(s, columns, &by.condition)
	}
	return c
}

func (c *topCollector) shape(uint16, uint64) bool { return false }

func (c *topCollector) message(m archive.Message) {
	c.matched++
	c.key = sortKey{}
	_, unreadable := c.operand.read(m)
	if c.readsAll || len(c.others) > 0 && !c.isBehind(m.Seq(), &c.key) && !c.isListed(&c.key) {
		clear(c.rest)
		for i := range c.others {
			_, hidden := c.others[i].read(m)
			unreadable = unreadable || hidden && c.others[i].condition.body != nil
		}
	}
	if unreadable {
		c.unreadable++
	}
	c.add(m.Seq(), &c.key)
}

// segment makes a key once for each value of a dictionary.
func (c *topCollector) segment(g archive.Segment, matches []int32) {
	if c.readsAll {
		showEach(c, g, matches)
		return
	}
	newest := g.First() + uint64(matches[len(matches)-1])
	if c.byTime && c.isBehind(newest, new(c.bestTime(g))) {
		c.matched += uint64(len(matches))
		return
	}
	if c.byExtremes(g, matches) {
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
		c.behind = append(c.behind, c.isBehind(newest, &c.keys[code]) || c.isListed(&c.keys[code]))
	}
	if !slices.Contains(c.behind, false) && column.Counts()[archive.Unread]+column.Counts()[archive.Hidden] == 0 {
		c.matched += uint64(len(matches))
		return
	}
	codes := column.Codes()
	var unread []int32
	for _, i := range slices.Backward(matches) {
		code := codes[i]
		if code == archive.Unread || len(c.others) > 0 && !c.behind[code] {
			unread = append(unread, i)
			continue
		}
		c.matched++
		if code == archive.Hidden {
			c.unreadable++
		}
		if !c.behind[code] {
			c.add(g.First()+uint64(i), &c.keys[code])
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

// isBehind reports whether enough messages are known that come before one with this first key.
func (c *topCollector) isBehind(seq uint64, key *sortKey) bool {
	if c.last == nil {
		return false
	}
	order := key.order(&c.last.key, c.descending)
	return order > 0 || order == 0 && len(c.others) == 0 && seq < c.last.seq
}

// isListed reports whether every message with this first key sorts before the cursor.
func (c *topCollector) isListed(key *sortKey) bool {
	return c.after != nil && key.order(&c.after.key, c.descending) < 0
}

// add keeps a message unless it is off the page. Its further keys are in c.rest.
func (c *topCollector) add(seq uint64, key *sortKey) {
	if c.isBehind(seq, key) || c.isListed(key) {
		return
	}
	row := Rank{seq, *key, c.rest}
	if c.last != nil && c.order(&row, c.last) > 0 ||
		c.after != nil && cmp.Or(c.terms.Compare(&row, c.after), cmp.Compare(c.tie, seq)) <= 0 {
		return
	}
	row.key, row.rest = key.clone(), make([]sortKey, len(c.rest))
	for i := range c.rest {
		row.rest[i] = c.rest[i].clone()
	}
	c.rows = append(c.rows, row)
	if len(c.rows) >= 2*c.limit {
		c.cut()
	}
}

// cut puts the rows in order and lets go of those beyond the limit.
func (c *topCollector) cut() {
	slices.SortFunc(c.rows, func(a, b Rank) int { return c.order(&a, &b) })
	if len(c.rows) >= c.limit {
		clear(c.rows[c.limit:])
		c.rows = c.rows[:c.limit]
		last := c.rows[c.limit-1]
		c.last = &last
	}
}

func (c *topCollector) order(a, b *Rank) int {
	return cmp.Or(c.terms.Compare(a, b), cmp.Compare(b.seq, a.seq))
}
