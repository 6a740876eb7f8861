package query

import (
	"cmp"
	"context"
	"math"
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

// Timeline counts messages by $time.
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
	if other.HasTimes() && (!t.HasTimes() || other.First.Before(t.First)) {
		t.First = other.First
	}
	if other.HasTimes() && (!t.HasTimes() || other.Last.After(t.Last)) {
		t.Last = other.Last
	}
	t.Count += other.Count
	t.NoTime.add(other.NoTime)
	t.Retried.add(other.Retried)
	if len(t.Bars) == 0 {
		t.Bars = make([]uint64, len(other.Bars))
	}
	for i, n := range other.Bars {
		t.Bars[i] += n
	}
}

// Timeline counts the messages that match by $time. If ctx ends first, its error comes with what was
// counted so far.
func (q *Filter) Timeline(ctx context.Context, s archive.Snapshot, r PageRequest, axis Axis) (Timeline, Explain, error) {
	return q.timeline(ctx, s, &r, func(part *Timeline, columns archive.Columns) collector {
		index := r.index(columns)
		each := r.visitEach(func(s *Scratch) { part.note(&s.message, r.timeOf(s), axis) },
			func(g archive.Segment) bool { return part.addSummary(index.section(g, sectionTime), axis) })
		if !r.countsSeconds(axis) {
			return each
		}
		return &secondsCounter{eachMessage: each, seconds: r.eventSecondsReader(columns), line: part, axis: axis}
	})
}

// receivedTimeline is Timeline by the time of receipt, which every message has, if r counts seconds.
func (q *Filter) receivedTimeline(ctx context.Context, s archive.Snapshot, r PageRequest, axis Axis) (Timeline, Explain, error) {
	r.OmitNoTime = false
	return q.timeline(ctx, s, &r, func(part *Timeline, columns archive.Columns) collector {
		each := r.visitEach(func(s *Scratch) { part.note(&s.message, s.message.Received(), axis) }, nil)
		return &secondsCounter{eachMessage: each, seconds: newSecondsReader(columns), line: part, axis: axis}
	})
}

func (r *PageRequest) countsSeconds(axis Axis) bool {
	return r.WholeSeconds && axis.inSeconds() && !r.plain
}

// timeline adds up the shares of all workers.
func (q *Filter) timeline(
	ctx context.Context, s archive.Snapshot, r *PageRequest, newCollector func(*Timeline, archive.Columns) collector,
) (Timeline, Explain, error) {
	var parts []*Timeline
	explain, err := q.scan(ctx, s, *r, func(columns archive.Columns) collector {
		part := new(Timeline)
		parts = append(parts, part)
		return newCollector(part, columns)
	})
	var all Timeline
	for _, part := range parts {
		all.Add(*part)
	}
	if r.WholeSeconds {
		all.First = all.First.Truncate(time.Second)
		all.Last = all.Last.Truncate(time.Second)
	}
	return all, explain, err
}

// secondsCounter adds to a timeline from a column of seconds. It reads the messages of which that knows no second.
type secondsCounter struct {
	*eachMessage
	seconds *secondsReader
	line    *Timeline
	axis    Axis
	byCode  []uint32 // scratch
	timed   []int32  // scratch
}

func (c *secondsCounter) readsFailures() bool { return c.seconds.dialect != nil }

func (c *secondsCounter) segment(g archive.Segment, matches []int32) {
	if c.addWhole(g, matches) {
		return
	}
	if c.request.omitsSome(g) {
		var omitted NoTime
		c.timed, omitted = partByTime(g, matches, c.timed[:0])
		c.line.Add(Timeline{Count: omitted.Count, NoTime: omitted})
		matches = c.timed
	}

	column := c.seconds.ofSome(g, len(matches))
	if column == nil || column.Keyed() {
		showEach(c, g, matches)
		return
	}

	c.byCode = countCodes(c.byCode, column, matches)
	if c.byCode[archive.Unread] > 0 {
		codes := column.Codes()
		var unread []int32
		for _, i := range matches {
			if codes[i] == archive.Unread {
				unread = append(unread, i)
			}
		}
		showEach(c, g, unread)
	}

	c.addCodes(column)
}

// addCodes adds the seconds that byCode has counted. It works on integers, since nearly every match may have its own.
func (c *secondsCounter) addCodes(column *archive.Column) {
	if len(c.line.Bars) == 0 {
		c.line.Bars = make([]uint64, c.axis.Bars)
	}
	start, width := c.axis.Start.Unix(), int64(c.axis.Width/time.Second)

	var count uint64
	first, last := int64(math.MaxInt64), int64(math.MinInt64)
	for code := archive.FirstValue; int(code) < len(c.byCode); code++ {
		n := uint64(c.byCode[code])
		if n == 0 {
			continue
		}
		second := secondOf(column.Value(code)).Unix()
		count += n
		first, last = min(first, second), max(last, second)
		if since := second - start; width > 0 && since >= 0 && since/width < int64(c.axis.Bars) {
			c.line.Bars[since/width] += n
		}
	}
	c.line.Add(Timeline{Count: count, First: time.Unix(first, 0), Last: time.Unix(last, 0)})
}

// Timeline counts the matches by the time in an operand, which is a timestamp or an integer in the dialect's
// unit. It leaves out messages without one; matched counts them too. A nil clock is $time.
func (p Parts) Timeline(
	ctx context.Context, clock *Operand, axis Axis,
) (all Timeline, matched uint64, explain Explain, err error) {
	for i := 0; i < len(p) && err == nil; i++ {
		var one Timeline
		var n uint64
		var scan Explain
		switch {
		case clock == nil || clock.text == "$time":
			one, scan, err = p[i].Filter.Timeline(ctx, p[i].Snapshot, p[i].Request, axis)
			n = one.Count
		case clock.text == "$received" && p[i].Request.countsSeconds(axis):
			one, scan, err = p[i].Filter.receivedTimeline(ctx, p[i].Snapshot, p[i].Request, axis)
			n = one.Count
		default:
			one, n, scan, err = p[i].timeline(ctx, clock, axis)
		}
		all.Add(one)
		explain.Add(scan)
		matched += n
	}
	return all, matched, explain, err
}

func (p *Part) timeline(
	ctx context.Context, clock *Operand, axis Axis,
) (all Timeline, matched uint64, explain Explain, err error) {
	var workers []*valueCollector
	var lines []*Timeline
	explain, err = p.Filter.scan(ctx, p.Snapshot, p.Request, func(columns archive.Columns) collector {
		line := new(Timeline)
		c := newValueCollector(p, clock, columns, func(_ *Scratch, d *datum, times uint64) {
			if at, ok := d.time(cmp.Or(p.Request.Dialect, orLenient(p.Request.ArchiveDialect))); ok {
				line.addInstants(&storedInstants{count: times, first: at, last: at}, axis)
			}
		})
		workers, lines = append(workers, c), append(lines, line)
		return c
	})
	for i, c := range workers {
		all.Add(*lines[i])
		matched += c.matched
		explain.Unreadable += c.unreadable
	}
	return all, matched, explain, err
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
	if !c.addWhole(g, matches) {
		showEach(c, g, matches)
	}
}

func (c *eachMessage) addWhole(g archive.Segment, matches []int32) bool {
	return c.whole != nil && len(matches) == g.Len() && !c.request.omitsSome(g) && c.whole(g)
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
