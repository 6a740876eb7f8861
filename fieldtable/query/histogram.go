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

// maxSeries bounds Histogram.Series.
const maxSeries = 200

// Histogram counts the matches by their time of receipt. Unless split is nil, so many of its values split the bars.
func (p Parts) Histogram(ctx context.Context, axis Axis, split *Operand, series int) (Histogram, error) {
	all := Timeline{Bars: make([]uint64, axis.Bars)}
	none := make([]uint64, axis.Bars)
	found, err := tally[[]uint64, *timelineCounter]{
		table: heavy.New(maxSeries, func(into, from *[]uint64) { addAll(*into, *from) }),
		newCollector: func(part int, table *heavy.Table[[]uint64], columns archive.Columns) *timelineCounter {
			c := newTimelineCounter(p[part].Request, columns, axis)
			if split != nil {
				c.split = newSeriesCounter(&p[part], split, columns, table, axis.Bars)
			}
			return c
		},
		done: func(c *timelineCounter) {
			all.Add(c.line)
			if split != nil {
				addAll(none, c.split.none)
			}
		},
	}.run(ctx, p)

	h := Histogram{
		Start: axis.Start.UTC(), Width: axis.Width, Counts: all.Bars, NoTime: all.NoTime, Matched: all.Count,
		Complete: err == nil, Explain: found.explain,
	}
	if split != nil {
		h.splitInto(found.entries[:max(0, min(series, len(found.entries)))], none)
	}
	return h, err
}

func (h *Histogram) splitInto(values []*heavy.Entry[[]uint64], none []uint64) {
	h.None = none
	h.Other = make([]uint64, len(none))
	for i := range h.Other {
		h.Other[i] = h.Counts[i] - h.None[i]
	}
	for _, e := range values {
		s := Series{Text: e.Key, Counts: e.Payload}
		for i, n := range s.Counts {
			s.Total += n
			h.Other[i] -= min(h.Other[i], n)
		}
		h.Series = append(h.Series, s)
	}
}

func addAll(to, from []uint64) {
	for i, n := range from {
		to[i] += n
	}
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

// seriesCounter splits the bars of a timelineCounter by the values of an operand.
type seriesCounter struct {
	series    *heavy.Table[[]uint64]
	none      []uint64
	discarded []uint64 // takes the values that the table does not keep

	operand operandReader
	bar     int           // of the message that operand reads
	reader  *columnReader // nil: the operand has no column

	// These are of one segment. By code, they have the matches with a value, and its bars once a message has it.
	column *archive.Column
	byCode []uint32
	values [][]uint64
}

func newSeriesCounter(p *Part, o *Operand, columns archive.Columns, series *heavy.Table[[]uint64], bars int) *seriesCounter {
	c := &seriesCounter{series: series, none: make([]uint64, bars), discarded: make([]uint64, bars)}
	c.operand = newOperandReader(o, &p.Request, func(s *Scratch, d *datum) bool {
		c.barsOf(s, d, 1)[c.bar]++
		return false
	})
	if columnable(&o.condition) {
		c.reader = p.Request.columnReader(p.Snapshot, columns, &o.condition)
	}
	return c
}

// barsOf counts n messages with a value, and returns the bars to add them to.
func (c *seriesCounter) barsOf(s *Scratch, d *datum, n uint64) []uint64 {
	text := s.displayed(d)
	e := c.series.Add(text[:min(len(text), maxFacetText)], n)
	if e == nil {
		return c.discarded
	}
	if e.Payload == nil {
		e.Payload = make([]uint64, len(c.none))
	}
	return e.Payload
}

func (c *seriesCounter) addMessage(m *archive.Message, bar int) {
	c.bar = bar
	if values, _ := c.operand.read(*m); values == 0 {
		c.none[bar]++
	}
}

// begin reports whether addCodes can count the matches of a segment.
func (c *seriesCounter) begin(g archive.Segment, matches []int32, seconds *archive.Column) bool {
	// A time of receipt is Unread only if the shelf has lost all codes. The column may still have their counts.
	if c.reader == nil || seconds.Codes()[matches[0]] == archive.Unread {
		return false
	}
	if c.column = c.reader.of(g); c.column == nil || c.column.Keyed() {
		return false
	}

	c.byCode = countCodes(c.byCode, c.column, matches)
	c.values = slices.Grow(c.values[:0], len(c.byCode))[:len(c.byCode)]
	clear(c.values)
	c.values[archive.NoValue], c.values[archive.Hidden] = c.none, c.none
	return true
}

// addCodes looks at a value once. seconds has the code of each message's second, and barOf the bar of that, or -1.
func (c *seriesCounter) addCodes(g archive.Segment, matches []int32, seconds []uint16, barOf []int) {
	codes, values := c.column.Codes(), c.values
	for _, i := range matches {
		bar, code := barOf[seconds[i]], codes[i]
		switch bars := values[code]; {
		case bar < 0:
		case bars != nil:
			bars[bar]++
		case code == archive.Unread:
			g = g.Here()
			c.addMessage(new(g.At(int(i))), bar)
		default:
			values[code] = c.barsOf(&c.operand.scratch, c.reader.load(c.column.Value(code)), uint64(c.byCode[code]))
			values[code][bar]++
		}
	}
}
