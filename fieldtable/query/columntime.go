package query

import (
	"cmp"
	"encoding/binary"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// secondsReader builds the columns of the seconds in which messages were received, or of their $time.
type secondsReader struct {
	columns archive.Columns
	builder archive.ColumnBuilder
	second  [8]byte
	// dialect is the one to read $time under; nil: the reader is for the time of receipt.
	dialect *fieldtable.Dialect
	scratch Scratch
}

func newSecondsReader(columns archive.Columns) *secondsReader {
	return &secondsReader{columns: columns, builder: archive.ColumnBuilder{Entries: math.MaxInt}}
}

// eventSecondsReader returns a reader of $time.
func (r *PageRequest) eventSecondsReader(columns archive.Columns) *secondsReader {
	reader := newSecondsReader(columns)
	reader.dialect = cmp.Or(r.Dialect, orLenient(r.ArchiveDialect))
	return reader
}

// ofSome returns the column of a segment for a question about n messages, or nil. To find $time takes so long that a few
// do not pay for a new column.
func (r *secondsReader) ofSome(g archive.Segment, n int) *archive.Column {
	const leastShare = 4

	if r.dialect != nil && leastShare*n < g.Len() {
		return r.columns.Stored(g, r.name())
	}
	return r.columns.Of(g, r.name(), &r.builder, func(b *archive.ColumnBuilder) { r.build(g, b) })
}

// name is written like no operand.
func (r *secondsReader) name() archive.ColumnName {
	if r.dialect != nil {
		return archive.ColumnName{Name: columnEventSeconds, Dialect: r.dialect}
	}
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
		r.add(r.timeOf(&m), b)
	}
}

func (r *secondsReader) timeOf(m *archive.Message) time.Time {
	if r.dialect != nil {
		return r.scratch.EventTime(*m, r.dialect)
	}
	return m.Received()
}

func (r *secondsReader) add(at time.Time, b *archive.ColumnBuilder) {
	if r.dialect != nil && !time.Unix(0, at.UnixNano()).Equal(at) { // the operand has another value for such a year
		b.Unread()
		return
	}
	binary.BigEndian.PutUint64(r.second[:], uint64(at.Unix()))
	b.Value(r.second[:])
}

// secondOf is a value of such a column.
func secondOf(value []byte) time.Time {
	return time.Unix(int64(binary.BigEndian.Uint64(value)), 0)
}
