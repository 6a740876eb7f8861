package query

import (
	"encoding/binary"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// secondsReader builds the columns of the seconds in which messages were received.
type secondsReader struct {
	columns archive.Columns
	builder archive.ColumnBuilder
	second  [8]byte
}

func newSecondsReader(columns archive.Columns) *secondsReader {
	return &secondsReader{columns: columns, builder: archive.ColumnBuilder{Entries: math.MaxInt}}
}

// of returns the column of a segment, nil where there is none.
func (r *secondsReader) of(g archive.Segment) *archive.Column {
	return r.columns.Of(g, r.name(), &r.builder, func(b *archive.ColumnBuilder) { r.build(g, b) })
}

// name is written like no operand.
func (r *secondsReader) name() archive.ColumnName {
	return archive.ColumnName{Name: "received, in seconds"}
}

func (r *secondsReader) build(g archive.Segment, b *archive.ColumnBuilder) {
	g = g.Here()
	var m archive.Message
	for i := range g.Len() {
		if i%archive.WarmMessages == 0 {
			g.Warm(i, g.Len(), func(uint16) (int, bool) { return -1, true })
		}
		g.Load(i, &m)
		binary.BigEndian.PutUint64(r.second[:], uint64(m.Received().Unix()))
		b.Value(r.second[:])
	}
}

// secondOf is a value of such a column.
func secondOf(value []byte) time.Time {
	return time.Unix(int64(binary.BigEndian.Uint64(value)), 0)
}
