package query

import (
	"context"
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
}

func (t *Timeline) note(at time.Time, axis Axis) {
	if t.Bars == nil {
		t.Bars = make([]uint64, axis.Bars)
	}
	t.Add(Timeline{Count: 1, First: at, Last: at})
	if since := at.Sub(axis.Start); axis.Width > 0 && since >= 0 && int64(since/axis.Width) < int64(axis.Bars) {
		t.Bars[since/axis.Width]++
	}
}

// Add adds other messages, counted on the same Axis.
func (t *Timeline) Add(other Timeline) {
	if other.Count == 0 {
		return
	}
	if t.Count == 0 || other.First.Before(t.First) {
		t.First = other.First
	}
	if t.Count == 0 || other.Last.After(t.Last) {
		t.Last = other.Last
	}
	t.Count += other.Count
	if t.Bars == nil {
		t.Bars = make([]uint64, len(other.Bars))
	}
	for i, n := range other.Bars {
		t.Bars[i] += n
	}
}

// Timeline counts the messages that match by $time. If ctx ends first, its error comes with what was
// counted so far.
func (q *Filter) Timeline(ctx context.Context, s archive.Snapshot, r PageRequest, axis Axis) (Timeline, Explain, error) {
	var parts []*Timeline
	explain, err := q.scan(ctx, s, r, func(columns archive.Columns) collector {
		part := new(Timeline)
		parts = append(parts, part)
		index := r.index(columns)
		return r.visitEach(func(s *Scratch) { part.note(s.eventTime(), axis) },
			func(g archive.Segment) bool { return part.addSummary(index.section(g, sectionTime), axis) })
	})
	var all Timeline
	for _, part := range parts {
		all.Add(*part)
	}
	return all, explain, err
}

// eachMessage is a collector that reads every message that matches.
type eachMessage struct {
	request *PageRequest
	scratch Scratch
	visit   func(*Scratch)
	// whole, if set, is offered a segment in which all messages match, and reports whether it has counted them.
	whole func(archive.Segment) bool
}

func (r *PageRequest) visitEach(visit func(*Scratch), whole func(archive.Segment) bool) collector {
	return &eachMessage{request: r, visit: visit, whole: whole}
}

func (c *eachMessage) shape(uint16, uint64) bool { return false }

func (c *eachMessage) segment(g archive.Segment, matches []int32) {
	if c.whole == nil || len(matches) < g.Len() || !c.whole(g) {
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
