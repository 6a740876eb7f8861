package query

import (
	"cmp"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// valueCollector is one worker's share of a scan over the values of an operand.
type valueCollector struct {
	operandReader
	column  *columnReader // nil: the operand has none
	outline *columnReader // nil but for a field of the body in the sidebar
	byCode  []uint32      // scratch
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

func (c *valueCollector) unreadableValues() uint64 { return c.unreadable }

func (c *valueCollector) readsFailures() bool { return c.column != nil && c.column.readsFailures() }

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
	column, reader := c.columnOf(g)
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
			c.add(&c.scratch, reader.load(column.Value(code)), n)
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

// emptyArray is how a row shows an array without elements.
const emptyArray = "[]"

// countElements counts each distinct element of an array once, so that a count is the number of messages that the
// element's filter selects. It reports false if the array has only elements that no filter names, such as tables.
func (c *facetCounter) countElements(s *Scratch, array *datum, times uint64) (counted bool) {
	c.seen.reset()
	s.eachElement(array, false, func(element *datum) bool {
		if element.nested() || element.class == classVoid {
			return true
		}

		c.key = c.appendValueKey(c.key[:0], s, element)
		c.markKey(element, true)
		counted = true
		if c.seen.add(c.key) {
			c.addKey(element, times)
		}
		return true
	})

	if array.value != nil && len(array.value.Raw()) == 0 {
		c.key = appendKeyTraits(append(c.key[:0], emptyArray...), 0, fieldtable.KindArray, array.value.Tag(), 0)
		c.addKey(array, times)
		return true
	}
	return counted
}

func (v FacetValue) isEmptyArray() bool {
	return v.Kind == fieldtable.KindArray && v.Text == emptyArray
}

// traitBytes follow the text in a key.
const traitBytes = 4

// The flags in the first of those bytes.
const (
	keyCut = 1 << iota
	keyInArray
	keyRedacted
	keyField
	keyMissed
)

// markKey adjusts the key of d for [Parts.Options]. All redacted values share one key, and so do the objects of a body.
func (c *facetCounter) markKey(d *datum, inArray bool) {
	switch {
	case !c.forOptions:
	case inArray:
		c.key[len(c.key)-traitBytes] |= keyInArray
	case d.nested() && d.value == nil && string(d.bytes) != emptyArray:
		c.key = appendKeyTraits(append(c.key[:0], d.jsonKind().String()...), 0, d.jsonKind(), 0, 0)
	case d.removed && !d.nested() && d.class != classVoid:
		c.key = appendKeyTraits(c.key[:0], keyRedacted, fieldtable.KindInvalid, 0, 0)
	}
}
