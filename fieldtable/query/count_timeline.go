package query

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Axis is Bars intervals of one Width from Start. The zero Axis has none.
type Axis struct {
	Start time.Time
	Width time.Duration
	Bars  int
}

// End is when the last bar ends.
func (a Axis) End() time.Time { return a.Start.Add(time.Duration(a.Bars) * a.Width) }

// BarAt returns the bar of a moment, if it has one.
func (a Axis) BarAt(at time.Time) (bar int, ok bool) {
	if a.Bars == 0 {
		return 0, false
	}
	bar = a.bar(at)
	return bar, bar >= 0 && bar < a.Bars
}

// Timeline counts messages over time.
type Timeline struct {
	Count       uint64
	First, Last time.Time
	// Bars has a count for each interval of the Axis that was asked for.
	Bars []uint64
	// NoTime is those of Count that are in no bar. If that is all of them, First and Last are zero.
	NoTime NoTime
	// Retried is only counted for groups of failures.
	Retried Retried
}

// HasTimes reports whether First and Last are set.
func (t *Timeline) HasTimes() bool { return t.Count > t.NoTime.Count }

// note adds m at a time, which is zero if m is omitted.
func (t *Timeline) note(m *archive.Message, at time.Time, axis Axis) {
	if at.IsZero() {
		t.Add(Timeline{Count: 1, NoTime: noTimeOf(m)})
		return
	}
	t.addInstants(&storedInstants{count: 1, first: at, last: at}, axis)
}

// Add adds other messages, counted on the same Axis.
func (t *Timeline) Add(other Timeline) {
	if other.Count == 0 {
		return
	}
	if other.HasTimes() {
		t.cover(other.First, other.Last)
	}
	t.Count += other.Count
	t.NoTime.add(other.NoTime)
	t.Retried.add(other.Retried)
	if len(t.Bars) == 0 {
		t.Bars = make([]uint64, len(other.Bars))
	}
	addAll(t.Bars, other.Bars)
}

// cover widens First and Last for messages that are about to be counted.
func (t *Timeline) cover(first, last time.Time) {
	if !t.HasTimes() || first.Before(t.First) {
		t.First = first
	}
	if !t.HasTimes() || last.After(t.Last) {
		t.Last = last
	}
}

// Timeline counts the matches by the time in an operand, which is a timestamp or an integer in the dialect's
// unit. It leaves out messages without one; matched counts them too. A nil clock is $time.
//
// By $time and $received, First and Last are rounded down to seconds, which a column can answer. By $received on an axis
// with bars, they are only exact to their bar.
func (p Parts) Timeline(
	ctx context.Context, clock *Operand, axis Axis,
) (all Timeline, matched uint64, explain Explain, err error) {
	var lines []*Timeline
	var readers []*valueCollector

	for i := 0; i < len(p) && err == nil; i++ {
		part := p[i]
		var scanned Explain
		scanned, err = part.Filter.scan(ctx, part.Snapshot, part.Request, func(columns archive.Columns) collector {
			c := newTimelineCounter(part.Request, columns, axis)
			lines = append(lines, &c.line)

			switch {
			case clock == nil || clock.text == "$time":
				c.seconds = part.Request.eventSecondsReader(columns)
			case clock.text == "$received":
				c.request.OmitNoTime = false // every message has that time
			default:
				readers = append(readers, newValueCollector(&part, clock, columns, c.addValue))
				return readers[len(readers)-1]
			}
			return c
		})
		explain.Add(scanned)
	}

	for _, line := range lines {
		all.Add(*line)
	}
	for _, reader := range readers {
		matched += reader.matched
		explain.Unreadable += reader.unreadable
	}
	if readers == nil {
		matched = all.Count
		all.First = all.First.Truncate(time.Second)
		all.Last = all.Last.Truncate(time.Second)
	}
	return all, matched, explain, err
}

// timelineCounter is one worker's share of a count over time. It adds up a column of seconds, and reads the messages of
// which that knows no second.
type timelineCounter struct {
	request PageRequest
	axis    Axis
	line    Timeline

	// seconds says whether the times are $time or those of receipt.
	seconds *secondsReader
	index   indexReader
	// split is nil unless the values of an operand split the bars.
	split *seriesCounter

	// Scratch. byCode counts the matches in each second of a segment, and barOf has its bar, or -1.
	timed  []int32
	byCode []uint32
	barOf  []int
}

// newTimelineCounter counts by the time of receipt.
func newTimelineCounter(r PageRequest, columns archive.Columns, axis Axis) *timelineCounter {
	line := Timeline{Bars: make([]uint64, axis.Bars)}
	return &timelineCounter{request: r, axis: axis, line: line, seconds: newSecondsReader(columns), index: r.index(columns)}
}

func (c *timelineCounter) shape(uint16, uint64) bool { return false }

func (c *timelineCounter) readsFailures() bool { return c.seconds.dialect != nil }

// addValue adds so many messages by the value of another clock.
func (c *timelineCounter) addValue(_ *Scratch, d *datum, times uint64) {
	if at, ok := d.time(cmp.Or(c.request.Dialect, orLenient(c.request.ArchiveDialect))); ok {
		c.line.addInstants(&storedInstants{count: times, first: at, last: at}, c.axis)
	}
}

func (c *timelineCounter) message(m archive.Message) {
	if c.request.omits(&m) {
		c.line.note(&m, time.Time{}, c.axis)
		return
	}

	at := c.seconds.timeOf(&m)
	c.line.cover(at, at)
	c.line.Count++
	if bar, ok := c.axis.BarAt(at); ok {
		c.line.Bars[bar]++
		if c.split != nil {
			c.split.addMessage(&m, bar)
		}
	}
}

func (c *timelineCounter) segment(g archive.Segment, matches []int32) {
	if !c.axis.inSeconds() {
		showEach(c, g, matches)
		return
	}

	if c.request.omitsSome(g) {
		var omitted NoTime
		c.timed, omitted = partByTime(g, matches, c.timed[:0])
		c.line.Add(Timeline{Count: omitted.Count, NoTime: omitted})
		matches = c.timed
	}
	if len(matches) == 0 || c.addAtOnce(g, len(matches)) {
		return
	}

	column := c.seconds.ofSome(g, len(matches))
	if column == nil || column.Keyed() || (c.split != nil && !c.split.begin(g, matches, column)) {
		showEach(c, g, matches)
		return
	}

	c.byCode = countCodes(c.byCode, column, matches)
	c.addCodes(column)
	if c.split != nil {
		c.split.addCodes(g, matches, column.Codes(), c.barOf)
	}

	if c.byCode[archive.Unread] > 0 {
		codes := column.Codes()
		showEach(c, g, slices.DeleteFunc(slices.Clone(matches), func(i int32) bool { return codes[i] != archive.Unread }))
	}
}

// addAtOnce adds n matches without a column, if the index has the times of the segment, or if it lies within one bar.
func (c *timelineCounter) addAtOnce(g archive.Segment, n int) bool {
	if c.readsFailures() {
		return n == g.Len() && c.line.addSummary(c.index.section(g, sectionTime), c.axis)
	}

	oldest, newest := g.Received()
	if c.split != nil || c.axis.Bars == 0 || c.axis.bar(oldest) != c.axis.bar(newest) {
		return false
	}
	c.line.addInstants(&storedInstants{count: uint64(n), first: oldest, last: newest}, c.axis) // #nosec G115 -- a length
	return true
}

// addCodes adds the seconds that byCode has counted. It works on integers, since nearly every match may have its own.
func (c *timelineCounter) addCodes(column *archive.Column) {
	start, width := c.axis.Start.Unix(), int64(c.axis.Width/time.Second)

	var count uint64
	first, last := int64(math.MaxInt64), int64(math.MinInt64)
	c.barOf = c.barOf[:0]
	for code, n := range c.byCode {
		c.barOf = append(c.barOf, -1)
		if n == 0 || code < int(archive.FirstValue) {
			continue
		}

		second := secondOf(column.Value(uint16(code))).Unix() // #nosec G115 -- a code
		count += uint64(n)
		first, last = min(first, second), max(last, second)
		if since := second - start; width > 0 && since >= 0 && since/width < int64(c.axis.Bars) {
			c.barOf[code] = int(since / width)
			c.line.Bars[since/width] += uint64(n)
		}
	}
	c.line.Add(Timeline{Count: count, First: time.Unix(first, 0), Last: time.Unix(last, 0)})
}

// clockReader reads the time in an operand from one message after the other.
type clockReader struct {
	operand operandReader
	at      time.Time
}

func newClockReader(clock *Operand, r *PageRequest) *clockReader {
	c := new(clockReader)
	c.operand = newOperandReader(clock, r, func(_ *Scratch, d *datum) bool {
		if at, ok := d.time(c.operand.dialect); ok {
			c.at = at
		}
		return false
	})
	return c
}

// read returns the zero time if m has none.
func (c *clockReader) read(m archive.Message) time.Time {
	c.at = time.Time{}
	c.operand.read(m)
	return c.at
}

// time returns d as a time, unless it is none, or one that says that no time was set.
func (d *datum) time(dialect *fieldtable.Dialect) (_ time.Time, ok bool) {
	stamp := fieldtable.Timestamp{Value: d.int, Unit: dialect.TimestampUnit()}
	switch {
	case d.removed, d.class != classTime && d.class != classInt:
		return time.Time{}, false
	case d.class == classTime && d.scale == nanoseconds:
		return time.Unix(0, d.int), true
	}
	at, ok := stamp.Time()
	return at, ok && !stamp.NeverSet()
}

// eachMessage is a collector that reads every message that matches.
type eachMessage struct {
	request *PageRequest
	scratch Scratch
	visit   func(*Scratch)
	// whole, if set, is offered a segment in which all messages match, and reports whether it has counted them.
	whole func(archive.Segment) bool
}

func (r *PageRequest) visitEach(visit func(*Scratch), whole func(archive.Segment) bool) *eachMessage {
	return &eachMessage{request: r, visit: visit, whole: whole}
}

func (c *eachMessage) shape(uint16, uint64) bool { return false }

func (c *eachMessage) segment(g archive.Segment, matches []int32) {
	if c.whole == nil || len(matches) < g.Len() || c.request.omitsSome(g) || !c.whole(g) {
		showEach(c, g, matches)
	}
}

func (c *eachMessage) message(m archive.Message) {
	d := c.request.Dialect
	if d == nil {
		d = orLenient(c.request.ArchiveDialect)
	}
	c.scratch.message = m
	c.scratch.start(d, nil, nil)
	c.visit(&c.scratch)
}

// EventTime returns the $time of m, read under dialect d.
func (s *Scratch) EventTime(m archive.Message, d *fieldtable.Dialect) time.Time {
	s.message = m
	s.start(orLenient(d), nil, nil)
	return s.eventTime()
}
