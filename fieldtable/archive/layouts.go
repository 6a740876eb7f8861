package archive

import (
	"encoding/binary"
	"math"
)

// Layout is what is known of a message without its record. Where Shape is Unshaped, only the
// message itself tells.
type Layout struct {
	Shape   uint16
	Damaged bool // as in Marks
}

// LayoutReader tells the layouts of messages from a column, so that a segment on a shelf need not
// be fetched for them. The zero value is ready; one goroutine uses it at a time.
type LayoutReader struct {
	builder ColumnBuilder
	byCode  []Layout
}

// layoutColumn is written like no operand. A value in it is the number of a shape, little-endian,
// and one octet of flags.
const layoutColumn = "shape and damage"

const (
	layoutDamaged = 1
	// layoutFetched says that the number is that of a fetched segment, which has been renumbered
	// for this process already.
	layoutFetched = 2
)

// Read returns the column of a sealed segment and what each of its codes stands for. The latter is
// valid until the next call.
func (r *LayoutReader) Read(c Columns, g Segment) (*Column, []Layout) {
	r.builder.Entries = math.MaxInt
	column := c.Of(g, ColumnName{Name: layoutColumn}, &r.builder, g.addLayouts)
	if column == nil {
		column = r.builder.build(g, g.addLayouts)
	}
	r.byCode = append(r.byCode[:0], make([]Layout, FirstValue)...)
	for code := int(FirstValue); code < len(column.Counts()); code++ {
		r.byCode = append(r.byCode, g.layout(column.Value(uint16(code))))
	}
	return column, r.byCode
}

// LayoutRecord is the column of a sealed segment that a [LayoutReader] asks its shelf for.
func (g Segment) LayoutRecord() ColumnRecord {
	b := ColumnBuilder{Entries: math.MaxInt}
	b.Begin(g.Len())
	g.addLayouts(&b)
	return b.Record(ColumnName{Name: layoutColumn})
}

func (g Segment) addLayouts(b *ColumnBuilder) {
	s := g.seg.present()
	var value [3]byte
	for i := range g.n {
		binary.LittleEndian.PutUint16(value[:], s.shape(i))
		value[2] = 0
		if s.marks(i)&markDamaged != 0 {
			value[2] |= layoutDamaged
		}
		if s.fetched {
			value[2] |= layoutFetched
		}
		b.Value(value[:])
	}
}

func (g Segment) layout(value []byte) Layout {
	if len(value) != 3 {
		return Layout{}
	}
	l := Layout{Shape: binary.LittleEndian.Uint16(value), Damaged: value[2]&layoutDamaged != 0}
	if g.seg.away != nil && value[2]&layoutFetched == 0 {
		l.Shape = g.seg.away.renumber(l.Shape)
	}
	return l
}
