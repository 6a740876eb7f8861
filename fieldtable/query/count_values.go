package query

import (
	"cmp"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// valueCollector is one worker's share of a scan over the values of an operand.
type valueCollector struct {
	operandReader
	column *columnReader // nil: the operand has none
	byCode []uint32      // scratch
	// add is told of a value that so many messages have.
	add func(s *Scratch, d *datum, times uint64)
	// matched counts the messages, with those that have a value, and unreadable those whose value cannot be read.
	matched, with, unreadable uint64
}

func newValueCollector(
	p *Part, o *Operand, columns archive.Columns, add func(s *Scratch, d *datum, times uint64),
) *valueCollector {
	c := &valueCollector{add: add}
	if columnable(&o.condition) {
		c.column = p.Request.columnReader(p.Snapshot, columns, &o.condition)
	}
	c.operandReader = newOperandReader(o, &p.Request, func(s *Scratch, d *datum) bool {
		add(s, d, 1)
		return true
	})
	return c
}

func (c *valueCollector) shape(uint16, uint64) bool { return false }

func (c *valueCollector) message(m archive.Message) {
	c.matched++
	values, unreadable := c.read(m)
	if values > 0 {
		c.with++
	}
	if unreadable {
		c.unreadable++
	}
}

// segment adds up codes, and looks at a value once for all messages that have it.
func (c *valueCollector) segment(g archive.Segment, matches []int32) {
	var column *archive.Column
	if c.column != nil {
		column = c.column.of(g)
	}
	if column == nil || column.Keyed() {
		showEach(c, g, matches)
		return
	}
	c.byCode = countCodes(c.byCode, column, matches)
	if c.byCode[archive.Unread] > 0 {
		// The codes have the last word: they are all Unread where the shelf has lost them.
		clear(c.byCode)
		codes, here := column.Codes(), g.Here()
		for _, i := range matches {
			c.byCode[codes[i]]++
			if codes[i] == archive.Unread {
				c.message(here.At(int(i)))
			}
		}
	}
	c.matched += uint64(c.byCode[archive.NoValue] + c.byCode[archive.Hidden])
	c.unreadable += uint64(c.byCode[archive.Hidden])
	for code := archive.FirstValue; int(code) < len(c.byCode); code++ {
		if n := uint64(c.byCode[code]); n > 0 {
			c.matched += n
			c.with += n
			c.add(&c.scratch, c.column.load(column.Value(code)), n)
		}
	}
}

// operandReader shows the values of an operand in one message after the other.
type operandReader struct {
	condition *condition
	keys      []string
	dialect   *fieldtable.Dialect
	scratch   Scratch
	n         *int
}

func newOperandReader(o *Operand, r *PageRequest, visit func(*Scratch, *datum) (more bool)) operandReader {
	n := new(int)
	return operandReader{
		keys:    o.keys,
		dialect: orLenient(cmp.Or(r.Dialect, r.ArchiveDialect)),
		n:       n,
		condition: o.condition.with(visitor{func(s *Scratch, d *datum) bool {
			*n++
			return visit(s, d)
		}}),
	}
}

// read returns how many values m has, and whether it may have a further one that cannot be read.
func (o *operandReader) read(m archive.Message) (values int, unreadable bool) {
	*o.n = 0
	o.scratch.message = m
	o.scratch.start(o.dialect, nil, o.keys)
	unreadable = o.condition.eval(&o.scratch).verdict() == Damaged
	return *o.n, unreadable
}
