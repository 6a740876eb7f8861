package query

import (
	"context"
	"runtime"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// PrepareFailures builds the columns of $time and of some properties of failures in one pass over the segments that have
// a match. Separate questions would each read every failure again. If ctx ends first, they build the rest.
func (p Parts) PrepareFailures(ctx context.Context, properties ...*Operand) {
	for i := range p {
		r := &p[i].Request
		_, _ = p[i].Filter.scan(ctx, p[i].Snapshot, *r, func(columns archive.Columns) collector {
			c := &failureColumns{columns: columns, index: r.index(columns), seconds: r.eventSecondsReader(columns)}
			c.wanted = append(c.wanted, archive.WantedColumn{Name: c.seconds.name(), Builder: &c.seconds.builder})
			for _, o := range properties {
				reader := r.columnReader(p[i].Snapshot, columns, &o.condition)
				c.readers = append(c.readers, reader)
				c.wanted = append(c.wanted, archive.WantedColumn{Name: reader.name, Builder: &reader.builder})
			}
			return c
		})
	}
}

// failureColumns is one worker's share.
type failureColumns struct {
	columns archive.Columns
	index   indexReader
	seconds *secondsReader
	readers []*columnReader
	wanted  []archive.WantedColumn
	scratch Scratch
}

func (c *failureColumns) readsFailures() bool { return true }

func (c *failureColumns) shape(uint16, uint64) bool { return false }

func (c *failureColumns) message(archive.Message) {}

func (c *failureColumns) segment(g archive.Segment, _ []int32) {
	if c.index.section(g, sectionTime) == nil { // an index has these columns
		c.columns.BuildTogether(g, c.wanted, func() { c.read(g.Here()) })
	}
}

func (c *failureColumns) read(g archive.Segment) {
	s := &c.scratch
	for i := range g.Len() {
		if i%archive.WarmMessages == 0 {
			g.Warm(i, g.Len(), func(uint16) (int, bool) { return archive.TableEnd, true })
		}
		if i%betweenChecks == 0 {
			runtime.Gosched()
		}

		g.Load(i, &s.message)
		s.start(c.seconds.dialect, nil, nil)
		c.seconds.add(s.eventTime(), &c.seconds.builder)
		for _, r := range c.readers {
			r.addProperty(s)
		}
	}
}
