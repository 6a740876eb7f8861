package query

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Names is the header names of the messages that match.
type Names struct {
	// Keys are in the order of [archive.Snapshot.Keys], and bounded as those are.
	Keys []archive.KeyCount
	// Matched counts the messages, Damaged those of them that are damaged somewhere.
	Matched, Damaged uint64
	Complete         bool
	Explain
}

// Names counts the names at the top level of the messages that match. It reads no table beside what
// the filter reads, but of messages without a shape. Where ctx ends first its error comes with what
// was counted so far.
func (q *Filter) Names(ctx context.Context, s archive.Snapshot, r PageRequest) (Names, error) {
	var workers []*nameCounter
	explain, err := q.scan(ctx, s, r, func(columns archive.Columns) collector {
		c := &nameCounter{unshaped: s.KeyCounter(), columns: columns}
		workers = append(workers, c)
		return c
	})
	n := addNames(s, workers)
	n.Complete, n.Explain = err == nil, explain
	return n, err
}

// NamesOf counts the names of messages of a snapshot.
func NamesOf(s archive.Snapshot, messages []archive.Message) Names {
	c := &nameCounter{unshaped: s.KeyCounter()}
	for _, m := range messages {
		c.message(m)
	}
	n := addNames(s, []*nameCounter{c})
	n.Complete = true
	return n
}

func addNames(s archive.Snapshot, workers []*nameCounter) (n Names) {
	total := s.KeyCounter()
	var shapes []uint64
	for _, c := range workers {
		n.Matched += c.matched
		n.Damaged += c.damaged
		shapes = append(shapes, make([]uint64, max(0, len(c.shapes)-len(shapes)))...)
		addAll(shapes, c.shapes)
	}
	total.Shapes(shapes)
	for _, c := range workers {
		total.Merge(c.unshaped)
	}
	n.Keys = total.Keys()
	return n
}

// nameCounter is one worker's share.
type nameCounter struct {
	shapes           []uint64 // messages by the ID of their shape
	unshaped         *archive.KeyCounter
	matched, damaged uint64

	columns archive.Columns
	layouts archive.LayoutReader
	byCode  []uint32 // scratch
}

// shape asks for each message: its shape does not say what is damaged deeper in it.
func (c *nameCounter) shape(uint16, uint64) bool { return false }

// segment counts by layouts, unless a message without a shape has to be read.
func (c *nameCounter) segment(g archive.Segment, matches []int32) {
	column, layouts := c.layouts.Read(c.columns, g)
	c.byCode = countCodes(c.byCode, column, matches)
	for code, n := range c.byCode {
		if n > 0 && layouts[code].Shape == archive.Unshaped {
			showEach(c, g, matches)
			return
		}
	}
	for code, n := range c.byCode {
		c.add(layouts[code], uint64(n))
	}
}

func (c *nameCounter) message(m archive.Message) {
	id, ok := m.ShapeID()
	if !ok {
		c.unshaped.Message(m)
	}
	c.add(archive.Layout{Shape: id, Damaged: m.Marks().Damaged}, 1)
}

func (c *nameCounter) add(l archive.Layout, n uint64) {
	if c.matched += n; l.Damaged {
		c.damaged += n
	}
	if missing := int(l.Shape) + 1 - len(c.shapes); missing > 0 {
		c.shapes = append(c.shapes, make([]uint64, missing)...)
	}
	c.shapes[l.Shape] += n
}
