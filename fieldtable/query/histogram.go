package query

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// Histogram is the messages that match over the time of their receipt.
type Histogram struct {
	// Start is when the first bar begins, Width what each covers: 1 s or more.
	Start time.Time
	Width time.Duration
	// Counts has all messages of each bar.
	Counts []uint64
	// Series splits Counts by the values of an operand, the most frequent first.
	// Other has the messages with another value, None those without any.
	Series      []Series
	Other, None []uint64
	// NoTime is those of Matched that are in no bar.
	NoTime   NoTime
	Matched  uint64
	Complete bool
	Explain
}

// Series is the bars of one value, as displayed.
type Series struct {
	Text   string
	Counts []uint64
	Total  uint64
}

const (
	// maxBars bounds Histogram.Counts.
	maxBars = 2000
	// maxSeries bounds Histogram.Series.
	maxSeries = 200
)

// Histogram is [Filter.Histogram] over the time that all parts cover.
func (p Parts) Histogram(ctx context.Context, bars int, split *Operand, series int) (Histogram, error) {
	var h Histogram
	var from, to time.Time
	for i := range p {
		oldest, newest := p[i].Request.bounds(p[i].Snapshot)
		if !oldest.IsZero() && (from.IsZero() || oldest.Before(from)) {
			from = oldest
		}
		if newest.After(to) {
			to = newest
		}
	}
	h.Width = BarWidth(to.Sub(from), max(1, min(bars, maxBars)))
	h.Start = from.Truncate(h.Width).UTC()
	n := 0
	if to.After(from) {
		n = int((to.Sub(h.Start)-1)/h.Width) + 1
	}
	h.Counts = make([]uint64, n)
	if split != nil {
		h.Other, h.None = make([]uint64, n), make([]uint64, n)
	}
	found, err := tally[[]uint64, *histogramCounter]{
		table: heavy.New(maxSeries, func(into, from *[]uint64) { addAll(*into, *from) }),
		newCollector: func(part int, table *heavy.Table[[]uint64], columns archive.Columns) *histogramCounter {
			c := &histogramCounter{request: &p[part].Request, start: h.Start, width: h.Width, counts: make([]uint64, n), series: table}
			c.seconds = newSecondsReader(columns)
			if split != nil {
				c.split(split, &p[part], columns)
			}
			return c
		},
		done: func(c *histogramCounter) {
			addAll(h.Counts, c.counts)
			addAll(h.None, c.none)
			h.NoTime.add(c.noTime)
		},
	}.run(ctx, p)
	h.Explain, h.Complete = found.explain, err == nil
	h.Matched = h.NoTime.Count
	for _, n := range h.Counts {
		h.Matched += n
	}
	for i := range h.Other {
		h.Other[i] = h.Counts[i] - h.None[i]
	}
	for _, e := range found.entries[:max(0, min(series, len(found.entries)))] {
		s := Series{Text: e.Key, Counts: e.Payload}
		for i, n := range s.Counts {
			s.Total += n
			h.Other[i] -= min(h.Other[i], n)
		}
		h.Series = append(h.Series, s)
	}
	return h, err
}

func addAll(to, from []uint64) {
	for i, n := range from {
		to[i] += n
	}
}

// bounds is the time range of r within what s holds.
func (r *PageRequest) bounds(s archive.Snapshot) (from, to time.Time) {
	for t := range r.stretches(s) {
		oldest, newest := t.segment.Received()
		if from.IsZero() || oldest.Before(from) {
			from = oldest
		}
		if to.IsZero() || !newest.Before(to) {
			to = newest.Add(1)
		}
	}
	if !r.From.IsZero() {
		from = r.From
	}
	if !r.To.IsZero() {
		to = r.To
	}
	return from, to
}

// BarWidth is the least width of a round number of seconds that needs no more bars
// than given, counting one more for the start on a round time.
func BarWidth(span time.Duration, bars int) time.Duration {
	for _, w := range [...]time.Duration{
		time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 15 * time.Second, 30 * time.Second,
		time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
		time.Hour, 2 * time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour,
	} {
		if span <= w*time.Duration(max(bars-1, 1)) {
			return w
		}
	}
	const day = 24 * time.Hour
	return day * (1 + span/day/time.Duration(max(bars-1, 1)))
}

// histogramCounter is one worker's share.
type histogramCounter struct {
	start     time.Time
	width     time.Duration
	counts    []uint64
	none      []uint64
	discarded []uint64 // takes the values that the table does not keep
	series    *heavy.Table[[]uint64]
	operand   *operandReader
	bar       int

	request *PageRequest
	noTime  NoTime
	timed   []int32 // scratch

	seconds *secondsReader
	column  *columnReader // of operand; nil: it has none
	// Scratch, by code: the bar of a second, -1 where it has none; the bars of a value, nil until a
	// message has it.
	bars   []int
	values [][]uint64
	byCode []uint32
}

func (c *histogramCounter) split(o *Operand, p *Part, columns archive.Columns) {
	c.discarded, c.none = make([]uint64, len(c.counts)), make([]uint64, len(c.counts))
	reader := newOperandReader(o, &p.Request, func(s *Scratch, d *datum) bool {
		c.barsOf(s, d, 1)[c.bar]++
		return false
	})
	c.operand = &reader
	if columnable(&o.condition) {
		c.column = p.Request.columnReader(p.Snapshot, columns, &o.condition)
	}
}

// barsOf counts n messages with a value, and returns the bars to add them to.
func (c *histogramCounter) barsOf(s *Scratch, d *datum, n uint64) []uint64 {
	text := s.displayed(d)
	e := c.series.Add(text[:min(len(text), maxFacetText)], n)
	if e == nil {
		return c.discarded
	}
	if e.Payload == nil {
		e.Payload = make([]uint64, len(c.counts))
	}
	return e.Payload
}

// segment adds up the bars of the seconds in the segment, and looks at a value once.
func (c *histogramCounter) segment(g archive.Segment, matches []int32) {
	if c.request.omitsSome(g) {
		var omitted NoTime
		c.timed, omitted = partByTime(g, matches, c.timed[:0])
		c.noTime.add(omitted)
		if matches = c.timed; len(matches) == 0 {
			return
		}
	}
	oldest, newest := g.Received()
	if bar := c.barAt(oldest); bar >= 0 && bar == c.barAt(newest) && c.operand == nil {
		c.counts[bar] += uint64(len(matches))
		return
	}
	seconds := c.seconds.of(g)
	var column *archive.Column
	if c.column != nil {
		column = c.column.of(g)
	}
	if seconds == nil || seconds.Keyed() || c.operand != nil && (column == nil || column.Keyed()) {
		showEach(c, g, matches)
		return
	}
	c.bars = append(c.bars[:0], -1, -1, -1)
	for code := archive.FirstValue; int(code) < len(seconds.Counts()); code++ {
		c.bars = append(c.bars, c.barAt(secondOf(seconds.Value(code))))
	}
	var codes []uint16
	if c.operand != nil {
		codes, c.byCode = column.Codes(), countCodes(c.byCode, column, matches)
		c.values = slices.Grow(c.values[:0], len(column.Counts()))[:len(column.Counts())]
		clear(c.values)
		c.values[archive.NoValue], c.values[archive.Hidden] = c.none, c.none
	}
	received := seconds.Codes()
	var unread []int32
	for len(matches) > 0 { // a run of messages with the same second at a time
		second, n := received[matches[0]], 1
		for n < len(matches) && received[matches[n]] == second {
			n++
		}
		switch bar := c.bars[second]; {
		case second == archive.Unread:
			unread = append(unread, matches[:n]...)
		case bar < 0:
		case codes == nil:
			c.counts[bar] += uint64(n)
		default:
			unread = c.addValues(bar, column, codes, matches[:n], unread)
		}
		matches = matches[n:]
	}
	showEach(c, g, unread)
}

// addValues adds messages of one bar by their codes, and appends those that have to be read to unread.
func (c *histogramCounter) addValues(bar int, column *archive.Column, codes []uint16, matches, unread []int32) []int32 {
	before := len(unread)
	for _, i := range matches {
		code := codes[i]
		if code == archive.Unread {
			unread = append(unread, i)
			continue
		}
		if c.values[code] == nil {
			c.values[code] = c.barsOf(&c.operand.scratch, c.column.load(column.Value(code)), uint64(c.byCode[code]))
		}
		c.values[code][bar]++
	}
	c.counts[bar] += uint64(len(matches) - (len(unread) - before)) // #nosec G115 -- those are among the matches
	return unread
}

// barAt is the bar of a moment, -1 where there is none.
func (c *histogramCounter) barAt(t time.Time) int {
	since := t.Sub(c.start)
	if bar := int(since / c.width); since >= 0 && bar < len(c.counts) {
		return bar
	}
	return -1
}

func (c *histogramCounter) shape(uint16, uint64) bool { return false }

func (c *histogramCounter) message(m archive.Message) {
	if c.bar = c.barAt(m.Received()); c.bar < 0 {
		return
	}
	if c.request.omits(&m) {
		c.noTime.add(noTimeOf(&m))
		return
	}
	c.counts[c.bar]++
	if c.operand == nil {
		return
	}
	if values, _ := c.operand.read(m); values == 0 {
		c.none[c.bar]++
	}
}
