package query

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// CountLimited counts the messages at which the filter stops at a limit on bodies, or which match and have one of the
// values stop there. See [Filter.StopsAtLimit]. Where ctx ends first, its error comes with the count so far.
func (p Parts) CountLimited(ctx context.Context, values ...*Operand) (uint64, error) {
	var limited atomic.Uint64
	for _, part := range p {
		if !part.Filter.MayReadBody() && !slices.ContainsFunc(values, (*Operand).MayReadBody) {
			continue
		}

		namesBody := mayReadBody(part.Filter.root, (*condition).namesBody) ||
			slices.ContainsFunc(values, func(o *Operand) bool { return o.condition.namesBody() })
		r := part.Request
		r.IncludeDamaged = true
		_, err := part.Filter.scan(ctx, part.Snapshot, r, func(columns archive.Columns) collector {
			c := &limitCounter{filter: part.Filter, values: values, request: &r, limited: &limited}
			if !namesBody {
				c.index = r.index(columns)
			}
			return c
		})
		if err != nil {
			return limited.Load(), err
		}
	}
	return limited.Load(), nil
}

type limitCounter struct {
	filter  *Filter
	values  []*Operand
	request *PageRequest
	// index is the zero value unless only a failure that a body records can meet a limit.
	index   indexReader
	limited *atomic.Uint64
	scratch Scratch
}

func (c *limitCounter) shape(uint16, uint64) bool { return false }

func (c *limitCounter) segment(g archive.Segment, matches []int32) {
	if c.index.section(g, sectionCauses) == nil { // a segment with a truncated failure has no summary of causes
		showEach(c, g, matches)
	}
}

func (c *limitCounter) message(m archive.Message) {
	d := c.request.Dialect
	if d == nil {
		d = c.request.ArchiveDialect
	}

	stops := func(o *Operand) bool { return o.StopsAtLimit(m, d, &c.scratch) }
	if c.filter.StopsAtLimit(m, d, &c.scratch) || slices.ContainsFunc(c.values, stops) {
		c.limited.Add(1)
	}
}
